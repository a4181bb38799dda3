//! The Metrics tab: etcd's alerts, and charts of the members' metrics.

mod alerts;
mod chart;

use super::ViewContext;
use crate::browser::language::say;
use crate::session::handle::SessionHandle;
use crate::session::poll::{Schedule, use_report};
use crate::widgets::callback;
use crate::widgets::extras::render_tools;
use alerts::{render_alert_list, render_alert_toggle};
use chart::ChartView;
use draw::metrics::{Chart, colour_class};
use primitives::texts;
use std::rc::Rc;
use timeline::metrics::TimeRange;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) session: SessionHandle,
    pub(crate) epoch: u64,
    pub(crate) has_machines: bool,
}

#[component]
pub(crate) fn MetricsTab(props: &Props) -> Html {
    let range = use_state(TimeRange::default);
    let lists_all = use_state(|| false);
    // The chart under the pointer or with the focus, and the second that all charts mark.
    let cursor = use_state_eq(|| None::<(Chart, u64)>);
    let query = Some(*range);
    let polled = use_report(&props.session, props.epoch, Schedule::EVERY_MOMENT, query);
    let metrics = polled.report.unwrap_or_default();
    let rows = draw::metrics::alerts::rows(&metrics, &crate::browser::language::current_language());
    let on_toggle = callback!([lists_all], move |_| lists_all.set(!*lists_all));
    let chart = |chart: Chart| {
        html! {
            <ChartView
                {chart}
                metrics={Rc::clone(&metrics)}
                cursor={*cursor}
                set_cursor={cursor.setter()}
            />
        }
    };
    html! {
        <div
            class="metrics-tab"
            data-testid="metrics"
            data-machines={props.has_machines.to_string()}
            data-end-s={metrics.end_s.to_string()}
        >
            <div class="metrics-head">
                <div class="metrics-bar">
                    { render_tools(&[], render_alert_toggle(&rows, *lists_all, on_toggle)) }
                    <ul class="metrics-legend" translate="no" data-figure="">
                        {
                            for metrics.members.iter().enumerate().map(|(index, it)| {
                                html! { <li class={colour_class(index)}>{ &it.name }</li> }
                            })
                        }
                    </ul>
                    { render_tools(&[], render_range_select(&range)) }
                </div>
                { render_alert_list(&rows, *lists_all) }
            </div>
            if metrics.members.is_empty() {
                <p class="hint">
                    { say("Charts appear here once a member has run for a second.") }
                </p>
            } else {
                <div class="charts" data-figure="" data-crowded={(metrics.members.len() > 3).to_string()}>
                    { for Chart::ALL.into_iter().map(chart) }
                </div>
            }
        </div>
    }
}

fn render_range_select(range: &UseStateHandle<TimeRange>) -> Html {
    let set_range = range.setter();
    let onchange = move |event: Event| {
        let index = event.target_unchecked_into::<HtmlSelectElement>().selected_index();
        set_range.set(TimeRange::ALL.get(index as usize).copied().unwrap_or_default());
    };
    let option = |it: TimeRange| {
        let text = texts(match it {
            TimeRange::FiveMinutes => "Last 5 min",
            TimeRange::HalfHour => "Last 30 min",
            TimeRange::FourHours => "Last 4 h",
        });
        html! {
            <option value={it.seconds().to_string()} selected={it == **range}>{ say(text) }</option>
        }
    };
    html! {
        <select
            class="borderless"
            aria-label={say("Time range")}
            data-testid="metrics-range"
            {onchange}
        >
            { for TimeRange::ALL.into_iter().map(option) }
        </select>
    }
}

pub(crate) fn render(ViewContext { session, state, .. }: ViewContext<'_>) -> Html {
    html! {
        <MetricsTab
            epoch={session.epoch()}
            {session}

            has_machines={state.has_machines()}
        />
    }
}
