//! A chip beside the release selector that offers the newest etcd release, if neither the URL nor
//! the user chose one.

use crate::app::controller::handle::{ControllerHandle, click_callback};
use crate::app::controller::new_cluster::{keep_profile, switch_profile};
use crate::browser::language::fill;
use crate::widgets::icons::{Icon, render_icon_button};
use frame::RECOMMENDED_PROFILE;
use yew::prelude::*;

/// `running` is the release of this session.
pub(crate) fn render_release_offer(controller: &ControllerHandle, running: &str) -> Html {
    html! {
        <span class="offer" data-testid="offer">
            <button
                title={
                    fill(
                        "This cluster runs etcd {0}. Start one with the latest release, {1}",
                        &[&running, &RECOMMENDED_PROFILE],
                    )
                }
                data-testid="offer-take"
                onclick={click_callback(controller, |controller| _ = switch_profile(controller, RECOMMENDED_PROFILE))}
            >
                { fill("Try {0}", &[&RECOMMENDED_PROFILE]) }
            </button>
            { render_icon_button(
                Icon::Close,
                fill("Keep {0}", &[&running]).into(),
                "offer-close",
                click_callback(controller, keep_profile),
            ) }
        </span>
    }
}
