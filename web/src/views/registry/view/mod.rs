//! The views of Kubernetes' data: `/registry`, the write log and the API clients.
//!
//! [`squares`], [`key_tree`], [`treemap`], [`directory`] and [`value_inspector`] show an `Explorer` and a value
//! from any source. This module connects them to the running cluster.

mod browser;
mod clients;
mod directory;
mod follow;
mod history;
mod key_tree;
mod squares;
mod treemap;
mod value_inspector;
mod write_log;
mod yaml;

use super::{Registry, SelectedValue, newest_revision, put_line};
use crate::browser::language::{current_language, say};
use crate::browser::now_ms;
use crate::session::HOST;
use crate::session::handle::{Request, SessionHandle};
use crate::session::poll::{Schedule, poll};
use crate::views::View;
use crate::widgets::ByIdentity;
use crate::widgets::player::{Autoplay, Player, Position, STEP_MS, use_player};
pub(crate) use browser::KeyBrowser;
use draw::registry::causes::Command;
use draw::registry::explorer::{Action, Explorer};
use draw::registry::writes::writer_label;
use key_tree::KeyTree;
pub(crate) use squares::SquareLayer;
use squares::SquaresView;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use treemap::Treemap;
use value_inspector::Edit;
pub(crate) use value_inspector::ValueInspector;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use write_log::WriteLog;
use yew::prelude::*;

/// Reading the keys takes several queries, so [`Registry::wants_tick`] decides at every tick.
const SCHEDULE: Schedule =
    Schedule { version: |_| [now_ms(), 0], idle_interval_ticks: 6, ..Schedule::EVERY_MOMENT };

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) session: SessionHandle,
    /// A new one resets the state.
    pub(crate) epoch: u64,
    pub(crate) commands: ByIdentity<Vec<Command>>,
    pub(crate) view: View,
    pub(crate) is_etcd_running: bool,
    pub(crate) has_squares: bool,
}

/// An `Explorer` as a property: its views render again when its version changes.
#[derive(Clone)]
pub(crate) struct ExplorerHandle {
    pub(crate) state: Rc<RefCell<Explorer>>,
    pub(crate) version: u64,
    /// All keys have been read once.
    pub(crate) is_complete: bool,
    pub(crate) on_action: Callback<Action>,
}

impl PartialEq for ExplorerHandle {
    fn eq(&self, other: &ExplorerHandle) -> bool {
        Rc::ptr_eq(&self.state, &other.state)
            && (self.version, self.is_complete) == (other.version, other.is_complete)
    }
}

impl ExplorerHandle {
    fn action_callback<E>(&self, action: Action) -> Callback<E> {
        let on_action = self.on_action.clone();
        Callback::from(move |_| on_action.emit(action.clone()))
    }
}

/// Owns the state, sends its queries and redraws the views.
#[derive(Clone)]
struct RegistryController {
    session: SessionHandle,
    registry: Rc<RefCell<Registry>>,

    redraw: UseForceUpdateHandle,
}

impl PartialEq for RegistryController {
    fn eq(&self, other: &RegistryController) -> bool {
        Rc::ptr_eq(&self.registry, &other.registry)
    }
}

impl RegistryController {
    /// A callback that changes the state.
    fn update_callback<E>(&self, change: impl Fn(&mut Registry, E) + 'static) -> Callback<E> {
        let panel = self.clone();
        Callback::from(move |event| {
            panel.registry.borrow_mut().is_idle = panel.session.is_idle();
            change(&mut panel.registry.borrow_mut(), event);
            panel.send_due_query();
            if panel.registry.borrow().wants_redraw() {
                panel.redraw.force_update();
            }
        })
    }

    fn tick(&self) {
        let revision = newest_revision(&self.session.state().frame);
        self.registry.borrow_mut().is_idle = self.session.is_idle();
        if self.registry.borrow().wants_tick(revision) {
            self.registry.borrow_mut().tick(revision, js_sys::Date::now());
        }
        self.send_due_query();
    }

    fn send_due_query(&self) {
        let connection = self.session.connection();
        let call = connection.next_call_id();
        let Some(query) = self.registry.borrow_mut().next_query(call) else { return };

        let session = self.session.clone();
        let receive = self.update_callback(move |registry, reply| {
            registry.set_commands(&session.state().commands);
            registry.receive(&reply, js_sys::Date::now());
        });
        connection.send_query(call, &query, Box::new(move |reply| receive.emit(reply)));
    }
}

#[component]
pub(crate) fn RegistryPanel(props: &Props) -> Html {
    let panel = RegistryController {
        session: props.session.clone(),
        registry: use_mut_ref(Registry::default),

        redraw: use_force_update(),
    };
    use_effect_with(props.epoch, {
        let panel = panel.clone();
        move |_| move || drop(panel.registry.take())
    });
    use_effect_with((props.epoch, props.view, props.has_squares), {
        let panel = panel.clone();
        move |(_, view, has_squares)| {
            panel.registry.borrow_mut().set_squares(*has_squares);
            panel.registry.borrow_mut().set_view(*view);
            panel.redraw.force_update();
            let interval = view
                .shows_kubernetes_data()
                .then(|| poll(panel.session.clone(), SCHEDULE, move |_| panel.tick()));
            move || drop(interval)
        }
    });
    use_effect_with((props.epoch, props.commands.clone()), {
        let update = panel.update_callback(|registry, commands| registry.set_commands(&commands));
        move |(_, commands)| update.emit(Rc::clone(&commands.0))
    });
    // On a small screen, the tree and the treemap take turns.
    let shows_tree = use_state(|| false);
    let on_switch = use_callback(shows_tree.clone(), |_: MouseEvent, it| it.set(!**it));
    let registry = panel.registry.borrow();
    let explorer = ExplorerHandle {
        state: Rc::clone(&registry.explorer),
        version: registry.explorer.borrow().version,
        is_complete: registry.has_keys(),
        on_action: panel.update_callback(Registry::apply_action),
    };
    let count = registry.follow.chain().map_or(0, |it| it.steps.len());
    let position = Position { step: registry.follow.position(), count };
    let show_step = panel.update_callback(Registry::show_step);
    let player = use_player("follow", position, Autoplay { step_ms: STEP_MS, count }, show_step);
    let view = props.view;
    let key = registry.selected_key();
    let has_key = key.is_some();
    let pane = use_focus_keeper(has_key);
    let content = match key {
        Some(key) => render_inspector(key, &registry, &panel),
        None => (props
            .has_squares
            .then(|| follow::render_steps(&registry, &panel, &player))
            .flatten())
        .unwrap_or_else(|| {
            html! {
                <directory::Directory explorer={explorer.clone()} has_squares={props.has_squares} />
            }
        }),
    };
    let status = if view.shows_kubernetes_data() && !props.is_etcd_running {
        Some(say("No etcd member is running."))
    } else {
        (!registry.has_keys()).then(|| say("Reading the keys\u{2026}"))
    };
    let is_following =
        registry.follow.step().is_some() && props.has_squares && view == View::Registry;
    let classes = classes!(
        "registry",
        has_key.then_some("has-key"),
        shows_tree.then_some("shows-tree"),
        is_following.then_some("is-following")
    );
    html! {
        <div
            ref={pane}
            class={classes}
            data-open={view.shows_kubernetes_data().to_string()}
            data-testid="registry"
        >
            if props.has_squares {
                <div class="squares-slot" hidden={view != View::Registry}>
                    { render_squares(&explorer, &registry, &panel, &player, status.clone()) }
                </div>
            }
            <div
                class="registry-explorer"
                hidden={view != View::Registry || props.has_squares}
            >
                <KeyTree explorer={explorer.clone()} on_switch={on_switch.clone()} />
                <Treemap
                    explorer={explorer.clone()}
                    {status}
                    {on_switch}
                    on_squares={props.session.callback(Request::Squares(true))}
                />
            </div>
            <WriteLog
                panel={panel.clone()}
                groups={Rc::clone(&registry.groups)}
                selected={registry.write.as_ref().map(|write| (write.revision, write.key.clone()))}
                has_leases={registry.has_leases}
                is_shown={view == View::Writes}
            />
            { clients::render_clients(&registry, &panel, view == View::Clients) }
            { render_inspector_pane(&explorer, has_key, !has_key && view != View::Registry, content) }
        </div>
    }
}

fn render_squares(
    explorer: &ExplorerHandle,
    registry: &Registry,
    panel: &RegistryController,
    player: &Player,
    status: Option<AttrValue>,
) -> Html {
    let follow = &registry.follow;
    html! {
        <SquaresView
            explorer={explorer.clone()}
            owners={Rc::clone(&registry.owners)}
            closeups={follow.position().map(|at| (ByIdentity(Rc::clone(&follow.closeups)), at))}
            title={follow.step().map(|step| AttrValue::from(step.caption.title.clone())).or(status)}
            on_map={panel.session.callback(Request::Squares(false))}
        >
            { follow::render_controls(player) }
        </SquaresView>
    }
}

/// The pane of the value inspector.
fn render_inspector_pane(
    explorer: &ExplorerHandle,
    has_key: bool,
    is_hidden: bool,
    content: Html,
) -> Html {
    html! {
        <aside class="registry-aside" aria-label={say("Value inspector")} hidden={is_hidden}>
            <button
                class="borderless square registry-close"
                hidden={!has_key}
                title={say("Close")}
                aria-label={say("Close")}
                data-testid="registry-back"
                onclick={explorer.action_callback(Action::Deselect)}
            >
                { crate::widgets::icons::render_icon(crate::widgets::icons::Icon::Close) }
            </button>
            { content }
        </aside>
    }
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
    const TARGETS: [&str; 5] =
        [".registry-close", ".write-groups", ".squares-pane", ".key-tree-rows", ".treemap-pane"];
    let is_visible = |element: &Element| element.get_bounding_client_rect().width() > 0.0;
    // The browser may already have moved the focus to the body.
    panel
        .owner_document()?
        .active_element()
        .filter(|it| it.tag_name() == "BODY" || !is_visible(it))?;
    let mut targets = TARGETS.iter().filter_map(|selector| panel.query_selector(selector).ok()?);
    targets.find(is_visible)?.dyn_into::<HtmlElement>().ok()?.focus().ok()
}

fn render_inspector(key: Vec<u8>, registry: &Registry, panel: &RegistryController) -> Html {
    let name = String::from_utf8_lossy(&key).into_owned();
    let writer = match &registry.value {
        SelectedValue::Loaded(loaded) => {
            let mut writes = registry.server.writes.iter().rev();
            writes.find(|write| write.revision == loaded.0.mod_revision && write.key == name)
        }
        _ => None,
    };
    let previous = match &registry.value {
        SelectedValue::Loaded(loaded) => registry.versions_of(&name, loaded.0.mod_revision),
        _ => None,
    };
    let on_put = {
        let session = panel.session.clone();
        let name = name.clone();
        Callback::from(move |edit: Edit| run_put(&session, &name, &edit))
    };
    html! {
        <ValueInspector
            key={name.clone()}
            name={draw::byte_text::display_key(&key)}
            value={registry.value.clone()}
            writer={writer.map(|write| writer_label(write, &current_language()))}
            previous={previous.map(|it| it.before.clone()).unwrap_or_default()}
            history={history::render_history(&name, registry, panel)}
            prefers_history={registry.write.is_some()}
            {on_put}
        />
    }
}

/// Runs the put command on a machine that runs etcd.
fn run_put(session: &SessionHandle, key: &str, edit: &Edit) {
    let (line, machine) = {
        let frame = &session.state().frame;
        let member = frame.members.iter().find(|member| member.status == frame::Status::Running);
        let is_first = |name: &String| frame.hosts.first().is_none_or(|host| host.name == *name);
        let machine = member.map(|member| member.machine.clone()).filter(|name| !name.is_empty());
        (
            put_line(member, key, &edit.yaml, edit.is_protobuf),
            machine.filter(|name| !is_first(name)),
        )
    };
    let host = machine.unwrap_or_else(|| HOST.to_string());
    session.request(Request::Run { host, line });
}
