//! The views of Kubernetes' data: `/registry`, the write log and the API clients.
//!
//! [`browser`] shows an `Explorer` and a value from any source.
//! This module connects them to the running cluster.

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

use super::etcdctl::{CheckEdit, find_etcdctl};
use super::{Registry, SelectedValue, newest_revision};
use crate::browser::language::{current_language, say};
use crate::browser::now_ms;
use crate::session::handle::{Request, SessionHandle};
use crate::session::poll::{Schedule, poll};
use crate::views::View;
use crate::widgets::extras::{Extra, use_extras};
use crate::widgets::player::{Autoplay, Position, STEP_MS, use_player};
use crate::widgets::{ByIdentity, keep, use_watch};
pub(crate) use browser::KeyBrowser;
use browser::{ClusterParts, FollowedStep};
use draw::registry::KeyPicture;
use draw::registry::causes::Command;
use draw::registry::explorer::{Action, Explorer, Node};
use draw::registry::writes::writer_label;
use host_query::command_line::put_edited_value;
pub(crate) use squares::SquareLayer;
use std::cell::RefCell;
use std::rc::Rc;
use value_inspector::Edit;
pub(crate) use value_inspector::ValueInspector;
use write_log::WriteLog;
use yew::prelude::*;

/// Reading the keys takes several queries, so [`Registry::wants_tick`] decides at every tick.
const SCHEDULE: Schedule = Schedule { version: |_| [now_ms(), 0], ..Schedule::EVERY_MOMENT };

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) session: SessionHandle,
    /// A new one resets the state.
    pub(crate) epoch: u64,
    pub(crate) commands: ByIdentity<Vec<Command>>,
    pub(crate) view: View,
    pub(crate) is_etcd_running: bool,
    /// On a slide, the presentation chooses the step of the followed writes.
    pub(crate) followed_step: Option<Option<usize>>,
    pub(crate) picture: KeyPicture,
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

    /// Runs a line. `line` gets `etcdctl` with the flags that reach this cluster.
    fn run(&self, line: impl Fn(&str) -> String, on_end: Option<Callback<(i32, String)>>) {
        let frame = Rc::clone(&self.session.state().frame);
        let (host, etcdctl) = find_etcdctl(&frame, &self.registry.borrow().server.etcd_clients);
        self.session.request(Request::Run { host, line: line(&etcdctl), on_end });
    }

    /// Writes an edited object to its key, unless it cannot be encoded.
    fn put(&self, key: String, Edit { yaml, is_protobuf, on_end }: Edit) {
        let panel = self.clone();
        self.session.ask(CheckEdit { yaml, is_protobuf }, move |checked| match checked {
            Ok(text) => {
                let to_result = |(code, output): (i32, String)| {
                    if code == 0 {
                        Ok(())
                    } else {
                        Err(output.lines().last().unwrap_or_default().into())
                    }
                };
                let line = |etcdctl: &str| put_edited_value(etcdctl, &key, &text, is_protobuf);
                panel.run(line, Some(on_end.reform(to_result)));
            }
            Err(error) => on_end.emit(Err(error)),
        });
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
    use_watch(props.epoch, panel.clone(), move |_, panel| move || drop(panel.registry.take()));
    use_watch((props.epoch, props.view), panel.clone(), move |(_, view), panel| {
        panel.registry.borrow_mut().set_view(*view);
        panel.redraw.force_update();
        keep(
            view.shows_kubernetes_data()
                .then(|| poll(panel.session.clone(), SCHEDULE, move |_| panel.tick())),
        )
    });
    use_effect_with((props.epoch, props.commands.clone()), {
        let update = panel.update_callback(|registry, commands| registry.set_commands(&commands));
        move |(_, commands)| update.emit(Rc::clone(&commands.0))
    });
    if let Some(step) =
        props.followed_step.filter(|it| *it != panel.registry.borrow().follow.position())
    {
        panel.registry.borrow_mut().show_step(step);
    }
    use_watch(panel.registry.borrow().follow.position(), panel.clone(), |_, panel| {
        panel.send_due_query()
    });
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
    let is_alone = use_extras().has(Extra::SelfStudy);
    let player = use_player("follow", position, Autoplay { step_ms: STEP_MS, count }, show_step);
    let view = props.view;
    let status = if view.shows_kubernetes_data() && !props.is_etcd_running {
        Some(say("No etcd member is running."))
    } else {
        (!registry.has_keys()).then(|| say("Reading the keys\u{2026}"))
    };
    let other_views = match view {
        View::Writes => html! {
            <WriteLog
                panel={panel.clone()}
                groups={Rc::clone(&registry.groups)}
                selected={registry.write.as_ref().map(|write| (write.revision, write.key.clone()))}
                has_leases={registry.has_leases}
            />
        },
        View::Clients => clients::render_clients(&registry, &panel),
        _ => html! { <span hidden=true /> },
    };
    let follow = &registry.follow;
    let followed = follow.step().zip(follow.position()).map(|(step, at)| FollowedStep {
        title: step.caption.title.clone().into(),
        key: follow.write().map(|it| Node::key(it.key.as_bytes())),
        closeups: (ByIdentity(Rc::clone(&follow.closeups)), at),
    });
    let cluster = ClusterParts {
        is_open: view.shows_kubernetes_data(),
        other_views,
        shows_keys: view == View::Registry,
        owners: Rc::clone(&registry.owners),
        steps: follow::render_steps(&registry, &panel, &player, is_alone),
        player: follow::render_controls(&player),
        followed,
        on_run: Callback::from({
            let panel = panel.clone();
            move |arguments: String| panel.run(|etcdctl| format!("{etcdctl} {arguments}"), None)
        }),
    };
    let session = props.session.clone();
    html! {
        <KeyBrowser
            {explorer}
            picture={props.picture}
            on_picture={move |it| session.request(Request::KeyPicture(it))}
            {status}
            inspector={registry.selected_key().map(|key| render_inspector(key, &registry, &panel))}
            cluster={Some(cluster)}
        />
    }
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
    let on_put = Callback::from({
        let panel = panel.clone();
        let name = name.clone();
        move |edit| panel.put(name.clone(), edit)
    });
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
