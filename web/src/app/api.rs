//! `window.etcdlab`: the page API, as `docs/page-api.md` documents it.

use super::benchmark::{Load, measure_barrier, measure_load};
use super::controller::Controller;
use super::controller::address::page_url;
use super::controller::effects::notify;
use super::controller::input_queue::submit_input;
use super::share::{link_to_moment, open_session};
use crate::activity::event::Signal;
use crate::activity::state::State;
use crate::activity::update::Input;
use crate::activity::workbench::Event;
use crate::browser::dom::{get_property, object, set_property};
use crate::browser::language::current_language;
use crate::browser::promise::Deferred;
use crate::session::HOST;
use crate::session::branches::branch_label;
use crate::session::replay::ReplayEvent;
use frame::{FromLab, LoadKind, Measurement, ToLab};
use js_sys::{Array, Object};
use session_input::{Action, ProcessAction, SPEED_PPM_MAX, SPEED_PPM_MIN, Speed, StepTarget};
use std::rc::Rc;
use wasm_bindgen::JsValue;
use wasm_bindgen::closure::Closure;
use world_view::MemberView;

/// Incremented when the API changes in a way that callers could notice.
const VERSION: u32 = 1;

/// Installs the API as `window.etcdlab`.
pub(crate) fn install(controller: &Rc<Controller>) {
    let listened = Rc::clone(controller);
    controller.set_message_listener(Rc::new(move |it| notify_listeners(&listened, it)));

    let api = Object::new();
    set_property(&api, "version", VERSION);
    set_property(&api, "ready", &controller.ready.promise);
    for (name, method) in METHODS {
        let controller = Rc::clone(controller);
        let call = move |first: JsValue, second: JsValue| method(&controller, &first, &second);
        // The API lives as long as the page.
        set_property(&api, name, Closure::<dyn Fn(_, _) -> _>::new(call).into_js_value());
    }
    set_property(&js_sys::global(), "etcdlab", api);
}

type Method = fn(&Rc<Controller>, &JsValue, &JsValue) -> JsValue;

const METHODS: [(&str, Method); 11] = [
    ("exec", |controller, line, options| exec(controller, line, options).into()),
    ("interrupt", |controller, host, _| {
        controller.interrupt(&host.as_string().unwrap_or_else(|| HOST.into()), None);
        JsValue::UNDEFINED
    }),
    ("state", |controller, _, _| state_to_js(&controller.state())),
    ("act", |controller, action, _| {
        perform_action(controller, action).unwrap_or_else(|text| Deferred::rejected(&text)).into()
    }),
    ("link", |controller, options, _| {
        let has_moment = get_property(options, "moment").is_truthy();
        if has_moment { link_to_moment(controller) } else { page_url(controller) }.into()
    }),
    ("traceHash", |controller, _, _| controller.call(|call| ToLab::TraceHash { call }).into()),
    ("workers", |controller, _, _| controller.call(|call| ToLab::Workers { call }).into()),
    ("checkpoints", |controller, _, _| controller.call(|call| ToLab::Checkpoints { call }).into()),
    ("measure", |controller, options, _| measure(controller, options).into()),
    ("measureBarrier", |controller, options, _| {
        let rounds = get_number(options, "rounds").unwrap_or(1000.0).clamp(1.0, 100_000.0);
        measure_barrier(controller, rounds as u32).into()
    }),
    // Only `course-solutions.js` uses this one.
    ("provePuzzle", |controller, puzzle, _| {
        let puzzle = js_sys::Uint8Array::new(puzzle).to_vec();
        controller.call(|call| ToLab::ProvePuzzle { call, puzzle }).into()
    }),
];

fn measure(controller: &Rc<Controller>, options: &JsValue) -> Deferred {
    let given = |name: &str, default: u32, min: u32, max: u32| {
        get_number(options, name).map_or(default, |number| number as u32).clamp(min, max)
    };
    let defaults = Load::default();
    let word = get_string(options, "load").unwrap_or_else(|| defaults.kind.as_str().into());
    let Some(kind) = LoadKind::parse(&word) else {
        return Deferred::rejected(&format!("unknown load '{word}'"));
    };

    let load = Load {
        kind,
        warm_ms: given("warmMs", defaults.warm_ms, 0, 60_000),
        wall_ms: given("wallMs", defaults.wall_ms, 1, 60_000),
        in_flight: given("inFlight", defaults.in_flight, 1, 65_536),
    };
    measure_load(controller, load)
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

fn exec(controller: &Rc<Controller>, line: &JsValue, options: &JsValue) -> Deferred {
    let Some(line) = line.as_string() else {
        return Deferred::rejected("exec needs a line as its first argument");
    };
    let host = get_string(options, "host").unwrap_or_else(|| HOST.into());
    // A machine's first console is named after the machine, without a number.
    let console = number_option(options, "console").filter(|console| *console > 0);
    let host = console.map_or(host.clone(), |console| format!("{host}:{console}"));
    let line = crate::app::controller::hidden_lines::prepare_entry(controller, &host, line);
    notify(controller, Signal::Unattended);
    notify(controller, Signal::LineEntered(line.clone()));
    submit_unattended(controller, Input::Line { host, line })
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
    let value = get_number(options, name)?;
    (value.fract() == 0.0 && value >= 0.0).then_some(value as u32)
}

/// The result of `measure`.
pub(crate) fn measurement_to_js(result: &Measurement) -> JsValue {
    object! {
        done: result.done as f64,
        failed: result.failed as f64,
        wall_us: result.wall_us as f64,
        virtual_us: result.virtual_us as f64,
        events: result.events as f64,
        in_flight: result.in_flight,
        value_bytes: result.value_bytes,
        memory_bytes: result.memory_bytes as f64,
        per_second: ops_per_second(result) as f64,
    }
}

/// Completed operations per second of wall time.
pub(crate) fn ops_per_second(result: &Measurement) -> u64 {
    result.done.saturating_mul(1_000_000).checked_div(result.wall_us).unwrap_or(0)
}

fn state_to_js(state: &State) -> JsValue {
    let session = &state.session;
    let frame = &session.frame;
    let host = frame.hosts.first();
    object! {
        time_ms: (frame.time_us / 1000) as f64,
        seed: seed_to_js(frame.seed),
        profile: &frame.profile,
        branch: branch_name(session.branches.current),
        branches: to_array((0..session.branches.all.len()).map(branch_name)),
        end_ms: (session.end_us(session.branches.current) / 1000) as f64,
        held: frame.held,
        events: frame.events as f64,
        violations: to_array(frame.violations.iter()),
        losses: to_array(frame.losses.iter().map(|loss| loss.text())),
        // Before the first frame nothing is known of any member.
        members: to_array(frame.members.iter().filter(|_| session.started).map(member_to_js)),
        busy: host.is_some_and(|host| host.busy),
        reading: host.is_some_and(|host| host.reading),
    }
}

/// The seed as a number if JavaScript can represent it exactly, otherwise as a decimal string.
fn seed_to_js(seed: u64) -> JsValue {
    const SAFE_INTEGER_MAX: u64 = (1 << 53) - 1;
    if seed <= SAFE_INTEGER_MAX { (seed as f64).into() } else { seed.to_string().into() }
}

fn member_to_js(view: &MemberView) -> JsValue {
    object! {
        name: &view.name,
        id: format!("{:x}", view.id),
        cluster_id: if view.cluster_id == 0 { String::new() } else { format!("{:x}", view.cluster_id) },
        role: view.role.as_str(),
        status: view.status.as_str(),
        reason: &view.reason,
        term: view.term as f64,
        commit: view.commit as f64,
        applied: view.applied as f64,
        endpoint: &view.client_endpoint,
        version: &view.version,
        machine: &view.machine,
    }
}

fn to_array(items: impl Iterator<Item: Into<JsValue>>) -> Array {
    items.map(Into::into).collect()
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
