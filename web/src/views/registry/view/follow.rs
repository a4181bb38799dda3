//! Follows one cause through its writes: the list of steps, their object, and Back and Next.

use super::RegistryController;
use super::yaml::Yaml;
use crate::browser::language::{fill, say};
use crate::views::registry::Registry;
use crate::widgets::player::{Button, Command, Player, use_step_scroller};
use crate::widgets::text::render_code_spans;
use draw::plural;
use draw::registry::follow::{Chain, Step};
use draw::registry::resources::ObjectKey;
use draw::wording::ellipsise;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

const CAUSE_CHARS_MAX: usize = 90;

fn count_writes(count: usize) -> String {
    fill(plural(count as u64, "{0} write", "{0} writes"), &[&count])
}

/// `None` until something has been written that can be followed.
pub(super) fn render_steps(
    registry: &Registry,
    panel: &RegistryController,
    player: &Player,
) -> Option<Html> {
    let follow = &registry.follow;
    let chain = follow.chain()?;
    let option = |it: &Chain| {
        html! {
            <option
                key={it.start_us}
                value={it.start_us.to_string()}
                selected={it.start_us == chain.start_us}
            >
                { ellipsise(&it.cause, CAUSE_CHARS_MAX) }
            </option>
        }
    };
    let onchange = panel.update_callback(|it, event: Event| {
        it.follow_chain(event.target_unchecked_into::<HtmlSelectElement>().value().parse().ok());
    });
    let item = |(at, step): (usize, &Step)| {
        let is_current = follow.position() == Some(at);
        let detail = is_current.then(|| html! { <i>{ render_code_spans(&step.detail) }</i> });
        let content = html! {
            <>
                <span>{ &step.title }{ for detail }</span>
                <small hidden={!chain.is_command}>{ count_writes(step.writes.len()) }</small>
            </>
        };
        player.render_step(at, content)
    };
    let title = if chain.is_command {
        fill("One command, {0}", &[&count_writes(chain.write_count())])
    } else {
        chain.cause.clone()
    };
    Some(html! {
        <div class="follow" data-testid="follow">
            <h2>{ title }</h2>
            <select aria-label={say("Cause")} data-testid="follow-cause" {onchange}>
                { for follow.chains.iter().rev().map(option) }
            </select>
            <StepList position={follow.position()}>
                { for chain.steps.iter().enumerate().map(item) }
            </StepList>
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
    let list = use_step_scroller(props.position);
    html! { <ol class="player-steps" ref={list}>{ props.children.clone() }</ol> }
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
            <p>
                <b translate="no">{ ObjectKey::parse(&write.key).name }</b>
                <span class="chip">{ fill("revision {0}", &[&write.revision]) }</span>
            </p>
            <div tabindex="0" role="group" aria-label={say("YAML")} key={write.revision}>
                <Yaml {yaml} {previous} testid="follow-yaml" is_shown=true />
            </div>
        </div>
    }
}

pub(super) fn render_controls(player: &Player) -> Html {
    let mut buttons = [Command::Back, Command::Next, Command::PlayOrPause, Command::Close]
        .map(|it| player.button(it));
    if player.position.step.is_none() {
        buttons[1].label = say("Follow the writes");
    }
    let class =
        if player.position.count == 0 { "follow-controls empty" } else { "follow-controls" };
    player.render(class, &buttons.map(Button::render))
}
