//! The failure domains of the membership view: zones, and the control planes of external etcd.

use super::View;
use crate::browser::language::{fill, say};
use crate::session::handle::{Request, SessionHandle};
use crate::widgets::button::button;
use crate::widgets::extras::{Extra, render_extra};
use crate::widgets::menu::render_menu;
use crate::widgets::render_if;
use crate::widgets::text::API_SERVER;
use draw::members::{Card, Membership, Zone, Zones};
use yew::prelude::*;

impl View<'_> {
    /// The voters in a box for each zone, and then those without one.
    pub(super) fn render_zones(&self, voters: &[Card], voter: &dyn Fn(&Card) -> Html) -> Html {
        let Membership { zones, forecasts, seats, .. } = &self.props.cluster;
        let cards =
            |zone: &str| voters.iter().filter(|it| it.zone == zone).map(voter).collect::<Html>();
        let zone = |Zone { name, up_without }: &Zone| {
            let action = forecasts.iter().find(|it| it.change.is_of_zone() && it.name == *name);
            let action =
                action.map(|it| self.render_action(it, say(it.change.labels()[0]), "zone-action"));
            let is_fatal = *up_without < seats.needed && seats.up >= seats.needed;
            html! {
                <div
                    key={name.clone()}
                    class="member-zone"
                    data-testid="zone"
                    data-name={name.clone()}
                    data-fatal={is_fatal.to_string()}
                >
                    <h3>
                        { fill("Zone {0}", &[name]) }
                        { render_extra(Extra::Frame, html! { <div class="member-actions">{ action }</div> }) }
                    </h3>
                    <div class="member-cards">{ cards(name) }</div>
                </div>
            }
        };
        let zones = zones.all.iter().filter(|_| self.step.is_none());
        html! { <><>{ for zones.map(zone) }</>{ cards("") }</> }
    }
}

pub(super) fn render_losses(Membership { zones, seats, .. }: &Membership) -> Html {
    let voters = seats.voters.len();
    let row = |Zone { name, up_without }: &Zone| {
        let (class, text) = if *up_without < seats.needed {
            ("bad", fill("{0} of {1}: no quorum", &[up_without, &voters]))
        } else {
            ("good", fill("{0} of {1}: keeps writing", &[up_without, &voters]))
        };
        html! {
            <div class={classes!("zone-loss", class)} data-testid="zone-loss">
                <b translate="no">{ name }</b>
                <span aria-hidden="true">
                    { for (0..voters).map(|at| html! { <i class={(at < *up_without).then_some("up")} /> }) }
                </span>
                { text }
            </div>
        }
    };
    html! {
        <div
            class="member-preview"
            data-testid="member-preview"
            tabindex="0"
            role="group"
            aria-label={say("If a zone fails")}
        >
            <h3>{ say("If a zone fails") }</h3>
            <>{ for zones.all.iter().map(row) }</>
            <p class="hint">{ zones.advice.clone() }</p>
        </div>
    }
}

pub(super) fn render_moves(session: &SessionHandle, zones: &Zones) -> Html {
    let item = |(label, command): &(String, String)| {
        button("zone-move", label.clone()).on_click(session.callback(Request::run(command.clone())))
    };
    let title = say(if zones.all.is_empty() { "Zones" } else { "Move a member" });
    render_if(!zones.moves.is_empty(), || {
        render_menu(
            "zones-menu",
            title.clone(),
            title.clone(),
            zones.moves.iter().map(item).collect(),
        )
    })
}

pub(super) fn render_control_planes(names: &[String]) -> Html {
    let machine = |name: &String| {
        html! { <p translate="no"><b>{ name }</b><span class="roommate">{ API_SERVER }</span></p> }
    };
    html! {
        <div class="member-group control-planes" hidden={names.is_empty()} data-testid="control-planes">
            <h3>{ say("Control planes") }</h3>
            <>{ for names.iter().map(machine) }</>
            <p class="hint">{ say("Their loss costs etcd no vote.") }</p>
        </div>
    }
}
