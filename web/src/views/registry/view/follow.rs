//! Follows one cause through its writes: the list of steps, each write as a diff, and Back and Next.

use super::RegistryController;
use crate::browser::dom::field_value;
use crate::browser::language::{current_language, fill, fill_plural, say};
use crate::views::registry::Registry;
use crate::widgets::extras::{Extra, render_extra, render_tools};
use crate::widgets::player::{Button, Command, Listing, Player, use_step_scroller};
use draw::registry::follow::{Chain, Step};
use draw::registry::writes::{verb, writer_label};
use draw::registry::yaml::{Edit, diff};
use draw::wording::ellipsise;
use web_sys::HtmlSelectElement;
use world_view::kubernetes::{WriteKind, WriteView};
use yew::prelude::*;

const CAUSE_CHARS_MAX: usize = 90;

fn count_writes(count: usize) -> String {
    fill_plural(count as u64, "{0} write", "{0} writes")
}

/// `None` until something has been written that can be followed. Unless the user `is_alone`, only
/// the current step is listed.
pub(super) fn render_steps(
    registry: &Registry,
    panel: &RegistryController,
    player: &Player,
    is_alone: bool,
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
        it.follow_chain(field_value(&event).parse().ok());
    });
    let count =
        |step: &Step| chain.is_command.then(|| count_writes(step.picture.writes.len()).into());
    let listing =
        if is_alone || follow.step().is_none() { Listing::WithDetail } else { Listing::Current };
    let title = if chain.is_command {
        fill("One command, {0}", &[&count_writes(chain.write_count())])
    } else {
        chain.cause.clone()
    };
    Some(html! {
        <div class="follow" data-testid="follow">
            <h2>{ title }</h2>
            { render_tools(&[], html! {
                <select aria-label={say("Cause")} data-testid="follow-cause" {onchange}>
                    { for follow.chains.iter().rev().map(option) }
                </select>
            }) }
            <StepList position={follow.position()}>
                { player.render_steps(&chain.steps, listing, count) }
            </StepList>
            if chain.is_command && follow.step().is_none() && is_alone {
                { render_extra(Extra::Details, html! {
                    <p class="hint">{ say("The counts include Events and updates of the status.") }</p>
                }) }
            }
            <>{ for follow.step().and_then(|step| render_write(step, registry, panel)) }</>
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
    html! { <ol class="player-steps" ref={list} data-figure="">{ props.children.clone() }</ol> }
}

/// One of the step's writes, as a diff.
fn render_write(step: &Step, registry: &Registry, panel: &RegistryController) -> Option<Html> {
    let write = registry.follow.write()?;
    let versions = registry.versions_of(&write.key, write.revision);
    let lines = versions.map(|it| diff(&it.before, &it.after)).unwrap_or_default();
    let line = |(edit, text): &(Edit, &str)| match edit {
        Edit::Kept => html! { <span>{ text }</span> },
        Edit::Removed => html! { <del>{ text }</del> },
        Edit::Added => html! { <mark>{ text }</mark> },
    };
    let option = |it: &WriteView| {
        let label = format!("{} {} {}", it.revision, verb(it.kind), it.key);
        html! { <option selected={it == write}>{ label }</option> }
    };
    let onchange = panel.update_callback(|it, event: Event| {
        it.show_write(event.target_unchecked_into::<HtmlSelectElement>().selected_index() as usize);
    });
    let title = fill(
        primitives::texts(if step.picture.is_restore() {
            "Lost revision {0}"
        } else {
            "Revision {0}"
        }),
        &[&write.revision],
    );
    let is_unknown = write.kind != WriteKind::Create
        && versions.is_some_and(|it| it.before.is_empty() && !it.after.is_empty());
    Some(html! {
        <div class="follow-object" data-figure="" key={step.picture.writes[0].revision}>
            <p>
                <b>{ title }</b>
                <span class="muted">{ writer_label(write, &current_language()) }</span>
            </p>
            { render_extra(Extra::SelfStudy, html! {
                <select translate="no" aria-label={say("Writes")} data-testid="follow-write" {onchange}>
                    { for step.picture.writes.iter().map(option) }
                </select>
            }) }
            <div tabindex="0" role="group" aria-label={say("YAML")}>
                <p class="hint" hidden={!is_unknown}>
                    { say("The earlier version has left the write log, so this is the whole object.") }
                </p>
                <pre class="follow-diff" translate="no" data-testid="follow-yaml">
                    { for lines.iter().map(line) }
                </pre>
            </div>
        </div>
    })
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
