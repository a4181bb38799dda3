//! A lesson's menu: the steps that were reached, and what a learner needs only now and then.

use super::{Props, print_page};
use crate::activity::guide::report::render_report_item;
use crate::activity::lesson::Run;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::link::Link;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::activity::workbench::terminal::TerminalEvent;
use crate::browser::dom::element_by_selector;
use crate::browser::files::copy_or_select;
use crate::browser::language::{fill, say};
use crate::session::params::Source;
use crate::widgets::button::button;
use crate::widgets::menu::render_menu;
use crate::widgets::render_if;
use lesson_data::{Block, Lesson, LessonStep};
use yew::prelude::*;

pub(super) fn render(props: &Props, lesson: &Lesson, run: &Run) -> Html {
    let Props { page, learning, .. } = props;
    let reached = learning.run_to_render().step_index;
    let earlier =
        lesson.steps.iter().enumerate().take(reached + 1).filter(|it| it.0 != run.step_index);
    let go_to = |(at, step): (usize, &LessonStep)| {
        let label = fill("Step {0}: {1}", &[&(at + 1), &step.title]);
        button("lesson-mark", label).on_click(page.callback(LessonEvent::Read(at)))
    };
    let step = lesson.steps.get(run.step_index);
    let has_notes = learning.allows_help() && step.is_some_and(|it| !it.notes.is_empty());
    let unfold =
        |testid, label| button(testid, label).on_click(page.callback(LessonEvent::Unfold(true)));
    let can_unfold = step.is_some() && !run.is_unfolded && learning.reading.is_none();

    let id = lesson.id.clone();
    let items = html! {
        <>
            <div class="menu-group">{ for earlier.map(go_to) }</div>
            <div class="menu-group">
                { render_if(can_unfold, || unfold("lesson-whole", say("Read the whole step"))) }
                { render_if(can_unfold && has_notes, || unfold("lesson-notes", say("Speaker notes"))) }
                { render_copy_item(props, step) }
                { button("lesson-reset", say("Restart lesson"))
                    .on_click(page.callback(LessonEvent::ResetLesson)) }
                { render_if(learning.allows_help(), || {
                    button("lesson-print", say("Print handout"))
                        .on_click(Callback::from(|_| print_page()))
                }) }
                { render_if(learning.assigned_item().is_none(), || {
                    button("lesson-slides", say("Print slides"))
                        .on_click(page.on_click(move |page| {
                            page.send(Link::slides(Source::Lesson(id.clone())));
                            page.send(PageEvent::Open(Dialog::Slides { ends_presentation: true }));
                        }))
                }) }
                { render_report_item(page) }
            </div>
        </>
    };
    render_menu("guide-menu", say("More"), say("More options"), items)
}

fn render_copy_item(props: &Props, step: Option<&LessonStep>) -> Html {
    let commands = step.iter().flat_map(|it| &it.text).filter_map(|block| match block {
        Block::Command(lines) => Some(lines.join("\n")),
        _ => None,
    });
    let text = Vec::from_iter(commands).join("\n");
    let page = props.page.clone();
    render_if(!text.is_empty(), || {
        let copy = Callback::from(move |event: MouseEvent| {
            let page = page.clone();
            let shown = element_by_selector(".task .code-box pre").map(Into::into);
            copy_or_select(&text, shown, &event, move |it| page.send(TerminalEvent::Announce(it)));
        });
        button("lesson-copy", say("Copy the commands")).on_click(copy)
    })
}
