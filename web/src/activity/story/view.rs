//! The story's page: one diagram, two sentences, and Back and Next.

use super::squares::StorySquares;
use super::update::{StoryEvent, scene_count};
use super::{Phase, Story};
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::link::Link;
use crate::activity::workbench::{Workbench, library};
use crate::browser::dom::element_by_testid;
use crate::browser::language::{current_language, fill, say};
use crate::browser::site::Embed;
use crate::widgets::button::button;
use crate::widgets::figure::{render_figure, use_drawing};
use crate::widgets::icons::render_logo;
use crate::widgets::player::{Button, Command, Player, Position};
use crate::widgets::render_if;
use crate::widgets::save_picture::render_picture_menu;
use crate::widgets::size::use_size;
use crate::widgets::text::PRODUCT_NAME;
use draw::story::Request;
use lesson_data::LessonIndex;
use lesson_data::story::{Place, STORIES, Subject};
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

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    page: ActivityHandle,
    story: Story,
    language_select: Html,
    /// A button for each path, once the library has loaded.
    paths: Vec<Html>,
    scene_count: usize,
    /// `None` while the session is on its way to the scene.
    moment: Option<Moment>,
    is_moving: bool,
    has_overrun: bool,
}

/// What the diagram shows.
#[derive(Clone, PartialEq)]
struct Moment {
    frame: Rc<Frame>,
    facts: Rc<Facts>,
    request: Option<Request<'static>>,
    keys: Rc<Vec<PairView>>,
    start_keys: Rc<Vec<PairView>>,
    subject: Subject,
}

pub(crate) fn render_story(
    page: ActivityHandle,
    state: &Workbench,
    story: Story,
    index: Option<&LessonIndex>,
    language_select: Html,
    paths: Vec<Html>,
) -> Html {
    let scene = story.scene();
    let time_us = state.session.frame.time_us;
    let has_arrived = story.has_session() && state.session.seeking.is_none();
    let is_inside = (scene.start_ms * 1000..=scene.end_ms * 1000).contains(&time_us);
    let facts: Facts = primitives::decode(&state.session.reports.story_facts).unwrap_or_default();
    // After a seek backwards, the last answer is about the future.
    let facts =
        Rc::new(if facts.now.time_us <= time_us + AHEAD_US_MAX { facts } else { Facts::default() });
    let request = scene.request(time_us).map(|line| {
        let block = state.terminal.console.blocks.iter().rfind(|block| block.line == line);
        Request::new(line, block.map(|block| block.exit_code), &facts)
    });
    let start_keys = story.start_keys(state);
    let has_arrived =
        has_arrived && (start_keys.is_some() || scene.run.subject != Subject::Squares);
    let keys = match &start_keys {
        Some(keys) if story.phase == Phase::Before => Rc::clone(keys),
        _ if scene.run.needs_kubernetes() => Rc::clone(&state.session.reports.story_keys),
        _ => Rc::default(),
    };
    let moment = Moment {
        frame: Rc::clone(&state.session.frame),
        facts,
        request,
        keys,
        start_keys: start_keys.unwrap_or_default(),
        subject: scene.run.subject,
    };
    let props = Props {
        page,
        story,
        language_select,
        paths,
        scene_count: scene_count(index, story.place.story),
        moment: (has_arrived && is_inside).then_some(moment),
        is_moving: story.is_moving(state),
        has_overrun: has_arrived && story.is_moving(state) && time_us >= scene.end_ms * 1000,
    };
    html! { <StoryPage ..props /> }
}

#[component]
fn StoryPage(props: &Props) -> Html {
    let Props { page, story, .. } = props;
    use_story_effects(props);
    // A bet disables its buttons, and the focus would be lost with them.
    use_effect_with((story.place.scene, story.bet), |_| {
        _ = element_by_testid("story-next").map(|it| it.focus())
    });
    // An experiment cannot begin while its cluster is being set up, which takes seconds.
    let shown_run = use_mut_ref(|| None);
    if props.moment.is_some() {
        shown_run.replace(Some(story.scene().run));
    }
    let is_set_up = *shown_run.borrow() == Some(story.scene().run);
    let phase = match story.phase {
        Phase::Before => "before",
        Phase::Running => "running",
        Phase::After => "after",
    };
    html! {
        <div
            class="story"
            data-testid="story"
            data-scene={(story.place.scene + 1).to_string()}
            data-phase={phase}
            data-ready={props.moment.is_some().to_string()}
        >
            <div class="story-head" role="banner">
                <h1>
                    <span translate="no">{ render_logo() }{ PRODUCT_NAME }</span>
                    <span>{ say(STORIES[story.place.story].title) }</span>
                </h1>
                { render_progress(props) }
                <div>
                    { render_picture_menu("scene") }
                    { props.language_select.clone() }
                    { render_if(!Embed::is_activity(), || {
                        button("story-skip", say("Skip to the playground"))
                            .on_click(page.callback(Link::Playground))
                    }) }
                </div>
            </div>
            <div class="story-main" role="main">
                if story.shows_ending {
                    { render_ending(props) }
                } else if story.scene().run.subject == Subject::Squares {
                    <StorySquares
                        page={page.clone()}
                        story={*story}
                        {is_set_up}
                        keys={props.moment.as_ref().map(|it| [&it.start_keys, &it.keys].map(Rc::clone))}
                        request={props.moment.as_ref().and_then(|it| it.request)}
                    />
                } else {
                    <Diagram
                        page={page.clone()}
                        moment={props.moment.clone()}
                        {is_set_up}
                        shows_messages={props.is_moving && story.scene().speed_ppm <= MESSAGES_PPM_MAX}
                    />
                }
                { render_words(props, is_set_up) }
                { render_player(props, is_set_up) }
            </div>
        </div>
    }
}

/// Each phase of a scene is a step, and the lessons come after the last.
fn render_player(Props { page, story, scene_count, .. }: &Props, is_set_up: bool) -> Html {
    const PHASES: usize = 3;
    let step = Some(PHASES * story.place.scene + story.phase as usize);
    let handle = page.clone();
    let on_command = Callback::from(move |command| {
        handle.send(if command == Command::Back { StoryEvent::Back } else { StoryEvent::Forward });
    });
    let player =
        Player::new("story", Position { step, count: PHASES * scene_count + 1 }, on_command);

    let awaits_bet = story.phase == Phase::Before && !story.scene().options.is_empty();
    let is_last = story.place.scene + 1 >= *scene_count;
    let label = say(match story.phase {
        _ if awaits_bet => "Run without a bet",
        Phase::Before => "Run it",
        Phase::Running => "Skip ahead",
        Phase::After if !is_last => "Next",
        Phase::After => "Start the lessons",
    });
    let mut next = Button {
        label,
        is_primary: !awaits_bet,
        is_available: is_set_up || story.phase != Phase::Before,
        ..player.button(Command::Next)
    };
    if is_last && story.phase == Phase::After && !story.shows_ending {
        next = Button {
            onclick: page.callback(StoryEvent::ShowEnding),
            ..player.button(Command::Next)
        };
    }
    let buttons = [
        Button { can_be_disabled: true, ..player.button(Command::Back) }.render(),
        button("story-take-over", say("Take over from here"))
            .class("link-like")
            .on_click(page.callback(StoryEvent::TakeOver)),
        next.render(),
    ];
    player.render("story-foot", &buttons)
}

/// Ends or repeats an experiment at its last moment, and queries the keys or the facts.
#[hook]
fn use_story_effects(props: &Props) {
    let page = &props.page;
    let overrun_phase = props.has_overrun.then_some(props.story.phase);
    use_effect_with((overrun_phase, page.clone()), |(phase, page)| match phase {
        Some(Phase::Running) => page.send(StoryEvent::Ended),
        Some(_) => page.send(StoryEvent::Show),
        None => {}
    });
    let is_last = props.story.place.scene + 1 >= props.scene_count;
    use_effect_with((is_last, page.clone()), |(is_last, page)| {
        if *is_last {
            page.send(PageRequest::Load(library::CONTENTS));
        }
    });
    let subject = props.story.scene().run.subject;
    let frame = props.moment.as_ref().map(|it| &it.frame);
    // Keys change with the revision, and facts with any event.
    let progress = frame.map(|it| match lesson_data::story::key_query(subject) {
        Some(_) => it.members.first().map_or(0, |it| it.revision.unsigned_abs()),
        None => it.events,
    });
    use_effect_with((progress, props.story.place, page.clone()), move |(progress, _, page)| {
        if progress.is_some() {
            page.send(StoryEvent::Query);
        }
    });
}

/// One link for each scene.
fn render_progress(props: &Props) -> Html {
    let link = |scene: usize| {
        let page = props.page.clone();
        let place = Place { scene, ..props.story.place };
        let onclick = Callback::from(move |event: MouseEvent| {
            if !event.ctrl_key() && !event.meta_key() {
                event.prevent_default();
                page.send(StoryEvent::GoTo(place));
            }
        });
        let label = fill("Part {0} of {1}", &[&(scene + 1), &props.scene_count]);
        html! {
            <a
                key={scene}
                href={format!("?story={}", place.link())}
                class={(scene <= props.story.place.scene).then_some("reached")}
                aria-current={(scene == props.story.place.scene).then_some("step")}
                aria-label={label.clone()}
                title={label}
                {onclick}
            />
        }
    };
    html! {
        <nav class="story-progress" aria-label={say("Scenes")}>
            { for (0..props.scene_count).map(link) }
        </nav>
    }
}

/// The names for what the reader has seen. A story without a lesson of its own then asks for a path.
fn render_ending(Props { story, paths, .. }: &Props) -> Html {
    let story = STORIES[story.place.story];
    let name = |(name, meaning): &(&'static str, &'static str)| {
        html! { <div><dt>{ say(name) }</dt><dd>{ say(meaning) }</dd></div> }
    };
    html! {
        <div class="story-ending" data-testid="story-ending">
            <h2 class="story-text">{ say("Summary") }</h2>
            <dl>{ for story.ending.iter().map(name) }</dl>
            if story.lesson.is_none() && paths.len() > 1 {
                <h2 class="story-text" id="story-question">{ say("What did you come for?") }</h2>
                <div class="story-options" role="group" aria-labelledby="story-question">
                    { for paths.iter().cloned() }
                </div>
            }
        </div>
    }
}

fn render_words(Props { page, story, moment, .. }: &Props, is_set_up: bool) -> Html {
    let scene = story.scene();
    let is_over = story.phase == Phase::After;
    let option = |(index, text): (usize, &&'static str)| {
        let (class, sign, verdict) = match story.bet == Some(index) {
            _ if is_over && index == scene.correct_option => {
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
                disabled={story.phase != Phase::Before || !is_set_up}
                data-testid="story-option"
                onclick={page.callback(StoryEvent::Bet(index))}
            >
                <span aria-hidden="true">{ sign }</span>
                <span class="unseen">{ verdict }{ " " }</span>
                { say(text) }
            </button>
        }
    };
    let note = match (story.phase, story.bet) {
        (Phase::Before, _) if !scene.options.is_empty() => {
            say("Make your bet. The cluster runs the experiment, and then we explain.")
        }
        (Phase::Running, _) if scene.speed_ppm <= 500_000 => {
            fill("Slowed down {0} times", &[&(1_000_000 / scene.speed_ppm)]).into()
        }
        (Phase::After, Some(bet)) => match scene.rebuttal(bet) {
            Some(reason) => format!("{} {}", say("Not this time."), say(reason)).into(),
            None => say("You were right."),
        },
        _ => AttrValue::default(),
    };
    let is_narrated = story.phase == Phase::Running && !scene.run.needs_kubernetes();
    let news = moment
        .as_ref()
        .filter(|_| is_narrated)
        .and_then(|it| why::narrate(&it.facts, scene.start_ms * 1000));
    let sentences = match (story.phase, news) {
        (Phase::Before, _) => say(scene.texts[0]),
        (Phase::Running, None) => say(scene.running_text),
        (Phase::Running, Some(news)) => format!(
            "{} {}",
            fill("{0}.", &[&current_language().translate(&news)]),
            say(scene.running_text)
        )
        .into(),
        (Phase::After, _) => say(scene.texts[1]),
    };
    html! {
        <div class="story-words" hidden={story.shows_ending}>
            <p class="story-text" aria-live="polite" aria-atomic="true" data-testid="story-text">
                {
                    for sentences
                        .split_inclusive(". ")
                        .flat_map(|it| it.split_inclusive("。"))
                        .map(|sentence| html! { <span>{ sentence.to_owned() }</span> })
                }
            </p>
            <div class="story-options">{ for scene.options.iter().enumerate().map(option) }</div>
            <p class="story-note" role="status">{ note }</p>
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
        request: it.request,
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
