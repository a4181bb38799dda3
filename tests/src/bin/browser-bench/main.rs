//! Benchmarks of the built page in headless Chromium, printed as `name<TAB>value<TAB>mode` lines
//! for `cargo xtask bench`. No thresholds are checked here.

mod echo;
mod first_visit;
mod frames;
mod idle;
mod kubernetes;
mod usage;
mod waits;

use std::num::NonZeroU32;

use clap::{Parser, Subcommand};
use etcd_lab_tests::browser::LabPage;
use lab::LoadKind;
use serde_json::Value;

/// How long a measurement runs.
const MEASURE_MS: u64 = 2000;
/// Warm-up time before a load is measured, during which the browser optimises the hot code.
const WARM_MS: u64 = 3000;
const ROUNDS: u64 = 3000;

const MODES: [(&str, &str); 2] = [("?seed=1", "3 workers"), ("?seed=1&workers=0", "one worker")];

/// Without arguments, measures the console, the diagram, the workers and all loads
#[derive(Parser)]
#[command(args_conflicts_with_subcommands = true)]
struct Arguments {
    #[command(subcommand)]
    benchmark: Option<Benchmark>,
    /// Only this load: put, get, serializable-get, txn or watch
    #[arg(requires = "in_flight")]
    load: Option<LoadKind>,
    /// Its number of requests in flight
    in_flight: Option<NonZeroU32>,
}

#[derive(Subcommand)]
enum Benchmark {
    /// List the loads; needs no browser
    Loads,
    /// The `kubeadm` scene at rest
    Kubernetes,
    /// The waits for activities, or those with these words in their names
    Waits { filters: Vec<String> },
    /// Frame times of /registry
    Registry,
    /// Frame times of the diagram
    Diagram,
    /// The first visit of each kind
    FirstVisit,
    /// The CPU use of an untouched page
    Idle,
    /// The answer to a command
    Console,
    /// The echo of a key
    Echo,
    /// The diagram under load
    Picture,
}

fn main() {
    let Arguments { benchmark, load, in_flight } = Arguments::parse();
    let open = LabPage::start_as_visitor;
    match benchmark {
        Some(Benchmark::Loads) => {
            for (kind, in_flight) in LoadKind::table() {
                println!("load\t{}\t{in_flight}\t{}", kind.as_str(), kind.what(in_flight));
            }
        }
        Some(Benchmark::Kubernetes) => kubernetes::measure(),
        Some(Benchmark::Waits { filters }) => waits::measure(&filters),
        Some(Benchmark::Registry) => frames::measure_registry(),
        Some(Benchmark::Diagram) => frames::measure_diagram(),
        Some(Benchmark::FirstVisit) => first_visit::measure(),
        Some(Benchmark::Idle) => idle::measure(),
        Some(Benchmark::Console) => measure_console(&open()),
        Some(Benchmark::Echo) => echo::measure(&open()),
        Some(Benchmark::Picture) => measure_diagram(&open()),
        None if load.is_some() => measure_loads(&open(), &LoadKind::chosen(load.zip(in_flight))),
        None => {
            let lab = open();
            measure_console(&lab);
            echo::measure(&lab);
            measure_diagram(&lab);

            measure_barrier(&lab);
            measure_free_running(&lab);
            measure_loads(&lab, &LoadKind::table());
            measure_memory(&lab);
        }
    }
}

fn print_row(label: &str, value: String, mode: &str) {
    println!("row\t{label}\t{value}\t{mode}");
}

fn number_field(value: &Value, name: &str) -> f64 {
    value[name].as_f64().unwrap_or(0.0)
}

fn measure_barrier(lab: &LabPage) {
    for (query, mode) in MODES {
        lab.open(query);
        let call = format!("etcdlab.measureBarrier({{rounds: {ROUNDS}}})");
        let measured = lab.await_promise(&call, vec![]);
        let us = number_field(&measured, "wall_us") / ROUNDS as f64;
        print_row("barrier round over 3 members", format!("{us:.0} us"), mode);
    }
}

/// Runs an idle cluster at full speed to measure the overhead of lock-step execution.
fn measure_free_running(lab: &LabPage) {
    for (query, mode) in MODES {
        lab.open(query);
        let script = format!(
            "etcdlab.act({{kind: 'speed', value: 'max'}}).then(async () => {{
                const a = etcdlab.state(), t = performance.now();
                await new Promise(r => setTimeout(r, {MEASURE_MS}));
                await etcdlab.act({{kind: 'hold'}});
                const b = etcdlab.state(), s = (performance.now() - t) / 1000;
                return {{events: (b.events - a.events) / s, times: (b.time_ms - a.time_ms) / 1000 / s}};
            }})"
        );
        let measured = lab.await_promise(&script, vec![]);
        let events = number_field(&measured, "events");
        let times = number_field(&measured, "times");
        print_row("idle cluster, free-running", format!("{events:.0} events/s"), mode);
        print_row("idle cluster, free-running", format!("{times:.0} x real time"), mode);
    }
}

fn measure_loads(lab: &LabPage, loads: &[(LoadKind, u32)]) {
    for (query, mode) in MODES {
        for (kind, in_flight) in loads {
            measure_load(lab, query, mode, *kind, *in_flight);
        }
    }
}

/// Measures a load in a fresh page, so that memory used by earlier loads does not affect it.
fn measure_load(lab: &LabPage, query: &str, mode: &str, kind: LoadKind, in_flight: u32) {
    lab.open(query);
    let load = kind.as_str();
    let call = format!(
        "etcdlab.measure({{load: '{load}', warmMs: {WARM_MS}, wallMs: {MEASURE_MS}, inFlight: {in_flight}}})"
    );
    let measured = lab.await_promise(&call, vec![]);
    let label = kind.what(in_flight);
    print_row(&label, format!("{:.0} /s", number_field(&measured, "per_second")), mode);
    if number_field(&measured, "failed") > 0.0 {
        print_row(&format!("{label}, failed"), measured["failed"].to_string(), mode);
    }
}

/// Measures a member's linear memory per stored revision. Taking the difference of two runs
/// excludes the instance's fixed overhead.
fn measure_memory(lab: &LabPage) {
    let (query, mode) = MODES[0];
    let mut points = Vec::new();
    for wall_ms in [500, 4000] {
        lab.open(query);
        let call = format!("etcdlab.measure({{warmMs: 0, wallMs: {wall_ms}, inFlight: 500}})");
        let measured = lab.await_promise(&call, vec![]);
        points.push((number_field(&measured, "done"), number_field(&measured, "memory_bytes")));
    }
    let revisions = points[1].0 - points[0].0;
    let bytes = points[1].1 - points[0].1;
    let value = format!("{:.1} MB", bytes / revisions.max(1.0) * 100_000.0 / 1e6);
    print_row("memory of 100,000 revisions, one member", value, mode);
}

/// Measures the wall time from Enter until the output is in the DOM, at full speed, and the longest
/// gap between animation frames during large outputs and pastes.
fn measure_console(lab: &LabPage) {
    let (query, mode) = MODES[0];
    lab.open(query);
    lab.await_promise("etcdlab.act({kind: 'speed', value: 'max'})", vec![]);
    for (label, line) in [("put", "etcdctl put name Alice"), ("get", "etcdctl get name")] {
        // Split into rounds, because on a busy machine a single call could exceed the driver's
        // timeout.
        let call = format!("({ENTER_TO_OUTPUT})(args[0], {KEYSTROKES})");
        let round = |_| lab.await_promise(&call, vec![Value::from(line)]);
        let rounds: Vec<Value> = (0..ROUNDS_TYPED).map(round).collect();
        let times = rounds.iter().filter_map(Value::as_array).flatten();
        let mut times: Vec<f64> = times.filter_map(Value::as_f64).collect();
        times.sort_by(f64::total_cmp);
        let at =
            |part: f64| times.get((times.len() as f64 * part) as usize).copied().unwrap_or(0.0);
        print_row(&format!("Enter to output, {label}, p50"), format!("{:.1} ms", at(0.5)), mode);
        print_row(&format!("Enter to output, {label}, p99"), format!("{:.1} ms", at(0.99)), mode);
    }
    let lines = "seq 1 10000".to_owned();
    let paste = format!("echo '{}' | wc -c", "\u{e9}\u{20ac}\u{1f600} ".repeat(10_000));
    for (label, line) in [("10,000 lines", lines), ("a paste of 100 KB", paste)] {
        measure_frame_gap(lab, label, &line, mode);
    }
    lab.await_promise(&format!("({FILL_KEYS_SCRIPT})(100000)"), vec![]);
    measure_frame_gap(lab, "100,000 keys listed", "etcdctl get k --prefix --keys-only", mode);
}

const KEYSTROKES: usize = 60;
const ROUNDS_TYPED: usize = 5;

/// Types a line, presses Enter and waits for the output, `count` times. Returns the milliseconds.
const ENTER_TO_OUTPUT: &str = "async (line, count) => {
    const field = document.querySelector('[data-testid=console-input]');
    const log = document.querySelector('[data-testid=console-log]');
    const times = [];
    for (let i = 0; i < count; i++) {
        field.value = line;
        const before = performance.now();
        const done = new Promise((ended) => {
            const last = log.lastElementChild;
            const observer = new MutationObserver(() => {
                const block = log.lastElementChild;
                if (block === last || !block.querySelector('pre').textContent) return;
                observer.disconnect();
                ended();
            });
            observer.observe(log, {childList: true, subtree: true, characterData: true});
        });
        field.dispatchEvent(new KeyboardEvent('keydown', {key: 'Enter', bubbles: true, cancelable: true}));
        await done;
        times.push(performance.now() - before);
        await new Promise((next) => setTimeout(next, 5));
    }
    return times;
}";

/// Stores that many keys in transactions of 128.
const FILL_KEYS_SCRIPT: &str = "async (count) => {
    for (let at = 0; at < count; at += 128 * 16) {
        const lines = [];
        for (let from = at; from < Math.min(at + 128 * 16, count); from += 128) {
            const puts = Array.from({length: Math.min(128, count - from)}, (_, i) => `put k${from + i} v`);
            lines.push(`etcdctl txn > /dev/null <<'EOF'\\n\\n${puts.join('\\n')}\\n\\n\\nEOF`);
        }
        const {code, output} = await etcdlab.exec(lines.join('\\n'));
        if (code !== 0) throw new Error(output);
    }
}";

/// Runs a line and reports the longest gap between animation frames until its output is drawn.
fn measure_frame_gap(lab: &LabPage, label: &str, line: &str, mode: &str) {
    let script = "(async (line) => {
        let longest = 0, before = performance.now(), on = true;
        const start = before;
        const look = (now) => {
            longest = Math.max(longest, now - before);
            before = now;
            if (on) requestAnimationFrame(look);
        };
        requestAnimationFrame((now) => { before = now; look(now); });
        const {output} = await etcdlab.exec(line);
        await new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)));
        on = false;
        return {longest, all: performance.now() - start, lines: output.split('\\n').length - 1};
    })(args[0])";
    let measured = lab.await_promise(script, vec![Value::from(line)]);
    let longest = number_field(&measured, "longest");
    let all = number_field(&measured, "all");
    print_row(&format!("{label}: longest frame"), format!("{longest:.0} ms"), mode);
    print_row(&format!("{label}: in all"), format!("{all:.0} ms"), mode);
    print_row(&format!("{label}: lines"), format!("{:.0}", number_field(&measured, "lines")), mode);
}

/// Measures the diagram's frame rate and the longest main-thread task with five members: idle,
/// during one slowed-down put, and during 10,000 puts.
fn measure_diagram(lab: &LabPage) {
    let wait = format!("await new Promise((over) => setTimeout(over, {DIAGRAM_MEASURE_MS}))");
    let puts =
        "await etcdlab.exec('for i in $(seq 10000); do etcdctl put k$i v; done > /dev/null')";
    for (label, speed, meanwhile) in [
        ("1x", "1", wait.as_str()),
        ("a put at 1/100x", "0.01", "await etcdlab.exec('etcdctl put name Alice')"),
        ("10,000 puts at max", "'max'", puts),
    ] {
        lab.open("?seed=1&members=5");
        lab.wait_for("a leader", |state| state["members"].to_string().contains("\"leader\""));
        let script = format!("({COUNT_FRAMES_SCRIPT})({speed}, async () => {{ {meanwhile} }})");
        let measured = lab.await_promise(&script, vec![]);
        let drawn = number_field(&measured, "drawn");
        let longest = number_field(&measured, "longest");
        // Browsers only report tasks of 50 ms or more.
        let longest = if longest > 0.0 { format!("{longest:.0} ms") } else { "< 50 ms".into() };
        print_row(&format!("5 members, {label}: pictures"), format!("{drawn:.0} /s"), MODES[0].1);
        print_row(&format!("5 members, {label}: longest task"), longest, MODES[0].1);
    }
}

const DIAGRAM_MEASURE_MS: u64 = 5000;

/// Counts the frames in which the diagram changed, starting one second after the speed is set.
const COUNT_FRAMES_SCRIPT: &str = "async (speed, meanwhile) => {
    await etcdlab.act({kind: 'speed', value: speed});
    await new Promise((settled) => setTimeout(settled, 1000));
    let changed = false, drawn = 0, longest = 0, on = true;
    const changes = new MutationObserver(() => { changed = true; });
    const svg = document.querySelector('.picture svg');
    changes.observe(svg, {subtree: true, childList: true, attributes: true, characterData: true});
    const tasks = new PerformanceObserver((list) => {
        for (const task of list.getEntries()) longest = Math.max(longest, task.duration);
    });
    tasks.observe({entryTypes: ['longtask']});
    const look = () => {
        drawn += changed ? 1 : 0;
        changed = false;
        if (on) requestAnimationFrame(look);
    };
    const start = performance.now();
    requestAnimationFrame(look);
    await meanwhile();
    on = false;
    const seconds = (performance.now() - start) / 1000;
    await new Promise((told) => setTimeout(told, 100));
    return {drawn: drawn / seconds, longest};
}";
