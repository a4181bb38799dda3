//! `window.etcdlab`: the page API, as `docs/page-api.md` documents it.

use super::benchmark::Load;
use super::controller::Controller;
use super::controller::address::page_url;
use super::controller::effects::notify;
use super::controller::input_queue::submit_input;
use super::share::{link_to_moment, open_session};
use crate::activity::event::Signal;
use crate::activity::state::State;
use crate::activity::update::Input;
use crate::activity::workbench::Event;
use crate::browser::dom::{get_property, set_property};
use crate::browser::language::current_language;
use crate::browser::promise::{Deferred, rejected_promise};
use crate::session::HOST;
use crate::session::branches::branch_label;
use crate::session::replay::ReplayEvent;
use frame::{
    Action, FromLab, LoadKind, Measurement, MemberView, ProcessAction, SPEED_PPM_MAX,
    SPEED_PPM_MIN, Speed, StepTarget, ToLab,
};
use js_sys::{Array, Object, Promise, Reflect};
use std::rc::Rc;
use wasm_bindgen::JsValue;
use wasm_bindgen::closure::{Closure, WasmClosure};

/// Incremented when the API changes in a way that callers could notice.
const VERSION: u32 = 1;

/// Installs the API as `window.etcdlab`.
pub(crate) fn install(controller: &Rc<Controller>) {
    let listened = Rc::clone(controller);
    controller.set_message_listener(Rc::new(move |it| notify_listeners(&listened, it)));

    let api = Object::new();
    set_property(&api, "version", VERSION);
    set_property(&api, "ready", &controller.ready.promise);
    let this = Rc::clone(controller);
    define_method::<dyn Fn(JsValue, JsValue) -> Promise>(
        &api,
        "exec",
        Closure::new(move |line: JsValue, options: JsValue| exec(&this, &line, &options)),
    );
    let this = Rc::clone(controller);
    define_method::<dyn Fn(JsValue)>(
        &api,
        "interrupt",
        Closure::new(move |host: JsValue| {
            this.interrupt(&host.as_string().unwrap_or_else(|| HOST.into()), None);
        }),
    );
    let this = Rc::clone(controller);
    define_method::<dyn Fn() -> JsValue>(
        &api,
        "state",
        Closure::new(move || state_to_js(&this.state())),
    );
    let this = Rc::clone(controller);
    define_method::<dyn Fn(JsValue) -> Promise>(
        &api,
        "act",
        Closure::new(move |action: JsValue| {
            perform_action(&this, &action)
                .map_or_else(|text| rejected_promise(&text), |deferred| deferred.promise)
        }),
    );
    let this = Rc::clone(controller);
    let link = move |options: JsValue| {
        if get_property(&options, "moment").is_truthy() {
            link_to_moment(&this)
        } else {
            page_url(&this)
        }
    };
    define_method::<dyn Fn(JsValue) -> String>(&api, "link", Closure::new(link));
    let this = Rc::clone(controller);
    define_method::<dyn Fn() -> Promise>(
        &api,
        "traceHash",
        Closure::new(move || this.trace_hash().promise),
    );
    let this = Rc::clone(controller);
    define_method::<dyn Fn() -> Promise>(
        &api,
        "workers",
        Closure::new(move || this.request_worker_reports().promise),
    );
    let this = Rc::clone(controller);
    let checkpoints = Closure::new(move || this.request_checkpoints().promise);
    define_method::<dyn Fn() -> Promise>(&api, "checkpoints", checkpoints);
    let this = Rc::clone(controller);
    define_method::<dyn Fn(JsValue) -> Promise>(
        &api,
        "measure",
        Closure::new(move |options: JsValue| {
            let given = |name: &str, default: u32, min: u32, max: u32| {
                get_number(&options, name).map_or(default, |number| number as u32).clamp(min, max)
            };
            let defaults = Load::default();
            let word =
                get_string(&options, "load").unwrap_or_else(|| defaults.kind.as_str().into());
            let Some(kind) = LoadKind::parse(&word) else {
                return rejected_promise(&format!("unknown load '{word}'"));
            };
            let load = Load {
                kind,
                warm_ms: given("warmMs", defaults.warm_ms, 0, 60_000),
                wall_ms: given("wallMs", defaults.wall_ms, 1, 60_000),
                in_flight: given("inFlight", defaults.in_flight, 1, 65_536),
            };
            crate::app::benchmark::measure_load(&this, load).promise
        }),
    );
    let this = Rc::clone(controller);
    define_method::<dyn Fn(JsValue) -> Promise>(
        &api,
        "measureBarrier",
        Closure::new(move |options: JsValue| {
            let rounds = get_number(&options, "rounds").unwrap_or(1000.0).clamp(1.0, 100_000.0);
            crate::app::benchmark::measure_barrier(&this, rounds as u32).promise
        }),
    );
    // Only `course-solutions.js` uses this one.
    let this = Rc::clone(controller);
    let prove = move |puzzle: JsValue| {
        let (call, deferred) = this.register_call();
        this.connection
            .send(&ToLab::ProvePuzzle { call, puzzle: js_sys::Uint8Array::from(puzzle).to_vec() });
        deferred.promise
    };
    define_method::<dyn Fn(JsValue) -> Promise>(&api, "provePuzzle", Closure::new(prove));
    let _ = Reflect::set(&js_sys::global(), &"etcdlab".into(), &api);
}

/// Passes a terminal's output to `etcdlab.onoutput`. Tips and line reports go to `etcdlab.onremark`,
/// which only `embedded-blocks.js` uses.
pub(crate) fn notify_listeners(controller: &Controller, message: &FromLab) {
    let (name, call) = match message {
        FromLab::Output { call, .. } => ("onoutput", call),
        FromLab::Hint { call, .. } | FromLab::LineReport { call, .. } => ("onremark", call),
        _ => return,
    };
    let listener = get_property(&get_property(&js_sys::global(), "etcdlab"), name);
    if !listener.is_function() {
        return;
    }
    let event = Object::new();
    set_property(&event, "host", &*controller.state().host_for_call(*call));
    match message {
        FromLab::Output { text, .. } => set_property(&event, "text", text),
        FromLab::Hint { tip, .. } => {
            set_property(&event, "tip", &*current_language().translate(&tip.text));
        }
        FromLab::LineReport { report, .. } => {
            set_property(&event, "has_exited", report.has_exited);
            if let Some((program, code)) = &report.hidden_failure {
                set_property(&event, "program", program);
                set_property(&event, "code", *code);
            }
        }
        _ => {}
    }
    // The listener's exception must not stop the page.
    let _ = js_sys::Function::from(listener).call1(&JsValue::UNDEFINED, &event);
}

fn define_method<T: WasmClosure + ?Sized>(api: &Object, name: &str, closure: Closure<T>) {
    // The API lives as long as the page.
    set_property(api, name, closure.into_js_value());
}

fn exec(controller: &Rc<Controller>, line: &JsValue, options: &JsValue) -> Promise {
    let Some(line) = line.as_string() else {
        return rejected_promise("exec needs a line as its first argument");
    };
    let host = get_string(options, "host").unwrap_or_else(|| HOST.into());
    // A machine's first console is named after the machine, without a number.
    let console = number_option(options, "console").filter(|console| *console > 0);
    let host = console.map_or(host.clone(), |console| format!("{host}:{console}"));
    let line = crate::app::controller::hidden_lines::prepare_entry(controller, &host, line);
    notify(controller, Signal::Unattended);
    notify(controller, Signal::LineEntered(line.clone()));
    submit_unattended(controller, Input::Line { host, line }).promise
}

fn perform_action(controller: &Rc<Controller>, action: &JsValue) -> Result<Deferred, String> {
    notify(controller, Signal::Unattended);
    match get_string(action, "kind").as_deref() {
        Some("seek") => seek(controller, action),
        Some("load") => {
            let text =
                get_string(action, "text").ok_or("load needs text: a link or a session file")?;
            Ok(open_session(controller, crate::app::share::Source::Api(text), false))
        }
        Some("step") if get_property(action, "back").is_truthy() => {
            let step_kind = parse_step_kind(get_string(action, "what").as_deref())?;
            Ok(submit_unattended(controller, Input::StepBack { step_kind, is_by_user: false }))
        }
        _ => {
            let action = parse_action(action)?;
            notify(controller, Signal::ActionChosen(action.clone()));
            Ok(submit_unattended(controller, Input::Action(action)))
        }
    }
}

fn seek(controller: &Rc<Controller>, action: &JsValue) -> Result<Deferred, String> {
    let time_ms = get_number(action, "time_ms").filter(|time_ms| *time_ms >= 0.0);
    let time_ms = time_ms.ok_or("seek needs time_ms, a number of milliseconds")?;
    let count = controller.state().session.branches.all.len();
    let named = |name: String| {
        let found =
            (0..count).find(|branch| [branch_name(*branch), branch_label(*branch)].contains(&name));
        found.ok_or(format!("no branch named '{name}'"))
    };
    let branch = get_string(action, "branch").map(named).transpose()?;
    Ok(submit_input(
        controller,
        Input::Seek { branch, time_us: (time_ms.ceil() as u64).saturating_mul(1000) },
    ))
}

/// The first branch is `main`, as it was before sessions had branches.
fn branch_name(branch: usize) -> String {
    if branch == 0 { "main".into() } else { branch_label(branch) }
}

fn number_option(options: &JsValue, name: &str) -> Option<u32> {
    let value = Reflect::get(options, &name.into()).ok()?.as_f64()?;
    (value.fract() == 0.0 && value >= 0.0).then_some(value as u32)
}

/// The result of `measure`.
pub(crate) fn measurement_to_js(result: &Measurement) -> JsValue {
    let object = Object::new();
    set_property(&object, "done", result.done as f64);
    set_property(&object, "failed", result.failed as f64);
    set_property(&object, "wall_us", result.wall_us as f64);
    set_property(&object, "virtual_us", result.virtual_us as f64);
    set_property(&object, "events", result.events as f64);
    set_property(&object, "in_flight", result.in_flight);
    set_property(&object, "value_bytes", result.value_bytes);
    set_property(&object, "memory_bytes", result.memory_bytes as f64);
    set_property(&object, "per_second", ops_per_second(result) as f64);
    object.into()
}

/// Completed operations per second of wall time.
pub(crate) fn ops_per_second(result: &Measurement) -> u64 {
    result.done.saturating_mul(1_000_000).checked_div(result.wall_us).unwrap_or(0)
}

fn state_to_js(state: &State) -> JsValue {
    let frame = &state.session.frame;
    let object = Object::new();
    set_property(&object, "time_ms", (frame.time_us / 1000) as f64);
    set_property(&object, "seed", seed_to_js(frame.seed));
    set_property(&object, "profile", &frame.profile);
    set_property(&object, "branch", branch_name(state.session.branches.current));
    let names: Vec<String> = (0..state.session.branches.all.len()).map(branch_name).collect();
    set_property(&object, "branches", strings_to_js(&names));
    set_property(
        &object,
        "end_ms",
        (state.session.end_us(state.session.branches.current) / 1000) as f64,
    );
    set_property(&object, "held", frame.held);
    set_property(&object, "events", frame.events as f64);
    set_property(&object, "violations", strings_to_js(&frame.violations));
    set_property(
        &object,
        "losses",
        frame.losses.iter().map(|loss| JsValue::from(loss.text())).collect::<Array>(),
    );
    let members = Array::new();
    // Before the first frame nothing is known of any member.
    for view in frame.members.iter().filter(|_| state.session.started) {
        members.push(&member_to_js(view));
    }
    set_property(&object, "members", members);
    let host = frame.hosts.first();
    set_property(&object, "busy", host.is_some_and(|host| host.busy));
    set_property(&object, "reading", host.is_some_and(|host| host.reading));
    object.into()
}

/// The seed as a number if JavaScript can represent it exactly, otherwise as a decimal string.
fn seed_to_js(seed: u64) -> JsValue {
    const SAFE_INTEGER_MAX: u64 = (1 << 53) - 1;
    if seed <= SAFE_INTEGER_MAX { (seed as f64).into() } else { seed.to_string().into() }
}

fn member_to_js(view: &MemberView) -> JsValue {
    let object = Object::new();
    set_property(&object, "name", &view.name);
    set_property(&object, "id", format!("{:x}", view.id));
    let cluster =
        if view.cluster_id == 0 { String::new() } else { format!("{:x}", view.cluster_id) };
    set_property(&object, "cluster_id", cluster);
    set_property(&object, "role", view.role.as_str());
    set_property(&object, "status", view.status.as_str());
    set_property(&object, "reason", &view.reason);
    set_property(&object, "term", view.term as f64);
    set_property(&object, "commit", view.commit as f64);
    set_property(&object, "applied", view.applied as f64);
    set_property(&object, "endpoint", &view.client_endpoint);
    set_property(&object, "version", &view.version);
    set_property(&object, "machine", &view.machine);
    object.into()
}

fn strings_to_js(list: &[String]) -> Array {
    list.iter().map(JsValue::from).collect()
}

/// Parses an action. The error describes why it is invalid.
fn parse_action(value: &JsValue) -> Result<Action, String> {
    let kind =
        get_string(value, "kind").ok_or("an action needs a kind, such as {kind: \"heal\"}")?;
    if let Some(kind) = ProcessAction::ALL.into_iter().find(|k| k.as_str() == kind) {
        let member = get_string(value, "member").ok_or("this action needs a member")?;
        return Ok(Action::Member { kind, member });
    }
    match kind.as_str() {
        "cut" => {
            let groups =
                get_array(value, "groups").ok_or("cut needs groups: [[\"m1\"], [\"m2\"]]")?;
            let groups: Vec<Vec<String>> =
                groups.iter().map(|group| strings_from_js(&group)).collect();
            if groups.len() < 2 || groups.iter().any(Vec::is_empty) {
                return Err("cut needs at least two groups with members in each".into());
            }
            Ok(Action::Cut { groups })
        }
        "cut-one-way" => {
            let from = strings_from_js(&get_property(value, "from"));
            let to = strings_from_js(&get_property(value, "to"));
            if from.is_empty() || to.is_empty() {
                return Err("cut-one-way needs from: [...] and to: [...]".into());
            }
            Ok(Action::CutOneWay { from, to })
        }
        "heal" => Ok(Action::Heal),
        "upgrade" => match (get_string(value, "member"), get_string(value, "release")) {
            (Some(member), Some(release)) => Ok(Action::Upgrade { member, release }),
            _ => Err("upgrade needs a member and a release such as \"3.7\"".into()),
        },
        "clock" => match (get_string(value, "machine"), get_number(value, "by_s")) {
            (Some(machine), Some(by_s)) => Ok(Action::Clock { machine, by_s: by_s.round() as i64 }),
            _ => Err("clock needs a machine and by_s, a number of seconds".into()),
        },
        "lose" => match get_string(value, "machine") {
            Some(machine) => Ok(Action::Lose { machine }),
            None => Err("lose needs a machine".into()),
        },
        "play" => Ok(Action::Play),
        "hold" => Ok(Action::Hold),
        "run" => match get_number(value, "until_ms") {
            Some(until) if until >= 0.0 => Ok(Action::Run { until_ms: until.ceil() as u64 }),
            _ => Err("run needs until_ms, a number of milliseconds".into()),
        },
        "speed" => parse_speed(&get_property(value, "value")).map(|value| Action::Speed { value }),
        "step" => {
            parse_step_kind(get_string(value, "what").as_deref()).map(|what| Action::Step { what })
        }
        "wait" => {
            let target = get_string(value, "target").ok_or("wait needs a target")?;
            Ok(Action::Wait { target })
        }
        "settle" => Ok(Action::Settle),
        "status" => Ok(Action::Status),
        _ => Err(format!("unknown kind of action '{kind}'")),
    }
}

fn parse_speed(value: &JsValue) -> Result<Speed, String> {
    match value.as_string().as_deref() {
        Some("max") => return Ok(Speed::Max),
        Some("auto") => return Ok(Speed::Auto),
        _ => {}
    }
    let ppm = (value.as_f64().unwrap_or(0.0) * 1e6).round();
    if ppm < SPEED_PPM_MIN as f64 || ppm > SPEED_PPM_MAX as f64 {
        return Err("speed needs a value from 0.001 to 1000, \"max\" or \"auto\"".into());
    }
    Ok(Speed::Ppm(ppm as u64))
}

fn parse_step_kind(name: Option<&str>) -> Result<StepTarget, String> {
    match name {
        None | Some("event") => Ok(StepTarget::Event),
        Some("message") => Ok(StepTarget::Message),
        Some("commit") => Ok(StepTarget::Commit),
        Some("role" | "election") => Ok(StepTarget::Role),
        Some(other) => {
            Err(format!("unknown step '{other}': event, message, commit, election or role"))
        }
    }
}

fn get_string(object: &JsValue, name: &str) -> Option<String> {
    get_property(object, name).as_string().filter(|text| !text.is_empty())
}

fn get_number(object: &JsValue, name: &str) -> Option<f64> {
    get_property(object, name).as_f64().filter(|n| n.is_finite())
}

fn get_array(object: &JsValue, name: &str) -> Option<Array> {
    let value = get_property(object, name);
    Array::is_array(&value).then(|| Array::from(&value))
}

fn strings_from_js(value: &JsValue) -> Vec<String> {
    if !Array::is_array(value) {
        return Vec::new();
    }
    Array::from(value).iter().filter_map(|word| word.as_string()).collect()
}

fn submit_unattended(controller: &Rc<Controller>, input: Input) -> Deferred {
    let deferred = submit_input(controller, input);
    controller.dispatch(Event::Replay(ReplayEvent::Unattended));
    deferred
}
