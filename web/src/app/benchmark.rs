//! Benchmarks throughput in this tab, using a scratch session in a separate worker.

use super::api;
use super::controller::Controller;
use crate::activity::workbench::{BenchmarkState, Event};
use crate::browser::language::fill;
use crate::browser::promise::Deferred;
use crate::session::conductor;
use crate::session::conductor::Conductor;
use frame::{FromLab, LoadKind, Measurement, ToLab};
use gloo::timers::callback::Timeout;
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// A scratch session that overruns its duration by this much counts as stuck.
const GRACE_MS: u32 = 30_000;

/// A load to measure; the defaults are those of the page's own button.
pub(crate) struct Load {
    pub(crate) kind: LoadKind,
    /// Unmeasured warm-up time, during which the browser optimises the code.
    pub(crate) warm_ms: u32,
    pub(crate) wall_ms: u32,
    /// The number of concurrent requests.
    pub(crate) in_flight: u32,
}

impl Default for Load {
    fn default() -> Self {
        Load { kind: LoadKind::Put, warm_ms: 1500, wall_ms: 1500, in_flight: 256 }
    }
}

/// Starts a scratch conductor with the session's options, runs the load on it, and ends it.
pub(crate) fn measure_load(controller: &Rc<Controller>, load: Load) -> Deferred {
    let Load { kind, warm_ms, wall_ms, in_flight } = load;
    let message = ToLab::Measure { call: 1, load: kind, warm_ms, wall_ms, in_flight };
    run(controller, message, warm_ms + wall_ms)
}

/// Like `measure_load`, but measures empty round trips through the members' workers.
pub(crate) fn measure_barrier(controller: &Rc<Controller>, rounds: u32) -> Deferred {
    run(controller, ToLab::MeasureBarrier { call: 1, rounds }, rounds)
}

fn run(controller: &Rc<Controller>, load: ToLab, wall_ms: u32) -> Deferred {
    let deferred = Deferred::new();
    let scratch: Rc<RefCell<Option<Conductor>>> = Rc::default();
    let is_shown = matches!(load, ToLab::Measure { load: LoadKind::Put, .. });
    let finish = finish_callback(controller, &deferred, &scratch, is_shown);
    controller.dispatch(Event::Benchmark(BenchmarkState::Running));
    let worker = match conductor::spawn("measure") {
        Ok(worker) => worker,
        Err(text) => {
            finish(Err(text));
            return deferred;
        }
    };
    let hear_scratch = Rc::clone(&scratch);
    let hear_finish = Rc::clone(&finish);
    let conductor = Conductor::new(worker, move |message| match message {
        Ok(FromLab::Ready) => {
            if let Some(conductor) = hear_scratch.borrow().as_ref() {
                let _ = conductor.send(&load);
            }
        }
        Ok(FromLab::Measured { result, .. }) => hear_finish(Ok(result)),
        Ok(FromLab::Fatal(text)) | Err(text) => hear_finish(Err(text)),
        Ok(_) => {}
    });
    let (options, workers) = {
        let state = controller.state();
        (state.session.params.options.clone(), state.session.params.workers)
    };
    let started = conductor.send(&ToLab::Start { options, workers, opening: None });
    *scratch.borrow_mut() = Some(conductor);
    if let Err(text) = started {
        finish(Err(text));
        return deferred;
    }
    Timeout::new(wall_ms.saturating_add(GRACE_MS), move || {
        finish(Err(fill("the benchmark cluster did not respond", &[])));
    })
    .forget();
    deferred
}

type FinishCallback = Rc<dyn Fn(Result<Measurement, String>)>;

/// The callback that ends a benchmark, once: shows the result, settles the promise and ends the
/// worker.
fn finish_callback(
    controller: &Rc<Controller>,
    deferred: &Deferred,
    scratch: &Rc<RefCell<Option<Conductor>>>,
    is_shown: bool,
) -> FinishCallback {
    let controller = Rc::clone(controller);
    let deferred = deferred.clone();
    let scratch = Rc::clone(scratch);
    let finished = Cell::new(false);
    Rc::new(move |result| {
        if finished.replace(true) {
            return;
        }
        match result {
            Ok(measured) => {
                deferred.resolve(&api::measurement_to_js(&measured));
                // The dialog only shows results for puts.
                let shown =
                    if is_shown { BenchmarkState::Done(measured) } else { BenchmarkState::Idle };
                controller.dispatch(Event::Benchmark(shown));
            }
            Err(text) => {
                deferred.reject(&text);
                controller.dispatch(Event::Benchmark(BenchmarkState::Failed(text)));
            }
        }
        // Deferred, because a listener must not be freed while it runs.
        let scratch = Rc::clone(&scratch);
        Timeout::new(0, move || drop(scratch.borrow_mut().take())).forget();
    })
}
