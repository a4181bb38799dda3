//! The dialog that lists which parts are real and which simulated, and compares speed with real
//! etcd.

use super::LabHandle;
use super::header::grouped;
use super::modal::Modal;
use crate::api::per_second;
use crate::language::{fill, say};
use crate::measure::Load;
use crate::state::Measure;
use draw::texts;
use frame::{Frame, Measurement, PROFILES_COMPARED};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) lab: LabHandle,
    pub(crate) open: bool,
    pub(crate) measure: Measure,
    pub(crate) frame: Rc<Frame>,
}

const REAL: [(&str, &str); 7] = texts([
    (
        "Raft",
        "raft-rs 0.7, the library of TiKV, with etcd's settings: pre-vote by version, check quorum, ReadIndex.",
    ),
    (
        "Log",
        "Entries are etcd's InternalRaftRequest messages; the write-ahead log has etcd's record framing and CRC.",
    ),
    ("Store", "MVCC revisions as etcd counts them: create, mod and version of every key."),
    ("Ids", "Cluster and member ids are computed as etcd computes them."),
    (
        "API",
        "Requests and replies are etcdserverpb messages; errors carry gRPC's codes and etcd's texts.",
    ),
    (
        "etcdctl",
        "Commands, flags, formats and exit codes, compared with recordings of real etcd 3.4.",
    ),
    (
        "Crashes",
        "A trap is a WebAssembly trap in that member's own worker; a restart reads its disk's bytes and nothing else.",
    ),
]);

const SIMULATED: [(&str, &str); 7] = texts([
    (
        "Network",
        "Messages pass a switch in this tab, with latencies drawn from the seed. No packet leaves the machine.",
    ),
    (
        "Disk",
        "Bytes in memory, with writes that are lost unless synced. Nothing is kept when the tab closes.",
    ),
    (
        "Clock",
        "Virtual time: it can be held, stepped and slowed, and two runs of one seed are equal.",
    ),
    ("Sockets", "There are none: addresses such as 127.0.0.1:2379 name members inside the lab."),
    (
        "TLS",
        "Certificates are real and checked when a client connects, and both ends prove that they have their keys. So do members among themselves. What is said after that is not encrypted.",
    ),
    (
        "Machines",
        "They have files, users, services and a small shell with its tools, not a whole Linux.",
    ),
    (
        "Downloads",
        "etcd's releases lie at their real addresses. What the archives hold are the lab's own programs: they name the release and behave as the lab's of that line.",
    ),
]);

/// The version of etcd-lab itself.
const VERSION: &str = concat!("etcd-lab ", env!("CARGO_PKG_VERSION"));

#[component]
pub(crate) fn Honest(props: &Props) -> Html {
    let row = |(name, text): &(&'static str, &'static str)| {
        html! { <div key={*name}><dt>{ say(name) }</dt><dd>{ say(text) }</dd></div> }
    };
    let compared = texts(match PROFILES_COMPARED.contains(&props.frame.profile.as_str()) {
        true => "Profile {0} was compared with a real binary.",
        false => "Profile {0} follows etcd's source; it was not compared with a real binary.",
    });
    html! {
        <Modal lab={props.lab.clone()} open={props.open} title={say("What is real here")}>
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
            <section>
                <h3>{ say("Speed") }</h3>
                { speed(props) }
            </section>
            <p class="hint">
                { say("Static files only: no server, no account, no request to anyone else.") }
                { " " }
                { fill(compared, &[&props.frame.profile]) }
                { " " }
                <span data-testid="version" translate="no">{ VERSION }</span>
            </p>
        </Modal>
    }
}

fn speed(props: &Props) -> Html {
    let measure = {
        let lab = props.lab.clone();
        Callback::from(move |_: MouseEvent| {
            lab.0.measure(Load::default());
        })
    };
    let running = props.measure == Measure::Running;
    let ours = match &props.measure {
        Measure::Idle => fill("not measured yet", &[]),
        Measure::Running => fill("measuring\u{2026}", &[]),
        Measure::Done(result) => fill("{0} puts/s", &[&grouped(per_second(result))]),
        Measure::Failed(text) => fill("no figure: {0}", &[text]),
    };
    html! {
        <div class="speed">
            <dl class="figures">
                <div>
                    <dt>{ say("This tab") }</dt>
                    <dd class="figure" data-testid="puts-per-second" aria-live="polite">{ ours }</dd>
                    <dd>{ load(&props.measure) }</dd>
                    <dd>{ say("Leaves out: a real network, fsync, gRPC.") }</dd>
                </div>
                <div>
                    <dt>{ say("etcd, as published") }</dt>
                    <dd class="figure">{ say("10\u{2009}000 writes/s") }</dd>
                    <dd>{ say("The figure in etcd's own README.") }</dd>
                    <dd>
                        { say("Includes real disks, a real network and three machines, which this tab has not.") }
                    </dd>
                </div>
            </dl>
            <button
                class="primary"
                disabled={running}
                data-testid="measure"
                title={say("Runs a load for 3 s in a scratch session of its own; the last 1.5 s count")}
                onclick={measure}
            >
                { say("Measure here") }
            </button>
        </div>
    }
}

fn load(measure: &Measure) -> String {
    match measure {
        Measure::Done(Measurement {
            done, wall_us, in_flight, value_bytes, virtual_us, ..
        }) => {
            let (wall, time) = (draw::words::span(*wall_us), draw::words::span(*virtual_us));
            fill(
                "{0} puts of {1} B in {2}, {3} in flight; {4} of virtual time.",
                &[&grouped(*done), value_bytes, &wall, in_flight, &time],
            )
        }
        _ => {
            let Load { in_flight, wall_ms, .. } = Load::default();
            fill("A closed loop of {0} puts in flight for {1} ms.", &[&in_flight, &wall_ms])
        }
    }
}
