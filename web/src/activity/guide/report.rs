//! The menu item that opens a report about a step, a drill or a task.

use crate::activity::handle::ActivityHandle;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::language::say;
use crate::widgets::button::button;
use yew::prelude::*;

pub(crate) fn render_report_item(page: &ActivityHandle) -> Html {
    button("report-problem", say("Report a problem"))
        .on_click(page.callback(PageEvent::Open(Dialog::Report)))
}
