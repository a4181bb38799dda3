//! A dialog over the page, with the browser's own focus trap and Escape.

use crate::browser::language::say;
use crate::widgets::button::plain_button;
use crate::widgets::use_watch;
use web_sys::HtmlDialogElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) on_close: Callback<()>,
    pub(crate) open: bool,
    pub(crate) title: AttrValue,
    /// Classes of the `dialog` element, for a size or position other than the default.
    #[prop_or_default]
    pub(crate) class: Classes,
    pub(crate) children: Children,
}

#[component]
pub(crate) fn Modal(props: &Props) -> Html {
    let dialog = use_node_ref();
    use_watch(props.open, dialog.clone(), move |open, dialog| {
        if let Some(dialog) = dialog.cast::<HtmlDialogElement>() {
            match (*open, dialog.open()) {
                // It fails only for a dialog that is not in the document.
                (true, false) => drop(dialog.show_modal()),
                (false, true) => dialog.close(),
                _ => {}
            }
        }
    });

    html! {
        <dialog
            ref={dialog}
            class={props.class.clone()}
            aria-label={props.title.clone()}
            // `close` fires late, when another dialog may be open, so listen only while this one
            // is.
            onclose={props.open.then(|| props.on_close.reform(drop))}
        >
            <div class="title-row">
                <h2>{ &props.title }</h2>
                { plain_button(say("Close")).class("borderless")
                    .on_click(props.on_close.reform(drop)) }
            </div>
            <div class="dialog-body">{ props.children.clone() }</div>
        </dialog>
    }
}
