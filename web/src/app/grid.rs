//! Places the guide, the stage and the terminal in the window. Pure.
//!
//! The result is a CSS grid template. No style sheet moves or hides these panes, apart from printing
//! and the embedded views that consist of a single pane.

use crate::activity::workbench::layout::{Layout, Pane};
use crate::activity::workbench::settings::PaneSizes;
use crate::views::Height;
use crate::widgets::size::Viewport;
use Slot::{Guide, Stage, Steps, Terminal};

const REST: &str = "minmax(0, 1fr)";
const TERMINAL_REST: &str = "minmax(110px, 1fr)";
const LANE_PX: usize = 32;
/// Beside a guide, the terminal keeps its title and eight lines.
const TERMINAL_OF_GUIDE: &str = "minmax(196px, 1fr)";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Slot {
    /// A lesson, a drill or an exam's task.
    Guide,
    /// The steps of an explanation.
    Steps,
    Stage,
    Terminal,
}

impl Slot {
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Guide => "guide",
            Steps => "steps",
            Stage => "stage",
            Terminal => "terminal",
        }
    }
}

impl Height {
    /// The saved splitter position for this height, and the extra height. Both are in percent.
    pub(crate) fn setting(self, sizes: &mut PaneSizes) -> (&mut u8, u8) {
        match self {
            Height::Strip => (&mut sizes.strip, 0),
            Height::Chart => (&mut sizes.strip, 19),
            Height::Tall => (&mut sizes.tall_strip, 0),
            Height::Tallest => (&mut sizes.tall_strip, 7),
        }
    }

    pub(crate) fn percent(self, mut sizes: PaneSizes) -> u8 {
        let (setting, extra) = self.setting(&mut sizes);
        (*setting + extra).min(80)
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum StageContent {
    #[default]
    Diagram,
    /// A detail tab, or Kubernetes' data.
    Data,
    Explanation,
    Comparison,
    /// During an exam or a drill, the diagram would be a hint.
    Nothing,
}

/// Everything that the arrangement depends on.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Needs {
    pub(crate) window: (i32, i32),
    pub(crate) layout: Layout,
    pub(crate) sizes: PaneSizes,
    pub(crate) stage: StageContent,
    pub(crate) height: Height,
    /// The rows of the timeline; 0 while it is a thin bar.
    pub(crate) lanes: usize,
    pub(crate) maximised: Option<Pane>,
    /// The pane that the user has chosen on a small screen.
    pub(crate) pane: Pane,
    pub(crate) has_guide: bool,
    pub(crate) is_presenting: bool,
    /// The stage is a slide of a presentation. If that is not presented, it is being edited.
    pub(crate) has_slides: bool,
    pub(crate) is_editing: bool,
    /// The terminal has a row of words to tap.
    pub(crate) has_words: bool,
    /// The guide plays the stage's steps.
    pub(crate) has_walkthrough: bool,
    /// The guide has a result, and the button that leads on.
    pub(crate) has_result: bool,
    pub(crate) is_front_page: bool,
    /// The guide's text points at the diagram.
    pub(crate) points_at_diagram: bool,
}

#[derive(Debug)]
pub(crate) struct Grid {
    /// Each row's slots and its height.
    rows: Vec<(Vec<Slot>, String)>,
    columns: String,
    /// Whether the user can move the border between the stage and the terminal.
    pub(crate) is_resizable: bool,
}

impl Grid {
    fn column(rows: &[(Slot, &str)]) -> Grid {
        let rows = rows.iter().map(|(slot, height)| (vec![*slot], height.to_string())).collect();
        Grid { rows, columns: REST.into(), is_resizable: false }
    }

    fn only(slot: Slot) -> Grid {
        Grid::column(&[(slot, REST)])
    }

    fn with_left(mut self, slot: Slot, width: &str) -> Grid {
        for (slots, _) in &mut self.rows {
            slots.insert(0, slot);
        }
        Grid { columns: format!("{width} {}", self.columns), ..self }
    }

    pub(crate) fn shows(&self, slot: Slot) -> bool {
        self.rows.iter().any(|(slots, _)| slots.contains(&slot))
    }

    /// The names of the shown slots, separated by spaces.
    pub(crate) fn slot_names(&self) -> String {
        let shown = [Guide, Steps, Stage, Terminal].into_iter().filter(|it| self.shows(*it));
        Vec::from_iter(shown.map(Slot::as_str)).join(" ")
    }

    /// The value of the property `grid-template`.
    pub(crate) fn template(&self) -> String {
        let row = |(slots, height): &(Vec<Slot>, String)| {
            format!(
                "\"{}\" {height} ",
                Vec::from_iter(slots.iter().map(|it| it.as_str())).join(" ")
            )
        };
        format!("{}/ {}", String::from_iter(self.rows.iter().map(row)), self.columns)
    }
}

/// The width of the editor's list, and the room that the header and the fields take from its slide.
const EDITOR_PX: i32 = 340;
const EDITOR_ROWS_PX: i32 = 200;

/// The size of the box that a slide has.
pub(crate) fn slide_box(needs: &Needs) -> (i32, i32) {
    let (width, height) = needs.window;
    match Viewport::of(needs.window) {
        Viewport::Large if needs.is_presenting => needs.window,
        Viewport::Large => (width - EDITOR_PX - 44, height - EDITOR_ROWS_PX),
        // A phone scrolls the slide, whose text would be too small to read.
        _ => (800, 450),
    }
}

pub(crate) fn arrange(needs: &Needs) -> Grid {
    match (Viewport::of(needs.window), needs.pane) {
        // The other panes of a slide lie over its stage.
        _ if needs.has_slides && (needs.is_presenting || !needs.has_guide) => Grid::only(Stage),
        // The terminal's slot has the fields of the edited step.
        (Viewport::Large, _) if needs.has_slides => {
            Grid::column(&[(Stage, REST), (Terminal, "auto")])
                .with_left(Guide, &format!("{EDITOR_PX}px"))
        }
        _ if needs.has_slides => Grid::column(&[
            (Stage, "max(78vh, 380px)"),
            (Terminal, "max-content"),
            (Guide, "max(70vh, 380px)"),
        ]),
        (Viewport::Large, _) if needs.is_presenting => Grid::only(Stage),
        (Viewport::Large, _) => arrange_large(needs),
        (Viewport::Low, Pane::Lesson) if needs.points_at_diagram => {
            Grid::only(Guide).with_left(Stage, "40%")
        }
        (_, Pane::Lesson) if needs.points_at_diagram => {
            Grid::column(&[(Stage, "minmax(150px, 1fr)"), (Guide, "minmax(0, max-content)")])
        }
        (_, Pane::Lesson) if needs.has_guide => Grid::only(Guide),
        (Viewport::Low, Pane::Cluster) if needs.has_walkthrough => {
            Grid::only(Guide).with_left(Stage, "60%")
        }
        (_, Pane::Cluster) if needs.has_walkthrough => {
            Grid::column(&[(Stage, REST), (Guide, "auto")])
        }
        (viewport, pane) if pane == Pane::Console || needs.stage == StageContent::Nothing => {
            arrange_around_terminal(needs, viewport)
        }
        (viewport, _) => arrange_around_stage(needs, viewport),
    }
}

fn arrange_large(needs: &Needs) -> Grid {
    let guide_percent = if needs.has_guide { u32::from(needs.sizes.lesson) } else { 0 };
    let above_terminal = |height| Grid::column(&[(Stage, REST), (Terminal, height)]);
    let is_tall = needs.height >= Height::Tall;

    // A walkthrough's picture takes the place of the view.
    let stage = if needs.has_walkthrough { StageContent::Diagram } else { needs.stage };
    let grid = match (stage, needs.layout) {
        (StageContent::Nothing, _) => Grid::only(Terminal),
        (StageContent::Explanation, _) => {
            let width = if needs.has_guide { "minmax(0, 1.5fr)" } else { "minmax(0, 1.8fr)" };
            Grid::column(&[(Steps, "fit-content(74%)"), (Terminal, TERMINAL_REST)])
                .with_left(Stage, width)
        }
        _ if needs.maximised == Some(Pane::Cluster) => Grid::only(Stage),
        _ if needs.maximised == Some(Pane::Console) => Grid::only(Terminal),

        (StageContent::Comparison, _) => above_terminal("minmax(110px, 28%)"),
        (_, Layout::Terminal) if needs.is_editing && is_tall => above_terminal("60%"),
        (_, Layout::Terminal) => {
            let percent = needs.height.percent(needs.sizes);
            let height = format!("minmax(150px, calc({percent}% + {}px))", needs.lanes * LANE_PX);
            let rest = if needs.has_guide { TERMINAL_OF_GUIDE } else { TERMINAL_REST };
            Grid { is_resizable: true, ..Grid::column(&[(Stage, &height), (Terminal, rest)]) }
        }
        (_, Layout::Diagram) => {
            let width = format!("calc({}% * {} / 100)", 100 - guide_percent, needs.sizes.main_pane);
            Grid { is_resizable: true, ..Grid::only(Terminal).with_left(Stage, &width) }
        }
    };
    if needs.has_guide { grid.with_left(Guide, &format!("{guide_percent}%")) } else { grid }
}

/// A small screen on which the user has chosen the terminal.
fn arrange_around_terminal(needs: &Needs, viewport: Viewport) -> Grid {
    let height = if needs.has_words { "minmax(290px, 1fr)" } else { "minmax(190px, 1fr)" };
    match (viewport, needs.has_guide) {
        _ if needs.is_editing || needs.stage == StageContent::Comparison => Grid::only(Terminal),
        (Viewport::Low, true) => Grid::only(Terminal).with_left(Guide, "40%"),
        (Viewport::Tiny, true) => {
            Grid::column(&[(Guide, REST), (Terminal, "minmax(170px, 1.25fr)")])
        }
        (_, true) => Grid::column(&[(Guide, "minmax(0, max-content)"), (Terminal, height)]),
        (Viewport::Low, false) => Grid::only(Terminal).with_left(Stage, "33%"),
        (Viewport::Tiny, false) => Grid::column(&[(Stage, "110px"), (Terminal, TERMINAL_REST)]),
        (_, false) => Grid::column(&[(Stage, "150px"), (Terminal, TERMINAL_REST)]),
    }
}

/// A small screen on which the user has chosen the stage.
fn arrange_around_stage(needs: &Needs, viewport: Viewport) -> Grid {
    match (needs.stage, viewport, needs.has_guide) {
        (StageContent::Explanation, Viewport::Low, _) => Grid::only(Steps).with_left(Stage, "60%"),
        (StageContent::Explanation, ..) => {
            Grid::column(&[(Stage, REST), (Steps, "fit-content(24%)")])
        }
        (StageContent::Data, ..) if !(needs.has_guide && needs.has_result) => Grid::only(Stage),
        (StageContent::Comparison, ..) => Grid::only(Stage),
        (_, Viewport::Low, true) => Grid::only(Guide).with_left(Stage, "60%"),
        (_, Viewport::Low, false) => Grid::only(Terminal).with_left(Stage, "minmax(340px, 1fr)"),
        (_, Viewport::Tiny, false) => {
            Grid::column(&[(Stage, "minmax(150px, 2.4fr)"), (Terminal, "minmax(120px, 1fr)")])
        }
        (_, _, true) => {
            Grid::column(&[(Stage, "minmax(48%, 1fr)"), (Guide, "minmax(0, max-content)")])
        }
        _ if needs.is_front_page && needs.window.0 < 560 => Grid::only(Stage),
        // The terminal has eight lines, as long as that leaves room for the diagram.
        _ => {
            Grid::column(&[(Stage, REST), (Terminal, "clamp(60px, 100% - 300px, max(152px, 29%))")])
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use StageContent::*;
    use test_support::XorShift64;

    fn generate(rng: &mut XorShift64) -> Needs {
        let stage = [Diagram, Data, Explanation, Comparison, Nothing][rng.below(5)];
        Needs {
            window: (320 + rng.below(1000) as i32, 300 + rng.below(700) as i32),
            layout: [Layout::Diagram, Layout::Terminal][rng.below(2)],
            stage,
            height: [Height::Strip, Height::Tallest][rng.below(2)],
            has_guide: stage == Nothing || rng.below(2) == 0,
            is_presenting: rng.below(2) == 0,
            has_slides: false,
            is_editing: rng.below(2) == 0,
            has_words: rng.below(2) == 0,
            is_front_page: rng.below(2) == 0,
            ..Needs::default()
        }
    }

    #[test]
    fn each_pane_appears_when_it_is_chosen_and_never_without_content() {
        let mut rng = XorShift64(1);
        for _ in 0..2_000 {
            let needs = generate(&mut rng);
            if needs.is_presenting && Viewport::of(needs.window) == Viewport::Large {
                assert_eq!(arrange(&needs).slot_names(), "stage");
                continue;
            }
            let shows = |pane, slot| arrange(&Needs { pane, ..needs }).shows(slot);
            for (pane, slot, has_content) in [
                (Pane::Lesson, Guide, needs.has_guide),
                (Pane::Cluster, Stage, needs.stage != Nothing),
                (Pane::Cluster, Steps, needs.stage == Explanation),
                (Pane::Console, Terminal, true),
            ] {
                assert!(!has_content || shows(pane, slot), "{slot:?}: {needs:?}");
                assert!(
                    has_content || Pane::ALL.iter().all(|it| !shows(*it, slot)),
                    "{slot:?}: {needs:?}"
                );
            }
        }
    }

    #[test]
    fn a_walkthrough_always_has_its_picture_and_the_guides_buttons() {
        let mut rng = XorShift64(2);
        for _ in 0..500 {
            let needs = Needs {
                stage: [Explanation, Data][rng.below(2)],
                has_walkthrough: true,
                has_guide: true,
                is_presenting: false,
                ..generate(&mut rng)
            };
            let grid = arrange(&needs);
            assert!(grid.shows(Guide) && grid.shows(Stage) && !grid.shows(Steps), "{needs:?}");
        }
    }

    #[test]
    fn a_phone_shows_the_guide_with_either_the_stage_or_the_terminal() {
        for window in [(360, 600), (390, 844), (844, 390), (390, 400)] {
            let needs = Needs { window, has_guide: true, has_words: true, ..Needs::default() };
            let slots = |pane| arrange(&Needs { pane, ..needs }).slot_names();
            assert_eq!(Pane::ALL.map(slots), ["guide", "guide stage", "guide terminal"]);
            let pointing = Needs { pane: Pane::Lesson, points_at_diagram: true, ..needs };
            assert_eq!(arrange(&pointing).slot_names(), "guide stage");

            let data = Needs { pane: Pane::Cluster, stage: Data, ..needs };
            let slots = |has_result| arrange(&Needs { has_result, ..data }).slot_names();
            assert_eq!([false, true].map(slots), ["stage", "guide stage"]);
        }
    }

    #[test]
    fn a_walkthrough_moves_no_pane() {
        let needs = Needs {
            window: (1366, 768),
            layout: Layout::Terminal,
            height: Height::Tall,
            has_guide: true,
            ..Needs::default()
        };
        let watching = Needs { stage: Explanation, has_walkthrough: true, ..needs };
        assert_eq!(arrange(&watching).template(), arrange(&needs).template());
    }

    #[test]
    fn a_slide_has_only_the_stage_in_its_grid() {
        let mut rng = XorShift64(3);
        for _ in 0..100 {
            let needs = Needs { window: (1280, 720), is_presenting: true, ..generate(&mut rng) };
            assert_eq!(arrange(&needs).slot_names(), "stage", "{needs:?}");
        }
    }

    #[test]
    fn a_lesson_about_commands_has_the_stage_above_the_terminal() {
        let needs = Needs {
            window: (1366, 768),
            layout: Layout::Terminal,
            has_guide: true,
            ..Needs::default()
        };
        assert_eq!(
            arrange(&needs).template(),
            "\"guide stage\" minmax(150px, calc(39% + 0px)) \"guide terminal\" minmax(196px, 1fr) \
             / 30% minmax(0, 1fr)"
        );
    }
}
