//! Turns the commands that produce an error into a link to the moment after they have run.

use anyhow::{Context, Result, bail};
use lesson::Scene;
use session_format::Session;
use session_input::{RecordedInput, SessionInput, SessionLog};

const RELEASE: &str = "3.7";
/// By then the cluster accepts membership changes. Each line waits for the one before it.
const START_US: u64 = 10_000_000;
const END_US: u64 = 25_000_000;
/// The commands wait for a Kubernetes scene's script, which takes at most this long.
const KUBERNETES_START_US: u64 = 90_000_000;

/// The query and the fragment.
///
/// # Errors
/// A setting or its scene is unknown.
pub(crate) fn link<'s>(
    script: &str,
    settings: impl Iterator<Item = (&'s str, &'s str)>,
    scenes: &[Scene],
) -> Result<String> {
    let mut log = SessionLog { end_us: END_US, ..SessionLog::default() };
    let mut place = String::new();
    let mut release = RELEASE;
    for (name, value) in settings {
        match name {
            "quota" => log.options.quota_backend_bytes = value.parse()?,
            "profile" => release = value,
            "scene" => {
                let scene = scenes.iter().map(|it| &it.scene).find(|it| it.name == value);
                let scene = scene.with_context(|| format!("there is no scene {value}"))?;
                log.options = scene.options.clone();
                let what = SessionInput::Opening { script: scene.script.clone() };
                log.inputs.push(RecordedInput { time_us: 0, what });
                log.end_us += if scene.options.kubernetes { KUBERNETES_START_US } else { 0 };
                place = format!("scene={value}");
            }
            _ => bail!("a reproduction has no setting {name}"),
        }
    }
    log.options.profile = release.into();
    log.inputs.extend(script.lines().map(|line| RecordedInput {
        time_us: START_US,
        what: SessionInput::Exec { host: "client".into(), line: line.into() },
    }));
    let query = if place.is_empty() { format!("profile={release}") } else { place.clone() };
    Ok(format!("?{query}#{}", session_format::link::encode(&Session::from_log(place, log))))
}
