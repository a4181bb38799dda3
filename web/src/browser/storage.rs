//! The browser's storage behind a trait, so that the rules for stored data are tested without a DOM.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// Text values by key.
pub(crate) trait Storage {
    fn read(&self, key: &str) -> Option<String>;

    /// Returns false if the storage is full or blocked. The old value then stays.
    fn write(&self, key: &str, text: &str) -> bool;

    fn remove(&self, key: &str);

    fn keys(&self) -> Vec<String>;
}

/// `None` if the browser blocks it.
impl Storage for Option<web_sys::Storage> {
    fn read(&self, key: &str) -> Option<String> {
        self.as_ref()?.get_item(key).ok()?
    }

    fn write(&self, key: &str, text: &str) -> bool {
        self.as_ref().is_some_and(|storage| storage.set_item(key, text).is_ok())
    }

    fn remove(&self, key: &str) {
        let _ = self.as_ref().map(|storage| storage.remove_item(key));
    }

    fn keys(&self) -> Vec<String> {
        let Some(storage) = self else { return Vec::new() };
        (0..storage.length().unwrap_or(0)).filter_map(|at| storage.key(at).ok()?).collect()
    }
}

#[derive(Default)]
pub(crate) struct MemoryStorage {
    items: RefCell<Vec<(String, String)>>,
    /// The limit on the values' total length.
    pub(crate) quota_bytes: Cell<Option<usize>>,
}

impl MemoryStorage {
    pub(crate) fn used_bytes(&self) -> usize {
        self.items.borrow().iter().map(|(_, text)| text.len()).sum()
    }
}

impl Storage for MemoryStorage {
    fn read(&self, key: &str) -> Option<String> {
        self.items.borrow().iter().find(|(known, _)| known == key).map(|(_, text)| text.clone())
    }

    fn write(&self, key: &str, text: &str) -> bool {
        let others = self.used_bytes() - self.read(key).map_or(0, |old| old.len());
        let fits = self.quota_bytes.get().is_none_or(|quota| others + text.len() <= quota);
        if fits {
            self.remove(key);
            self.items.borrow_mut().push((key.into(), text.into()));
        }
        fits
    }

    fn remove(&self, key: &str) {
        self.items.borrow_mut().retain(|(known, _)| known != key);
    }

    fn keys(&self) -> Vec<String> {
        self.items.borrow().iter().map(|(key, _)| key.clone()).collect()
    }
}

/// The places for a value that must not be lost, from the most durable to the least.
#[derive(Clone)]
pub(crate) struct Stores {
    /// `localStorage`, which all tabs share.
    pub(crate) shared: Rc<dyn Storage>,
    /// `sessionStorage`, which survives a reload.
    pub(crate) tab: Rc<dyn Storage>,
    pub(crate) memory: Rc<dyn Storage>,
}

thread_local! {
    static BROWSER: Stores = {
        let window = web_sys::window();
        Stores {
            // Even accessing storage throws if the browser blocks it.
            shared: Rc::new(window.as_ref().and_then(|it| it.local_storage().ok()?)),
            tab: Rc::new(window.as_ref().and_then(|it| it.session_storage().ok()?)),
            memory: Rc::new(MemoryStorage::default()),
        }
    };
}

impl Stores {
    pub(crate) fn of_browser() -> Stores {
        BROWSER.with(Stores::clone)
    }

    fn all(&self) -> [&dyn Storage; 3] {
        [&*self.shared, &*self.tab, &*self.memory]
    }

    /// This tab's version of a value, if that did not fit into the shared storage.
    pub(crate) fn read_own(&self, key: &str) -> Option<String> {
        self.memory.read(key).or_else(|| self.tab.read(key))
    }

    pub(crate) fn read(&self, key: &str) -> Option<String> {
        self.read_own(key).or_else(|| self.shared.read(key))
    }

    pub(crate) fn keys(&self) -> Vec<String> {
        self.all().iter().flat_map(|storage| storage.keys()).collect()
    }

    /// Writes to the most durable place that has room. Returns whether the value outlives the tab.
    pub(crate) fn write(&self, key: &str, text: &str) -> bool {
        let is_durable = crate::browser::stored::write_making_room(&*self.shared, key, text);
        if is_durable {
            self.remove_own(key);
        } else {
            self.write_own(key, text);
        }
        is_durable
    }

    pub(crate) fn write_own(&self, key: &str, text: &str) {
        self.memory.remove(key);
        if !self.tab.write(key, text) {
            self.memory.write(key, text);
        }
    }

    pub(crate) fn remove_own(&self, key: &str) {
        self.tab.remove(key);
        self.memory.remove(key);
    }

    pub(crate) fn remove(&self, key: &str) {
        self.all().iter().for_each(|storage| storage.remove(key));
    }
}
