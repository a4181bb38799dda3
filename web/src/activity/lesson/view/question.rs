//! A multiple-choice question: a step's prediction, or one question of the quiz.

use super::prose::{render_blocks, render_inlines, render_linked_blocks};
use crate::activity::handle::ActivityHandle;
use crate::browser::language::say;
use crate::widgets::render_if;
use lesson_data::Question;
use yew::prelude::*;

pub(crate) struct QuestionView<'a> {
    pub(crate) question: &'a Question,
    pub(crate) title: AttrValue,
    /// The indices of the options, in display order.
    pub(crate) order: Vec<usize>,
    /// Like the argument of `choose`, an index into the question's own list of options.
    pub(crate) chosen: Option<u8>,
    /// The question and its options are hidden.
    pub(crate) is_folded: bool,
    /// The correct option and the reason are shown.
    pub(crate) is_revealed: bool,
    /// They wait for the picture of the outcome.
    pub(crate) is_withheld: bool,
    /// The choice can no longer be changed.
    pub(crate) is_locked: bool,
    /// The names of views in the reason are links.
    pub(crate) has_links: bool,

    /// Shown above the reason.
    pub(crate) verdict: Html,
    pub(crate) choose: Callback<u8>,
    /// The prefix of the test ids.
    pub(crate) testid: &'static str,
}

impl QuestionView<'_> {
    /// Renders the question and, once it is revealed, the correct option and the reason.
    pub(crate) fn render(&self, page: &ActivityHandle, lang: &AttrValue) -> Html {
        let QuestionView { question, title, testid, .. } = self;
        let is_revealed = &(self.is_revealed && !self.is_withheld);
        let rebuttal = self.chosen.and_then(|it| question.rebuttal(it));
        html! {
            <>
                <div class="question" hidden={self.is_folded}>
                    <h3>{ title }</h3>
                    { render_blocks(page, lang, &question.text) }
                    <ul class="options" aria-label={title}>
                        { for self.order.iter().map(|at| self.render_option(*at, lang)) }
                    </ul>
                </div>
                <div
                    class="why"
                    role="status"
                    tabindex="-1"
                    data-testid={format!("{testid}-why")}
                    hidden={!is_revealed}
                >
                    { render_if(*is_revealed, || self.verdict.clone()) }
                    if let Some(reason) = rebuttal.filter(|_| *is_revealed) {
                        <p class="rebuttal" data-testid={format!("{testid}-rebuttal")}>
                            { render_inlines(lang, reason) }
                        </p>
                    }
                    {
                        if *is_revealed {
                            render_linked_blocks(page, lang, &question.explanation, self.has_links)
                        } else {
                            Html::default()
                        }
                    }
                </div>
            </>
        }
    }

    fn render_option(&self, at: usize, lang: &AttrValue) -> Html {
        let number = at as u8;
        let is_marked = self.is_revealed && !self.is_withheld;
        let (class, sign, verdict) = match self.chosen {
            chosen if !is_marked && chosen == Some(number) => ("chosen", "", say("Your bet:")),
            _ if !is_marked => ("", "", AttrValue::default()),
            _ if number == self.question.correct_option => ("right", "\u{2713}", say("Correct:")),
            Some(chosen) if chosen == number => {
                ("wrong", "\u{2715}", say("Your answer, incorrect:"))
            }
            _ => ("other", "", AttrValue::default()),
        };
        html! {
            <li key={at}>
                <button
                    {class}
                    disabled={self.is_locked}
                    data-testid={format!("{}-option", self.testid)}
                    data-option={at.to_string()}
                    onclick={self.choose.reform(move |_: MouseEvent| number)}
                >
                    <span class="sign" aria-hidden="true">{ sign }</span>
                    <span class="unseen">{ verdict }{ " " }</span>
                    { render_inlines(lang, &self.question.options[at]) }
                </button>
            </li>
        }
    }
}
