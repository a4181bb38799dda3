//! The write log of `/registry`, newest last, with a column for each kind of writer.

use super::registry::Desk;
use super::tail::{End, Grows, stay_at_end_of, watch_end};
use crate::language::{fill, say};
use crate::registry::Registry;
use draw::registry::ROOT;
use draw::registry::ledger::{Writer, sign};
use draw::texts;
use frame::kubernetes::{Deed, WriteView};
use std::rc::Rc;
use yew::prelude::*;

pub(super) fn draw(state: &Registry, desk: &Desk, seen: bool) -> Html {
    let newest = state.writes().last().map(|write| (write.written_us, write.revision));
    let is_empty = newest.is_none();
    let row = |write: &WriteView| {
        let key = format!("{}-{}", write.revision, write.key);
        html! { <Row {key} write={write.clone()} desk={desk.clone()} /> }
    };
    html! {
        <>
            <p class="hint" hidden={!is_empty}>{ say("No API server has written anything yet.") }</p>
            <Rows {newest} count={state.writes().count()} {seen} hidden={is_empty}>
                <table class="ledger" data-testid="ledger">
                    <thead>
                        <tr>
                            <th scope="col" class="number">{ say("rev") }</th>
                            { for Writer::ALL.map(|writer| html! {
                                <th key={writer.title()} scope="col" class="writer"><span>{ say(writer.title()) }</span></th>
                            }) }
                            <th scope="col">{ say("key") }</th>
                        </tr>
                    </thead>
                    <tbody>{ for state.writes().map(row) }</tbody>
                </table>
            </Rows>
        </>
    }
}

#[derive(Properties, PartialEq)]
struct RowProps {
    write: WriteView,
    desk: Desk,
}

/// A separate component, so that a new write does not re-render hundreds of existing rows.
#[component]
fn Row(RowProps { write, desk }: &RowProps) -> Html {
    let chosen = write.clone();
    let own = Writer::of(&write.program);
    let key = write.key.strip_prefix(ROOT).unwrap_or(&write.key).to_string();
    let by = who(write);
    let deed = say(deed(write.deed));
    let cell = |writer: Writer| {
        let is_own = writer == own;
        let title = is_own.then(|| format!("{by}: {deed}"));
        html! { <td key={writer.title()} class={is_own.then_some("by")} {title}>{ if is_own { sign(write.deed) } else { "" } }</td> }
    };
    let class = match write.deed {
        Deed::Create => "create",
        Deed::Update => "update",
        Deed::Delete => "delete",
    };
    let onclick = desk.on::<MouseEvent>(move |it| it.choose(Some(chosen.clone())));
    html! {
        <tr {class} data-key={write.key.clone()} data-by={by.clone()}>
            <td class="number">{ write.revision }</td>
            { for Writer::ALL.map(cell) }
            <td class="machine" translate="no">
                <button class="link-like" {onclick} title={write.key.clone()}>{ key }</button>
                <span class="muted">{ by }</span>
            </td>
        </tr>
    }
}

/// The label for a kind of write.
pub(super) fn deed(deed: Deed) -> &'static str {
    texts(match deed {
        Deed::Create => "created",
        Deed::Update => "changed",
        Deed::Delete => "deleted",
    })
}

/// The most specific known name of the writer.
pub(super) fn who(write: &WriteView) -> String {
    match (write.program.as_str(), write.part.as_str()) {
        ("", _) => fill("past the API server", &[]),
        ("kubelet", _) => format!("kubelet {}", write.machine),
        (program, "") => program.to_string(),
        (_, part) => part.to_string(),
    }
}

#[derive(Properties, PartialEq)]
struct RowsProps {
    /// The newest write's time and revision. Several writes can have the same time.
    newest: Option<(u64, i64)>,
    count: usize,
    seen: bool,
    hidden: bool,
    children: Children,
}

/// A scrolling container that follows the newest row.
#[component]
fn Rows(props: &RowsProps) -> Html {
    let list = use_node_ref();
    let end = use_mut_ref(|| End::new(Grows::Down));
    let onscroll = watch_end(&list, &end);
    use_effect_with((), {
        let (list, end) = (list.clone(), Rc::clone(&end));
        move |()| stay_at_end_of(list, end)
    });
    use_effect_with((props.newest, props.count, props.seen), {
        let list = list.clone();
        move |(.., seen)| {
            if *seen {
                end.borrow_mut().show(&list);
            }
        }
    });
    html! {
        <div ref={list} {onscroll} class="ledger-rows" tabindex="0" role="group" hidden={props.hidden} aria-label={say("Writes")}>
            { props.children.clone() }
        </div>
    }
}
