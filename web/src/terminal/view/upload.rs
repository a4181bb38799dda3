//! Uploads files to the active terminal: those dropped on it, and those chosen with its button.

use crate::browser::dom::{element_by_testid, get_property};
use crate::browser::files::{collect_files, drag_data, take_chosen_files};
use crate::browser::language::{fill, say};
use crate::terminal::{TerminalHandle, TerminalRequest};
use crate::widgets::{capture, keep};
use bytes::Bytes;
use gloo::events::{EventListener, EventListenerOptions};
use js_sys::{Array, Function, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{DataTransfer, DragEvent, File, HtmlElement, Node};
use yew::platform::spawn_local;
use yew::prelude::*;

/// The size of a machine's disk, `posix::limits::FILES`.
const UPLOAD_MAX_MIB: u32 = 64;
/// While files are over the terminal, it has this attribute with the text to show.
const HIGHLIGHT: &str = "data-drop";

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) terminal: TerminalHandle,
}

#[component]
pub(crate) fn Upload(props: &Props) -> Html {
    use_effect_with(props.terminal.clone(), |terminal| {
        keep(element_by_testid("terminal").map(|pane| accept_drops(terminal, &pane)))
    });
    let onchange = capture!([terminal = props.terminal], move |event| {
        upload(&terminal, take_chosen_files(&event).into_iter().map(|file| (file, false)).collect())
    });
    html! {
        <label class="upload">
            { say("Upload file\u{2026}") }
            <input type="file" multiple=true data-testid="upload-file" {onchange} />
        </label>
    }
}

fn accept_drops(terminal: &TerminalHandle, pane: &HtmlElement) -> [EventListener; 4] {
    ["dragenter", "dragover", "dragleave", "drop"].map(|name| {
        let terminal = terminal.clone();
        let target = pane.clone();
        let options = EventListenerOptions::enable_prevent_default();
        EventListener::new_with_options(pane, name, options, move |event| {
            let Some(data) = drag_data(event, "Files") else { return };
            event.prevent_default();
            let entered = event.unchecked_ref::<DragEvent>().related_target();
            let is_over = match name {
                "drop" => false,
                "dragleave" => {
                    target.contains(entered.as_ref().and_then(|it| it.dyn_ref::<Node>()))
                }
                _ => true,
            };
            data.set_drop_effect("copy");
            // The attribute's name is valid, so neither call can fail.
            let _ = if is_over {
                target.set_attribute(HIGHLIGHT, &drop_hint(&terminal))
            } else {
                target.remove_attribute(HIGHLIGHT)
            };
            if name == "drop" {
                upload(&terminal, dropped_files(&data));
                terminal.request(TerminalRequest::Focus);
            }
        })
    })
}

fn drop_hint(terminal: &TerminalHandle) -> String {
    let prompt = terminal.shell_prompt();
    fill("Drop to upload to {0}", &[&prompt.strip_suffix("$ ").unwrap_or(&prompt)])
}

/// The dropped files, each with whether it is a directory.
fn dropped_files(data: &DataTransfer) -> Vec<(File, bool)> {
    let directory_name = |item: JsValue| {
        let entry = Function::from(get_property(&item, "webkitGetAsEntry")).call0(&item).ok()?;
        get_property(&entry, "name")
            .as_string()
            .filter(|_| get_property(&entry, "isDirectory") == true)
    };
    let items = Some(get_property(data, "items"))
        .filter(JsValue::is_object)
        .map(|items| Array::from(&items));
    let directories: Vec<String> = items.into_iter().flatten().filter_map(directory_name).collect();
    let marked = |file: File| {
        let is_directory = directories.contains(&file.name());
        (file, is_directory)
    };
    collect_files(data.files()).into_iter().map(marked).collect()
}

/// Reads the files one after the other, which keeps them in order.
fn upload(terminal: &TerminalHandle, files: Vec<(File, bool)>) {
    let terminal = terminal.clone();
    let host = terminal.active_host();
    spawn_local(async move {
        for (file, is_directory) in files {
            let host = host.to_string();
            let name = file.name();
            let content = read_file(&file, is_directory).await;
            terminal.request(TerminalRequest::Upload { host, name, content });
        }
    });
}

async fn read_file(file: &File, is_directory: bool) -> Result<Bytes, String> {
    let name = file.name().replace(char::is_control, "?");
    if is_directory {
        return Err(fill(
            "{0} is a directory. Upload its files, or a tar archive of it.",
            &[&name],
        ));
    }
    if file.size() > f64::from(UPLOAD_MAX_MIB << 20) {
        let size_mib = (file.size() as u64).div_ceil(1 << 20);
        return Err(fill(
            "{0} is too large ({1} MiB). A machine holds at most {2} MiB of files.",
            &[&name, &size_mib, &UPLOAD_MAX_MIB],
        ));
    }
    match file.array_buffer().await {
        Ok(buffer) => Ok(Uint8Array::new(&buffer).to_vec().into()),
        Err(_) => Err(fill("The browser could not read {0}.", &[&name])),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_size_limit_is_that_of_a_machine() {
        // A test in `posix` compares this page with the machine's limits.
        let manual = include_str!("../../../../docs/limits.md");
        let row = format!("| The size of all files on a machine | {} MiB |", super::UPLOAD_MAX_MIB);
        assert!(manual.contains(&row), "{row}");
    }
}
