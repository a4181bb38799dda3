//! The syntax of `crontab(5)`, as Debian's cron reads it.

use golang::date::civil_from_days;

const MONTHS: &str = "jan feb mar apr may jun jul aug sep oct nov dec";
const WEEKDAYS: &str = "sun mon tue wed thu fri sat";
const BLANKS: [char; 2] = [' ', '\t'];

/// The five time fields: the first and last value, the names of values, and the error.
const FIELDS: [(u32, u32, &str, &str); 5] = [
    (0, 59, "", "bad minute"),
    (0, 23, "", "bad hour"),
    (1, 31, "", "bad day-of-month"),
    (1, 12, MONTHS, "bad month"),
    (0, 7, WEEKDAYS, "bad day-of-week"),
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Job {
    /// One bit per allowed value of each field. `None` for `@reboot`.
    times: Option<[u64; 5]>,
    /// Neither day field starts with `*`, so it is enough that one of them matches.
    is_either_day: bool,
    /// Empty in a user's crontab.
    pub(super) user: String,
    /// The command up to the first unescaped `%`.
    pub(super) command: String,
    /// The rest of the line, with newlines for further `%`.
    pub(super) input: String,
    /// The variables that are set above the job.
    pub(super) env: Vec<(String, String)>,
}

impl Job {
    /// Whether the job runs in a minute since 1970, or at boot for `None`.
    pub(super) fn is_due(&self, minute: Option<u64>) -> bool {
        let (Some(times), Some(minute)) = (self.times, minute) else {
            return self.times.is_none() && minute.is_none();
        };
        let day = minute / 1440;
        let (_, month, month_day) = civil_from_days(day as i64);
        // 1 January 1970 was a Thursday.
        let now = [minute % 60, minute / 60 % 24, month_day as u64, month as u64, (day + 4) % 7];
        let has = |field: usize| (times[field] >> now[field]) & 1 == 1;
        let is_day = if self.is_either_day { has(2) || has(4) } else { has(2) && has(4) };
        has(0) && has(1) && has(3) && is_day
    }
}

/// Parses a crontab. A system crontab has a user before each command. The error has the number of
/// lines before the wrong one.
pub(super) fn parse(text: &str, has_users: bool) -> Result<Vec<Job>, (usize, &'static str)> {
    let mut jobs = Vec::new();
    let mut env = Vec::new();
    for (number, line) in text.split('\n').enumerate() {
        let line = line.trim_start_matches(BLANKS);
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        match parse_variable(line) {
            Some(variable) => env.push(variable),
            None => jobs.push(parse_job(line, has_users, &env).map_err(|why| (number, why))?),
        }
    }
    Ok(jobs)
}

/// Whether the last line is a job or variable without a newline, which cron rejects.
pub(super) fn lacks_newline(text: &str) -> bool {
    let last = text.rsplit('\n').next().unwrap_or_default().trim_start_matches(BLANKS);
    !last.is_empty() && !last.starts_with('#')
}

fn parse_variable(line: &str) -> Option<(String, String)> {
    let (name, value) = line.split_once('=')?;
    let name = name.trim_end_matches(BLANKS);
    let value = value.trim_ascii();
    let unquoted = ['"', '\''].iter().find_map(|it| value.strip_prefix(*it)?.strip_suffix(*it));
    let is_valid = !name.contains(BLANKS) && !value.is_empty();
    is_valid.then(|| (name.into(), unquoted.unwrap_or(value).into()))
}

fn next_word<'a>(rest: &mut &'a str) -> &'a str {
    let (word, after) = rest.split_once(BLANKS).unwrap_or((rest, ""));
    *rest = after.trim_start_matches(BLANKS);
    word
}

fn parse_job(
    mut rest: &str,
    has_user: bool,
    env: &[(String, String)],
) -> Result<Job, &'static str> {
    let mut fields = match rest.starts_with('@').then(|| next_word(&mut rest)) {
        None => None,
        Some("@reboot") => Some(""),
        Some("@yearly" | "@annually") => Some("0 0 1 1 *"),
        Some("@monthly") => Some("0 0 1 * *"),
        Some("@weekly") => Some("0 0 * * 0"),
        Some("@daily" | "@midnight") => Some("0 0 * * *"),
        Some("@hourly") => Some("0 * * * *"),
        Some(_) => return Err("bad time specifier"),
    };
    let mut times = None;
    let mut is_either_day = true;
    if fields != Some("") {
        let times = times.insert([0; 5]);
        for (at, (min, max, names, error)) in FIELDS.into_iter().enumerate() {
            let word = next_word(fields.as_mut().unwrap_or(&mut rest));
            times[at] = parse_field(word, min, max, names).ok_or(error)?;
            is_either_day &= !(matches!(at, 2 | 4) && word.starts_with('*'));
        }
        // Sunday is both 0 and 7.
        times[4] |= times[4] >> 7;
    }
    let user = if has_user { next_word(&mut rest).into() } else { String::new() };
    if has_user && rest.is_empty() {
        return Err("bad command");
    }
    // cron reads `\%` as a percent sign, and any other `%` as a newline.
    let lines = rest.split("\\%").map(|part| part.replace('%', "\n")).collect::<Vec<_>>().join("%");
    let (command, input) = lines.split_once('\n').unwrap_or((&lines, ""));
    let input = if input.is_empty() {
        String::new()
    } else {
        format!("{}\n", input.trim_end_matches('\n'))
    };
    Ok(Job { times, is_either_day, user, command: command.into(), input, env: env.into() })
}

fn parse_field(text: &str, min: u32, max: u32, names: &str) -> Option<u64> {
    let value = |text: &str| {
        let named = names.split_whitespace().position(|name| name.eq_ignore_ascii_case(text));
        let value = named.map(|at| at as u32 + min).or(text.parse().ok());
        value.filter(|value| (min..=max).contains(value))
    };
    text.split(',').try_fold(0, |bits, item| {
        let (range, step) = item.split_once('/').unwrap_or((item, "1"));
        let (first, last) = match range.split_once('-') {
            _ if range == "*" => (min, max),
            Some((first, last)) => (value(first)?, value(last)?),
            // A step needs a range.
            None => (value(item)?, value(item)?),
        };
        let step = step.parse().ok().filter(|step| *step > 0)?;
        Some((first..=last).step_by(step).fold(bits, |bits, value| bits | (1 << value)))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Thursday, 1 January 2026, 00:00.
    const MINUTE: u64 = 1_767_225_600 / 60;

    #[test]
    fn a_job_is_due_when_its_fields_match() {
        for (times, minutes_later, is_due) in [
            ("*/15 * * * *", 30, true),
            ("*/15 * * * *", 31, false),
            ("0 2 * JAN mon-fri", 120, true),
            ("0 0 * * 7", 3 * 1440, true),
            ("0 0 15 * thu", 0, true),
            ("0 0 */2 * fri", 0, false),
            ("@weekly", 0, false),
            ("@reboot", 0, false),
        ] {
            let jobs = parse(&format!("{times} x\n"), false).unwrap();
            assert_eq!(jobs[0].is_due(Some(MINUTE + minutes_later)), is_due, "{times}");
        }
    }

    #[test]
    fn damaged_crontabs_give_jobs_or_an_error() {
        let valid =
            "# é\nPATH = \"/bin\"\n1-59/2,4 */6 1 jan 0-7 root date +\\%F%a%b\n@daily etcd x\n";
        assert_eq!(parse(valid, true).unwrap()[0].input, "a\nb\n");
        for bytes in test_support::mutations(valid.as_bytes(), 2000) {
            let text = String::from_utf8_lossy(&bytes);
            match parse(&text, true) {
                Ok(jobs) => assert!(jobs.iter().all(|it| !it.is_due(None) || !it.is_due(Some(0)))),
                Err((line, _)) => assert!(line < text.split('\n').count()),
            }
        }
    }
}
