//! The file that the snapshot explorer is given.

use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::app::controller::handle::ControllerHandle;
use crate::browser::files::take_chosen_files;
use std::cell::RefCell;
use web_sys::File;
use yew::prelude::*;

thread_local! {
    /// The file is kept out of the page's state, which must never contain it.
    static CHOSEN: RefCell<Option<File>> = const { RefCell::new(None) };
}

/// The file that the explorer is to show.
pub(crate) fn chosen_file() -> Option<File> {
    CHOSEN.with_borrow(Clone::clone)
}

/// Opens the explorer with this file, or with none.
pub(crate) fn open_explorer(controller: &ControllerHandle, file: Option<File>) {
    CHOSEN.set(file);
    controller.dispatch(PageEvent::Open(Dialog::Snapshot));
}

/// The `change` handler of a file input.
pub(crate) fn file_change_handler(controller: &ControllerHandle) -> Callback<Event> {
    let controller = controller.clone();
    Callback::from(move |event: Event| {
        if let Some(file) = take_chosen_files(&event).pop() {
            open_explorer(&controller, Some(file));
        }
    })
}
