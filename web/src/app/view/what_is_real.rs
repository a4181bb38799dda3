//! The dialog that lists which parts are real and which simulated, and compares speed with real
//! etcd.

use crate::activity::workbench::BenchmarkState;
use crate::app::api::ops_per_second;
use crate::app::benchmark::{Load, measure_load};
use crate::app::controller::handle::ControllerHandle;
use crate::browser::language::{fill, say};
use crate::widgets::button::button;
use crate::widgets::modal::Modal;
use crate::widgets::text::group_digits;
use frame::Measurement;
use primitives::texts;
use session_input::PROFILES_COMPARED;
use std::rc::Rc;
use world_view::Frame;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) open: bool,
    pub(crate) measure: BenchmarkState,
    pub(crate) frame: Rc<Frame>,
}

const REAL: [(&str, &str); 7] = texts([
    (
        "Raft",
        "Members run raft-rs, TiKV's Raft library, with etcd's settings: pre-vote (by release), \
         check quorum and ReadIndex.",
    ),
    (
        "Log",
        "Entries are etcd's InternalRaftRequest messages; the write-ahead log has etcd's record framing and CRC.",
    ),
    (
        "Store",
        "An MVCC store with etcd's revisions: every key has a create revision, a mod revision and a version.",
    ),
    ("IDs", "Cluster and member IDs are computed the same way as in etcd."),
    (
        "API",
        "Requests and replies are etcdserverpb messages; errors have gRPC's status codes and etcd's messages.",
    ),
    (
        "etcdctl",
        "Commands, flags, output formats and exit codes are tested against recordings of the real program.",
    ),
    (
        "Crashes",
        "A crash ends that member's WebAssembly instance. A restart uses only the bytes on its disk.",
    ),
]);

const SIMULATED: [(&str, &str); 7] = texts([
    (
        "Network",
        "Messages are delivered inside this tab, with latencies generated from the seed. No packet \
         leaves your computer.",
    ),
    (
        "Disk",
        "Disks are in memory. A crash loses unsynced writes. After a reload, the lab rebuilds them \
         by replaying your commands.",
    ),
    (
        "Clock",
        "Time is virtual, so you can pause, step and slow it down. The same seed and inputs give the same run.",
    ),
    (
        "Sockets",
        "A browser tab has no real sockets, so 127.0.0.1:2379 refers to a member inside the lab. \
         To connect your own clients, run the program etcd-lab up.",
    ),
    (
        "TLS",
        "Certificates and keys are real, and are verified when a client or peer connects. The \
         traffic itself is not encrypted.",
    ),
    (
        "Machines",
        "Machines have files, users, services, a shell and common tools, but they are not a complete Linux.",
    ),
    (
        "Downloads",
        "etcd's releases can be downloaded from their real URLs, but the archives contain the \
         lab's own version of each program.",
    ),
]);

/// The version of etcd-lab itself.
const VERSION: &str = concat!("etcd-lab ", env!("CARGO_PKG_VERSION"));

#[component]
pub(crate) fn WhatIsRealDialog(props: &Props) -> Html {
    let row = |(name, text): &(&'static str, &'static str)| {
        html! { <div key={*name}><dt>{ say(name) }</dt><dd>{ say(text) }</dd></div> }
    };
    let compared = texts(if PROFILES_COMPARED.contains(&props.frame.profile.as_str()) {
        "The lab's etcd {0} was compared with the real binary."
    } else {
        "The lab's etcd {0} follows etcd's source code, but was not compared with the real binary."
    });
    html! {
        <Modal
            on_close={props.controller.close_dialog_callback()}
            open={props.open}
            title={say("What is real here")}
        >
            <div class="columns">
                <section>
                    <h3>{ say("Real") }</h3>
                    <dl class="plain">{ for REAL.iter().map(row) }</dl>
                </section>
                <section>
                    <h3>{ say("Simulated") }</h3>
                    <dl class="plain">{ for SIMULATED.iter().map(row) }</dl>
                </section>
            </div>
            <section><h3>{ say("Speed") }</h3>{ render_benchmark(props) }</section>
            <p class="hint">
                { say("The page is static files. It needs no server or account and makes no third-party requests.") }
                { " " }
                { fill(compared, &[&props.frame.profile]) }
                { " " }
                <span data-testid="version" translate="no">{ VERSION }</span>
            </p>
        </Modal>
    }
}

fn render_benchmark(props: &Props) -> Html {
    let measure = props.controller.on_click(|it| drop(measure_load(it, Load::default())));
    let running = props.measure == BenchmarkState::Running;
    let ours = match &props.measure {
        BenchmarkState::Idle => fill("not measured yet", &[]),
        BenchmarkState::Running => fill("measuring\u{2026}", &[]),
        BenchmarkState::Done(result) => {
            fill("{0} puts/s", &[&group_digits(ops_per_second(result))])
        }
        BenchmarkState::Failed(text) => fill("failed: {0}", &[text]),
    };
    html! {
        <div class="speed">
            <dl class="figures">
                <div>
                    <dt>{ say("This tab") }</dt>
                    <dd class="figure" data-testid="puts-per-second" aria-live="polite">
                        { ours }
                    </dd>
                    <dd>{ describe_load(&props.measure) }</dd>
                    <dd>{ say("Excludes a real network, fsync and gRPC.") }</dd>
                </div>
                <div>
                    <dt>{ say("etcd's published figure") }</dt>
                    <dd class="figure">{ say("10\u{2009}000 writes/s") }</dd>
                    <dd>{ say("The figure in etcd's own README.") }</dd>
                    <dd>
                        { say("Measured on three machines with real disks and a real network.") }
                    </dd>
                </div>
            </dl>
            { button("measure", say("Run benchmark")).class("primary")
                .title(say("Runs a 3 s benchmark in a separate cluster and measures the last 1.5 s"))
                .hidden(props.controller.state().session.params.is_attached).disabled(running)
                .on_click(measure) }
        </div>
    }
}

fn describe_load(measure: &BenchmarkState) -> String {
    match measure {
        BenchmarkState::Done(result) => {
            let Measurement { done, wall_us, in_flight, value_bytes, virtual_us, .. } = result;
            let wall = draw::wording::format_duration(*wall_us);
            let time = draw::wording::format_duration(*virtual_us);
            fill(
                "{0} puts of {1} B in {2}, {3} in flight; {4} of virtual time.",
                &[&group_digits(*done), value_bytes, &wall, in_flight, &time],
            )
        }
        _ => {
            let Load { in_flight, wall_ms, .. } = Load::default();
            fill("Keeps {0} puts in flight for {1} ms.", &[&in_flight, &wall_ms])
        }
    }
}
