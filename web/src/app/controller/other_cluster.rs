//! Opens the cluster that a tip or a view offers, and leads back to the one that was left.

use super::Controller;
use super::new_cluster::{replace_cluster, scene_params};
use super::requests::focus_console;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::library::{self, downloaded};
use crate::activity::workbench::page::PageEvent;
use crate::activity::workbench::terminal::{OfferedLine, TerminalEvent};
use crate::app::share::save::{go_back, leads_back_to, offer_way_back, way_back_here};
use crate::browser::fetch::when_settled;
use crate::browser::language::fill;
use crate::session::params::Params;
use crate::views::View;
use host_query::OtherCluster;
use lesson_data::{HighlightTarget, Scene};
use session_input::SessionOptions;
use std::rc::Rc;

/// Without a line to run, the cluster was opened for its `/registry`.
pub(crate) fn open_other_cluster(
    controller: &Rc<Controller>,
    cluster: OtherCluster,
    line: Option<String>,
) {
    if controller.refuse_if_attached() {
        return;
    }
    let present = (*controller.state().session.params).clone();
    let SessionOptions { seed, profile, .. } = present.options.clone();
    let plain = |profile, v2| Params {
        options: SessionOptions { seed, profile, v2, ..SessionOptions::default() },
        scene: None,
        ..present.clone()
    };
    let (name, machine) = match cluster {
        OtherCluster::V2Api => return start(controller, plain(profile, true), None, line),
        OtherCluster::Release(profile) => {
            return start(controller, plain(profile, false), None, line);
        }
        OtherCluster::Machines { scene, machine } => (scene, machine),
        OtherCluster::Kubernetes(scene) => (scene, None),
    };

    let handle = Rc::clone(controller);
    // The user's work in that scene goes on.
    if leads_back_to(controller, &name)
        && let Some(arrival) = go_back(controller)
    {
        return when_settled(&arrival.promise, move |result| {
            result.into_iter().for_each(|_| arrive(&handle, machine.clone(), line.clone()));
        });
    }
    let session = controller.connection.session_number();
    controller.load(library::INDEX, move |_| {
        let library = Rc::clone(&handle.state().page.library);
        let scene = downloaded(&library.index).and_then(|index| {
            let found = index.scenes.iter().find(|scene| scene.name == name).cloned();
            found.ok_or_else(|| fill("This site does not have the scene {0}.", &[&name]))
        });
        match scene {
            // A second click, or another activity, has come first.
            _ if handle.connection.session_number() != session => {}
            Ok(scene) if line.is_none() => {
                let scene = Scene { picture: vec![HighlightTarget::RegistryKeys], ..scene };
                start(&handle, scene_params(present.clone(), scene), None, None)
            }
            Ok(scene) => {
                start(&handle, scene_params(present.clone(), scene), machine.clone(), line.clone())
            }
            Err(text) => handle.show_notice(text),
        }
    });
}

fn start(
    controller: &Rc<Controller>,
    params: Params,
    machine: Option<String>,
    line: Option<String>,
) {
    let way_back = way_back_here(controller);
    replace_cluster(controller, params);
    offer_way_back(controller, Some(way_back));
    arrive(controller, machine, line);
}

fn arrive(controller: &Rc<Controller>, machine: Option<String>, line: Option<String>) {
    controller.dispatch(Event::Tab(None));
    controller.dispatch(PageEvent::View(if line.is_some() {
        View::default()
    } else {
        View::Registry
    }));
    if let Some(line) = line {
        let offered = OfferedLine { line, machine, due_us: None };
        controller.change_state(|state| state.terminal.offered_line = Some(offered));
        controller.dispatch(Event::Show(Pane::Console));
        focus_console(controller);
    }
}

/// Runs the offered line once its cluster is ready and has settled.
pub(super) fn run_offered_line(controller: &Rc<Controller>) {
    if !controller.state().session.ready || controller.state().terminal.offered_line.is_none() {
        return;
    }
    let due = controller.change_state(|state| {
        let now_us = state.session.frame.time_us;
        let wait_us = if state.session.is_paused() { 0 } else { OtherCluster::SETTLE_US };
        let offered = &mut state.terminal.offered_line;
        offered.take_if(|it| wait_us == 0 || now_us >= *it.due_us.get_or_insert(now_us + wait_us))
    });
    if let Some(OfferedLine { line, machine, .. }) = due {
        machine.into_iter().for_each(|it| controller.dispatch(TerminalEvent::SwitchConsole(it)));
        let host = Rc::clone(&controller.state().terminal.consoles.host);
        controller.enter(&host, line);
    }
}
