//! The class's answers to predictions and questions. A result holds only the numbers of the options,
//! so their texts come from the lessons and the whiteboard.

use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::open::File;
use crate::activity::workbench::page::PageState;
use crate::browser::fetch::fetch_file;
use crate::browser::language::{current_code, current_language, fill, say};
use crate::browser::storage::Stores;
use crate::place::demonstration::drafts;
use crate::widgets::{ByIdentity, capture};
use board::whiteboard::{self, Answers};
use classroom::{Answer, Item, QuestionRef};
use lesson_data::{Block, Inline, Lesson, LessonStep, Question};
use std::rc::Rc;
use yew::prelude::*;

/// The assigned lessons that have loaded. Without its lesson, a step is shown by id.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Lessons(Vec<ByIdentity<Lesson>>);

impl Reducible for Lessons {
    type Action = Lesson;

    fn reduce(self: Rc<Self>, lesson: Lesson) -> Rc<Self> {
        let mut lessons = Rc::unwrap_or_clone(self);
        lessons.0.retain(|it| it.id != lesson.id);
        lessons.0.push(ByIdentity(Rc::new(lesson)));
        lessons.into()
    }
}

#[hook]
pub(super) fn use_lessons(page: &ActivityHandle, items: Vec<Item>) -> Lessons {
    let lessons = use_reducer(Lessons::default);
    use_effect_with(
        (items, current_code()),
        capture!([page, lessons = lessons.dispatcher()], move |(items, _)| {
            // A demonstration is not among the site's lessons, but its author has the draft.
            let own = if items.is_empty() {
                Vec::new()
            } else {
                drafts::load_lessons(&Stores::of_browser())
            };
            own.iter().for_each(|draft| lessons.dispatch(drafts::outline(draft)));

            for item in items.iter().filter(|it| matches!(it, Item::Lesson(_))) {
                let lessons = lessons.clone();
                fetch_lesson(&page, item.name(), move |it| {
                    it.into_iter().for_each(|it| lessons.dispatch(it))
                });
            }
        }),
    );
    (*lessons).clone()
}

impl Lessons {
    fn lesson(&self, item: &Item) -> Option<&Lesson> {
        self.0.iter().map(|it| &*it.0).find(|it| it.id == item.id())
    }

    pub(super) fn step(&self, item: &Item, id: &str) -> Option<&LessonStep> {
        self.lesson(item)?.steps.iter().find(|step| step.id == id)
    }

    fn question(&self, item: &Item, asked: &QuestionRef) -> Option<&Question> {
        match asked {
            QuestionRef::Prediction(step) => self.step(item, step)?.prediction.as_ref(),
            QuestionRef::Quiz(index) => self.lesson(item)?.quiz.get(usize::from(*index)),
            QuestionRef::Whiteboard => None,
        }
    }

    /// The texts of the chosen options.
    pub(super) fn describe(&self, item: &Item, answer: &Answer) -> String {
        let options = match whiteboard::Question::from_id(item.id()) {
            Some(it) => {
                draw::whiteboard::options(&Answers::new(&it.logs), it.kind, &current_language()).0
            }
            None => {
                let question = self.question(item, &answer.asked);
                question
                    .iter()
                    .flat_map(|it| &it.options)
                    .map(|it| Inline::plain_text(it))
                    .collect()
            }
        };
        let text = |option: &u8| {
            let at = usize::from(*option);
            options.get(at).cloned().unwrap_or_else(|| fill("option {0}", &[&(at + 1)]))
        };
        Vec::from_iter(answer.options.iter().map(text)).join(", ")
    }

    pub(super) fn render_tally(
        &self,
        item: &Item,
        asked: &QuestionRef,
        tally: &[(&Answer, usize)],
    ) -> Html {
        let title = match asked {
            QuestionRef::Prediction(_) => fill("Prediction", &[]),
            QuestionRef::Quiz(index) => fill("Question {0}", &[&(u16::from(*index) + 1)]),
            QuestionRef::Whiteboard => fill("First answers", &[]),
        };
        let blocks = self.question(item, asked).into_iter().flat_map(|it| &it.text);
        let text = Vec::from_iter(blocks.flat_map(Block::prose).map(Inline::plain_text)).join(" ");
        let entry = |(answer, count): &(&Answer, usize)| {
            let (class, mark) = match answer.is_right {
                Some(true) => ("good", say("Right")),
                Some(false) => ("bad", say("Wrong")),
                None => ("", say("Not marked")),
            };
            html! {
                <li data-count={count.to_string()} data-right={answer.is_right.map(|it| it.to_string())}>
                    <b>{ format!("{count} \u{d7}") }</b>
                    <span class={classes!("chip", class)}>{ mark }</span>
                    <span>{ self.describe(item, answer) }</span>
                </li>
            }
        };
        html! {
            <>
                <p><b>{ title }</b>{ " " }{ text }</p>
                <ul>{ for tally.iter().map(entry) }</ul>
            </>
        }
    }
}

fn fetch_lesson(
    page: &ActivityHandle,
    id: String,
    then: impl Fn(Result<Lesson, String>) + Clone + 'static,
) {
    page.when_loaded(File::listed_in(&id), move |page| {
        let PageState { library, learner, .. } = page.state().page.clone();
        let then = then.clone();
        match File::find(
            &id,
            &library,
            &learner,
            &Stores::of_browser(),
            &crate::browser::language::current_code(),
        ) {
            Ok(file) => {
                fetch_file(&file.name.clone(), move |it| then(file.decode(it).map(|it| it.0)))
            }
            Err(text) => then(Err(text)),
        }
    });
}
