//! A splitter between two panes, moved by dragging or with the arrow keys. A double click resets
//! it. The sizes are saved in the browser.

use crate::activity::workbench::page::PageEvent;
use crate::activity::workbench::settings::{PaneSizes, Settings};
use crate::app::controller::handle::ControllerHandle;
use crate::app::controller::requests::change_settings;
use crate::browser::language::say;
use crate::views::Height;
use crate::widgets::callback;
use primitives::texts;
use web_sys::Element;
use yew::prelude::*;

/// The distance that an arrow key moves a splitter, in percent.
const STEP_PERCENT: i32 = 2;

/// Identifies a splitter.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SplitterId {
    Lesson,
    /// Between the main pane and the terminal beside it.
    MainPane,
    /// Between the diagram and the detail tab below it.
    Tabs,
    /// Between the main pane and the terminal below it.
    Strip(Height),
}

impl SplitterId {
    fn class(self) -> &'static str {
        match self {
            SplitterId::Lesson => "splitter of-lesson",
            SplitterId::MainPane => "splitter of-stage",
            SplitterId::Tabs => "splitter of-tabs",
            SplitterId::Strip(_) => "splitter of-strip",
        }
    }

    fn position_percent(self, panes: &PaneSizes) -> u8 {
        match self {
            SplitterId::Lesson => panes.lesson,
            SplitterId::MainPane => panes.main_pane,
            SplitterId::Tabs => panes.tabs,
            SplitterId::Strip(height) => height.percent(*panes),
        }
    }

    /// The pane sizes with this splitter at `percent`, clamped so that no pane disappears.
    fn resize_panes(self, mut panes: PaneSizes, percent: i32) -> PaneSizes {
        let within = |min, max| percent.clamp(min, max) as u8;
        match self {
            SplitterId::Lesson => PaneSizes { lesson: within(18, 45), ..panes },
            SplitterId::MainPane => PaneSizes { main_pane: within(25, 75), ..panes },
            SplitterId::Tabs => PaneSizes { tabs: within(15, 70), ..panes },
            SplitterId::Strip(height) => {
                let (setting, extra) = height.setting(&mut panes);
                *setting = within(20 + i32::from(extra), 80) - extra;
                panes
            }
        }
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) edge: SplitterId,
    pub(crate) panes: PaneSizes,
}

#[component]
pub(crate) fn Splitter(props: &Props) -> Html {
    let edge = props.edge;
    let controller = props.controller.clone();
    let panes = props.panes;
    let place = move |percent: i32| {
        let settings = controller.state().page.settings;
        let panes = edge.resize_panes(settings.panes, percent);
        (controller.clone(), Settings { panes, ..settings })
    };
    let onpointerdown = Callback::from(|event: PointerEvent| {
        if let Some(line) = event.target_dyn_into::<Element>() {
            let _ = line.set_pointer_capture(event.pointer_id());
            event.prevent_default();
        }
    });
    let onpointermove = callback!([place], move |event: PointerEvent| {
        let percent =
            (event.buttons() == 1).then(|| pointer_percent(edge, &event, panes)).flatten();
        if let Some(percent) = percent {
            let (controller, settings) = place(percent);
            // Saved when the drag ends.
            controller.dispatch(PageEvent::Settings(settings));
        }
    });
    let onpointerup = callback!([controller = props.controller], move |_: PointerEvent| controller
        .state()
        .page
        .settings
        .save());
    let ondblclick = callback!([place], move |_: MouseEvent| {
        let (controller, settings) = place(i32::from(edge.position_percent(&PaneSizes::default())));
        change_settings(&controller, settings);
    });
    let value = edge.position_percent(&panes);
    let pressed = props.controller.clone();
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        let by = match event.key().as_str() {
            "ArrowLeft" | "ArrowUp" => -STEP_PERCENT,
            "ArrowRight" | "ArrowDown" => STEP_PERCENT,
            _ => return,
        };
        event.prevent_default();
        // Read the state, not the props: key presses may outpace rendering.
        let value = edge.position_percent(&pressed.state().page.settings.panes);
        let (controller, settings) = place(i32::from(value) + by);
        change_settings(&controller, settings);
    });
    let label = say(texts(match edge {
        SplitterId::Lesson => "Width of the lesson",
        SplitterId::MainPane => "Width of the diagram",
        SplitterId::Tabs => "Height of the diagram",
        SplitterId::Strip(_) => "Height above the terminal",
    }));
    html! {
        <div
            class={edge.class()}
            role="separator"
            tabindex="0"
            aria-orientation={
                if matches!(edge, SplitterId::Lesson | SplitterId::MainPane) {
                    "vertical"
                } else {
                    "horizontal"
                }
            }
            aria-valuenow={value.to_string()}
            aria-valuemin="0"
            aria-valuemax="100"
            aria-label={label.clone()}
            title={label}
            {onpointerdown}
            {onpointermove}
            {onpointerup}
            {ondblclick}
            {onkeydown}
        />
    }
}

/// The pointer position, in percent of the area that the splitter divides.
fn pointer_percent(edge: SplitterId, event: &PointerEvent, panes: PaneSizes) -> Option<i32> {
    let main = event.target_dyn_into::<Element>()?.parent_element()?;
    let whole = main.get_bounding_client_rect();
    let is_learning = main.closest("[data-learning=true]").ok()?.is_some();
    let lesson = if is_learning { f64::from(panes.lesson) / 100.0 } else { 0.0 };
    let across = (f64::from(event.client_x()) - whole.left()) / whole.width();
    let part = match edge {
        SplitterId::Lesson => across,
        SplitterId::MainPane => (across - lesson) / (1.0 - lesson),
        SplitterId::Tabs | SplitterId::Strip(_) => {
            (f64::from(event.client_y()) - whole.top()) / whole.height()
        }
    };
    Some((part * 100.0).round() as i32)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn splitters_are_clamped_so_that_no_pane_disappears() {
        let panes = PaneSizes::default();
        assert_eq!(SplitterId::Lesson.resize_panes(panes, -40).lesson, 18);
        assert_eq!(SplitterId::MainPane.resize_panes(panes, 400).main_pane, 75);
        assert_eq!(SplitterId::Tabs.resize_panes(panes, 50), PaneSizes { tabs: 50, ..panes });
    }
}
