//! The keys of any source: one headline, one of three pictures, and the inspector beside it.

use super::ExplorerHandle;
use super::directory::Directory;
use super::key_tree::KeyTree;
use super::squares::SquaresView;
use super::treemap::Treemap;
use crate::browser::dom::field_value;
use crate::browser::language::{fill, say};
use crate::widgets::ByIdentity;
use crate::widgets::button::button;
use crate::widgets::extras::{Extra, Selection, use_extras};
use crate::widgets::icons::{Icon, render_icon};
use draw::registry::closeup::Closeup;
use draw::registry::explorer::{Action, Explorer, Node};
use draw::registry::paths::{Segment, spell};
use draw::registry::{KeyPicture, ROOT, format_count};
use host_query::command_line::quote;
use primitives::{plural, texts};
use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

const PICTURES: [(KeyPicture, &str, &str); 3] = [
    (KeyPicture::Paths, texts("Paths"), "registry-paths"),
    (KeyPicture::Squares, texts("Squares"), "registry-squares"),
    (KeyPicture::Sizes, texts("Sizes"), "registry-treemap"),
];

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) explorer: ExplorerHandle,
    pub(crate) picture: KeyPicture,
    pub(crate) on_picture: Callback<KeyPicture>,
    /// A message about the source of the keys.
    pub(crate) status: Option<AttrValue>,
    /// Replaces the message for a filter that matches no key.
    #[prop_or_default]
    pub(crate) no_match: Option<AttrValue>,
    /// The value inspector, while a key is selected.
    pub(crate) inspector: Option<Html>,
    #[prop_or_default]
    pub(crate) cluster: Option<ClusterParts>,
}

/// What a running cluster has besides its keys.
#[derive(PartialEq)]
pub(crate) struct ClusterParts {
    /// One of its views is on the stage.
    pub(crate) is_open: bool,
    /// Its other views, one of which may take the place of the keys.
    pub(crate) other_views: Html,
    pub(crate) shows_keys: bool,
    pub(crate) owners: Rc<BTreeMap<Vec<u8>, Vec<u8>>>,
    /// The list of the latest cause's steps, and their player.
    pub(crate) steps: Option<Html>,
    pub(crate) player: Html,
    pub(crate) followed: Option<FollowedStep>,
    /// Runs etcdctl with these arguments.
    pub(crate) on_run: Callback<String>,
}

#[derive(PartialEq)]
pub(crate) struct FollowedStep {
    pub(crate) title: AttrValue,
    /// The key of the write that is shown.
    pub(crate) key: Option<Node>,
    /// Those of all steps, and the index of this one.
    pub(crate) closeups: (ByIdentity<Vec<Closeup>>, usize),
}

#[component]
pub(crate) fn KeyBrowser(props: &Props) -> Html {
    let Props { explorer: handle, cluster, .. } = props;
    let cluster = cluster.as_ref();
    let explorer = handle.state.borrow();
    // A key, and the number of keys that its square stands for.
    let pointed = use_state_eq(|| None::<(Node, usize)>);
    let on_point = use_callback(pointed.setter(), |square, pointed| pointed.set(square));
    let has_key = props.inspector.is_some();
    let panel = use_focus_keeper(has_key);
    let extras = use_extras();

    let shows_keys = cluster.is_none_or(|it| it.shows_keys);
    let followed = cluster.and_then(|it| it.followed.as_ref()).filter(|_| shows_keys);
    let has_no_match =
        !explorer.filter.is_empty() && explorer.matching_keys().entries_with_prefix(b"").is_empty();
    let picture = match followed {
        Some(_) => KeyPicture::Squares,
        // The paths say that nothing matches, where a treemap would just be blank.
        None if has_no_match && props.picture == KeyPicture::Sizes => KeyPicture::Paths,
        None => props.picture,
    };
    let has_squares = picture == KeyPicture::Squares;

    let has_directory = explorer.selected.is_some() && !has_squares;
    let steps = cluster.and_then(|it| it.steps.clone()).filter(|_| !has_directory);
    let has_steps = steps.is_some();
    // The list of steps repeats the sentences of the slides.
    let has_aside = has_key || (shows_keys && (!has_steps || extras.has(Extra::SmallPrint)));
    let content = props.inspector.clone().or(steps).unwrap_or_else(|| {
        html! { <Directory explorer={handle.clone()} has_squares={has_squares && cluster.is_some()} /> }
    });
    let selected = explorer.selected.as_ref().filter(|_| shows_keys && (has_key || has_directory));
    let command = selected.and_then(|node| render_command(node, cluster.map(|it| &it.on_run)));

    let class = classes!(
        "registry",
        has_key.then_some("has-key"),
        has_steps.then_some("has-steps"),
        followed.is_some().then_some("is-following"),
        extras.slide_class(),
    );
    html! {
        <div
            ref={panel}
            {class}
            data-picture={shows_keys.then(|| PICTURES[picture as usize].1.to_lowercase())}
            data-open={cluster.map(|it| it.is_open.to_string())}
            data-testid={cluster.map(|_| "registry")}
        >
            <div class="registry-head" hidden={!shows_keys}>
                { render_headline(props, &explorer, picture, pointed.as_ref(), &extras) }
                <div class="registry-tools">
                    { render_tools(props, &explorer, followed.is_some(), &extras) }
                    { cluster.map(|it| it.player.clone()) }
                </div>
            </div>
            <div class="registry-body">
                { match picture {
                    _ if !shows_keys => html! { <span hidden=true /> },
                    KeyPicture::Paths => html! {
                        <KeyTree explorer={handle.clone()} no_match={props.no_match.clone()} />
                    },
                    KeyPicture::Squares => html! {
                        <SquaresView
                            explorer={handle.clone()}
                            owners={cluster.map(|it| Rc::clone(&it.owners)).unwrap_or_default()}
                            closeups={followed.map(|it| it.closeups.clone())}
                            {on_point}
                        />
                    },
                    KeyPicture::Sizes => html! { <Treemap explorer={handle.clone()} /> },
                } }
                { cluster.map(|it| it.other_views.clone()) }
                <aside
                    class="registry-aside"
                    aria-label={say("Value inspector")}
                    hidden={!has_aside}
                >
                    { button("registry-back", render_icon(Icon::Close))
                        .class("borderless square registry-close").title(say("Close"))
                        .label(say("Close")).hidden(!has_key)
                        .on_click(handle.action_callback(Action::Deselect)) }
                    { content }
                    { command }
                </aside>
            </div>
        </div>
    }
}

/// A path is the headline, unless a step's sentence, the number of squares or a message is.
fn render_headline(
    props: &Props,
    explorer: &Explorer,
    picture: KeyPicture,
    pointed: Option<&(Node, usize)>,
    extras: &Selection,
) -> Html {
    let followed = props.cluster.as_ref().and_then(|it| it.followed.as_ref());
    let has_squares = picture == KeyPicture::Squares;
    let news = followed.map(|it| it.title.clone()).or(props.status.clone());
    let total = explorer.all_keys().entries_with_prefix(b"").len() as u64;
    let count = if explorer.has_all_keys() {
        plural(total, "{0} key", "{0} keys")
    } else {
        plural(total, "{0} key under /registry", "{0} keys under /registry")
    };

    let selected = explorer.selected.clone().filter(|it| !has_squares || !it.is_directory);
    let (node, keys) = match pointed.filter(|_| has_squares) {
        Some((node, keys)) => (Some(node.clone()), *keys),
        None if has_squares => (selected.or(followed.and_then(|it| it.key.clone())), 1),
        None if picture == KeyPicture::Sizes => {
            (selected.or(Some(Node::directory(explorer.zoomed_dir()))), 1)
        }
        None => (selected.or(Some(explorer.open_directory())), 1),
    };
    let closeup = followed.and_then(|it| it.closeups.0.get(it.closeups.1));
    let note = match (keys, closeup) {
        (0, _) => say("deleted"),
        (2.., _) => fill("and the next {0} keys", &[&(keys - 1)]).into(),
        (_, Some(closeup)) => closeup.summary.clone().into(),
        _ if node.is_none() => {
            say("Each square is a key, and lights up when it is written. Point at one, or tap it.")
        }
        _ => AttrValue::default(),
    };
    let segments = node.iter().flat_map(|it| spell(it, explorer.all_keys()));
    html! {
        <div class="registry-title">
            <h2
                hidden={(!has_squares && news.is_none()) || !extras.has(Extra::Sentence)}
                aria-live={news.is_some().then_some("polite")}
                data-testid="squares-title"
            >
                { news.clone().unwrap_or_else(|| fill(count, &[&format_count(total)]).into()) }
            </h2>
            <p class="key-path" role="status" data-testid="squares-path" data-figure="">
                <code translate="no" hidden={node.is_none()} data-testid="registry-key">
                    { for segments.map(render_segment) }
                </code>
                if extras.has(Extra::SmallPrint) {
                    <span class="muted">{ note }</span>
                }
            </p>
        </div>
    }
}

/// Its name is generated content, so that a copied path is the key.
fn render_segment(Segment { part, text, alias }: Segment) -> Html {
    let name = part.map(|it| say(it.label())).unwrap_or_default();
    let label = alias.map_or(name.to_string(), |alias| format!("{name} ({alias})"));
    let text = match text {
        Some(text) if text.is_empty() => say("All keys").to_string(),
        Some(text) => text,
        None => "/\u{2026}".into(),
    };
    html! { <span data-part={part.map(|it| it.label())} data-label={label}>{ text }</span> }
}

fn render_tools(
    props: &Props,
    explorer: &Explorer,
    is_following: bool,
    extras: &Selection,
) -> Html {
    let has_filter = match props.picture {
        _ if !extras.has(Extra::SelfStudy) => false,
        KeyPicture::Paths => true,
        KeyPicture::Squares => false,
        KeyPicture::Sizes => extras.has(Extra::Tools) || !explorer.filter.is_empty(),
    };
    let oninput =
        props.explorer.on_action.reform(|event: InputEvent| Action::Filter(field_value(&event)));
    let button = |(picture, title, testid): (KeyPicture, &'static str, &'static str)| {
        button(testid, say(title))
            .pressed(picture == props.picture)
            .on_click(props.on_picture.reform(move |_| picture))
    };
    html! {
        <div class="registry-pictures" hidden={is_following}>
            <input
                type="search"
                hidden={!has_filter}
                placeholder={say("Filter keys\u{2026}")}
                aria-label={say("Filter keys")}
                spellcheck="false"
                autocapitalize="off"
                data-testid="registry-filter"
                value={explorer.filter.clone()}
                {oninput}
            />
            { crate::widgets::extras::render_tools(
                &["Sizes", "Squares", "Paths"],
                html! { <span>{ for PICTURES.map(button) }</span> },
            ) }
        </div>
    }
}

/// The command that reads a key or lists a directory. A click runs it, if there is a cluster.
fn render_command(node: &Node, on_run: Option<&Callback<String>>) -> Option<Html> {
    let path = std::str::from_utf8(&node.path).ok().filter(|it| !it.contains(char::is_control))?;
    let flags = if node.is_directory { " --prefix --keys-only" } else { "" };
    let arguments = format!("get {}{flags}", quote(path));
    let text = html! { <code translate="no">{ format!("etcdctl {arguments}") }</code> };
    Some(match on_run.filter(|_| path.starts_with(ROOT)) {
        Some(on_run) => html! {
            <button
                class="same-command"
                title={say("Runs it with the API server's endpoints and certificates")}
                data-testid="registry-run"
                onclick={on_run.reform(move |_| arguments.clone())}
            >
                <span>{ say("The same with etcdctl") }<b>{ say("Run with connection flags") }</b></span>
                { text }
            </button>
        },
        None => html! {
            <p class="same-command"><span>{ say("The same with etcdctl") }</span>{ text }</p>
        },
    })
}

/// Returns the reference for the views' element, in which [`keep_focus`] runs.
#[hook]
fn use_focus_keeper(has_key: bool) -> NodeRef {
    let panel = use_node_ref();
    let had_key = use_memo((), |()| Cell::new(false));
    use_effect_with((panel.clone(), has_key), move |(panel, has_key)| {
        if had_key.replace(*has_key) != *has_key {
            panel.cast().and_then(|panel| keep_focus(&panel));
        }
    });
    panel
}

/// Moves the focus to a visible part of the views when the inspector's opening or closing has
/// hidden the focused element.
fn keep_focus(panel: &Element) -> Option<()> {
    const TARGETS: [&str; 5] = [
        ".registry-close",
        ".write-groups",
        ".squares-pane",
        ".current > .key-tree-rows",
        ".treemap-pane",
    ];
    let is_visible = |element: &Element| element.get_bounding_client_rect().width() > 0.0;
    // The browser may already have moved the focus to the body.
    panel
        .owner_document()?
        .active_element()
        .filter(|it| it.tag_name() == "BODY" || !is_visible(it))?;
    let mut targets = TARGETS.iter().filter_map(|selector| panel.query_selector(selector).ok()?);
    targets.find(is_visible)?.dyn_into::<HtmlElement>().ok()?.focus().ok()
}
