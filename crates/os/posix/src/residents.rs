//! What lives on a machine as long as it does, beside its processes: what manages its services, say.

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;

/// Known by their types, so that a machine needs to know none of them.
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
