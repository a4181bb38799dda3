//! The tab bar of the main pane, and the bottom navigation on small screens.

use super::ControllerHandle;
use super::goals::click_callback;
use super::icons::{Icon, render_icon, render_icon_button};
use crate::language::say;
use crate::layout::{Layout, Pane, Tab, View};
use crate::lesson::{LearningState, Phase};
use crate::state::Event;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) lab: ControllerHandle,
    /// The views to choose from, and the current one.
    pub(crate) views: &'static [View],
    pub(crate) view: View,
    pub(crate) tab: Option<Tab>,
    pub(crate) layout: Layout,
    pub(crate) is_maximised: bool,
    pub(crate) is_presenting: bool,
}

#[component]
pub(crate) fn Tabs(props: &Props) -> Html {
    let lab = &props.lab;
    // A view's tab also closes the detail tab, so that the view has the whole pane.
    let view = |view: View, text: AttrValue, testid: &'static str, is_shown: bool| {
        let show = click_callback(lab, move |lab| {
            lab.dispatch(Event::View(view));
            lab.dispatch(Event::Tab(None));
        });
        render_tab(text, testid, is_shown, show)
    };
    let views: Html = match props.views {
        [] => view(View::Members, say("Cluster"), "view-cluster", props.tab.is_none()),
        all => all.iter().map(|it| view(*it, it.title(), it.testid(), *it == props.view)).collect(),
    };
    let detail = |it: Tab| {
        let show = click_callback(lab, move |lab| {
            lab.dispatch(Event::Tab(Some(it)));
            lab.dispatch(Event::Show(Pane::Cluster));
        });
        render_tab(it.title(), it.testid(), props.tab == Some(it), show)
    };
    let (layout_icon, layout_label) = match props.layout {
        Layout::Diagram => (Icon::Rows, say("Put the terminal below the diagram")),
        Layout::Terminal => (Icon::Columns, say("Put the terminal beside the diagram")),
    };
    let presents = props.is_presenting;
    html! {
        <div class="tab-bar" data-views={(!props.views.is_empty()).to_string()}>
            <div class="tab-list" role="group" aria-label={say("Views")}>
                <div class="view-tabs">{ views }</div>
                <div class="detail-tabs">{ for Tab::ALL.into_iter().map(detail) }</div>
            </div>
            <div class="pane-buttons">
                <button
                    class="quiet present"
                    aria-pressed={presents.to_string()}
                    title={say("Larger text and fewer controls, for a projector")}
                    data-testid="present"
                    onclick={click_callback(lab, move |lab| lab.set_presenting(!presents))}
                >
                    { render_icon(Icon::Present) }<span>{ say(if presents { "Exit" } else { "Present" }) }</span>
                </button>
                { render_icon_button(layout_icon, layout_label, "layout", lab.event_callback(Event::Layout(props.layout.other()))) }
                { render_maximise_button(lab, Pane::Cluster, props.is_maximised, "maximise-stage") }
            </div>
        </div>
    }
}

fn render_tab(
    text: AttrValue,
    testid: &'static str,
    is_shown: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <button key={testid} aria-pressed={is_shown.to_string()} data-testid={testid} {onclick}>{ text }</button>
    }
}

/// The button that maximises a pane or restores its size.
pub(super) fn render_maximise_button(
    lab: &ControllerHandle,
    pane: Pane,
    is_maximised: bool,
    testid: &'static str,
) -> Html {
    if is_maximised {
        render_icon_button(
            Icon::Restore,
            say("Restore size"),
            testid,
            lab.event_callback(Event::Maximise(None)),
        )
    } else {
        render_icon_button(
            Icon::Maximise,
            say("Maximise"),
            testid,
            lab.event_callback(Event::Maximise(Some(pane))),
        )
    }
}

/// The bottom navigation that selects the pane on a small screen.
pub(super) fn render_bottom_nav(
    lab: &ControllerHandle,
    shown: Pane,
    learning: &LearningState,
) -> Html {
    let is_passed = learning.lesson.is_some() && learning.active_run().phase == Phase::Passed;
    let button = |pane: Pane| {
        let current = (pane == shown).then_some("page");
        let done = (is_passed && pane == Pane::Lesson).then_some("done");
        html! {
            <button
                key={pane.as_str()}
                class={done}
                aria-current={current}
                onclick={lab.event_callback::<MouseEvent>(Event::Show(pane))}
            >
                { pane.title() }
            </button>
        }
    };
    let has = |pane: &Pane| learning.open || *pane != Pane::Lesson;
    html! {
        <nav class="tabs" aria-label={say("Panes")}>
            { for Pane::ALL.into_iter().filter(has).map(button) }
        </nav>
    }
}
