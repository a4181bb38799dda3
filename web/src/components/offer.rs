//! A banner that offers the current etcd release if neither the URL nor the user chose one.

use super::LabHandle;
use super::goals::does;
use crate::lab::Lab;
use crate::language::{fill, say};
use frame::PROFILE_OF_TODAY;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) lab: LabHandle,
    /// The running release.
    pub(crate) profile: String,
    pub(crate) hidden: bool,
}

#[component]
pub(crate) fn Offer(props: &Props) -> Html {
    if props.hidden {
        return html! { <section class="invite" hidden=true></section> };
    }
    let runs = &props.profile;
    html! {
        <section class="invite" aria-label={say("Release of etcd")} data-testid="offer">
            <div class="title-row">
                <span>{ fill("This is etcd {0}. New clusters run {1}.", &[runs, &PROFILE_OF_TODAY]) }</span>
                <button
                    data-testid="offer-take"
                    onclick={does(&props.lab, |lab| lab.switch_profile(PROFILE_OF_TODAY))}
                >
                    { fill("Use {0}", &[&PROFILE_OF_TODAY]) }
                </button>
                <button class="quiet" data-testid="offer-close" onclick={does(&props.lab, Lab::keep_profile)}>
                    { fill("Keep {0}", &[runs]) }
                </button>
            </div>
        </section>
    }
}
