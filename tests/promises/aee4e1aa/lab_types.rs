//! Rebuilds every enum and open struct that `lab` exports, without a wildcard or `..`, and names
//! the methods of re-exported types. It stops compiling if one of them grows or shrinks.

use lab::*;

const _: fn(ClientReport) -> ClientReport = |value| ClientReport {
    ops: value.ops,
    refusals: value.refusals,
    missing: value.missing,
    violations: value.violations,
};

const _: fn(OpCount) -> OpCount =
    |value| OpCount { done: value.done, failed: value.failed, unknown: value.unknown };

const _: fn(Batch<u8>) -> Batch<u8> = |value| Batch { actor: value.actor, turns: value.turns };

const _: fn(DiskTally) -> DiskTally = |value| DiskTally {
    crashes_between_ops: value.crashes_between_ops,
    torn_tails: value.torn_tails,
    full: value.full,
    rotten: value.rotten,
    refused: value.refused,
    harmless: value.harmless,
    lost: value.lost,
    crashes_at_start: value.crashes_at_start,
};

const _: fn(HostAnswer) -> HostAnswer =
    |value| HostAnswer { actor: value.actor, turns: value.turns, next_wake: value.next_wake };

const _: fn(MemberAnswer) -> MemberAnswer = |value| MemberAnswer {
    actor: value.actor,
    inputs: value.inputs,
    done: value.done,
    trap: value.trap,
};

const _: fn(NetworkOptions) -> NetworkOptions = |value| NetworkOptions {
    latency_us: value.latency_us,
    jitter_us: value.jitter_us,
    loss_ppm: value.loss_ppm,
    duplicate_ppm: value.duplicate_ppm,
    reorder_ppm: value.reorder_ppm,
};

const _: fn(Planted) -> Planted = |value| match value {
    Planted::LyingDisk { bytes } => Planted::LyingDisk { bytes },
    Planted::TamperedEntry { every } => Planted::TamperedEntry { every },
    Planted::StaleRead { every } => Planted::StaleRead { every },
    Planted::WrongValue { every } => Planted::WrongValue { every },
    Planted::DroppedEvent { every } => Planted::DroppedEvent { every },
    Planted::DoubledEvent { every } => Planted::DoubledEvent { every },
    Planted::LeaseTtl { percent } => Planted::LeaseTtl { percent },
    Planted::NoCompares => Planted::NoCompares,
    Planted::NoHealing => Planted::NoHealing,
    Planted::Member(a) => Planted::Member(a),
};

const _: fn(Turn<u8>) -> Turn<u8> = |value| Turn { time: value.time, items: value.items };

const _: fn(Window) -> Window = |value| Window {
    start: value.start,
    end: value.end,
    members: value.members,
    hosts: value.hosts,
};

const _: fn(WorldOptions) -> WorldOptions = |value| WorldOptions {
    seed: value.seed,
    network: value.network,
    disk_latency_us: value.disk_latency_us,
    crash_keeps_torn_tail: value.crash_keeps_torn_tail,
    crash_after_vote_percent: value.crash_after_vote_percent,
    crash_at_start_percent: value.crash_at_start_percent,
    planted: value.planted,
    flags: value.flags,
};

const _: fn(CaseOutcome) -> CaseOutcome = |value| match value {
    CaseOutcome::Passed => CaseOutcome::Passed,
    CaseOutcome::Failed(a) => CaseOutcome::Failed(a),
    CaseOutcome::CannotRun(a) => CaseOutcome::CannotRun(a),
};

const _: fn(CasePlan) -> CasePlan =
    |value| CasePlan { options: value.options, preparation: value.preparation, tls: value.tls };

const _: fn(DrillCase) -> DrillCase =
    |value| DrillCase { drill: value.drill, profiles: value.profiles, wrong: value.wrong };

const _: fn(LineResult) -> LineResult = |value| LineResult {
    code: value.code,
    output_hash: value.output_hash,
    ended_us: value.ended_us,
};

const _: fn(Log) -> Log = |value| Log {
    options: value.options,
    inputs: value.inputs,
    results: value.results,
    end_us: value.end_us,
};

const _: fn(Moment) -> Moment = |value| Moment { time_us: value.time_us, inputs: value.inputs };

const _: fn(Recorded) -> Recorded = |value| Recorded { time_us: value.time_us, what: value.what };

const _: fn(What) -> What = |value| match value {
    What::Act(a) => What::Act(a),
    What::Exec { host, line } => What::Exec { host, line },
    What::Interrupt { host } => What::Interrupt { host },
    What::EndOfInput { host } => What::EndOfInput { host },
    What::Edited { host, edit, text } => What::Edited { host, edit, text },
    What::Editor { host, edit, request } => What::Editor { host, edit, request },
    What::Opening { script } => What::Opening { script },
    What::HiddenExec { host, line } => What::HiddenExec { host, line },
    What::Upload { host, name, content } => What::Upload { host, name, content },
    What::StepBegins { id } => What::StepBegins { id },
    What::StepPassed => What::StepPassed,
};

const _: fn(Action) -> Action = |value| match value {
    Action::Member { kind, member } => Action::Member { kind, member },
    Action::Cut { groups } => Action::Cut { groups },
    Action::CutOneWay { from, to } => Action::CutOneWay { from, to },
    Action::Heal => Action::Heal,
    Action::Disk { member, fault } => Action::Disk { member, fault },
    Action::Upgrade { member, release } => Action::Upgrade { member, release },
    Action::Clock { machine, by_s } => Action::Clock { machine, by_s },
    Action::Lose { machine } => Action::Lose { machine },
    Action::Play => Action::Play,
    Action::Hold => Action::Hold,
    Action::Run { until_ms } => Action::Run { until_ms },
    Action::Speed { value } => Action::Speed { value },
    Action::Step { what } => Action::Step { what },
    Action::Wait { target } => Action::Wait { target },
    Action::Settle => Action::Settle,
    Action::Status => Action::Status,
    Action::Corrupt { member } => Action::Corrupt { member },
    Action::Reseed { seed } => Action::Reseed { seed },
};

const _: fn(After) -> After = |value| After {
    time_us: value.time_us,
    took_us: value.took_us,
    leader: value.leader,
    last_call: value.last_call,
};

const _: fn(Frame) -> Frame = |value| Frame {
    time_us: value.time_us,
    seed: value.seed,
    profile: value.profile,
    branch: value.branch,
    held: value.held,
    console_loads: value.console_loads,
    speed: value.speed,
    rate_us: value.rate_us,
    events: value.events,
    first_leader_us: value.first_leader_us,
    violations: value.violations,
    losses: value.losses,
    checkers: value.checkers,
    members: value.members,
    links: value.links,
    flights: value.flights,
    log: value.log,
    hosts: value.hosts,
};

const _: fn(Kind) -> Kind = |value| match value {
    Kind::Stop => Kind::Stop,
    Kind::Kill => Kind::Kill,
    Kind::Start => Kind::Start,
    Kind::Pause => Kind::Pause,
    Kind::Resume => Kind::Resume,
    Kind::Wipe => Kind::Wipe,
    Kind::Trap => Kind::Trap,
};

const _: fn(LoadKind) -> LoadKind = |value| match value {
    LoadKind::Put => LoadKind::Put,
    LoadKind::Get => LoadKind::Get,
    LoadKind::SerializableGet => LoadKind::SerializableGet,
    LoadKind::Txn => LoadKind::Txn,
    LoadKind::Watch => LoadKind::Watch,
};

const _: fn(Measurement) -> Measurement = |value| Measurement {
    done: value.done,
    failed: value.failed,
    wall_us: value.wall_us,
    virtual_us: value.virtual_us,
    events: value.events,
    in_flight: value.in_flight,
    value_bytes: value.value_bytes,
    memory_bytes: value.memory_bytes,
};

const _: fn(SessionOptions) -> SessionOptions = |value| SessionOptions {
    seed: value.seed,
    members: value.members,
    profile: value.profile,
    v2: value.v2,
    quota_backend_bytes: value.quota_backend_bytes,
    machines: value.machines,
    kubernetes: value.kubernetes,
};

const _: fn(Speed) -> Speed = |value| match value {
    Speed::Ppm(a) => Speed::Ppm(a),
    Speed::Max => Speed::Max,
    Speed::Auto => Speed::Auto,
};

const _: fn(StepWhat) -> StepWhat = |value| match value {
    StepWhat::Event => StepWhat::Event,
    StepWhat::Message => StepWhat::Message,
    StepWhat::Commit => StepWhat::Commit,
    StepWhat::Role => StepWhat::Role,
};

const _: fn(Applied) -> Applied = |value| match value {
    Applied::Started(a) => Applied::Started(a),
    Applied::Done(a) => Applied::Done(a),
};

const _: fn(Input) -> member::Input = |value| value;

const _: fn(Member) -> member::Member = |value| value;

const _: fn(MemberStatus) -> member::MemberStatus = |value| value;

const _: fn(Output) -> member::Output = |value| value;

const _: fn(PlantedBug) -> member::PlantedBug = |value| value;

const _: fn(Script) -> Script = |value| Script { lines: value.lines };

const _: fn(ScriptLine) -> ScriptLine =
    |value| ScriptLine { time_us: value.time_us, line: value.line };

const _: fn(LabEvent) -> LabEvent = |value| match value {
    LabEvent::MemberStarted { actor } => LabEvent::MemberStarted { actor },
    LabEvent::MemberEnded { actor } => LabEvent::MemberEnded { actor },
    LabEvent::Time(a) => LabEvent::Time(a),
    LabEvent::Output { exec, stderr, text } => LabEvent::Output { exec, stderr, text },
    LabEvent::Done { exec, code, output, after } => LabEvent::Done { exec, code, output, after },
    LabEvent::Unfinished { exec } => LabEvent::Unfinished { exec },
    LabEvent::Taken { exec, by } => LabEvent::Taken { exec, by },
    LabEvent::Edit { exec, edit, path, text } => LabEvent::Edit { exec, edit, path, text },
    LabEvent::Hint { exec, text } => LabEvent::Hint { exec, text },
    LabEvent::Profile { profile } => LabEvent::Profile { profile },
    LabEvent::Editor { exec, edit, event } => LabEvent::Editor { exec, edit, event },
    LabEvent::Download { exec, name, content } => LabEvent::Download { exec, name, content },
};

const _: fn(RawOutput) -> RawOutput =
    |value| RawOutput { stderr: value.stderr, bytes: value.bytes };

const _: fn(SimOptions) -> SimOptions = |value| SimOptions {
    seed: value.seed,
    duration_us: value.duration_us,
    planted: value.planted,
    upgrades: value.upgrades,
    machines: value.machines,
    kubernetes: value.kubernetes,
};

const _: fn(SimReport) -> SimReport = |value| SimReport {
    seed: value.seed,
    members: value.members,
    joined: value.joined,
    profile: value.profile,
    releases: value.releases,
    faults: value.faults,
    events: value.events,
    time_us: value.time_us,
    ops: value.ops,
    refusals: value.refusals,
    tally: value.tally,
    disks: value.disks,
    failures: value.failures,
    log: value.log,
    trace_hash: value.trace_hash,
};

const _: fn() = || {
    let _ = ActorTrace::add;
    let _ = ActorTrace::digest;
    let _ = DiskTally::add;
    let _ = Planted::all;
    let _ = WorldOptions::new;
    let _ = run_member;
    let _ = Log::end;
    let _ = Log::moment_at;
    let _ = Log::moment_before;
    let _ = Log::until;
    let _ = Log::contradicts;
    let _ = What::command;
    let _ = What::host;
    let _ = Action::as_command;
    let _ = Action::is_about_time;
    let _ = Kind::ALL;
    let _ = Kind::as_str;
    let _ = LoadKind::ALL;
    let _ = LoadKind::as_str;
    let _ = LoadKind::parse;
    let _ = LoadKind::table;
    let _ = LoadKind::chosen;
    let _ = LoadKind::in_flight;
    let _ = LoadKind::what;
};
