//! The stage's tabs, and its menu of the other views and of their options.

use crate::activity::event::Signal;
use crate::activity::screen::Screen;
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::{AddedControls, Layout, Pane};
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::app::controller::Controller;
use crate::app::controller::effects::notify;
use crate::app::controller::handle::ControllerHandle;
use crate::app::controller::second_module::with_second_module;
use crate::browser::language::say;
use crate::views::{Share, Tab, View};
use crate::widgets::button::button;
use crate::widgets::icons::{Icon, render_icon};
use crate::widgets::menu::render_menu;
use crate::widgets::render_if;
use crate::widgets::save_picture::render_formats;
use std::rc::Rc;
use yew::prelude::*;

/// A view or a detail tab that can be chosen.
#[derive(Clone, PartialEq)]
struct Entry {
    target: Target,
    title: AttrValue,
    testid: &'static str,
    is_shown: bool,
    /// It has a tab of its own, and is not in the menu.
    is_main: bool,
}

#[derive(Clone, Copy, PartialEq)]
enum Target {
    View(View),
    Tab(Tab),
    /// `/registry` in a cluster without Kubernetes.
    RegistryOffer,
}

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    controller: ControllerHandle,
    entries: Vec<Entry>,
    /// `None` unless the screen is calm.
    added: Option<AddedControls>,
    /// `None` on a small screen.
    layout: Option<Layout>,
    is_maximised: bool,
    is_presenting: bool,
    /// Present is a button, and not in the menu.
    has_present: bool,
    can_present: bool,
    has_new_cluster: bool,
    has_selection: bool,
    shows_heartbeats: bool,
    shows_keepalives: bool,
    offers_manual_mode: bool,
}

impl Props {
    pub(crate) fn new(controller: &ControllerHandle, state: &State, screen: &Screen) -> Props {
        let is_calm = screen.controls.is_calm;
        let members = &state.session.diagram.stable_frame.members;
        Props {
            controller: controller.clone(),
            entries: list_entries(state, screen),
            added: is_calm.then_some(state.added_controls),
            layout: (!state.has_small_screen()).then(|| state.layout(screen)),
            is_maximised: state.maximised == Some(Pane::Cluster),
            is_presenting: state.page.is_presenting,
            has_present: state.page.is_presenting
                || !(is_calm || state.is_front_page() || state.has_small_screen()),
            can_present: state.can_present(),
            has_new_cluster: has_new_cluster_button(state, screen),
            has_selection: state.session.diagram.selected.is_some(),
            shows_heartbeats: !state.page.hides_heartbeats,
            shows_keepalives: state.page.keepalives,
            offers_manual_mode: members.iter().all(|it| it.machine.is_empty()),
        }
    }
}

/// The playground's stage has that button if there is room. Otherwise the header's menu has.
pub(crate) fn has_new_cluster_button(state: &State, screen: &Screen) -> bool {
    !screen.has_guide
        && !state.has_small_screen()
        && !state.page.is_presenting
        && !state.session.params.is_attached
        && state.stage_parts(screen).has_tabs
}

/// A calm screen has tabs only for the views that its text names.
fn list_entries(state: &State, screen: &Screen) -> Vec<Entry> {
    let names = || screen.controls.names.iter();
    let is_calm = screen.controls.is_calm;
    let views = state.available_views();
    let has_view = state.page.tab.is_none() && !state.shows_registry_offer();
    let is_beside = !views.is_empty() && state.detail_share().is_some_and(|it| it != Share::All);

    let view = |view: &View| Entry {
        target: Target::View(*view),
        title: view.title(),
        testid: view.testid(),
        is_shown: *view == state.view() && (has_view || is_beside),
        is_main: if is_calm {
            names().any(|name| view.is_named(name))
        } else {
            views.len() < View::ALL.len() || View::MAIN.contains(view)
        },
    };
    let mut entries = Vec::from_iter(views.iter().map(view));
    if views.is_empty() {
        let diagram = view(&View::Members);
        entries.push(Entry { title: say("Cluster"), testid: "view-cluster", ..diagram });
    }
    if state.offers_registry() {
        entries.push(Entry {
            target: Target::RegistryOffer,
            is_shown: state.shows_registry_offer(),
            is_main: !state.has_small_screen(),
            ..view(&View::Registry)
        });
    }

    let tabs = Tab::ALL.iter().filter(|it| state.offers_tab(**it));
    entries.extend(tabs.map(|tab| Entry {
        target: Target::Tab(*tab),
        title: tab.title(),
        testid: tab.testid(),
        is_shown: state.page.tab == Some(*tab),
        is_main: if is_calm {
            names().any(|name| tab.is_named(name))
        } else {
            state.main_tabs().contains(tab)
        },
    }));
    entries
}

fn show(controller: &Rc<Controller>, target: Target) {
    match target {
        // A view also closes the detail tab, so that it has the whole stage.
        Target::View(view) => {
            controller.dispatch(PageEvent::View(view));
            controller.dispatch(Event::Tab(None));
        }
        Target::Tab(tab) => controller.dispatch(Event::Tab(Some(tab))),
        Target::RegistryOffer => controller.dispatch(Event::OfferRegistry),
    }
    controller.dispatch(Event::Show(Pane::Cluster));
    notify(controller, Signal::ViewOpened);
}

#[component]
pub(crate) fn Tabs(props: &Props) -> Html {
    let controller = &props.controller;
    // A single tab that is already open is only a label, so its button is in the menu.
    let open_tab = match Vec::from_iter(props.entries.iter().filter(|it| it.is_main))[..] {
        [Entry { title, is_shown: true, .. }] => Some(title),
        _ => None,
    };
    let has_tab = |entry: &Entry| entry.is_main && open_tab.is_none();
    let buttons = |are_main: bool| -> Html {
        let button = |&Entry { target, ref title, testid, is_shown, .. }: &Entry| {
            button(testid, title)
                .key(testid)
                .pressed(is_shown)
                .with("data-view", "")
                .on_click(controller.on_click(move |it| show(it, target)))
        };
        props.entries.iter().filter(|it| has_tab(it) == are_main).map(button).collect()
    };
    let items = html! {
        <>
            <div class="menu-group">{ buttons(false) }</div>
            <div class="menu-group">{ render_options(props) }</div>
        </>
    };
    // Without a tab, only the menu can name the view. A small screen has no room for that.
    let in_menu = props.entries.iter().find(|it| it.is_shown && !it.is_main);
    let in_menu = in_menu.filter(|_| props.added.is_none());
    let label = match in_menu.filter(|_| props.layout.is_some()) {
        Some(entry) => entry.title.clone(),
        None => say("View"),
    };

    html! {
        <div class="tab-bar">
            <div class="tab-list" role="group" aria-label={say("Views")}>
                { open_tab.map_or_else(|| buttons(true), |title| html! { <b>{ title }</b> }) }
            </div>
            <div class={classes!("more-tabs", in_menu.map(|_| "current"))}>
                { render_menu("more-tabs", label, say("More views"), items) }
            </div>
            <div class="pane-buttons">
                { render_if(props.has_present && props.can_present, || render_present_button(props)) }
                { render_if(props.has_new_cluster, || button("door-button", say("New cluster"))
                    .title(say("This cluster's seed and checks; start a new cluster or a scene"))
                    .on_click(controller.event_callback(PageEvent::Open(Dialog::Start)))) }
            </div>
        </div>
    }
}

fn render_present_button(props: &Props) -> Html {
    let is_on = props.is_presenting;
    html! {
        <button
            class={classes!("borderless", "present", is_on.then_some("exit"))}
            title={say("Larger text and fewer controls, for a projector")}
            data-testid="present"
            onclick={props.controller.on_click(move |it| crate::app::keyboard::present(it, !is_on))}
        >
            if is_on {
                { say("Exit") }
            } else {
                { render_icon(Icon::Present) }
                <span>{ say("Present") }</span>
            }
        </button>
    }
}

fn render_options(props: &Props) -> Html {
    let controller = &props.controller;
    let send = |event: Event| controller.event_callback(event);
    let mut items = Vec::new();

    if let Some(added @ AddedControls { cluster, tools }) = props.added {
        let toggle = |added| send(Event::AddControls(added));
        items.extend([
            button("add-faults", say("Faults and time"))
                .pressed(cluster)
                .on_click(toggle(AddedControls { cluster: !cluster, ..added })),
            button("add-tools", say("Filters and switches"))
                .pressed(tools)
                .on_click(toggle(AddedControls { tools: !tools, ..added })),
        ]);
    }
    let Props { shows_heartbeats: heartbeats, shows_keepalives: keepalives, .. } = *props;
    items.extend([
        button("show-heartbeats", say("Show heartbeats"))
            .pressed(heartbeats)
            .on_click(send(PageEvent::Heartbeats(!heartbeats).into())),
        button("show-keepalives", say("Show keep-alives"))
            .pressed(keepalives)
            .on_click(send(PageEvent::Keepalives(!keepalives).into())),
        render_if(props.has_selection, || {
            button("member-details", say("Member details and links"))
                .on_click(send(Event::Tab(Some(Tab::Members))))
        }),
        render_if(props.offers_manual_mode, || {
            button("manual-on", say("Manual mode")).on_click(controller.on_click(enter_manual_mode))
        }),
        render_if(!props.has_present && props.can_present, || {
            button("present", say("Present"))
                .on_click(controller.on_click(|it| crate::app::keyboard::present(it, true)))
        }),
        render_formats("stage-picture"),
    ]);

    if let Some(layout) = props.layout.filter(|_| !props.is_presenting) {
        let label = match layout {
            Layout::Diagram => say("Put the terminal below the diagram"),
            Layout::Terminal => say("Put the terminal beside the diagram"),
        };
        let maximise = Event::Maximise((!props.is_maximised).then_some(Pane::Cluster));
        items.extend([
            button("layout", label).on_click(send(Event::Layout(layout.other()))),
            button("maximise-stage", say("Hide the terminal"))
                .pressed(props.is_maximised)
                .on_click(send(maximise)),
        ]);
    }
    items.into_iter().collect()
}

fn enter_manual_mode(controller: &Rc<Controller>) {
    if !controller.refuse_if_attached() {
        with_second_module(controller, |controller, code| (code.set_manual_mode)(controller, true));
    }
}
