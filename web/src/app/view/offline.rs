//! The offline section of the help dialog: what is stored, and a button that downloads the rest.
//!
//! `offline.js` does the work and publishes its status as an event on the window.

use crate::browser::dom::get_property;
use crate::browser::fetch::{fetch, listen_on_window};
use crate::browser::language::{fill, say};
use crate::widgets::button::button;
use crate::widgets::{capture, keep, use_watch};
use primitives::texts;
use wasm_bindgen::JsValue;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) open: bool,
}

#[derive(Default, PartialEq)]
struct Status {
    /// Empty, or the kind of the last failure.
    problem: String,
    is_downloading: bool,
    /// Whether the lab starts offline.
    has_page: bool,
    /// Whether the browser has promised not to evict the files.
    is_persistent: bool,
    stored_bytes: u64,
    total_bytes: u64,
}

const EVICTION: &str = texts(
    "The browser may delete the files if the disk fills up or you stay away for a long time. \
     Installing the lab from the browser\u{2019}s menu makes that less likely.",
);

impl Status {
    fn from_js(detail: &JsValue) -> Status {
        let field = |name: &str| get_property(detail, name);
        let count = |name| field(name).as_f64().unwrap_or_default() as u64;
        Status {
            problem: field("problem").as_string().unwrap_or_default(),
            is_downloading: field("isDownloading").is_truthy(),
            has_page: field("hasPage").is_truthy(),
            is_persistent: field("isPersistent").is_truthy(),
            stored_bytes: count("storedBytes"),
            total_bytes: count("totalBytes"),
        }
    }

    /// The value of `data-state`.
    fn state_attribute(&self) -> &'static str {
        match self.problem.as_str() {
            "insecure" | "development" => "unavailable",
            _ if self.is_downloading => "downloading",
            "" if !self.has_page => "starting",
            _ if self.has_page && self.stored_bytes == self.total_bytes => "complete",
            "" => "partial",
            _ => "failed",
        }
    }

    fn text(&self) -> AttrValue {
        let case = match self.state_attribute() {
            "failed" | "unavailable" => self.problem.as_str(),
            state => state,
        };
        say(match case {
            "starting" => "Storing the cluster and the terminal for offline use\u{2026}",
            "downloading" => "Downloading\u{2026}",
            "complete" => "Everything is stored. The whole lab works without a network.",
            "partial" => {
                "The cluster, the terminal and all that you have opened work without a network. \
                 Download the rest to use every lesson, Kubernetes and jq offline."
            }
            "insecure" => {
                "Browsers store a site for offline use only over HTTPS or from localhost, and \
                 this address is plain HTTP."
            }
            "development" => "A development build is never stored for offline use.",
            "full" => "The browser\u{2019}s storage is full. Free some disk space and retry.",
            "network" => "The site cannot be reached. Check your connection and retry.",
            "incomplete" => {
                "A file on the server is missing or damaged. The site may be in the middle of an \
                 update, so retry in a minute."
            }
            _ => {
                "The browser does not let this site store files. Allow site data for it, or leave \
                 private browsing."
            }
        })
    }
}

fn to_megabytes(bytes: u64) -> u64 {
    bytes.div_ceil(1_000_000)
}

#[component]
pub(crate) fn Offline(props: &Props) -> Html {
    let status = use_state_eq(Status::default);
    use_watch((), status.setter(), move |(), status| {
        keep(listen_on_window("etcdlab-offline", move |it| status.set(Status::from_js(&it))))
    });
    // A call fails only if `offline.js` itself cannot be fetched.
    let call = capture!([status = status.setter()], move |function| {
        let status = status.clone();
        fetch(function, None, move |result| {
            if result.is_err() {
                status.set(Status { problem: "network".into(), ..Status::default() });
            }
        });
    });
    use_watch(props.open, call.clone(), move |open, call| {
        if *open {
            call("refreshOffline");
        }
    });
    let state = status.state_attribute();
    let stored = status.stored_bytes;
    let total = status.total_bytes;
    let label = match state {
        "failed" => say("Retry"),
        "partial" => {
            fill("Download everything ({0} MB)", &[&to_megabytes(total.saturating_sub(stored))])
                .into()
        }
        "downloading" if total > 0 => {
            fill("{0} of {1} MB", &[&to_megabytes(stored), &to_megabytes(total)]).into()
        }
        "complete" => fill("{0} MB stored", &[&to_megabytes(total)]).into(),
        _ => say("Download everything"),
    };
    // The button is never disabled or removed while in use, because it would lose the focus.
    let is_inactive = matches!(state, "downloading" | "complete");
    let onclick = (!is_inactive).then(|| Callback::from(move |_| call("downloadEverything")));
    html! {
        <section class="offline" data-testid="offline" data-state={state}>
            <div>
                <h3>{ say("Offline use") }</h3>
                <div role="status" data-testid="offline-status">
                    <p>{ status.text() }</p>
                    if state == "complete" && !status.is_persistent { <p>{ say(EVICTION) }</p> }
                </div>
                if state == "downloading" {
                    <progress
                        aria-label={say("Downloading\u{2026}")}
                        max={total.max(1).to_string()}
                        value={stored.to_string()}
                    />
                }
            </div>
            if state != "unavailable" {
                { button("offline-download", label).with("aria-disabled", is_inactive.to_string())
                    .on_click(onclick) }
            }
        </section>
    }
}
