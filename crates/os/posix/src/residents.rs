//! Components that live as long as a machine but are not processes, such as the service manager.

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;

/// Looked up by type, so that the machine does not depend on any of them.
#[derive(Default)]
pub struct Residents(RefCell<Vec<Rc<dyn Any>>>);

impl Residents {
    pub fn add<T: 'static>(&self, resident: Rc<T>) {
        self.0.borrow_mut().push(resident);
    }

    /// The one of that type.
    pub fn get<T: 'static>(&self) -> Option<Rc<T>> {
        self.0.borrow().iter().find_map(|resident| resident.clone().downcast().ok())
    }
}
