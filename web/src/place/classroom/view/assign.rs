//! The Assign dialog: the teacher's choices on the left, and their link and QR code on the right.

use super::{Course, render_disclaimer};
use crate::activity::handle::ActivityHandle;
use crate::activity::learner::work::ASSIGN_FORM_KEY;
use crate::browser::files::download;
use crate::browser::language::{fill, say};
use crate::browser::site::page_address;
use crate::browser::storage::Stores;
use crate::place::demonstration::drafts;
use crate::place::library::view::render_head;
use crate::session::links::{LINK_COURSE, course_fragment, lesson_url, render_length_warning};
use crate::widgets::button::button;
use crate::widgets::link_field::{LinkField, PREVIEW_COURSE};
use crate::widgets::text::render_translated;
use crate::widgets::{capture, render_if, use_watch};
use classroom::{
    Assignment, INSTRUCTIONS_CHARS_MAX, ITEMS_MAX, Item, LIMIT_MINUTES_MAX, TITLE_CHARS_MAX,
};
use practice::faults::{Family, Request};
use session_format::lesson_link;
use web_sys::HtmlInputElement;
use yew::prelude::*;

const FAULTS_PER_FAMILY: usize = 3;

#[derive(Clone, Properties, PartialEq)]
pub(super) struct Props {
    pub(super) page: ActivityHandle,
    pub(super) course: Course,
    pub(super) open: bool,
    /// The id of the teacher's newest question, which is chosen at once.
    pub(super) question: Option<String>,
    /// The same for a demonstration.
    pub(super) demonstration: Option<String>,
}

/// The form's content. The numbers are kept as typed.
#[derive(Clone, Debug, Default, PartialEq)]
struct Draft {
    assignment: Assignment,
    seed: String,
    limit: String,
    /// The ids of the teacher's own questions, chosen or not.
    questions: Vec<String>,
    is_code_enlarged: bool,
}

impl Draft {
    /// One line for each field, question and chosen item.
    fn to_text(&self) -> String {
        let Assignment { title, items, allows_hints, .. } = &self.assignment;
        let Draft { seed, limit, .. } = self;
        let mut text = format!("title {title}\nseed {seed}\nlimit {limit}\nhints {allows_hints}\n");
        text += &format!("instructions {}\n", self.assignment.instructions.replace('\n', "\t"));
        text.extend(self.questions.iter().map(|id| format!("question {id}\n")));
        text.extend(items.iter().map(|item| format!("item {}\n", item.name())));
        text
    }

    fn restore(mut self, text: &str) -> Draft {
        for (key, value) in text.lines().filter_map(|line| line.split_once(' ')) {
            match key {
                "title" => self.assignment.title = value.into(),
                // A tab stands for a line's end.
                "instructions" => self.assignment.instructions = value.replace('\t', "\n"),
                "seed" => self.seed = value.into(),
                "limit" => self.limit = value.into(),
                "hints" => self.assignment.allows_hints = value == "true",
                "question" => self.questions.push(value.into()),
                _ => self.assignment.items.push(Item::from_name(value)),
            }
        }
        self
    }

    fn add_question(&mut self, id: String) {
        self.questions.retain(|known| *known != id);
        self.questions.push(id.clone());
        if !self.assignment.items.contains(&Item::Puzzle(id.clone())) {
            self.assignment.toggle(Item::Puzzle(id));
        }
    }

    /// Chooses a new demonstration, and drops those that have since been edited or deleted.
    fn update_lessons(&mut self, course: &Course, new: Option<String>) {
        if let Some(item) = new.map(Item::Lesson).filter(|it| !self.assignment.items.contains(it)) {
            self.assignment.toggle(item);
        }
        let exists =
            |item: &Item| !matches!(item, Item::Lesson(_)) || course.find_item(item).is_some();
        self.assignment.items.retain(exists);
    }

    /// The assignment, or a sentence that says what to correct.
    fn to_assignment(&self) -> Result<Assignment, String> {
        let bad_seed = |_| fill("The seed must be a whole number, such as 7.", &[]);
        let bad_limit = || {
            fill(
                "The time limit must be a whole number of minutes from 1 to {0}, or empty.",
                &[&LIMIT_MINUTES_MAX],
            )
        };
        let seed = self.seed.trim().parse().map_err(bad_seed)?;
        let limit_minutes = match self.limit.trim() {
            "" => None,
            text => {
                let minutes = text.parse().ok().filter(|it| (1..=LIMIT_MINUTES_MAX).contains(it));
                Some(minutes.ok_or_else(bad_limit)?)
            }
        };
        let title = self.assignment.title.trim().chars().take(TITLE_CHARS_MAX).collect();
        let instructions =
            self.assignment.instructions.trim().chars().take(INSTRUCTIONS_CHARS_MAX).collect();
        let assignment =
            Assignment { title, seed, limit_minutes, instructions, ..self.assignment.clone() };
        match assignment.items.len() {
            0 => Err(fill(
                "Choose lessons, drills, puzzles, incidents or an exam to get a link.",
                &[],
            )),
            1..=ITEMS_MAX => Ok(assignment),
            _ => Err(fill("An assignment can have at most {0} items.", &[&ITEMS_MAX])),
        }
    }
}

type DraftEdit = Box<dyn FnOnce(&mut Draft)>;

impl Reducible for Draft {
    type Action = DraftEdit;

    fn reduce(self: std::rc::Rc<Self>, change: DraftEdit) -> std::rc::Rc<Self> {
        // Another tab may have changed the form.
        let stored = Stores::of_browser().read(ASSIGN_FORM_KEY).filter(|it| *it != self.to_text());
        let mut draft = stored.map_or_else(|| (*self).clone(), |it| Draft::default().restore(&it));
        change(&mut draft);
        Stores::of_browser().write(ASSIGN_FORM_KEY, &draft.to_text());
        draft.into()
    }
}

#[component]
pub(super) fn AssignPage(props: &Props) -> Html {
    let draft = use_reducer(|| {
        let draft = Draft {
            assignment: Assignment { allows_hints: true, ..Assignment::default() },
            seed: practice::drawing_seed(crate::browser::random_seed()).to_string(),
            ..Draft::default()
        };
        draft.restore(&Stores::of_browser().read(ASSIGN_FORM_KEY).unwrap_or_default())
    });
    use_watch(props.question.clone(), draft.clone(), move |question, draft| {
        if let Some(id) = question.clone() {
            draft.dispatch(Box::new(|draft| draft.add_question(id)));
        }
    });

    // A link can carry only one course.
    let has_course = !props.page.state().session.params.course.is_empty();
    let course =
        crate::place::classroom::view::use_drafts(&props.course, props.open && !has_course);
    let props = &Props { course, ..props.clone() };
    let chosen = use_mut_ref(|| None);
    let watched = (props.course.clone(), props.open, props.demonstration.clone());
    use_watch(watched, draft.clone(), move |(course, is_open, id), draft| {
        if *is_open && course.index.is_some() {
            let new = id.clone().filter(|_| chosen.replace(id.clone()) != *id);
            let course = course.clone();
            draft.dispatch(Box::new(move |draft| draft.update_lessons(&course, new)));
        }
    });

    html! {
        <div hidden={!props.open}>
            { render_if(props.open, || render_head(
                say("Assignments"),
                say("Choose lessons, drills, puzzles, incidents or an exam, and get a link and a QR code for \
                     your class."),
                Html::default(),
            )) }
            <div
                class="assign"
                data-testid="assign"
                data-enlarged={draft.is_code_enlarged.to_string()}
            >
                if props.open {
                    { render_choices(props, &draft) }
                    <div class="assign-side">
                        { render_settings(&props.course, &draft) }
                        { render_link(props, &draft) }
                        { render_disclaimer() }
                    </div>
                }
            </div>
        </div>
    }
}

fn render_choices(Props { course, .. }: &Props, draft: &UseReducerHandle<Draft>) -> Html {
    let choice = |item: Item| {
        let position = draft.assignment.items.iter().position(|it| *it == item);
        let minutes = course.find_item(&item).map_or(0, |(_, minutes)| minutes);
        let title = course.render_title(&item);
        let testid = format!("assign-{}", item.name().replace('.', "-"));
        let onchange = capture!([draft], move |_| {
            let item = item.clone();
            draft.dispatch(Box::new(|draft| draft.assignment.toggle(item)));
        });
        html! {
            <label>
                <input
                    type="checkbox"
                    checked={position.is_some()}
                    data-testid={testid}
                    {onchange}
                />
                { title }
                <span class="hint">{ fill("{0} min", &[&minutes]) }</span>
            </label>
        }
    };
    let group = |title: Html, items: Vec<Item>| {
        html! {
            <fieldset hidden={items.is_empty()}>
                <legend>{ title }</legend>
                { for items.into_iter().map(choice) }
            </fieldset>
        }
    };
    let own = draft.questions.iter().cloned().map(Item::Puzzle).collect();
    let demonstrations = course.drafts.iter().map(|(id, _)| Item::Lesson(id.clone())).collect();
    let mut groups = vec![
        group(say("Your demonstrations").into(), demonstrations),
        group(say("Your questions").into(), own),
    ];
    if let Some(index) = &course.index {
        for track in &index.tracks {
            let cards = index.lessons.iter().filter(|card| card.track == track.id);
            let items = cards.map(|card| Item::Lesson(card.id.clone())).collect();
            groups.push(group(render_translated(&track.titles), items));
        }
    }
    groups.push(group(
        say("Drills").into(),
        drills::Topic::all().map(|it| Item::Drills(it.id())).into(),
    ));
    if let Some(catalogue) = &course.catalogue {
        let puzzles = catalogue.puzzles.iter().map(|card| Item::Puzzle(card.id.clone()));
        groups.push(group(say("Puzzles").into(), puzzles.collect()));
        let incidents = catalogue.incidents.iter().map(|it| Item::Incident(it.scenario.id.clone()));
        groups.push(group(say("Incidents").into(), incidents.collect()));
        let faults = Family::ALL
            .into_iter()
            .filter(|_| crate::browser::site::has_faults())
            .flat_map(|family| {
                (1..=FAULTS_PER_FAMILY)
                    .map(move |at| Item::Incident(Request::OfFamily(family, at).id()))
            });
        groups.push(group(say("Break my cluster").into(), faults.collect()));
        let exams = catalogue.exams.iter().map(|exam| Item::Exam(exam.id.clone()));
        groups.push(group(say("Exams (assigned alone)").into(), exams.collect()));
    }

    // A part that arrives later would rearrange the columns under the pointer.
    if course.is_loading {
        groups.clear();
    }
    html! { <div class="assign-choices"><div>{ for groups }</div></div> }
}

fn render_settings(course: &Course, draft: &UseReducerHandle<Draft>) -> Html {
    let edit = |set: fn(&mut Draft, HtmlInputElement)| {
        let draft = draft.dispatcher();
        move |event: InputEvent| {
            let input = event.target_unchecked_into();
            draft.dispatch(Box::new(move |draft| set(draft, input)));
        }
    };
    let assignment = &draft.assignment;
    let no_limit =
        course.limit_minutes(assignment).map_or_else(|| fill("None", &[]), |it| it.to_string());
    let hints = say(match assignment.exam() {
        Some(_) => "Show the solutions after the exam",
        None => "Allow hints and solutions",
    });
    html! {
        <div class="assign-settings">
            <label class="field whole">
                { say("Title") }
                <input
                    type="text"
                    maxlength={TITLE_CHARS_MAX.to_string()}
                    placeholder={say("Assignment")}
                    value={assignment.title.clone()}
                    data-testid="assign-title"
                    oninput={edit(|draft, input| draft.assignment.title = input.value())}
                />
            </label>
            <label class="whole instructions">
                { say("Instructions") }
                <textarea
                    rows="2"
                    maxlength={INSTRUCTIONS_CHARS_MAX.to_string()}
                    value={assignment.instructions.clone()}
                    data-testid="assign-instructions"
                    oninput={edit(|draft, input| draft.assignment.instructions = input.value())}
                />
            </label>
            <label class="field">
                { say("Time limit in minutes") }
                <input
                    type="text"
                    inputmode="numeric"
                    placeholder={no_limit}
                    value={draft.limit.clone()}
                    data-testid="assign-limit"
                    oninput={edit(|draft, input| draft.limit = input.value())}
                />
            </label>
            <label class="field">
                { say("Seed") }
                <input
                    type="text"
                    inputmode="numeric"
                    value={draft.seed.clone()}
                    data-testid="assign-seed"
                    oninput={edit(|draft, input| draft.seed = input.value())}
                />
            </label>
            <p class="hint whole">
                { say("The seed selects the details of drills, incidents and exams. Lessons do not vary.") }
            </p>
            <label class="whole">
                <input
                    type="checkbox"
                    checked={assignment.allows_hints}
                    data-testid="assign-hints"
                    oninput={edit(|draft, input| draft.assignment.allows_hints = input.checked())}
                />
                { hints }
            </label>
        </div>
    }
}

/// The link, which carries the teacher's own lessons, or a sentence that says why there is none.
fn build_link(props: &Props, assignment: &Assignment) -> Result<String, String> {
    let query = format!("assignment={}", assignment.to_code());
    let course = props.page.state().session.params.course.clone();
    let own = assignment.items.iter().filter_map(|item| props.course.find_draft(item));
    let own = own.map(|draft| draft.without_notes());
    let files =
        Vec::from_iter(own.flat_map(|it| it.to_files(&drafts::words()).unwrap_or_default()));

    let fragment = if !files.is_empty() {
        lesson_link::encode(&files)
    } else if [LINK_COURSE, PREVIEW_COURSE].contains(&&*course) {
        course_fragment()
    } else {
        return Ok(format!("{}?{query}{course}", page_address()));
    };
    fragment.map(|it| lesson_url(&query, &it)).ok_or_else(|| {
        fill(
            "Your own lessons are too large for a link. Put their files on a web server, \
             open them from there, and assign them again.",
            &[],
        )
    })
}

fn render_link(props: &Props, draft: &UseReducerHandle<Draft>) -> Html {
    let linked = draft.to_assignment().and_then(|it| Ok((build_link(props, &it)?, it)));
    let (link, assignment) = match linked {
        Ok(linked) => linked,
        Err(text) => {
            let class =
                classes!("assign-problem", (!draft.assignment.items.is_empty()).then_some("bad"));
            return html! { <p {class} role="status" data-testid="assign-problem">{ text }</p> };
        }
    };
    let (svg, source) = super::qr_code(&link).unwrap_or_default();
    let has_code = !svg.is_empty();
    let found = assignment.items.iter().filter_map(|item| props.course.find_item(item));
    let minutes: u32 = found.map(|(_, minutes)| u32::from(minutes)).sum();
    let enlarge = capture!([draft], move |_| {
        draft.dispatch(Box::new(|draft| draft.is_code_enlarged ^= true))
    });

    let save = move |_| _ = download("etcd-lab-assignment.svg", svg.as_bytes());
    html! {
        <div class="assign-link">
            <ol
                key="items"
                class="assign-order"
                tabindex="0"
                aria-label={say("Chosen items")}
                data-testid="assign-items"
            >
                { for assignment.items.iter().map(|item| html! { <li>{ props.course.render_title(item) }</li> }) }
            </ol>
            <LinkField
                key={link.clone()}
                label={say("Link to the assignment")}
                link={link.clone()}
                testid="assign-link"
                is_primary=true
            />
            <key="long">{ render_length_warning(&link) }</>
            <div key="code" class="assign-code">
                <img
                    src={source}
                    alt={say("QR code of the link")}
                    hidden={!has_code}
                    data-testid="assign-qr"
                />
                <div>
                    <h3>{ crate::place::classroom::display_title(&assignment) }</h3>
                    <p class="hint" data-testid="assign-summary">
                        { fill("About {0} min", &[&minutes]) }
                    </p>
                    <p class="hint" hidden={has_code} data-testid="assign-no-qr">
                        { say("The link is too long for a QR code.") }
                    </p>
                    <div class="verbs" hidden={!has_code}>
                        { button("assign-enlarge",
                            say(if draft.is_code_enlarged { "Back to the form" } else { "Enlarge QR code" }))
                            .on_click(enlarge) }
                        { button("assign-qr-save", say("Download QR code")).on_click(save) }
                    </div>
                </div>
            </div>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_form_is_restored_from_its_text() {
        let mut draft = Draft { seed: "x 1".into(), limit: "20".into(), ..Draft::default() };
        draft.assignment.title = " Week 3: item v2".into();
        draft.assignment.items = vec![Item::Lesson("v1".into()), Item::Incident("quota".into())];
        draft.assignment.instructions = "Before the break.\n\nitem v3\n".into();
        draft.add_question("logs-safe_1_1".into());
        assert_eq!(Draft::default().restore(&draft.to_text()), draft);
    }

    #[test]
    fn a_bad_number_gives_no_link_and_names_its_field() {
        let assignment =
            Assignment { items: vec![Item::Lesson("v1".into())], ..Assignment::default() };
        let finish = |seed: &str, limit: &str| {
            let assignment = assignment.clone();
            let seed = seed.into();
            let limit = limit.into();
            Draft { assignment, seed, limit, ..Draft::default() }.to_assignment()
        };
        assert_eq!(finish(" 7", "30 ").map(|it| (it.seed, it.limit_minutes)), Ok((7, Some(30))));
        for seed in ["", "-1", "x", "18446744073709551616"] {
            assert!(finish(seed, "").unwrap_err().contains("seed"), "{seed}");
        }
        for limit in ["0", "-5", "1.5", "10081"] {
            assert!(finish("1", limit).unwrap_err().contains("time limit"), "{limit}");
        }
    }
}
