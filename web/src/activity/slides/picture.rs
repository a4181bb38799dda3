//! The pictures that are no part of the stage: those of the stories, and of the classic scenes.

use super::Slides;
use super::squares::StorySquares;
use super::update::SlidesEvent;
use crate::activity::handle::ActivityHandle;
use crate::activity::workbench::Workbench;
use crate::browser::language::{current_language, fill, say};
use crate::widgets::ByIdentity;
use crate::widgets::figure::{StepPicture, render_figure, use_drawing};
use crate::widgets::on_demand::{split_point, use_on_demand};
use crate::widgets::size::use_size;
use draw::story::Request;
use lesson_data::presentation::{Picture, Subject};
use std::rc::Rc;
use store_report::PairView;
use why::Facts;
use world_view::Frame;
use yew::prelude::*;

/// Above this speed a message is in flight for too short a time to see it.
const MESSAGES_PPM_MAX: u64 = 50_000;
/// A longer list is the last answer of another story.
const KEYS_MAX: usize = 12;
/// The facts may be this much newer than the frame.
const AHEAD_US_MAX: u64 = 200_000;

/// What a story's picture shows.
#[derive(Clone, PartialEq)]
pub(super) struct Moment {
    frame: Rc<Frame>,
    pub(super) facts: Rc<Facts>,
    /// The reader's command. Once it is sent, it has a place for its exit status.
    pub(super) request: Option<(String, Option<Option<i32>>)>,
    pub(super) keys: Rc<Vec<PairView>>,
    pub(super) start_keys: Rc<Vec<PairView>>,
    subject: Subject,
}

impl Moment {
    /// `None` while the session is on its way to the slide.
    pub(super) fn of(slides: &Slides, state: &Workbench) -> Option<Moment> {
        let Picture::Story(subject) = slides.step()?.picture else { return None };
        let performance = slides.loaded.as_ref().filter(|_| slides.has_arrived(state))?;
        let span = performance.records.get(slides.place().step)?.span;
        let time_us = state.session.frame.time_us;
        if !(span.start.time_us..=span.end.time_us).contains(&time_us) {
            return None;
        }

        // After a seek backwards, the last answer is about the future.
        let facts = primitives::decode::<Facts>(&slides.facts).ok();
        let facts = facts.filter(|it| it.now.time_us <= time_us + AHEAD_US_MAX).unwrap_or_default();
        let request = span.request(&performance.log, time_us).map(|line| {
            let block = state.terminal.console.blocks.iter().rfind(|block| block.line == line);
            (line.into(), block.map(|block| block.exit_code))
        });
        let start_keys = slides.keys_at_start().cloned();
        let keys = match &start_keys {
            Some(keys) if !slides.slide()?.is_outcome => Rc::clone(keys),
            _ if subject.key_query().is_some() => Rc::clone(&slides.keys),
            _ => Rc::default(),
        };
        let frame = Rc::clone(&state.session.frame);
        let start_keys = start_keys.unwrap_or_default();
        Some(Moment { frame, facts: Rc::new(facts), request, keys, start_keys, subject })
    }
}

/// The step's picture, if it is a story's or the board.
pub(crate) fn render_picture(page: &ActivityHandle, slides: &Slides, state: &Workbench) -> Html {
    render_with(page, slides, state, Moment::of(slides, state))
}

pub(super) fn render_with(
    page: &ActivityHandle,
    slides: &Slides,
    state: &Workbench,
    moment: Option<Moment>,
) -> Html {
    let page = page.clone();
    let is_set_up = slides.is_set_up;
    let step = slides.step();
    let picture = step.map_or(&Picture::None, |it| &it.picture);
    // Keys change with the revision, and facts with any event.
    let progress = moment.as_ref().map(|it| match it.subject.key_query() {
        Some(_) => it.frame.members.first().map_or(0, |it| it.revision.unsigned_abs()),
        None => it.frame.events,
    });
    let query = html! { <Query page={page.clone()} {progress} place={slides.place()} /> };

    let speed_ppm = step.and_then(|it| it.motion.as_ref()).map_or(u64::MAX, |it| it.speed_ppm);
    let shows_messages = slides.is_moving(state) && speed_ppm <= MESSAGES_PPM_MAX;
    let position = state.session.board.position.clone().filter(|_| is_set_up);
    let figure = match picture {
        Picture::Story(Subject::Squares) => html! { <StorySquares {page} {moment} {is_set_up} /> },
        Picture::Board => html! { <Board {position} /> },
        _ => html! { <Diagram {page} {moment} {is_set_up} {shows_messages} /> },
    };
    html! { <>{ query }{ figure }</> }
}

#[derive(Properties, PartialEq)]
struct QueryProps {
    page: ActivityHandle,
    progress: Option<u64>,
    place: crate::session::params::SlidePlace,
}

#[component]
fn Query(QueryProps { page, progress, place }: &QueryProps) -> Html {
    use_effect_with((*progress, *place, page.clone()), |(progress, _, page)| {
        if progress.is_some() {
            page.send(SlidesEvent::Query);
        }
    });
    Html::default()
}

#[derive(Properties, PartialEq)]
struct BoardProps {
    position: Option<ByIdentity<crate::session::state::Position>>,
}

type DrawBoard = fn(&board::Board) -> Html;

split_point! {
    fn load_board() -> DrawBoard {
        |board| html! { <StepPicture replay={ByIdentity(Rc::new(draw::classics::replay(board)))} at=0 /> }
    }
}

#[component]
fn Board(BoardProps { position }: &BoardProps) -> Html {
    let draw = use_on_demand(true, load_board());
    let shown = position.as_ref().zip(draw);
    html! {
        <div
            class="figure board-picture"
            data-testid="board"
            data-moves={shown.map(|it| it.0.board.moves.len().to_string())}
            data-busy={shown.is_none_or(|it| it.0.board.is_busy).to_string()}
        >
            { shown.map(|(position, draw)| draw(&position.board)) }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct DiagramProps {
    page: ActivityHandle,
    moment: Option<Moment>,
    is_set_up: bool,
    shows_messages: bool,
}

/// Keeps the previous picture until the next one is ready.
#[component]
fn Diagram(props: &DiagramProps) -> Html {
    let node = use_node_ref();
    let last = use_mut_ref(|| None::<Moment>);
    let (width, height) = use_size(&node);
    if props.moment.is_some() {
        last.borrow_mut().clone_from(&props.moment);
    }
    let language = current_language();
    let last = last.borrow();
    let mut frame = last.as_ref().map(|it| Frame::clone(&it.frame)).unwrap_or_default();
    draw::members::name_added_members(&mut frame, &props.page.session_state().diagram.membership);
    let pairs = last.iter().filter(|it| it.keys.len() <= KEYS_MAX).flat_map(|it| it.keys.iter());
    let keys = Vec::from_iter(pairs.map(|it| draw::byte_text::display_key(&it.key)));
    let moment = last.as_ref().map(|it| draw::story::Moment {
        subject: it.subject,
        frame: &frame,
        facts: &it.facts,
        request: it.request.as_ref().map(|(line, code)| Request::new(line, *code, &it.facts)),
        keys: &keys,
    });

    let view =
        draw::View { width: width.into(), height: height.into(), language, ..Default::default() };
    let drawing = use_drawing(view, &|view| {
        moment.map(|it| draw::story::draw(it, props.shows_messages, view)).unwrap_or_default()
    });
    let label = moment
        .map_or_else(|| fill("Starting\u{2026}", &[]), |it| draw::story::describe(it, &language));
    html! {
        <div class="figure story-picture" ref={node} aria-busy={(!props.is_set_up).to_string()}>
            { render_figure(&drawing, label, Some("story-picture")) }
            <p hidden={props.is_set_up}>{ say("Setting up the cluster\u{2026}") }</p>
        </div>
    }
}
