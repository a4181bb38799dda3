//! The mounts of running containers, which follow their directories when those are renamed.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use posix::{ByteString, ContainerRoot};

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
    /// Joins the running container with this root, or creates it. `resolve` follows the machine's
    /// links in the sources of its mounts.
    pub(crate) fn enter(
        &self,
        root: Rc<ContainerRoot>,
        resolve: impl Fn(&[u8]) -> ByteString,
    ) -> Rc<Container> {
        let mut all = self.0.borrow_mut();
        all.retain(|container| container.strong_count() > 0);
        let running =
            all.iter().filter_map(Weak::upgrade).find(|it| Rc::ptr_eq(&it.created, &root));
        running.unwrap_or_else(|| {
            let mut current = (*root).clone();
            current.dir = resolve(&current.dir);
            current.mounts.iter_mut().for_each(|mount| mount.host_path = resolve(&mount.host_path));
            let current = RefCell::new(current);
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
