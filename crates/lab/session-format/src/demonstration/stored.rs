//! A draft as the browser stores it, and as links and files carry it: lines of fields, escaped as in a
//! session.
//!
//! `docs/demonstrations.md` describes the formats. Every later version must be able to read them.

use session_input::SessionOptions;

use super::{Command, Draft, Field, Part, Question, Step, View};
use crate::lesson_link::{decode_text, encode_text};
use crate::read::unescape;
use crate::{DecodeProblem, archive};

const HEADER: &str = "etcd-lab demonstration ";
const ESCAPES: [(char, char); 4] = [('\\', '\\'), ('\t', 't'), ('\n', 'n'), ('\r', 'r')];
/// Begins the fragment of a link.
pub const LINK_PREFIX: &str = "c=";
const FILE_NAME: &str = "demonstration.txt";
/// The most bytes of a draft in a file, with its images.
pub const FILE_BYTES_MAX: usize = 64 << 20;

struct Writer(String);

impl Writer {
    fn line(&mut self, name: &str, fields: &[&dyn ToString]) {
        self.0 += name;
        for field in fields {
            self.0.push('\t');
            for character in field.to_string().chars() {
                match ESCAPES.iter().find(|it| it.0 == character) {
                    Some((_, letter)) => self.0.extend(['\\', *letter]),
                    None => self.0.push(character),
                }
            }
        }
        self.0.push('\n');
    }

    fn text(&mut self, name: &str, text: &str) {
        if !text.is_empty() {
            self.line(name, &[&text]);
        }
    }

    fn flag(&mut self, name: &str, is_set: bool) {
        if is_set {
            self.line(name, &[]);
        }
    }

    fn part(&mut self, part: &Part) {
        self.line("part", &[&part.title, &part.built_in, &part.planned_minutes]);
        if part.built_in.is_empty() {
            let SessionOptions { seed, members, profile, v2, .. } = &part.options;
            let quota = part.options.quota_backend_bytes;
            self.line("cluster", &[&part.scene, seed, members, profile, v2, &quota]);
        }
        self.text("start", &part.start);
        part.last_input.iter().for_each(|(index, time_us)| self.line("input", &[index, time_us]));
        part.steps.iter().for_each(|it| self.step(it));
    }

    fn step(&mut self, step: &Step) {
        let Step { title, has_own_title, has_own_view, shows_why, explanation, notes, .. } = step;
        let view = &step.view.as_str();
        self.line(
            "step",
            &[title, has_own_title, view, has_own_view, shows_why, explanation, notes],
        );
        self.text("base", &step.base);
        step.changed.iter().for_each(|it| self.line("changed", &[&it.as_str()]));
        self.text("text", &step.text);
        self.text("link", &step.link);
        self.text("logs", &step.logs);
        self.text("mark", &step.mark);
        step.image.iter().for_each(|it| self.line("image", &[it]));
        step.sentences.iter().for_each(|(name, text)| self.line("sentence", &[name, text]));
        self.flag("no-replay", step.hides_replay);
        self.flag("accepted", step.is_accepted);

        for it in &step.commands {
            self.line("command", &[&it.input, &it.start_ms, &it.busy_ms, &it.text, &it.effect]);
            self.flag("succeeded", it.must_succeed);
            it.output_hash.iter().for_each(|hash| self.line("printed", &[hash]));
        }
        if let Some(question) = &step.question {
            self.line("question", &[&question.text]);
            for (at, option) in question.options.iter().enumerate() {
                self.line("option", &[option, &(question.answer == Some(at))]);
            }
        }
    }
}

impl Draft {
    pub fn to_text(&self) -> String {
        let mut out = Writer(format!("{HEADER}2\n"));
        out.line("title", &[&self.title]);
        self.parts.iter().for_each(|it| out.part(it));
        out.0
    }

    /// `None` if the text is damaged or from a newer version.
    pub fn parse(text: &str) -> Option<Draft> {
        let (version, lines) = text.strip_prefix(HEADER)?.split_once('\n')?;
        let mut draft = match version {
            // It is one recording, without a line `part`.
            "1" => Draft { parts: vec![Part::default()], ..Draft::default() },
            "2" => Draft::default(),
            _ => return None,
        };
        for line in lines.split_terminator('\n') {
            let fields = Vec::from_iter(line.split('\t').map(unescape));
            draft.read_line(&Vec::from_iter(fields.iter().map(String::as_str)))?;
        }

        let has_options = |it: &Question| {
            (Question::OPTIONS_MIN..=Question::OPTIONS_MAX).contains(&it.options.len())
        };
        let is_whole = draft.steps().flat_map(|it| &it.question).all(has_options);
        is_whole.then_some(draft)
    }

    fn read_line(&mut self, fields: &[&str]) -> Option<()> {
        match *fields {
            ["title", title] => self.title = title.into(),
            ["part", title, built_in, minutes] => self.parts.push(Part {
                title: title.into(),
                built_in: built_in.into(),
                planned_minutes: minutes.parse().ok()?,
                ..Part::default()
            }),
            _ => self.parts.last_mut()?.read_line(fields)?,
        }
        Some(())
    }

    /// The fragment without `#`, or `None` if the draft does not fit into a link. It has no images.
    pub fn to_link(&self) -> Option<String> {
        let mut draft = self.clone();
        for part in &mut draft.parts {
            part.last_input = None;
            part.steps.iter_mut().flat_map(|it| &mut it.image).for_each(|it| *it = "".into());
        }
        encode_text(LINK_PREFIX, draft.to_text().as_bytes())
    }

    /// # Errors
    /// The link is not complete and intact, exceeds a limit, or is from a newer version.
    pub fn from_link(link: &str) -> Result<Draft, DecodeProblem> {
        let text = decode_text(LINK_PREFIX, link)?;
        std::str::from_utf8(&text).ok().and_then(Draft::parse).ok_or(DecodeProblem::Newer)
    }

    pub fn to_zip(&self) -> Vec<u8> {
        archive::write(&[(FILE_NAME.into(), self.to_text().into())])
    }

    /// `None` unless [`Draft::to_zip`] has written the file.
    pub fn from_zip(bytes: &[u8]) -> Option<Draft> {
        let archive = zip_files::Archive::open(bytes).ok()?;
        let file = archive.files().flatten().find(|it| it.path.ends_with(FILE_NAME))?;
        let text = (file.size_bytes() <= FILE_BYTES_MAX as u64).then(|| file.unpack())?.ok()?;
        Draft::parse(&primitives::text::decode(&text).ok()?)
    }
}

impl Part {
    fn read_line(&mut self, fields: &[&str]) -> Option<()> {
        match *fields {
            ["cluster", scene, seed, members, profile, v2, quota] => {
                self.scene = scene.into();
                self.options = SessionOptions {
                    seed: seed.parse().ok()?,
                    members: members.parse().ok()?,
                    profile: profile.into(),
                    v2: v2.parse().ok()?,
                    quota_backend_bytes: quota.parse().ok()?,
                    ..SessionOptions::default()
                };
            }
            ["start", script] => self.start = script.into(),
            ["input", index, time_us] => {
                self.last_input = Some((index.parse().ok()?, time_us.parse().ok()?))
            }
            ["step", title, has_own_title, view, has_own_view, shows_why, explanation, notes] => {
                self.steps.push(Step {
                    title: title.into(),
                    has_own_title: has_own_title.parse().ok()?,
                    view: View::from_name(view)?,
                    has_own_view: has_own_view.parse().ok()?,
                    shows_why: shows_why.parse().ok()?,
                    explanation: explanation.into(),
                    notes: notes.into(),
                    ..Step::default()
                });
            }
            _ => self.steps.last_mut()?.read_line(fields)?,
        }
        Some(())
    }
}

impl Step {
    fn read_line(&mut self, fields: &[&str]) -> Option<()> {
        match *fields {
            ["base", id] => self.base = id.into(),
            ["changed", name] => {
                self.changed.push(Field::ALL.into_iter().find(|it| it.as_str() == name)?)
            }
            ["text", text] => self.text = text.into(),
            ["logs", logs] => self.logs = logs.into(),
            ["mark", line] => self.mark = line.into(),
            // A stranger's link must neither lead to another site nor load anything from one.
            ["link", query] if query.starts_with('?') => self.link = query.into(),
            ["image", url] if url.is_empty() || url.starts_with("data:image/") => {
                self.image = Some(url.into())
            }
            ["sentence", name, text] => self.sentences.push((name.into(), text.into())),
            ["no-replay"] => self.hides_replay = true,
            ["accepted"] => self.is_accepted = true,
            ["command", input, start_ms, busy_ms, text, effect] => self.commands.push(Command {
                input: input.parse().ok()?,
                start_ms: start_ms.parse().ok()?,
                busy_ms: busy_ms.parse().ok()?,
                text: text.into(),
                effect: effect.into(),
                ..Command::default()
            }),
            ["succeeded"] => self.commands.last_mut()?.must_succeed = true,
            ["printed", hash] => self.commands.last_mut()?.output_hash = Some(hash.parse().ok()?),
            ["question", text] => {
                self.question = Some(Question { text: text.into(), ..Question::default() })
            }
            ["option", text, is_right] => {
                let question = self.question.as_mut()?;
                if is_right.parse().ok()? {
                    question.answer = Some(question.options.len());
                }
                question.options.push(text.into());
            }
            _ => return None,
        }
        Some(())
    }
}
