//! Components that live as long as a machine but are not processes, such as the service manager.

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;

/// Looked up by type, so that the machine does not depend on any of them.
#[derive(Default)]
pub struct Extensions(RefCell<Vec<Rc<dyn Any>>>);

impl Extensions {
    pub fn add<T: 'static>(&self, extension: Rc<T>) {
        self.0.borrow_mut().push(extension);
    }

    /// The one of that type, which is added if there is none.
    pub fn get_or_default<T: Default + 'static>(&self) -> Rc<T> {
        self.get().unwrap_or_else(|| {
            let extension = Rc::new(T::default());
            self.add(extension.clone());
            extension
        })
    }

    /// Drops all of them.
    pub fn clear(&self) {
        // The borrow ends first, because a destructor may look for an extension.
        drop(self.0.take());
    }

    /// The one of that type.
    pub fn get<T: 'static>(&self) -> Option<Rc<T>> {
        self.0.borrow().iter().find_map(|extension| extension.clone().downcast().ok())
    }
}
