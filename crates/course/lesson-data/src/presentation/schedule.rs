//! The session of a script whose lines have fixed times, and whose slides need no output. It is known
//! without a run, so a story begins as soon as its cluster does.

use primitives::Micros;
use session_input::{DIRECT_HOST, Moment, RecordedInput, SessionInput, SessionLog};

use super::{Picture, Script, Subject};
use crate::Scene;

const CONSOLE: &str = "client";
/// A cluster that no step uses has elected its leader by then.
const IDLE_US: Micros = 3_000_000;

/// A session, and the span of each step in it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Schedule {
    pub log: SessionLog,
    pub spans: Vec<Span>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Span {
    pub start: Moment,
    pub end: Moment,
}

/// The time in a line `lab run TIMEms`.
pub fn parse_time(line: &str) -> Option<Micros> {
    let time_ms: u64 = line.strip_prefix("lab run ")?.strip_suffix("ms")?.parse().ok()?;
    time_ms.checked_mul(1000)
}

impl Script {
    /// `None` if the script has to be rehearsed. Without a shell, a story's first picture need not wait
    /// for that module, but no command can be typed.
    pub fn schedule(&self, has_shell: bool) -> Option<Schedule> {
        if self.steps.iter().any(|it| it.picture == Picture::Board) {
            return self.schedule_moves();
        }

        let opening = Scene { script: self.opening.clone(), ..Scene::default() }.opening();
        let opening = opening.map(|script| SessionInput::Opening { script });
        let mut inputs = Vec::from_iter(opening.map(|what| RecordedInput { time_us: 0, what }));
        let mut times = Vec::new();
        let mut now_us = 0;
        for step in &self.steps {
            let is_direct = !has_shell && step.picture == Picture::Story(Subject::Values);
            let host = if is_direct { DIRECT_HOST } else { CONSOLE };
            let first_us = match (&step.picture, step.solution.first()) {
                (Picture::Story(_), Some(line)) => parse_time(line)?,
                (Picture::Stage, _) | (_, Some(_)) => return None,
                (_, None) => now_us,
            };

            // A step that was moved behind a later one keeps the distances between its lines.
            let delay_us = now_us.saturating_sub(first_us);
            for line in &step.solution {
                if let Some(time_us) = parse_time(line) {
                    now_us = now_us.max(time_us + delay_us);
                    continue;
                }
                let action = board::input_for_line(line).ok().filter(|_| line.starts_with("lab "));
                let exec = || SessionInput::Exec { host: host.into(), line: line.clone() };
                inputs.push(RecordedInput { time_us: now_us, what: action.unwrap_or_else(exec) });
            }
            let from_us = step.motion.as_ref().map_or(first_us, |it| it.from_ms * 1000);
            times.push([from_us + delay_us, now_us]);
        }

        let idle_us = if now_us == 0 { IDLE_US } else { 0 };
        let options = self.options.clone();
        let log = SessionLog { options, inputs, end_us: now_us + idle_us, ..SessionLog::default() };
        let span = |times: [Micros; 2]| {
            let [start, end] = times.map(|time_us| log.moment_at(time_us + idle_us));
            Span { start, end }
        };
        let spans = times.into_iter().map(span).collect();
        self.setup.is_empty().then_some(Schedule { log, spans })
    }

    /// In manual mode, one line follows the other.
    fn schedule_moves(&self) -> Option<Schedule> {
        let lines = self.setup.iter().chain(self.steps.iter().flat_map(|it| &it.solution));
        let inputs: Option<Vec<_>> = lines.map(|it| board::input_for_line(it).ok()).collect();
        let log = board::session_log(self.options.clone(), inputs?.into_iter());

        let mut count = 1 + self.setup.len();
        let mut after = |lines: usize| {
            count += lines;
            Moment { time_us: count as u64 * board::COMMAND_US, inputs: count as u32 }
        };
        let span = |step: &super::Step| Span { start: after(0), end: after(step.solution.len()) };
        Some(Schedule { spans: self.steps.iter().map(span).collect(), log })
    }
}

impl Span {
    /// The latest request of a client in the span, or else the first that is to come.
    pub fn request(self, log: &SessionLog, time_us: Micros) -> Option<&str> {
        let inputs = log.inputs.get(self.start.inputs as usize..self.end.inputs as usize)?;
        let mut requests = inputs.iter().filter_map(|input| match &input.what {
            SessionInput::Exec { line, .. }
                if line.starts_with("etcdctl ") || line.starts_with("kubectl ") =>
            {
                Some((input.time_us, line.as_str()))
            }
            _ => None,
        });
        let first = requests.next()?;
        Some(requests.rfind(|it| it.0 <= time_us).unwrap_or(first).1)
    }
}

/// The same session with all its commands entered at the console, for a reader who takes it over.
pub fn with_console(mut log: SessionLog) -> SessionLog {
    for (index, input) in (0..).zip(&mut log.inputs) {
        if let SessionInput::Exec { host, .. } = &mut input.what
            && host == DIRECT_HOST
        {
            *host = CONSOLE.into();
            // The direct client prints nothing, so the results would differ.
            log.results.remove(&index);
        }
    }
    log
}
