//! Follows one cause through its writes: the list of steps, their object, and Back and Next.

use super::RegistryController;
use super::yaml::Yaml;
use crate::page::language::{fill, say};
use crate::registry::Registry;
use crate::widgets::goals::render_code_spans;
use draw::plural;
use draw::registry::follow::{Chain, Step};
use draw::registry::resources::ObjectKey;
use draw::wording::ellipsise;
use gloo::timers::callback::Timeout;
use web_sys::{Element, HtmlSelectElement};
use yew::prelude::*;

/// How long **Play all** shows each step.
const STEP_MS: u32 = 2_800;
const CAUSE_CHARS_MAX: usize = 90;

fn count_writes(count: usize) -> String {
    fill(plural(count as u64, "{0} write", "{0} writes"), &[&count])
}

/// `None` until something has been written that can be followed.
pub(super) fn render_steps(registry: &Registry, panel: &RegistryController) -> Option<Html> {
    let follow = &registry.follow;
    let chain = follow.chain()?;
    let option = |it: &Chain| {
        html! { <option key={it.start_us} value={it.start_us.to_string()} selected={it.start_us == chain.start_us}>{ ellipsise(&it.cause, CAUSE_CHARS_MAX) }</option> }
    };
    let onchange = panel.update_callback(|it, event: Event| {
        it.follow_chain(event.target_unchecked_into::<HtmlSelectElement>().value().parse().ok());
    });
    let item = |(at, step): (usize, &Step)| {
        let is_current = follow.position() == Some(at);
        html! {
            <li class={follow.position().is_some_and(|shown| at > shown).then_some("ahead")}>
                <button aria-current={is_current.then_some("step")} data-testid="follow-step" onclick={panel.update_callback(move |it, _| it.show_step(Some(at)))}>
                    <b>{ at + 1 }</b>
                    <span>{ &step.title }{ for is_current.then(|| html! { <i>{ render_code_spans(&step.detail) }</i> }) }</span>
                    <small hidden={!chain.is_command}>{ count_writes(step.writes.len()) }</small>
                </button>
            </li>
        }
    };
    let title = if chain.is_command {
        fill("One command, {0}", &[&count_writes(chain.write_count())])
    } else {
        chain.cause.clone()
    };
    Some(html! {
        <div class="follow" data-testid="follow">
            <h2>{ title }</h2>
            <select aria-label={say("Cause")} data-testid="follow-cause" {onchange}>{ for follow.chains.iter().rev().map(option) }</select>
            <StepList position={follow.position()}>{ for chain.steps.iter().enumerate().map(item) }</StepList>
            if chain.is_command && follow.step().is_none() {
                <p class="hint">{ say("The counts include Events and updates of the status.") }</p>
            }
            { for follow.step().map(|step| render_object(step, registry)) }
        </div>
    })
}

#[derive(Properties, PartialEq)]
struct ListProps {
    position: Option<usize>,
    children: Html,
}

#[component]
fn StepList(props: &ListProps) -> Html {
    let list = use_node_ref();
    use_effect_with((list.clone(), props.position), |(list, _)| {
        let scroll = |list: Element| {
            let own = list.query_selector("[aria-current]").ok()??.get_bounding_client_rect();
            let pane = list.get_bounding_client_rect();
            let offset = own.top() - pane.top() - (pane.height() - own.height()) / 2.0;
            list.set_scroll_top(list.scroll_top() + offset as i32);
            Some(())
        };
        list.cast().and_then(scroll);
    });
    html! { <ol ref={list}>{ props.children.clone() }</ol> }
}

/// The object that the step is about, as it was written then.
fn render_object(step: &Step, registry: &Registry) -> Html {
    let write = &step.writes[0];
    let versions = registry.versions_of(&write.key, write.revision).cloned().unwrap_or_default();
    let (yaml, previous) = if versions.after.is_empty() {
        (versions.before, String::new())
    } else {
        (versions.after, versions.before)
    };
    html! {
        <div class="follow-object" hidden={yaml.is_empty()}>
            <p><b translate="no">{ ObjectKey::parse(&write.key).name }</b><span class="chip">{ fill("revision {0}", &[&write.revision]) }</span></p>
            <div tabindex="0" role="group" aria-label={say("YAML")} key={write.revision}>
                <Yaml {yaml} {previous} testid="follow-yaml" is_shown=true />
            </div>
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct ControlsProps {
    pub(super) panel: RegistryController,
    pub(super) position: Option<usize>,
    pub(super) steps: usize,
}

#[component]
pub(super) fn Controls(ControlsProps { panel, position, steps }: &ControlsProps) -> Html {
    let is_playing = use_state_eq(|| false);
    let next = position.map_or(0, |at| at + 1);
    let show = panel.update_callback(Registry::show_step);
    use_effect_with((*is_playing, next, *steps), {
        let show = show.clone();
        let is_playing = is_playing.setter();
        move |&(plays, next, steps)| {
            is_playing.set(plays && next < steps);
            let timeout = (plays && next < steps)
                .then(|| Timeout::new(STEP_MS, move || show.emit(Some(next))));
            move || drop(timeout)
        }
    });
    // A disabled button would lose the focus.
    let button = |text, class, testid, is_off: bool, to: Option<usize>, plays: bool| {
        let is_playing = is_playing.setter();
        let onclick = (!is_off).then(|| {
            show.reform(move |_: MouseEvent| {
                is_playing.set(plays);
                to
            })
        });
        html! { <button {class} aria-disabled={is_off.to_string()} data-testid={testid} {onclick}>{ text }</button> }
    };
    let forward = if position.is_some() { say("Next") } else { say("Follow the writes") };
    let play = if *is_playing { say("Pause") } else { say("Play all") };
    let start = position.filter(|_| *is_playing || next < *steps).or(Some(0));
    html! {
        <div class="follow-controls" hidden={*steps == 0} data-following={position.is_some().to_string()}>
            { button(say("Back"), "", "follow-back", next <= 1, next.checked_sub(2), false) }
            { button(forward, "primary", "follow-next", next >= *steps, Some(next), false) }
            { button(play, "", "follow-play", false, start, !*is_playing) }
            { button(say("Back to now"), "", "follow-close", false, None, false) }
        </div>
    }
}
