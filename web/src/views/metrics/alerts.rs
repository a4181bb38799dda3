//! The alerts above the charts: the active ones, or on request all of them.

use crate::browser::language::{current_language, fill, say};
use draw::metrics::alerts::{Row, State, summary};
use timeline::metrics::AlertRule;
use yew::prelude::*;

fn state_tone(state: State) -> Option<&'static str> {
    match state {
        State::Firing => Some("bad"),
        State::Pending => Some("warn"),
        State::Inactive => Some("good"),
        State::NotEvaluated => None,
    }
}

/// The button that lists all rules. It also counts the active alerts.
pub(super) fn render_alert_toggle(
    rows: &[Row],
    lists_all: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    let (state, text) = summary(rows, &current_language());
    html! {
        <button
            class="borderless opens"
            aria-expanded={lists_all.to_string()}
            title={say("Show or hide all alerting rules")}
            data-testid="alerts-all"
            {onclick}
        >
            { say("Alerts") }
            { " " }
            <span class={classes!("chip", state_tone(state))}>{ text }</span>
        </button>
    }
}

pub(super) fn render_alert_list(rows: &[Row], lists_all: bool) -> Html {
    let is_listed = |row: &&Row| lists_all || (row.state < State::Inactive && !row.is_inhibited);
    html! {
        <>
            <ul class="alerts" data-all={lists_all.to_string()}>
                { for rows.iter().filter(is_listed).map(render_alert) }
            </ul>
            if lists_all {
                <p class="hint">
                    {
                        say("These are the rules of etcd's Prometheus mixin, evaluated every \
                            virtual second. An alert is pending until its condition has held for \
                            long enough to fire. Raise the speed to shorten the wait.")
                    }
                </p>
            }
        </>
    }
}

fn render_alert(row: &Row) -> Html {
    let definition = row.rule.definition();
    let names = row.members.join(", ");
    html! {
        <li
            key={row.rule as usize}
            class={state_tone(row.state)}
            title={row.meaning.clone()}
            data-testid="alert"
            data-name={definition.name}
            data-severity={if definition.is_critical { "critical" } else { "warning" }}
            data-state={row.state.as_str()}
            data-members={row.members.join(",")}
        >
            <span class={classes!("chip", state_tone(row.state))}>{ &row.status }</span>
            <span class="alert-name">
                <b translate="no">{ definition.name }</b>
                { " " }
                if row.members.len() > 2 {
                    <span class="short">{ fill("{0} members", &[&row.members.len()]) }</span>
                    <span class="long" translate="no">{ names }</span>
                } else {
                    <span translate="no">{ names }</span>
                }
                if !row.values.is_empty() {
                    { " " }
                    <span class={(row.rule != AlertRule::MembersDown).then_some("long")}>
                        { format!("({})", row.values) }
                    </span>
                }
            </span>
            <span class="alert-terms long">{ &row.terms }</span>
            <span class="alert-meaning long">{ &row.meaning }</span>
        </li>
    }
}
