//! The value inspector: a write's path from the client to the quorum and back, and the key's
//! current value.

use super::ledger::{deed, who};
use super::registry::Desk;
use crate::language::{fill, say};
use crate::registry::{Registry, put_line};
use crate::state::{Event, HOST};
use draw::registry::ledger::watchers;
use draw::words::{bytes, span};
use draw::{plural, texts};
use frame::PairView;
use frame::kubernetes::{Deed, Letter, Piece, WriteView};
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

/// The maximum number of value bytes shown.
const SHOWN: usize = 8_192;

pub(super) fn draw(write: &WriteView, state: &Registry, desk: &Desk) -> Html {
    html! {
        <div key={write.key.clone()} class="letter" data-testid="letter">
            <h2 class="machine" translate="no">{ &write.key }</h2>
            <ol class="way" data-testid="way">
                { for way(write, state, desk).into_iter().map(|(after, text)| html! {
                    <li><span class="muted">{ after }</span><span>{ text }</span></li>
                }) }
            </ol>
            <p role="status" hidden={!state.is_gone}>{ say("This key is not there: it was deleted.") }</p>
            { for state.letter.iter().map(|(pair, letter)| html! { <Open
                key="open"
                pair={pair.clone()}
                letter={letter.clone()}
                desk={Held(desk.clone())}
                editing={state.is_editing}
            /> }) }
        </div>
    }
}

/// The steps of a write, each with its delay since the request.
fn way(write: &WriteView, state: &Registry, desk: &Desk) -> Vec<(String, String)> {
    let after = |us: u64| match us.saturating_sub(write.asked_us) {
        0 => String::new(),
        us => format!("+{}", span(us)),
    };
    let members = desk.lab.0.state().frame.members.len() as u64;
    let mut steps = Vec::new();
    if write.program.is_empty() {
        let text = say(
            "Somebody has written to etcd past the API server, which hears of it as of any other write.",
        );
        steps.push((String::new(), text.to_string()));
    } else if write.request.is_empty() {
        steps.push((String::new(), say("The API server does this by itself.").to_string()));
    } else {
        let (by, user) = (who(write), &write.user);
        let asks = match user.is_empty() {
            true => fill("{0} asks the API server: {1}", &[&by, &write.request]),
            false => fill("{0}, as {1}, asks the API server: {2}", &[&by, user, &write.request]),
        };
        steps.push((String::new(), asks));
    }
    if !write.program.is_empty() {
        let size = bytes(write.bytes);
        let text = texts(match write.deed {
            Deed::Create => {
                "It may. The object becomes {0}, and etcd is asked: if there is no such key, put it."
            }
            Deed::Update => {
                "It may. The object becomes {0}, and etcd is asked: if the key is as it was read, put it."
            }
            Deed::Delete => "It may. etcd is asked: if the key is as it was read, delete it.",
        });
        steps.push((after(write.sent_us), fill(text, &[&size])));
    }
    let most = members / 2 + 1;
    let text = texts("{0} of {1} members have it on their disks: revision {2}, {3}.");
    let done = fill(text, &[&most, &members, &write.revision, &say(deed(write.deed))]);
    steps.push((after(write.written_us), done));
    let told = watchers(&state.server, &write.key);
    if !told.is_empty() {
        let count = told.len() as u64;
        let text = plural(
            count,
            "{0} watches there and hears of it.",
            "Those who watch there hear of it: {0}.",
        );
        steps.push((String::new(), fill(text, &[&told.join(", ")])));
    }
    steps
}

/// A `Desk` as a prop. It compares only the lab handle, since all refer to the same state.
#[derive(Clone)]
struct Held(Desk);

impl PartialEq for Held {
    fn eq(&self, other: &Held) -> bool {
        self.0.lab == other.0.lab
    }
}

#[derive(Properties, PartialEq)]
struct Props {
    pair: PairView,
    letter: Letter,
    desk: Held,
    editing: bool,
}

#[component]
fn Open(props: &Props) -> Html {
    let Props { pair, letter, desk: Held(desk), editing } = props;
    let field = use_node_ref();
    let is_binary = letter.pieces.first().is_some_and(|(piece, _)| *piece == Piece::Magic);
    let put = {
        let (field, desk, key) = (field.clone(), desk.clone(), pair.key.clone());
        Callback::from(move |_: MouseEvent| {
            let text = field.cast::<HtmlTextAreaElement>().map(|field| field.value());
            put(&desk, &key, &text.unwrap_or_default(), is_binary);
            desk.change(|it| it.is_editing = false);
        })
    };
    let about = match letter.pieces.first().map(|(piece, _)| *piece) {
        Some(Piece::Magic) => texts(
            "{0} at revision {1}: `k8s`, the kind, and the object in protobuf. Whoever reads etcd reads this.",
        ),
        Some(Piece::Cipher) => texts(
            "{0} at revision {1}, encrypted. Its beginning says how and by which key; the API server has it.",
        ),
        Some(Piece::Object) => texts("{0} at revision {1}: JSON, as custom resources are kept."),
        _ => texts("{0} at revision {1}. No API server can read this."),
    };
    let about = fill(about, &[&bytes(pair.value_bytes), &pair.mod_revision]);
    let can_edit = !letter.yaml.is_empty();
    html! {
        <>
            <p class="hint">{ super::goals::with_code(&about) }</p>
            <pre class="raw" tabindex="0" role="group" translate="no" aria-label={say("Value")} data-testid="letter-raw">
                { for spans(&pair.value, &letter.pieces).into_iter().enumerate().map(|(at, (class, text))| html! {
                    <span key={at} {class}>{ text }</span>
                }) }
            </pre>
            <p class="bad" hidden={letter.why.is_empty()} lang="en">{ &letter.why }</p>
            <pre hidden={!can_edit || *editing} tabindex="0" role="group" translate="no" aria-label={say("The object")} data-testid="letter-yaml">
                { &letter.yaml }
            </pre>
            <div hidden={!editing} class="letter-edit">
                <p class="hint">{ say("This is put into etcd as it is, past the API server and all its checks.") }</p>
                <textarea
                    ref={field}
                    key={pair.mod_revision}
                    class="machine"
                    spellcheck="false"
                    autocapitalize="off"
                    aria-label={say("The object")}
                    data-testid="letter-text"
                    value={letter.yaml.clone()}
                />
            </div>
            <div class="verbs" hidden={!can_edit}>
                <button hidden={*editing} data-testid="letter-edit" onclick={desk.on::<MouseEvent>(|it| it.is_editing = true)}>
                    { say("Edit") }
                </button>
                <button hidden={!editing} class="primary" data-testid="letter-put" onclick={put}>{ say("Put into etcd") }</button>
                <button hidden={!editing} onclick={desk.on::<MouseEvent>(|it| it.is_editing = false)}>{ say("Cancel") }</button>
            </div>
        </>
    }
}

/// Runs the put command on a machine that runs etcd.
fn put(desk: &Desk, key: &[u8], text: &str, is_binary: bool) {
    let lab = &desk.lab.0;
    let (line, machine) = {
        let frame = &lab.state().frame;
        let runs = |member: &&frame::MemberView| member.status == frame::Status::Running;
        let member = frame.members.iter().find(runs);
        let key = String::from_utf8_lossy(key);
        let is_first = |name: &String| frame.hosts.first().is_none_or(|host| host.name == *name);
        let machine = member.map(|member| member.machine.clone()).filter(|name| !name.is_empty());
        (put_line(member, &key, text, is_binary), machine.filter(|name| !is_first(name)))
    };
    let host = machine.unwrap_or_else(|| HOST.to_string());
    lab.dispatch(Event::Desk(host.clone()));
    lab.exec(&host, line);
}

/// Splits a value into classified runs of text. Unprintable bytes become dots.
fn spans(value: &[u8], pieces: &[(Piece, u32)]) -> Vec<(&'static str, String)> {
    let mut rest = &value[..value.len().min(SHOWN)];
    let mut spans = Vec::new();
    for (piece, length) in pieces {
        let (own, next) = rest.split_at(rest.len().min(*length as usize));
        rest = next;
        let class = match piece {
            Piece::Magic | Piece::Cipher => "magic",
            Piece::Kind => "kind",
            Piece::Object => "object",
            Piece::Sealed | Piece::Unknown => "sealed",
        };
        // In protobuf, a newline byte is just data.
        let has_lines = pieces.len() == 1;
        let text = own.iter().map(|byte| match byte {
            b'\n' if has_lines => '\n',
            b' '..=b'~' => char::from(*byte),
            _ => '\u{b7}',
        });
        spans.push((class, text.collect()));
    }
    if value.len() > SHOWN {
        spans.push(("sealed", "\u{2026}".into()));
    }
    spans
}
