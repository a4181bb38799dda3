//! A chip beside the release selector that offers the newest etcd release, if neither the URL nor
//! the user chose one.

use super::ControllerHandle;
use super::goals::click_callback;
use super::icons::{Icon, render_icon_button};
use crate::controller::Controller;
use crate::language::fill;
use frame::RECOMMENDED_PROFILE;
use yew::prelude::*;

/// `running` is the release of this session.
pub(super) fn render_release_offer(lab: &ControllerHandle, running: &str) -> Html {
    html! {
        <span class="offer" data-testid="offer">
            <button
                title={fill("This cluster runs etcd {0}. Start one with the latest release, {1}", &[&running, &RECOMMENDED_PROFILE])}
                data-testid="offer-take"
                onclick={click_callback(lab, |lab| _ = lab.switch_profile(RECOMMENDED_PROFILE))}
            >
                { fill("Try {0}", &[&RECOMMENDED_PROFILE]) }
            </button>
            { render_icon_button(Icon::Close, fill("Keep {0}", &[&running]).into(), "offer-close", click_callback(lab, Controller::keep_profile)) }
        </span>
    }
}
