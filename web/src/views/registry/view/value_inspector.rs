//! The value inspector: a key's value as YAML and as bytes, its history, and an editor that puts a
//! changed object into etcd.

use super::yaml::Yaml;
use crate::browser::language::{fill, say};
use crate::views::registry::SelectedValue;
use crate::widgets::button::button;
use crate::widgets::text::render_code_spans;
use crate::widgets::{callback, use_watch};
use draw::registry::value::{
    ByteHighlight, DUMP_MAX, DumpSection, Encoding, detect_encoding, hex_dump, is_secret,
};
use draw::wording;
use primitives::texts;
use std::rc::Rc;
use store_report::PairView;
use web_sys::HtmlTextAreaElement;
use world_view::kubernetes::DecodedValue;
use yew::prelude::*;

/// The lesson that encrypts Secrets at rest.
const ENCRYPTION_LESSON: &str = "?lesson=c6";

/// Longer texts are cut off, because laying them out would block the page.
const SHOWN_CHARS_MAX: usize = 100_000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Tab {
    Yaml,
    Bytes,
    History,
}

const TABS: [(Tab, &str, &str); 3] = [
    (Tab::Yaml, texts("YAML"), "letter-tab-yaml"),
    (Tab::Bytes, texts("Bytes"), "letter-tab-bytes"),
    (Tab::History, texts("History"), "letter-tab-history"),
];

/// An object that the user has edited.
pub(crate) struct Edit {
    pub(crate) yaml: String,
    pub(crate) is_protobuf: bool,
    /// Gets the error if the key was not written.
    pub(crate) on_end: Callback<Result<(), String>>,
}

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    /// The key.
    pub(crate) name: AttrValue,
    pub(crate) value: SelectedValue,
    /// The program that wrote this value, if it is known.
    pub(crate) writer: Option<String>,
    /// The YAML before that write, if it is known.
    #[prop_or_default]
    pub(crate) previous: AttrValue,
    /// The content of the History tab.
    pub(crate) history: Html,
    /// Opens on the History tab, unless the bytes are the more interesting part.
    pub(crate) prefers_history: bool,
    /// Opens on the YAML tab even for a Secret.
    #[prop_or_default]
    pub(crate) prefers_yaml: bool,
    /// The source has withheld the bytes of a Secret.
    #[prop_or_default]
    pub(crate) is_masked: bool,
    /// The source's own controls, shown above the tabs.
    #[prop_or_default]
    pub(crate) actions: Html,
    /// `None` if the source is read-only.
    pub(crate) on_put: Option<Callback<Edit>>,
}

#[component]
pub(crate) fn ValueInspector(props: &Props) -> Html {
    let chosen = use_state_eq(|| None);
    let is_editing = use_state_eq(|| false);
    let put_error = use_state_eq(|| None);
    let field = use_node_ref();
    let loaded = match &props.value {
        SelectedValue::Loaded(loaded) => Some(Rc::clone(loaded)),
        _ => None,
    };
    // The field is not controlled, so that a write to the key does not discard an edit.
    use_watch((loaded.clone(), *is_editing), field.clone(), move |(loaded, is_editing), field| {
        match field.cast::<HtmlTextAreaElement>() {
            Some(field) if !is_editing => {
                field.set_value(loaded.as_ref().map_or("", |it| &it.1.yaml))
            }
            _ => {}
        }
    });
    use_watch(*is_editing, field.clone(), move |is_editing, field| {
        if let Some(field) = field.cast::<HtmlTextAreaElement>().filter(|_| *is_editing) {
            let _ = (field.set_selection_range(0, 0), field.focus());
        }
    });
    let yaml = loaded.as_ref().map_or("", |it| &it.1.yaml);
    let tab = chosen.unwrap_or(match &loaded {
        Some(it) if yaml.is_empty() || is_secret(&it.1) && !props.prefers_yaml => Tab::Bytes,
        _ if props.prefers_history || props.value == SelectedValue::Deleted => Tab::History,
        _ => Tab::Yaml,
    });
    let show = |tab: Tab, edits: bool| {
        let chosen = chosen.setter();
        let is_editing = is_editing.setter();
        let put_error = put_error.setter();
        Callback::from(move |_: MouseEvent| {
            put_error.set(None);
            chosen.set(Some(tab));
            is_editing.set(edits);
        })
    };
    let is_object = |it: &Rc<(PairView, DecodedValue)>| {
        detect_encoding(&it.0.value, &it.1) != Encoding::Unknown
    };
    let is_text = !yaml.is_empty() && !loaded.as_ref().is_some_and(is_object);
    let shown = wording::ellipsise(yaml, SHOWN_CHARS_MAX);
    let tab_button = |(own, title, testid): (Tab, &'static str, &'static str)| {
        let onclick = show(own, *is_editing);
        let title = if own == Tab::Yaml && is_text { texts("Text") } else { title };
        button(testid, say(title)).pressed(own == tab).on_click(onclick)
    };
    let put = {
        let field = field.clone();
        let on_put = props.on_put.clone();
        let is_editing = is_editing.setter();
        let put_error = put_error.setter();
        let on_end = Callback::from(move |result: Result<(), String>| {
            is_editing.set(result.is_err());
            put_error.set(result.err());
        });
        let is_protobuf = loaded
            .as_ref()
            .is_some_and(|it| detect_encoding(&it.0.value, &it.1) == Encoding::Protobuf);
        Callback::from(move |_| {
            if let (Some(field), Some(on_put)) = (field.cast::<HtmlTextAreaElement>(), &on_put) {
                on_put.emit(Edit { yaml: field.value(), is_protobuf, on_end: on_end.clone() });
            }
        })
    };
    let status = match &props.value {
        SelectedValue::Deleted => say("This key has been deleted."),
        SelectedValue::Unavailable => say("No etcd member is running."),
        _ => AttrValue::default(),
    };
    let can_edit = !yaml.is_empty() && props.on_put.is_some();
    let segment = |segment: &str| html! { <>{ segment }<wbr /></> };
    let (title, content) = match tab {
        Tab::Yaml => (
            say("YAML"),
            html! {
                <>
                    <Yaml yaml={shown.clone()} previous={&props.previous} />
                    <p class="hint" hidden={shown == yaml}>
                        { say("The rest is too long to show here.") }
                    </p>
                    <p class="hint" hidden={loaded.is_none() || !yaml.is_empty()}>
                        { say("This value cannot be decoded into an object.") }
                    </p>
                </>
            },
        ),
        Tab::Bytes if props.is_masked => (
            say("Bytes"),
            html! {
                <p class="hint">{ say("The bytes of a Secret are hidden until you reveal it.") }</p>
            },
        ),
        Tab::Bytes => (
            say("Bytes"),
            loaded.iter().map(|it| html! { <HexDump loaded={Rc::clone(it)} /> }).collect(),
        ),
        Tab::History if props.value == SelectedValue::Loading => (say("History"), Html::default()),
        Tab::History => (say("History"), props.history.clone()),
    };
    html! {
        <div class="inspected value" data-testid="letter">
            <h2 translate="no">{ for props.name.split_inclusive('/').map(segment) }</h2>
            <p class="hint" role="status" hidden={status.is_empty()}>{ &status }</p>
            { for loaded.iter().map(|it| render_summary(&it.0, &it.1, props.writer.as_deref())) }
            { props.actions.clone() }
            <div class="value-tabs">
                { for TABS.map(tab_button) }
                { button("letter-edit", say("Edit")).class("link-like")
                    .hidden(!can_edit || *is_editing).on_click(show(Tab::Yaml, true)) }
            </div>
            <div class="value-slot">
                <div
                    key={title.to_string()}
                    class="value-tab"
                    data-figure=""
                    hidden={tab == Tab::Yaml && *is_editing}
                    tabindex="0"
                    role="group"
                    aria-label={title.clone()}
                >
                    { content }
                </div>
            </div>
            <div class="value-tab value-editor" hidden={tab != Tab::Yaml || !*is_editing}>
                <textarea
                    ref={field}
                    spellcheck="false"
                    autocapitalize="off"
                    aria-label={say("The object as YAML")}
                    data-testid="letter-text"
                />
                if let Some(error) = &*put_error {
                    <p class="callout warn" role="alert" data-testid="letter-error">
                        { fill("The key was not written: {0}", &[error]) }
                    </p>
                }
                <div class="value-buttons">
                    <p class="hint">{ say("This bypasses the API server and all its checks.") }</p>
                    { button("letter-put", say("Put into etcd")).class("primary").on_click(put) }
                    <button onclick={show(Tab::Yaml, false)}>{ say("Cancel") }</button>
                </div>
            </div>
        </div>
    }
}

/// The chips, and the sentence on the writer and the revision.
fn render_summary(pair: &PairView, decoded: &DecodedValue, writer: Option<&str>) -> Html {
    let encoding = detect_encoding(&pair.value, decoded);
    let (class, encryption) = match &encoding {
        Encoding::Encrypted { provider, .. } => {
            ("chip good", fill("Encrypted with {0}", &[provider]))
        }
        _ if is_secret(decoded) => ("chip bad", fill("Not encrypted", &[])),
        _ => ("chip", fill("Not encrypted", &[])),
    };
    let format = match &encoding {
        Encoding::Protobuf => {
            html! { <span class="chip" translate="no">{ say("protobuf") }</span> }
        }
        Encoding::Json => html! { <span class="chip" translate="no">{ say("JSON") }</span> },
        Encoding::Encrypted { key, .. } => {
            html! { <span class="chip">{ fill("with key {0}", &[key]) }</span> }
        }
        Encoding::Unknown => html! {
            <span class="chip warn" hidden={decoded.error.is_empty()}>
                { say("Not a Kubernetes object") }
            </span>
        },
    };
    let written = match writer {
        Some(writer) => fill("Written by {0} at revision {1}.", &[&writer, &pair.mod_revision]),
        None => fill("Written at revision {0}.", &[&pair.mod_revision]),
    };
    html! {
        <>
            <p class="chips">
                <span {class} hidden={encoding == Encoding::Unknown && decoded.error.is_empty()}>
                    { encryption }
                </span>
                { format }
                <span class="chip">
                    { fill("value: {0}", &[&wording::format_bytes(pair.value_bytes)]) }
                </span>
                <span class="chip" hidden={pair.lease == 0}>
                    { fill("lease of {0} s", &[&pair.lease_ttl_s]) }
                </span>
            </p>
            <p class="hint">
                { written }
                { " " }
                if encoding != Encoding::Unknown {
                    { render_code_spans(&say("Kubernetes shows this revision as the `resourceVersion`.")) }
                }
            </p>
        </>
    }
}

#[derive(Properties, PartialEq)]
struct BytesProps {
    loaded: Rc<(PairView, DecodedValue)>,
}

/// The hex dump and what it shows.
#[component]
fn HexDump(props: &BytesProps) -> Html {
    let (pair, decoded) = &*props.loaded;
    let folds = use_state_eq(|| true);
    let sections = hex_dump(&pair.value, decoded, *folds);
    let encoding = detect_encoding(&pair.value, decoded);
    let is_exposed = is_secret(decoded);
    let explanation = say(match encoding {
        Encoding::Protobuf if is_exposed => {
            "Anyone who can read etcd or a backup of it can read this Secret."
        }
        Encoding::Json if is_exposed => {
            "The values are only base64-encoded. Anyone who can read etcd or a backup of it can read this Secret."
        }
        Encoding::Protobuf => {
            "The magic number `k8s\\0` marks protobuf. The API version, the kind and the object follow."
        }
        Encoding::Json => "This object is stored as JSON, as all custom resources are.",
        Encoding::Encrypted { .. } => {
            "The prefix names the provider and the key. The rest is encrypted, in etcd and in its backups."
        }
        Encoding::Unknown if decoded.error.is_empty() => "This value is not a Kubernetes object.",
        Encoding::Unknown => "The API server cannot decode this value:",
    });
    let unfold = callback!([folds = folds.setter()], move |_: MouseEvent| folds.set(false));
    let column = |content: &dyn Fn(&DumpSection) -> Html| -> Html {
        let section = |it: &DumpSection| {
            if it.is_folded {
                html! { <span class="folded"><span hidden=true>{ content(it) }</span></span> }
            } else {
                content(it)
            }
        };
        sections.iter().map(section).collect()
    };
    let runs = |section: &DumpSection, is_hex: bool| -> Html {
        let run = |(mark, hex, text): &(ByteHighlight, String, String)| {
            let class = match mark {
                ByteHighlight::None => None,
                ByteHighlight::Magic => Some("magic"),
                ByteHighlight::Secret => Some("secret"),
                ByteHighlight::Ciphertext => Some("muted"),
            };
            if is_hex {
                html! { <><span {class}>{ hex.trim_end() }</span>{ " " }</> }
            } else {
                html! { <span {class}>{ text }</span> }
            }
        };
        section.runs.iter().map(run).collect()
    };
    html! {
        <div class={classes!("value-bytes", (sections.len() == 1).then_some("long"))}>
            <div class="hex-dump" translate="no">
                <pre class="offsets" aria-hidden="true">
                    { column(&|it| html! { &it.offsets }) }
                </pre>
                <pre class="hex" aria-hidden="true">{ column(&|it| runs(it, true)) }</pre>
                <pre class="text" data-testid="letter-raw">{ column(&|it| runs(it, false)) }</pre>
                if sections.len() > 1 {
                    <button class="link-like unfold" translate="yes" onclick={unfold}>
                        { say("Show the metadata") }
                    </button>
                }
            </div>
            <p class="value-note">
                { render_code_spans(&explanation) }
                { " " }
                <span class="bad" lang="en">{ &decoded.error }</span>
                if is_exposed {
                    <a href={ENCRYPTION_LESSON} target="_blank">
                        { say("Lesson: encrypt Secrets at rest") }
                    </a>
                }
                if pair.value.len() > DUMP_MAX {
                    { " " }
                    { fill("Only the first {0} are shown.", &[&wording::format_bytes(DUMP_MAX as u64)]) }
                }
            </p>
        </div>
    }
}
