//! The mounts of running containers, which follow their directories when those are renamed.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use posix::ContainerRoot;

/// Where the mounts of deleted directories point. Nothing can be created there.
const DELETED: &[u8] = b"/dev/deleted/directory";

/// The root file system that a container's processes share.
pub(crate) struct Container {
    /// As the container was created.
    pub(crate) created: Rc<ContainerRoot>,
    pub(crate) current: RefCell<ContainerRoot>,
}

#[derive(Default)]
pub(crate) struct Containers(RefCell<Vec<Weak<Container>>>);

impl Containers {
    /// Joins the running container with this root, or creates it.
    pub(crate) fn enter(&self, root: Rc<ContainerRoot>) -> Rc<Container> {
        let mut all = self.0.borrow_mut();
        all.retain(|container| container.strong_count() > 0);
        let running =
            all.iter().filter_map(Weak::upgrade).find(|it| Rc::ptr_eq(&it.created, &root));
        running.unwrap_or_else(|| {
            let current = RefCell::new((*root).clone());
            let container = Rc::new(Container { created: root, current });
            all.push(Rc::downgrade(&container));
            container
        })
    }

    pub(crate) fn directory_renamed(&self, from: &[u8], to: &[u8]) {
        for container in self.0.borrow().iter().filter_map(Weak::upgrade) {
            container.current.borrow_mut().follow_rename(from, to);
        }
    }

    /// A container does not see a new directory at the path of a deleted one.
    pub(crate) fn directory_removed(&self, path: &[u8]) {
        self.directory_renamed(path, DELETED);
    }
}
