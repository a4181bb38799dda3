//! The page on which a story or a classic scene is read: one picture, two sentences, and Back and Next.

use super::Slides;
use super::list::plain_text;
use super::picture::{Moment, render_with};
use super::update::SlidesEvent;
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::link::Link;
use crate::activity::workbench::{Workbench, library};
use crate::browser::dom::element_by_selector;
use crate::browser::language::{current_language, fill, say};
use crate::browser::site::Embed;
use crate::session::params::{Params, SlidePlace, SlidesLink, to_query_string};
use crate::widgets::button::button;
use crate::widgets::icons::render_logo;
use crate::widgets::player::{Button, Command, Player, Position};
use crate::widgets::render_if;
use crate::widgets::save_picture::render_picture_menu;
use crate::widgets::text::PRODUCT_NAME;
use lesson_data::{Block, Inline};
use yew::prelude::*;

struct Reader<'r> {
    page: &'r ActivityHandle,
    slides: &'r Slides,
    /// The first slide of each step, and the index of the shown one.
    steps: Vec<SlidePlace>,
    at: usize,
    is_outcome: bool,
}

/// `paths` has a button for each learning path, once the library has loaded.
pub(crate) fn render_reader(
    page: &ActivityHandle,
    state: &Workbench,
    slides: &Slides,
    language_select: Html,
    paths: Vec<Html>,
) -> Html {
    let steps = Vec::from_iter(slides.deck.iter().flat_map(|it| it.steps()).map(|it| it.0));
    let at = steps.iter().rposition(|it| *it <= slides.place()).unwrap_or(0);
    let is_outcome = slides.slide().is_some_and(|it| it.is_outcome);
    let reader = Reader { page, slides, steps, at, is_outcome };
    let moment = Moment::of(slides, state);
    let is_story = slides.is_story();
    let is_ready = if is_story { moment.is_some() } else { slides.has_arrived(state) };
    let phase = match () {
        () if slides.is_running => "running",
        () if is_outcome => "after",
        () => "before",
    };

    html! {
        <div
            class={classes!("story", (!is_story).then_some("classic"))}
            data-testid="story"
            data-scene={(at + 1).to_string()}
            data-phase={phase}
            data-ready={is_ready.to_string()}
        >
            <Effects page={page.clone()} {at} bet={slides.bet} is_last={reader.is_last() && is_story} />
            <div class="story-head" role="banner">
                <h1>
                    <span translate="no">{ render_logo() }{ PRODUCT_NAME }</span>
                    <span>{ slides.deck.as_ref().map(|it| it.title.clone()) }</span>
                </h1>
                { reader.render_progress() }
                <div>
                    { render_picture_menu(if is_story { "scene" } else { "whiteboard" }) }
                    { language_select }
                    { render_if(!is_story, || {
                        button("whiteboard-present", say("Present"))
                            .on_click(page.callback(PageRequest::Present))
                    }) }
                    { render_if(!Embed::is_activity(), || {
                        button("story-skip", say("Skip to the playground"))
                            .on_click(page.callback(Link::Playground))
                    }) }
                </div>
            </div>
            <div class="story-main" role="main">
                if slides.shows_ending {
                    { reader.render_ending(paths) }
                } else {
                    { render_with(page, slides, state, moment.clone()) }
                }
                { if is_story { reader.render_words(moment.as_ref()) } else { reader.render_move() } }
                { reader.render_player() }
            </div>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct EffectProps {
    page: ActivityHandle,
    at: usize,
    bet: Option<u8>,
    is_last: bool,
}

#[component]
fn Effects(EffectProps { page, at, bet, is_last }: &EffectProps) -> Html {
    // A bet disables its buttons, and the focus would be lost with them.
    use_effect_with((*at, *bet), |_| {
        _ = element_by_selector(".story-foot > :last-child").map(|it| it.focus())
    });
    use_effect_with((*is_last, page.clone()), |(is_last, page)| {
        if *is_last {
            page.send(PageRequest::Load(library::INDEX));
            page.send(PageRequest::Load(library::CONTENTS));
        }
    });
    Html::default()
}

impl Reader<'_> {
    fn is_last(&self) -> bool {
        self.at + 1 == self.steps.len()
    }

    fn render_player(&self) -> Html {
        let Reader { page, slides, at, is_outcome, .. } = *self;
        let is_story = slides.is_story();
        let is_first = at == 0 && !(is_story && is_outcome);
        let is_end = self.is_last() && !is_story;
        let position = Position { step: Some((!is_first).into()), count: 3 - usize::from(is_end) };
        let handle = page.clone();
        let on_command = Callback::from(move |command| {
            handle.send(if command == Command::Back {
                SlidesEvent::Back
            } else {
                SlidesEvent::Forward
            });
        });
        let player = Player::new(if is_story { "story" } else { "plan" }, position, on_command);

        let awaits_bet = !is_outcome && slides.step().is_some_and(|it| it.prediction.is_some());
        let label = say(match () {
            () if !is_story => "Play the next move",
            () if awaits_bet => "Run without a bet",
            () if !is_outcome => "Run it",
            () if slides.is_running => "Skip ahead",
            () if slides.shows_ending => "Start the lessons",
            () => "Next",
        });
        let next = player.button(Command::Next);
        // An experiment cannot begin while its cluster is being set up, which takes seconds.
        let is_available = next.is_available && (slides.is_set_up || (is_story && is_outcome));
        let (testid, take_over) = if is_story {
            ("story-take-over", say("Take over from here"))
        } else {
            ("whiteboard-moves", say("Make your own moves"))
        };
        let buttons = [
            Button { can_be_disabled: true, ..player.button(Command::Back) }.render(),
            button(testid, take_over)
                .class("link-like")
                .on_click(page.callback(SlidesEvent::TakeOver)),
            Button { label, is_primary: !awaits_bet, is_available, ..next }.render(),
        ];
        player.render("story-foot", &buttons)
    }

    /// One link for each step.
    fn render_progress(&self) -> Html {
        let link = |(at, place): (usize, &SlidePlace)| {
            let page = self.page.clone();
            let place = *place;
            let onclick = Callback::from(move |event: MouseEvent| {
                if !event.ctrl_key() && !event.meta_key() {
                    event.prevent_default();
                    page.send(SlidesEvent::GoTo(place));
                }
            });
            let link = SlidesLink { place, ..self.slides.link.clone() }.at_step(at);
            let params =
                Params { slides: Some(link), workers: true, completion: true, ..Params::default() };
            let label = fill("Part {0} of {1}", &[&(at + 1), &self.steps.len()]);
            html! {
                <a
                    key={at}
                    href={to_query_string(&params)}
                    class={(at <= self.at).then_some("reached")}
                    aria-current={(at == self.at).then_some("step")}
                    aria-label={label.clone()}
                    title={label}
                    {onclick}
                />
            }
        };
        html! {
            <nav class="story-progress" aria-label={say("Scenes")}>
                { for self.steps.iter().enumerate().map(link) }
            </nav>
        }
    }

    /// The names for what the reader has seen. A story without a lesson of its own then asks for a path.
    fn render_ending(&self, paths: Vec<Html>) -> Html {
        let deck = self.slides.deck.clone().unwrap_or_default();
        let name = |item: &[Inline]| {
            let (name, meaning) = item.split_at(item.len().min(1));
            html! { <div><dt>{ Inline::plain_text(name) }</dt><dd>{ Inline::plain_text(meaning) }</dd></div> }
        };
        html! {
            <div class="story-ending" data-testid="story-ending">
                <h2 class="story-text">{ say("Summary") }</h2>
                <dl>{ for deck.debrief.iter().flat_map(Block::prose).map(name) }</dl>
                if deck.next_lesson.is_none() && paths.len() > 1 {
                    <h2 class="story-text" id="story-question">{ say("What did you come for?") }</h2>
                    <div class="story-options" role="group" aria-labelledby="story-question">
                        { for paths.into_iter() }
                    </div>
                }
            </div>
        }
    }

    /// A classic scene's sentence, and after its last move the conclusion.
    fn render_move(&self) -> Html {
        let step = self.slides.step();
        html! {
            <div class="story-words">
                <p class="story-text" aria-live="polite" data-testid="board-headline">
                    { step.map(|it| it.title.clone()) }
                </p>
                <p class="story-note" role="status" data-testid="classic-conclusion">
                    { step.map(|it| plain_text(&it.after)) }
                </p>
            </div>
        }
    }

    fn render_words(&self, moment: Option<&Moment>) -> Html {
        let Reader { page, slides, is_outcome, .. } = *self;
        let step = slides.step().cloned().unwrap_or_default();
        let question = step.prediction.clone().unwrap_or_default();
        let motion = step.motion.clone().unwrap_or_default();
        let is_over = is_outcome && !slides.is_running;

        let option = |(index, text): (u8, &Vec<Inline>)| {
            let (class, sign, verdict) = match slides.bet == Some(index) {
                _ if is_over && index == question.correct_option => {
                    ("right", "\u{2713} ", say("Correct:"))
                }
                true if is_over => ("wrong", "\u{2715} ", say("Your answer, incorrect:")),
                true => ("chosen", "", say("Your bet:")),
                false => ("", "", AttrValue::default()),
            };
            html! {
                <button
                    key={index}
                    {class}
                    disabled={is_outcome || !slides.is_set_up}
                    data-testid="story-option"
                    onclick={page.callback(SlidesEvent::Bet(index))}
                >
                    <span aria-hidden="true">{ sign }</span>
                    <span class="unseen">{ verdict }{ " " }</span>
                    { Inline::plain_text(text) }
                </button>
            }
        };
        let note = match slides.bet {
            _ if !is_outcome && !question.options.is_empty() => {
                say("Make your bet. The cluster runs the experiment, and then we explain.")
            }
            _ if slides.is_running && motion.speed_ppm <= 500_000 => {
                fill("Slowed down {0} times", &[&(1_000_000 / motion.speed_ppm.max(1))]).into()
            }
            Some(bet) if is_over => match question.rebuttal(bet) {
                Some(reason) => {
                    format!("{} {}", say("Not this time."), Inline::plain_text(reason)).into()
                }
                None => say("You were right."),
            },
            _ => AttrValue::default(),
        };

        let has_kubernetes = slides.part().is_some_and(|it| it.script.options.kubernetes);
        let narrated = moment.filter(|_| slides.is_running && !has_kubernetes);
        let sentences = match narrated.and_then(|it| why::narrate(&it.facts, motion.from_ms * 1000))
        {
            Some(news) => {
                format!("{} {}", fill("{0}.", &[&current_language().translate(&news)]), motion.text)
            }
            None if slides.is_running => motion.text,
            None if is_outcome => plain_text(&step.after),
            None => plain_text(&[&step.text[..], &question.text].concat()),
        };
        let sentences = sentences.split_inclusive(". ").flat_map(|it| it.split_inclusive("。"));
        html! {
            <div class="story-words" hidden={slides.shows_ending}>
                <p class="story-text" aria-live="polite" aria-atomic="true" data-testid="story-text">
                    { for sentences.map(|sentence| html! { <span>{ sentence.to_owned() }</span> }) }
                </p>
                <div class="story-options">{ for (0..).zip(&question.options).map(option) }</div>
                <p class="story-note" role="status">{ note }</p>
            </div>
        }
    }
}
