//! The help dialog: commands to try, keyboard shortcuts and the diagram's legend.

use super::offline::Offline;
use crate::app::controller::handle::ControllerHandle;
use crate::app::keyboard::{DIAGRAM_KEYS, LINE_KEYS, SHORTCUTS, TIMELINE_KEYS};
use crate::browser::language::{current_language, say};
use crate::widgets::modal::Modal;
use crate::widgets::render_if;
use crate::widgets::shapes::render_shapes;
use draw::LegendEntry;
use primitives::texts;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) open: bool,
}

const SUGGESTED_COMMANDS: [&str; 6] = [
    "etcdctl put name Alice",
    "etcdctl --endpoints=127.0.0.1:22379 get name",
    "etcdctl endpoint status --cluster -w table",
    "lab kill m1",
    "lab cut 'm1|m2,m3'",
    "lab heal",
];

const NOTES: [&str; 2] = texts([
    "The gauge beside the headline has one segment per voter, and a mark at the quorum. It turns \
     amber when one more failure would lose quorum.",
    "At real speed a message takes milliseconds, so the diagram stretches its flight to half a \
     second. Pause or slow down time to see exact positions.",
]);

#[component]
pub(crate) fn Help(props: &Props) -> Html {
    // The legend is drawn once for each language: it does not depend on the session.
    let legend = use_memo(current_language(), |language| {
        draw::legend(language).iter().map(render_legend_entry).collect::<Html>()
    });
    let keys = |(key, description): &(&'static str, &'static str)| {
        html! { <div key={*key}><dt><kbd>{ say(key) }</kbd></dt><dd>{ say(description) }</dd></div> }
    };
    html! {
        <Modal
            on_close={props.controller.close_dialog_callback()}
            open={props.open}
            title={say("Help")}
        >
            <p class="callout manual-links">
                <a href="manual/" hreflang="en" target="_blank" data-testid="manual-link">
                    { say("Read the manual") }
                </a>
                <a href={crate::terminal::view::tip::errors_page()} target="_blank">
                    { say("Common etcd errors") }
                </a>
                <a href="third-party-notices.txt" hreflang="en" target="_blank">
                    { say("Third-party licences") }
                </a>
            </p>
            { render_if(!props.controller.state().session.params.is_attached, || {
                html! { <Offline open={props.open} /> }
            }) }
            <div class="columns">
                <section>
                    <h3>{ say("Commands to try") }</h3>
                    <ol class="try">
                        {
                            for SUGGESTED_COMMANDS.iter().map(|line| {
                                html! { <li key={*line}><code translate="no">{ *line }</code></li> }
                            })
                        }
                    </ol>
                    <h3>{ say("Keyboard") }</h3>
                    <dl class="keys">{ for SHORTCUTS.iter().map(keys) }</dl>
                    <h3>{ say("Keyboard, in the diagram") }</h3>
                    <dl class="keys">{ for DIAGRAM_KEYS.iter().map(keys) }</dl>
                    <h3>{ say("Keyboard, on the timeline") }</h3>
                    <dl class="keys line-keys">{ for TIMELINE_KEYS.iter().map(keys) }</dl>
                    <h3>{ say("Keyboard, in the terminal") }</h3>
                    <dl class="keys line-keys">{ for LINE_KEYS.iter().map(keys) }</dl>
                </section>
                <section>
                    <h3>{ say("Legend") }</h3>
                    <ul class="legend">{ (*legend).clone() }</ul>
                    { for NOTES.iter().map(|text| html! { <p key={*text}>{ say(text) }</p> }) }
                </section>
            </div>
        </Modal>
    }
}

fn render_legend_entry(legend: &LegendEntry) -> Html {
    html! {
        <li key={legend.meaning}>
            <svg viewBox="-44 -22 88 44" aria-hidden="true">{ render_shapes(&legend.items) }</svg>
            <span>{ legend.meaning }</span>
        </li>
    }
}
