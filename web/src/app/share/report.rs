//! The dialog **Report a problem**. The learner reads a text and copies it; the page sends nothing.

use super::link_to_moment;
use super::view::Props;
use crate::browser::files::write_clipboard;
use crate::browser::language::say;
use crate::browser::site::report_address;
use crate::widgets::button::button;
use crate::widgets::capture;
use crate::widgets::modal::Modal;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

#[component]
pub(crate) fn Report(Props { controller, open }: &Props) -> Html {
    html! {
        <Modal
            class="report-dialog"
            on_close={controller.close_dialog_callback()}
            open={*open}
            title={say("Report a problem")}
        >
            if *open { <Text controller={controller.clone()} open=true /> }
        </Modal>
    }
}

#[component]
fn Text(Props { controller, .. }: &Props) -> Html {
    let field = use_node_ref();
    let is_copied = use_state(|| false);
    // The text is that of the moment when the dialog opened, and the learner may then edit it.
    use_effect_with(
        (),
        capture!([controller, field], move |_: &()| {
            let text = controller.state().problem_report(&link_to_moment(&controller));
            field.cast::<HtmlTextAreaElement>().iter().for_each(|it| it.set_value(&text));
        }),
    );
    let copy = capture!([field, is_copied], move |_| {
        let Some(field) = field.cast::<HtmlTextAreaElement>() else { return };
        let is_copied = is_copied.clone();
        write_clipboard(&field.value(), move |is_written| {
            is_copied.set(is_written);
            if !is_written {
                field.select();
            }
        });
    });

    html! {
        <div class="report" data-testid="report">
            <p class="hint">
                { say("The page sends nothing. Read this text, add what you expected, and copy it. \
                    The link contains what you typed, except at hidden prompts.") }
            </p>
            <textarea ref={field} rows="12" lang="en" translate="no" spellcheck="false"
                aria-label={say("Report a problem")} data-testid="report-text" />
            <div class="verbs">
                { button("report-copy", say(if *is_copied { "Copied" } else { "Copy the text" }))
                    .class("primary").with("aria-live", "polite").on_click(copy) }
                if let Some(href) = report_address() {
                    <a {href} target="_blank" rel="noopener noreferrer" data-testid="report-address">
                        { say("Where to send it") }
                    </a>
                } else {
                    <span class="hint">{ say("Send it to this site’s owner.") }</span>
                }
            </div>
        </div>
    }
}
