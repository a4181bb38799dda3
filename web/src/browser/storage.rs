//! The stores of `web/store.js` behind a trait, so that the rules for stored work are tested without a DOM.

use js_sys::Reflect;
use std::rc::Rc;
use wasm_bindgen::prelude::*;

/// Separates a key from the mark of a version that another tab has written at the same time.
pub(crate) const RIVAL_MARK: char = '\0';

/// Text values by key. A write that fails stays in the tab, and the store reports it with an event.
pub(crate) trait Storage {
    fn read(&self, key: &str) -> Option<String>;

    fn write(&self, key: &str, text: &str);

    fn remove(&self, key: &str);

    /// In order.
    fn keys(&self) -> Vec<String>;

    fn saved_ms(&self, key: &str) -> Option<u64>;
}

#[wasm_bindgen]
extern "C" {
    type Store;
    #[wasm_bindgen(method, js_name = getItem)]
    fn get_item(this: &Store, key: &str) -> Option<String>;
    #[wasm_bindgen(method, js_name = setItem)]
    fn set_item(this: &Store, key: &str, text: &str);
    #[wasm_bindgen(method, js_name = removeItem)]
    fn remove_item(this: &Store, key: &str);
    #[wasm_bindgen(method, js_name = keys)]
    fn all_keys(this: &Store) -> js_sys::Array;
    #[wasm_bindgen(method, js_name = savedAt)]
    fn saved_at(this: &Store, key: &str) -> Option<f64>;
}

impl Storage for Store {
    fn read(&self, key: &str) -> Option<String> {
        self.get_item(key)
    }

    fn write(&self, key: &str, text: &str) {
        self.set_item(key, text);
    }

    fn remove(&self, key: &str) {
        self.remove_item(key);
    }

    fn keys(&self) -> Vec<String> {
        self.all_keys().sort().iter().filter_map(|key| key.as_string()).collect()
    }

    fn saved_ms(&self, key: &str) -> Option<u64> {
        self.saved_at(key).map(|it| it as u64)
    }
}

/// It stands for [`Stores::shared`] wherever a [`Storage`] is wanted.
#[derive(Clone)]
pub(crate) struct Stores {
    /// All work, which every tab sees.
    pub(crate) shared: Rc<dyn Storage>,
    /// What only a reload of this tab needs.
    pub(crate) tab: Rc<dyn Storage>,
}

impl std::ops::Deref for Stores {
    type Target = dyn Storage;

    fn deref(&self) -> &Self::Target {
        &*self.shared
    }
}

fn boot_field(name: &str) -> JsValue {
    let get = |of: JsValue, name: &str| Reflect::get(&of, &name.into()).unwrap_or_default();
    ["etcdlabBoot", "stores", name].into_iter().fold(js_sys::global().into(), get)
}

/// Whether the browser lets the page store nothing.
pub(crate) fn is_blocked() -> bool {
    boot_field("isBlocked").is_truthy()
}

thread_local! {
    static BROWSER: Stores = {
        let store = |name| Rc::new(boot_field(name).unchecked_into::<Store>());
        Stores { shared: store("shared"), tab: store("tab") }
    };
}

impl Stores {
    pub(crate) fn of_browser() -> Stores {
        BROWSER.with(Stores::clone)
    }

    /// The keys that begin so, in order, without rival versions.
    pub(crate) fn keys_under(&self, prefix: &str) -> Vec<String> {
        let mut keys = self.keys();
        keys.retain(|key| key.starts_with(prefix) && !key.contains(RIVAL_MARK));
        keys
    }
}

#[cfg(test)]
pub(crate) use memory::Browser;

/// The store in memory.
#[cfg(test)]
mod memory {
    use super::*;
    use std::cell::{Cell, RefCell};
    use std::collections::BTreeMap;

    type Values = RefCell<BTreeMap<String, String>>;

    #[derive(Default)]
    pub(crate) struct Browser {
        pub(crate) values: Values,
        /// Until it has room again, each tab keeps its writes to itself.
        pub(crate) is_full: Cell<bool>,
    }

    #[derive(Default)]
    struct Tab {
        browser: Rc<Browser>,
        /// The value that each write replaces, and its own.
        unsaved: RefCell<BTreeMap<String, [Option<String>; 2]>>,
    }

    impl Browser {
        pub(crate) fn open_tab(self: &Rc<Self>) -> Stores {
            let shared = Rc::new(Tab { browser: Rc::clone(self), ..Tab::default() });
            Stores { shared, tab: Rc::new(Tab::default()) }
        }
    }

    impl Tab {
        /// A value that another tab has written meanwhile stays, as a rival.
        fn flush(&self) {
            let mut values = self.browser.values.borrow_mut();
            for (key, [replaced, new]) in
                self.unsaved.borrow_mut().extract_if(.., |_, _| !self.browser.is_full.get())
            {
                if let Some(rival) = values.remove(&key).filter(|it| Some(it) != replaced.as_ref())
                {
                    let name = if new.is_some() {
                        format!("{key}{RIVAL_MARK}{}", values.len())
                    } else {
                        key.clone()
                    };
                    values.insert(name, rival);
                }
                values.extend(new.map(|text| (key, text)));
            }
        }

        fn change(&self, key: &str, new: Option<String>) {
            let replaced = self.read(key);
            self.unsaved.borrow_mut().entry(key.into()).or_insert([replaced, None])[1] = new;
            self.flush();
        }
    }

    impl Storage for Tab {
        fn read(&self, key: &str) -> Option<String> {
            self.flush();
            let unsaved = self.unsaved.borrow().get(key).map(|it| it[1].clone());
            unsaved.unwrap_or_else(|| self.browser.values.borrow().get(key).cloned())
        }

        fn write(&self, key: &str, text: &str) {
            self.change(key, Some(text.into()));
        }

        fn remove(&self, key: &str) {
            self.change(key, None);
        }

        fn keys(&self) -> Vec<String> {
            self.flush();
            let mut keys =
                std::collections::BTreeSet::from_iter(self.browser.values.borrow().keys().cloned());
            keys.extend(self.unsaved.borrow().keys().cloned());
            keys.into_iter().filter(|key| self.read(key).is_some()).collect()
        }

        fn saved_ms(&self, _: &str) -> Option<u64> {
            None
        }
    }

    impl Stores {
        pub(crate) fn in_memory() -> Stores {
            Rc::new(Browser::default()).open_tab()
        }
    }
}
