//! The URL parameters: `?seed=S&members=N&profile=P&v2=1&quota=BYTES&workers=0&completion=0&language=L`, or in
//! place of the first five `?scene=NAME`, `?lesson=ID`, `?drill=ID`, `?incident=ID`, `?exam=ID`,
//! `?troubleshoot`, `?puzzle=ID`, `?logs=TEXT`, `?story=N` or `?class=ID`. `raft=paper` goes with the first five.
//! `lessons`, `practice` and `teach` name a [`Section`]; with `drill`, `practice` continues a set.

use super::section::Section;
use crate::browser::language::{fill, languages};
use lesson_data::Scene;
use lesson_data::presentation::{STORIES, parse_story_link, story_link};
use primitives::texts;
use session_format::demonstration::LINK_PREFIX;
use session_input::{MEMBERS_MAX, PROFILES, SessionOptions};
use std::rc::Rc;

/// A pseudo-locale for tests, not offered in the selector. See `primitives::pseudo_localise`.
const PSEUDO_LOCALE: &str = "en-XA";
pub(crate) const ZONE_COUNTS: [&str; 3] = ["0", "2", "3"];

/// The parsed URL parameters, and messages for the invalid ones.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Params {
    pub(crate) options: SessionOptions,
    /// The playground switches pre-vote and the check of the quorum off, which the Raft paper lacks.
    pub(crate) is_paper: bool,
    /// The playground spreads its members over this many zones. 0 for none.
    pub(crate) zones: usize,
    /// Run each member in a separate worker.
    pub(crate) workers: bool,
    /// False disables completion regardless of the saved settings, for exams.
    pub(crate) completion: bool,
    /// The language from the URL, which overrides the saved one; empty for none.
    pub(crate) language: String,
    /// The scene to start with. Until it has loaded, only its name is set.
    pub(crate) scene: Option<Rc<Scene>>,
    /// The drill to start with. The seed determines its values.
    pub(crate) drill: Option<String>,
    /// The drill belongs to a set.
    pub(crate) is_in_set: bool,
    /// The page that covers the session.
    pub(crate) section: Option<Section>,
    /// A lesson to begin with.
    pub(crate) lesson: Option<LessonLink>,
    /// The presentation, story or classic scene to begin with.
    pub(crate) slides: Option<SlidesLink>,
    /// The puzzle to begin with.
    pub(crate) puzzle: Option<String>,
    /// The whiteboard's logs, as the URL encodes them.
    pub(crate) logs: String,
    /// The page opens in presenter mode. The links that it makes do not repeat that.
    pub(crate) is_presented: bool,
    /// The code of an assignment to join. It is not repeated in the links that the page makes.
    pub(crate) assignment: Option<String>,
    /// `&course=` and its value if `course.js` supplies the lessons, or else empty. Every link that
    /// the page makes repeats it.
    pub(crate) course: String,
    /// The URL has no parameters other than the language and the course. It is how visitors arrive,
    /// so it welcomes a new learner and resumes a returning one.
    pub(crate) is_front_page: bool,
    /// The cluster runs in `etcd-lab up`, in real time. The page cannot seek, save or replace it.
    pub(crate) is_attached: bool,
    /// One sentence for each bad value; the default is used instead.
    pub(crate) warnings: Vec<String>,
}

/// With the default seed, the first failover happens to be a split vote, which is rare and would
/// mislead a visitor.
const FRONT_PAGE_SEED: u64 = 4;

/// A lesson, and where in it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct LessonLink {
    /// A lesson's id, or the text of a [`practice::Reference`].
    pub(crate) lesson: String,
    /// Id of a step, or `end`; none for the first.
    pub(crate) step: Option<String>,
}

/// A presentation, and where in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SlidesLink {
    pub(crate) source: Source,
    pub(crate) place: SlidePlace,
    /// It stands for the place until the presentation has loaded.
    pub(crate) entry: Option<Entry>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Source {
    Lesson(String),
    Story(&'static str),
    /// The name of one of Raft's classic scenes.
    Classic(String),
    /// A built-in class.
    Class(String),
    /// The end of the key under which it is stored.
    Draft(String),
    /// The fragment that carries a teacher's class.
    Link(String),
}

/// The indexes of a part, of its step, and of that step's slide.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SlidePlace {
    pub(crate) part: usize,
    pub(crate) step: usize,
    pub(crate) slide: usize,
}

/// As a link has it: `PART.STEP.SLIDE`, each from 1.
impl std::fmt::Display for SlidePlace {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let [part, step, slide] = [self.part, self.step, self.slide].map(|it| it.saturating_add(1));
        write!(out, "{part}.{step}.{slide}")
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Entry {
    /// The id of a lesson's step.
    Step(String),
    /// The index among all steps of a story.
    Number(usize),
}

const CLASSIC_PUZZLE: &str = "logs-classic-";
const DRAFT_CLASS: &str = "draft-";

impl SlidesLink {
    pub(crate) fn new(source: Source) -> SlidesLink {
        SlidesLink { source, place: SlidePlace::default(), entry: None }
    }

    /// Adds the index of its place's step among all steps, by which a story's links go.
    #[must_use]
    pub(crate) fn at_step(self, at: usize) -> SlidesLink {
        match self.source {
            Source::Story(_) => SlidesLink { entry: Some(Entry::Number(at)), ..self },
            _ => self,
        }
    }

    /// `rest` has the other parameters.
    fn to_query_string(&self, rest: &str) -> String {
        let place = match &self.entry {
            Some(Entry::Step(id)) => format!("&step={id}"),
            _ if self.place == SlidePlace::default() => String::new(),
            _ => format!("&slide={}", self.place),
        };
        match (&self.source, &self.entry) {
            (Source::Story(id), Some(Entry::Number(at))) => {
                format!("?story={}{rest}", story_link(id, *at))
            }
            (Source::Story(id), _) => format!("?story={}{place}{rest}", story_link(id, 0)),
            (Source::Lesson(id), _) => format!("?lesson={id}&present{place}{rest}"),
            (Source::Classic(name), _) => format!("?puzzle={CLASSIC_PUZZLE}{name}{place}{rest}"),
            (Source::Class(id), _) => format!("?class={id}{place}{rest}"),
            (Source::Draft(id), _) => format!("?class={DRAFT_CLASS}{id}{place}{rest}"),
            (Source::Link(fragment), _) => format!("?class=link{place}{rest}#{fragment}"),
        }
    }
}

impl Source {
    /// The id of the built-in presentation that it is.
    pub(crate) fn presentation_id(&self) -> Option<String> {
        match self {
            Source::Story(id) => Some((*id).into()),
            Source::Classic(name) => Some(format!("classic-{name}")),
            Source::Class(id) => Some(id.clone()),
            _ => None,
        }
    }
}

/// Turns the parameters that name a presentation into its link. `fragment` may carry a class.
fn find_slides(params: &mut Params, fragment: &str, place: Option<&str>) {
    let classic = params.puzzle.as_ref().and_then(|it| it.strip_prefix(CLASSIC_PUZZLE));
    let lesson =
        params.lesson.as_ref().filter(|it| params.is_presented && !is_scenario(&it.lesson));
    let named =
        classic.map(|it| SlidesLink::new(Source::Classic(it.into()))).or(lesson.map(|it| {
            SlidesLink {
                entry: it.step.clone().map(Entry::Step),
                ..SlidesLink::new(Source::Lesson(it.lesson.clone()))
            }
        }));
    params.slides = params.slides.take().or(named);

    let Some(link) = &mut params.slides else { return };
    if let Source::Link(own) = &mut link.source {
        *own = fragment.into();
    }
    let numbers = place
        .iter()
        .flat_map(|it| it.split('.'))
        .map(|it| it.parse::<usize>().ok()?.checked_sub(1));
    if let [Some(part), Some(step), Some(slide)] = Vec::from_iter(numbers)[..] {
        link.place = SlidePlace { part, step, slide };
        link.entry.take_if(|it| matches!(it, Entry::Number(_)));
    }
}

impl Params {
    /// Applies the saved release only on the front page, so that a link gives every visitor the same
    /// session.
    pub(crate) fn with_profile(mut self, remembered: Option<&str>) -> Params {
        if let Some(profile) = remembered.filter(|_| self.is_front_page) {
            self.options.profile = profile.into();
        }
        self
    }
}

/// Parses the URL's query string, which the fragment of a class may follow. Unknown parameters are ignored.
pub(crate) fn parse(search: &str) -> Params {
    let mut params = Params { workers: true, completion: true, ..Params::default() };
    let (search, fragment) =
        search.split_once('#').filter(|it| it.1.starts_with(LINK_PREFIX)).unwrap_or((search, ""));
    let mut place = None;
    let mut step = None;
    let mut task = None;
    params.is_front_page = true;
    for pair in search.trim_start_matches('?').split('&').filter(|p| !p.is_empty()) {
        if let Some(id) = pair.strip_prefix("step=").filter(|id| is_id(id)) {
            step = Some(id.to_string());
        }
        place = pair.strip_prefix("slide=").or(place);
        task = pair.strip_prefix("task=").filter(|id| is_id(id)).or(task);
        let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
        // Bookmarks of the simple view's front page name a release.
        params.is_front_page &= matches!(name, "language" | "course" | "view")
            || (name == "profile" && search.contains("view=simple"));
        if let Err(warning) = apply_param(&mut params, name, value) {
            params.warnings.push(warning);
        }
    }
    if let Some(lesson) = &mut params.lesson {
        if is_scenario(&lesson.lesson) {
            let task = task.map(|task| format!(".{task}")).unwrap_or_default();
            lesson.lesson = format!("{}.{}{task}", lesson.lesson, params.options.seed);
        } else {
            lesson.step = step;
        }
    }

    if params.is_front_page {
        params.options.seed = FRONT_PAGE_SEED;
    }
    find_slides(&mut params, fragment, place);
    params.puzzle.take_if(|_| params.slides.is_some());
    if params.slides.is_some() || params.puzzle.is_some() {
        (params.lesson, params.drill, params.scene) = (None, None, None);
    }
    if params.lesson.is_some() || params.drill.is_some() {
        // Lessons and drills start a session too, and only one may start.
        params.scene = None;
    }
    let has_activity = params.lesson.is_some()
        || params.drill.is_some()
        || params.slides.is_some()
        || params.puzzle.is_some();
    let section = params.section.take_if(|_| has_activity);
    params.is_in_set = section == Some(Section::Commands) && params.drill.is_some();
    params
}

fn apply_param(params: &mut Params, name: &str, value: &str) -> Result<(), String> {
    let options = &mut params.options;
    // The value is repeated in the message, so a long one is cut.
    let shown = draw::wording::ellipsise(value, 24);
    let not_known = |all: &[&str], used: &str| {
        fill("{0}={1} is not known ({2}); using {3}.", &[&name, &shown, &all.join(", "), &used])
    };
    let languages = Vec::from_iter(languages().map(|(code, _)| code));
    match name {
        "seed" => {
            let text = texts("seed={0} is not a whole number; using seed {1}.");
            options.seed = value.parse().map_err(|_| fill(text, &[&shown, &options.seed]))?;
        }
        "members" => {
            let text = texts("members={0} is not a number from 1 to {1}; using {2}.");
            let count = value.parse().ok().filter(|n| (1..=MEMBERS_MAX).contains(n));
            options.members =
                count.ok_or_else(|| fill(text, &[&shown, &MEMBERS_MAX, &options.members]))?;
        }
        "profile" if PROFILES.contains(&value) => options.profile = value.into(),
        "profile" => return Err(not_known(&PROFILES, &options.profile)),
        "language" if languages.contains(&value) || value == PSEUDO_LOCALE => {
            params.language = value.into();
        }
        "language" => return Err(not_known(&languages, languages[0])),
        "quota" => {
            let text = texts("quota={0} is not a number of bytes; using etcd's default.");
            let bytes = value.parse().ok().filter(|bytes| *bytes >= 0);
            options.quota_backend_bytes = bytes.ok_or_else(|| fill(text, &[&shown]))?;
        }
        "v2" | "workers" | "completion" => {
            let on = match name {
                "v2" => &mut options.v2,
                "workers" => &mut params.workers,
                _ => &mut params.completion,
            };
            *on = match value {
                "0" => false,
                "1" => true,
                _ => {
                    let text = texts("{0}={1} is neither 0 nor 1; using {2}.");
                    return Err(fill(text, &[&name, &shown, &u8::from(*on)]));
                }
            };
        }
        "story" => {
            let found = parse_story_link(value);
            let (id, at) = found.unwrap_or((STORIES[0], 0));
            params.slides = Some(SlidesLink::new(Source::Story(id)).at_step(at));
            found.ok_or_else(|| {
                fill("story={0} is not the number of a part; using 1.", &[&shown])
            })?;
        }
        "class" if is_id(value) => {
            params.slides = Some(SlidesLink::new(match value.strip_prefix(DRAFT_CLASS) {
                Some(id) => Source::Draft(id.into()),
                None if value == "link" => Source::Link(String::new()),
                None => Source::Class(value.into()),
            }));
        }
        "raft" if matches!(value, "paper" | "etcd") => params.is_paper = value == "paper",
        "raft" => return Err(not_known(&["etcd", "paper"], "etcd")),
        "zones" => {
            let count = value.parse().ok().filter(|_| ZONE_COUNTS.contains(&value));
            params.zones = count.ok_or_else(|| not_known(&ZONE_COUNTS, "0"))?;
        }
        "present" => params.is_presented = true,
        "lessons" | "practice" | "teach" => {
            let section = Section::from_param(&format!("{name}={value}"));
            params.section = section.or(Section::from_param(name));
            if section.is_none() && !matches!(value, "" | "1") {
                return Err(fill("{0}={1} is not a valid name.", &[&name, &shown]));
            }
        }
        "assignment" => params.assignment = Some(value.into()),
        "course" if !value.is_empty() => params.course = format!("&course={value}"),
        "drill" if is_id(value) => params.drill = Some(value.into()),
        "lesson" if is_id(value) => {
            params.lesson = Some(LessonLink { lesson: value.into(), step: None });
        }
        "incident" | "exam" if is_id(value) => {
            params.lesson = Some(LessonLink { lesson: format!("{name}.{value}"), step: None });
        }
        "troubleshoot" => {
            let id =
                if matches!(value, "" | "1") { name.into() } else { format!("{name}-{value}") };
            if !is_id(&id) {
                return Err(fill("{0}={1} is not a valid name.", &[&name, &shown]));
            }
            params.lesson = Some(LessonLink { lesson: format!("incident.{id}"), step: None });
        }
        "puzzle" if is_id(value) || classroom::is_question_id(value) => {
            params.puzzle = Some(value.into())
        }
        "logs" => (params.puzzle, params.logs) = (Some(WHITEBOARD.into()), value.into()),
        "incident" | "exam" | "puzzle" | "class" => {
            return Err(fill("{0}={1} is not a valid name.", &[&name, &shown]));
        }
        "scene" if is_id(value) => {
            params.scene = Some(Rc::new(Scene { name: value.into(), ..Scene::default() }));
        }
        "scene" => return Err(fill("scene={0} is not the name of a scene.", &[&shown])),
        "lesson" => return Err(fill("lesson={0} is not the name of a lesson.", &[&shown])),
        "drill" => return Err(fill("drill={0} is not the name of a drill.", &[&shown])),
        _ => {}
    }
    Ok(())
}

/// Whether a lesson's id names an incident or an exam's task.
pub(crate) fn is_scenario(id: &str) -> bool {
    id.contains('.')
}

/// Ids of drills, lessons and steps are short and use lower-case letters, digits and hyphens.
fn is_id(value: &str) -> bool {
    let is_part =
        |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"-_".contains(&byte);
    (1..=40).contains(&value.len()) && value.bytes().all(is_part)
}

/// The query that starts the same session.
pub(crate) fn to_query_string(params: &Params) -> String {
    let SessionOptions { seed, members, profile, v2, quota_backend_bytes, .. } = &params.options;
    let v2 = if *v2 { "&v2=1" } else { "" };
    let quota = match quota_backend_bytes {
        0 => String::new(),
        bytes => format!("&quota={bytes}"),
    };
    let mut rest = params.course.clone();
    if !params.workers {
        rest += "&workers=0";
    }
    if !params.completion {
        rest += "&completion=0";
    }
    if !params.language.is_empty() {
        rest = rest + "&language=" + &params.language;
    }
    if let Some(section) = params.section {
        // Drills run on the playground's release.
        let is_named = section == Section::Commands && profile != session_input::DEFAULT_PROFILE;
        let release = if is_named { format!("&profile={profile}") } else { String::new() };
        return format!("?{}{release}{rest}", section.param());
    }
    if let Some(link) = &params.slides {
        return link.to_query_string(&rest);
    }
    if params.puzzle.as_deref() == Some(WHITEBOARD) {
        return format!("?logs={}{rest}", params.logs);
    }
    if let Some(puzzle) = &params.puzzle {
        return format!("?puzzle={puzzle}{rest}");
    }
    if let Some(LessonLink { lesson, step }) = &params.lesson {
        let mut parts = lesson.split('.');
        if let (Some(kind), Some(id), Some(seed)) = (parts.next(), parts.next(), parts.next()) {
            let task = parts.next().map(|task| format!("&task={task}")).unwrap_or_default();
            let name = match id.strip_prefix("troubleshoot").filter(|_| kind == "incident") {
                Some("") => id.into(),
                Some(level) if level.starts_with('-') => id.replacen('-', "=", 1),
                _ => format!("{kind}={id}"),
            };
            return format!("?{name}&seed={seed}{task}{rest}");
        }
        let step = step.as_ref().map(|step| format!("&step={step}")).unwrap_or_default();
        return format!("?lesson={lesson}{step}{rest}");
    }
    if params.is_in_set {
        rest += "&practice";
    }
    if let Some(drill) = &params.drill {
        return format!("?drill={drill}&seed={seed}&profile={profile}{rest}");
    }
    if let Some(scene) = &params.scene {
        return format!("?scene={}{rest}", scene.name);
    }
    let raft = if params.is_paper { "&raft=paper" } else { "" };
    let zones = if params.zones > 0 { format!("&zones={}", params.zones) } else { String::new() };
    format!("?seed={seed}&members={members}&profile={profile}{v2}{quota}{raft}{zones}{rest}")
}

pub(crate) const WHITEBOARD: &str = "logs-whiteboard";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn params_round_trip_through_the_query_string() {
        for search in [
            "",
            "?seed=7",
            "?incident=quota&seed=3",
            "?troubleshoot&seed=3",
            "?troubleshoot=tls-2&seed=3",
            "?exam=cka&seed=7&task=backup",
            "?members=5&seed=18446744073709551615&workers=0",
            "?drill=put-value&seed=9&profile=3.5",
            "?practice",
            "?practice&profile=3.5",
            "?drill=put-value&seed=9&practice",
            "?lesson=v1",
            "?course=https://example.org/a%20b.zip&lesson=v1",
            "?puzzle=figure-8",
            "?logs=1,2,term=3/1%201",
            "?scene=split-vote&workers=0",
            "?step=get&lesson=v1",
            "?v2=1&quota=16777216",
            "?completion=0",
            "?story=6&language=de",
            "?lesson=c1&present&slide=1.2.3",
            "?lesson=c1&present&step=back",
            "?class=raft&slide=4.1.2",
            "?story=registry&slide=1.2.2",
            "?class=draft-17",
            "?class=link&slide=2.1.1&language=de#c=AQ",
            "?puzzle=logs-classic-figure-8&slide=1.3.1",
            "?lesson=v1&view=simple",
            "?language=de&seed=3",
            "?lesson=v1&language=en-XA",
        ] {
            let params = parse(search);
            assert_eq!(params.warnings, Vec::<String>::new(), "{search}");
            let params = Params { is_front_page: false, ..params };
            assert_eq!(parse(&to_query_string(&params)), params, "{search}");
        }
    }

    #[test]
    fn the_front_page_names_no_session() {
        for search in ["", "?language=de", "?view=simple&profile=3.7", "?view=full"] {
            assert!(parse(search).is_front_page, "{search}");
        }
        for search in ["?profile=3.7", "?lessons", "?view=simple&seed=1", "?story=1"] {
            assert!(!parse(search).is_front_page, "{search}");
        }
    }

    #[test]
    fn a_lesson_or_a_drill_overrides_a_scene() {
        for search in ["?scene=split-vote&lesson=v1", "?drill=put-value&scene=split-vote"] {
            assert_eq!(parse(search).scene, None, "{search}");
        }
    }

    #[test]
    fn a_link_ignores_the_saved_release() {
        for (search, expected) in [
            ("", "3.4"),
            ("?language=de", "3.4"),
            ("?seed=7", "3.7"),
            ("?lesson=v1", "3.7"),
            ("?profile=3.5", "3.5"),
        ] {
            let params = parse(search).with_profile(Some("3.4"));
            assert_eq!(params.options.profile, expected, "{search}");
            assert_eq!(parse(search).with_profile(None), parse(search), "{search}");
        }
    }

    #[test]
    fn bad_values_are_named_and_replaced() {
        for (search, warning) in [
            ("?seed=abc", "seed=abc is not a whole number; using seed 1."),
            ("?seed=-1", "seed=-1 is not a whole number; using seed 1."),
            ("?members=0", "members=0 is not a number from 1 to 7; using 3."),
            ("?members=8", "members=8 is not a number from 1 to 7; using 3."),
            ("?profile=2.0", "profile=2.0 is not known (3.3, 3.4, 3.5, 3.6, 3.7); using 3.7."),
            ("?story=0", "story=0 is not the number of a part; using 1."),
            ("?v2=yes", "v2=yes is neither 0 nor 1; using 0."),
            ("?quota=-2", "quota=-2 is not a number of bytes; using etcd's default."),
            ("?completion=off", "completion=off is neither 0 nor 1; using 1."),
            ("?workers=maybe", "workers=maybe is neither 0 nor 1; using 1."),
            ("?language=xx", "language=xx is not known (en, de, zh); using en."),
        ] {
            let params = parse(search);
            assert_eq!(params.warnings, vec![warning.to_string()], "{search}");
            let seed = if params.is_front_page { FRONT_PAGE_SEED } else { 1 };
            assert_eq!(
                params.options,
                SessionOptions { seed, ..SessionOptions::default() },
                "{search}"
            );
        }
    }
}
