//! The dialog that goes through the slides and takes their pictures, and the printed pages.

use super::Props;
use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::view::print_page;
use crate::activity::slides::update::SlidesEvent;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::dom::element_by_selector;
use crate::browser::fetch::{call_boot, fetch};
use crate::browser::language::{fill, say};
use crate::place::presenting::bar::format_position;
use crate::place::presenting::set_presenting;
use crate::session::params::SlidePlace;
use crate::widgets::button::button;
use crate::widgets::modal::Modal;
use crate::widgets::{capture, use_watch};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::Duration;
use yew::platform::spawn_local;
use yew::platform::time::sleep;
use yew::prelude::*;

const POLL: Duration = Duration::from_millis(50);
/// The views query their data and finish their animations within this time.
const SETTLE: Duration = Duration::from_millis(1000);
/// A view that is still loading.
const LOADING: &str = ".cluster :is(.inside-download, [data-busy=true], [aria-busy=true])";

#[derive(Clone)]
struct Sheet {
    sentence: String,
    /// The source of the image.
    picture: AttrValue,
    foot: [String; 2],
}

/// Shows one slide after the other, until the last one or until the dialog closes.
struct Recorder {
    page: ActivityHandle,
    /// The slide that was shown before.
    before: Option<SlidePlace>,
    is_stopped: Cell<bool>,
}

impl Recorder {
    fn start(page: ActivityHandle) -> Recorder {
        let before = page.state().slides().map(|it| it.place());
        call_boot("usePaperColours", &true.into(), drop);
        Recorder { page, before, is_stopped: Cell::new(false) }
    }

    fn stop(&self) {
        if !self.is_stopped.replace(true) {
            call_boot("usePaperColours", &false.into(), drop);
            self.before.into_iter().for_each(|it| self.page.send(SlidesEvent::GoTo(it)));
        }
    }

    /// Fails, without a reason, if the recorder has stopped meanwhile.
    async fn wait(&self, duration: Duration) -> Result<(), String> {
        sleep(duration).await;
        let fatal = self.page.state().session.fatal.clone();
        if self.is_stopped.get() {
            Err(String::new())
        } else {
            fatal.map_or(Ok(()), |it| Err(it.to_string()))
        }
    }

    /// Waits until the slide is at rest, and takes its picture.
    async fn capture(&self) -> Result<Sheet, String> {
        let has_arrived = || {
            let state = self.page.state();
            state.slides().is_some_and(|it| it.has_arrived(&state))
                && element_by_selector(LOADING).is_none()
        };
        while self.wait(POLL).await.map(|()| !has_arrived())? {}
        let has_picture =
            self.page.state().slide().is_some_and(|it| it.has_picture || it.has_figure);
        self.wait(if has_picture { SETTLE } else { POLL }).await?;

        let captured = Rc::new(RefCell::new(None));
        fetch(
            "capturePicture",
            None,
            capture!([captured], move |result| drop(captured.replace(Some(result)))),
        );
        loop {
            self.wait(POLL).await?;
            if let Some(result) = captured.take() {
                let slides = self.page.state().slides().cloned().ok_or_else(String::new)?;
                return Ok(Sheet {
                    sentence: slides.sentence(),
                    picture: result?.as_string().unwrap_or_default().into(),
                    foot: [slides.part_title(), format_position(&slides)],
                });
            }
        }
    }

    async fn record(&self, mut add: impl FnMut(Sheet)) -> Result<(), String> {
        let mut next = Some(SlidePlace::default());
        while let Some(place) = next {
            self.page.send(SlidesEvent::GoTo(place));
            add(self.capture().await?);
            next = self
                .page
                .state()
                .slides()
                .and_then(|it| it.deck.as_ref()?.neighbour(it.place(), 1));
        }
        Ok(())
    }
}

pub(super) fn render(page: ActivityHandle) -> Html {
    html! { <Sheets {page} /> }
}

fn close(page: &ActivityHandle) {
    let ends_presentation = page.state().page.dialog == Dialog::Slides { ends_presentation: true };
    page.send(PageEvent::Open(Dialog::None));
    if ends_presentation {
        set_presenting(page, false);
    }
}

#[component]
fn Sheets(Props { page }: &Props) -> Html {
    let sheets = use_state(Vec::<Sheet>::new);
    let outcome = use_state(|| None::<Result<(), String>>);
    use_watch(
        (),
        (page.clone(), sheets.setter(), outcome.setter()),
        move |(), (page, sheets, outcome)| {
            let recorder = Rc::new(Recorder::start(page));
            let running = Rc::clone(&recorder);
            spawn_local(async move {
                let mut recorded = Vec::new();
                let add = |sheet| {
                    recorded.push(sheet);
                    sheets.set(recorded.clone());
                };
                outcome.set(Some(running.record(add).await));
                running.stop();
            });
            move || recorder.stop()
        },
    );

    let slides = page.state().slides().cloned();
    let parts =
        slides.iter().flat_map(|it| &it.deck).map(|it| it.parts.len()).sum::<usize>().max(1);
    let is_done = *outcome == Some(Ok(()));
    let share = |it: &crate::activity::slides::Slides| {
        Some(it.index()? as f64 / it.part()?.slides.len() as f64)
    };
    let reached = slides
        .filter(|_| !is_done)
        .map_or(parts as f64, |it| it.place().part as f64 + share(&it).unwrap_or(0.0));
    let number = sheets.len() + 1;
    let status = match &*outcome {
        Some(Err(reason)) => fill("Slide {0} could not be shown. {1}", &[&number, reason]),
        Some(Ok(())) => fill("The slides are ready. To get a file, print them as a PDF.", &[]),
        None => fill("Taking the picture of slide {0}\u{2026}", &[&number]),
    };
    html! {
        <div class="slides">
            <Modal
                class="slides-dialog"
                on_close={Callback::from(capture!([page], move |()| close(&page)))}
                open=true
                title={say("Print slides")}
            >
                <p class={matches!(*outcome, Some(Err(_))).then_some("bad")} role="status" data-testid="slides-status">
                    { status }
                </p>
                <progress max={parts.to_string()} value={reached.to_string()} aria-hidden="true" />
                { button("slides-print", say("Print")).class("primary").disabled(!is_done)
                    .on_click(|_| print_page()) }
            </Modal>
            <div class="slide-pages" aria-hidden="true">{ for sheets.iter().map(render_sheet) }</div>
        </div>
    }
}

fn render_sheet(Sheet { sentence, picture, foot: [title, place] }: &Sheet) -> Html {
    html! {
        <section class="slide" data-testid="slide">
            <h2 class="unseen">{ sentence }</h2>
            <img src={picture.clone()} alt="" />
            <p class="slide-place"><span>{ title }</span><span>{ place }</span></p>
        </section>
    }
}
