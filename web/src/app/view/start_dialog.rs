//! The cluster menu: this cluster's seed and checks, and starting a new cluster or a scene.

use super::header::format_check_summary;
use crate::activity::workbench::library::Library;
use crate::app::controller::handle::ControllerHandle;
use crate::app::controller::new_cluster::{start_from_query, start_scene};
use crate::browser::dom::get_property;
use crate::browser::language::{fill, say};
use crate::place::library::view::cards::scene_text;
use crate::session::params::ZONE_COUNTS;
use crate::widgets::button::button;
use crate::widgets::modal::Modal;
use crate::widgets::text::render_facts_list;
use lesson_data::Scene;
use primitives::texts;
use session_input::{MEMBERS_MAX, PROFILES, SessionOptions};
use std::rc::Rc;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use world_view::Frame;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) open: bool,
    pub(crate) frame: Rc<Frame>,
    pub(crate) options: SessionOptions,
    pub(crate) library: Rc<Library>,
}

#[component]
pub(crate) fn StartDialog(props: &Props) -> Html {
    let [members, profile, seed, v2, paper, zones] = &*use_memo((), |()| <[NodeRef; 6]>::default());
    // The switch depends on the chosen release.
    let redraw = use_force_update();
    let release =
        profile.cast::<HtmlSelectElement>().map_or(props.options.profile.clone(), |it| it.value());
    let body = if props.open {
        let begin = {
            let [members, profile, seed, v2, paper, zones] =
                [members, profile, seed, v2, paper, zones].map(NodeRef::clone);
            props.controller.on_click(move |controller| {
                let [members, profile, seed, zones] = [&members, &profile, &seed, &zones].map(value_of);
                let v2 = v2.cast::<HtmlInputElement>().filter(|it| !it.disabled());
                let v2 = u8::from(v2.is_some_and(|it| it.checked()));
                let is_paper = paper.cast::<HtmlInputElement>().is_some_and(|it| it.checked());
                let raft = if is_paper { "paper" } else { "etcd" };
                start_from_query(
                    controller,
                    &format!("members={members}&profile={profile}&seed={seed}&v2={v2}&raft={raft}&zones={zones}"),
                );
            })
        };
        let counts: Vec<String> = (1..=MEMBERS_MAX).map(|count| count.to_string()).collect();
        let counts: Vec<&str> = counts.iter().map(String::as_str).collect();
        let chosen = paper.cast::<HtmlInputElement>().map(|it| it.checked());
        let is_paper = chosen.unwrap_or(props.controller.state().session.params.is_paper);
        // Yew writes `value` into the field with every render, so it must be the typed text.
        let seed_text = seed
            .cast::<HtmlInputElement>()
            .map_or(props.options.seed.to_string(), |field| field.value());
        html! {
            <>
                { render_plain_choices(&props.controller) }
                <div>{ render_scenes(props) }</div>
                <h3>{ say("Your own settings") }</h3>
                <div class="title-row door" onchange={move |_| redraw.force_update()}>
                    { render_select(
                        say("Members"),
                        "door-members",
                        members,
                        &counts,
                        &props.options.members.to_string(),
                    ) }
                    { render_select(
                        say("Zones"),
                        "door-zones",
                        zones,
                        &ZONE_COUNTS,
                        &props.controller.state().session.params.zones.to_string(),
                    ) }
                    { render_select("etcd".into(), "door-profile", profile, &PROFILES, &props.options.profile) }
                    { render_v2_switch(v2, &release, props.options.v2) }
                    <label title={say("No pre-vote and no check of the quorum, so no vote request is ignored")}>
                        <input ref={paper} type="checkbox" data-testid="door-paper" checked={is_paper} />
                        { " " }
                        { say("Raft as in the paper") }
                    </label>
                    <label title={say("The same seed and the same actions give the same run")}>
                        { say("Seed") }
                        { " " }
                        <input
                            ref={seed}
                            inputmode="numeric"
                            value={seed_text}
                            data-testid="door-seed"
                        />
                    </label>
                    { button("new-cluster", say("Start")).class("primary").on_click(begin) }
                </div>
                <h3>{ say("The present cluster") }</h3>
                { render_status(props) }
            </>
        }
    } else {
        Html::default()
    };
    html! {
        <Modal
            class="start-dialog"
            on_close={props.controller.close_dialog_callback()}
            open={props.open}
            title={say("New cluster")}
        >
            { body }
        </Modal>
    }
}

fn value_of(field: &NodeRef) -> String {
    field.get().and_then(|it| get_property(&it, "value").as_string()).unwrap_or_default()
}

fn render_status(props: &Props) -> Html {
    // The event count is not one of the facts that cause a render, so read the current one.
    let frame = Rc::clone(&props.controller.state().session.frame);
    let first_leader = match frame.first_leader_us {
        Some(at_us) => draw::wording::format_duration(at_us),
        None => fill("no leader yet", &[]),
    };
    let facts = texts([
        ("etcd release", frame.profile.clone()),
        ("Seed", frame.seed.to_string()),
        ("First leader after", first_leader),
        ("Safety checks", format_check_summary(&frame)),
    ]);
    html! {
        <div title={frame.checkers.join(", ")} data-testid="cluster-status">
            { render_facts_list(&facts) }
        </div>
    }
}

fn render_v2_switch(node: &NodeRef, release: &str, is_on_now: bool) -> Html {
    let chosen = node.cast::<HtmlInputElement>().filter(|it| !it.disabled()).map(|it| it.checked());
    let (fixed, title) = match release {
        "3.3" => (Some(true), say("etcd 3.3 always serves the v2 API")),
        "3.4" | "3.5" => (None, say("v2 API")),
        _ => (Some(false), say("etcd 3.6 removed the v2 API")),
    };
    let checked = fixed.or(chosen).unwrap_or(is_on_now);
    html! {
        <label>
            <input ref={node} type="checkbox" data-testid="door-v2" {checked} disabled={fixed.is_some()} />
            { " " }
            { title }
        </label>
    }
}

fn render_select(
    label: AttrValue,
    id: &'static str,
    list: &NodeRef,
    all: &[&str],
    present: &str,
) -> Html {
    let option = |text: &&str| {
        let text = text.to_string();
        html! {
            <option key={text.clone()} value={text.clone()} selected={text == present}>
                { text }
            </option>
        }
    };
    html! {
        <label>
            { label }
            { " " }
            <select ref={list} data-testid={id}>{ for all.iter().map(option) }</select>
        </label>
    }
}

fn render_scenes(props: &Props) -> Html {
    let scenes = match &props.library.index {
        Some(Ok(index)) => &index.scenes,
        Some(Err(text)) => return html! { <p class="bad" role="alert">{ text }</p> },
        _ => return Html::default(),
    };
    let choice = |scene: &Scene| {
        let text = scene_text(scene).cloned().unwrap_or_default();
        let chosen = scene.clone();
        let onclick = props.controller.on_click(move |it| start_scene(it, &chosen));
        html! {
            <li key={scene.name.clone()}>
                <button lang={text.language} data-testid={format!("scene-{}", scene.name)} {onclick}>
                    { text.title }
                </button>
            </li>
        }
    };
    let group = |(at, title): (usize, &'static str)| {
        let choices = Vec::from_iter(scenes.iter().filter(|it| scene_group(it) == at).map(choice));
        (!choices.is_empty()).then(|| render_group(say(title), choices.into_iter().collect()))
    };
    SCENE_GROUPS.into_iter().enumerate().filter_map(group).collect()
}

/// The titles of the groups of scenes, indexed by [`scene_group`].
const SCENE_GROUPS: [&str; 3] = texts(["Raft", "Machines", "Kubernetes"]);

fn scene_group(scene: &Scene) -> usize {
    match &scene.options {
        options if options.kubernetes => 2,
        options => usize::from(!options.machines.is_empty()),
    }
}

fn render_group(title: AttrValue, choices: Html) -> Html {
    html! { <div class="scene-group"><h3>{ title }</h3><ul class="scenes">{ choices }</ul></div> }
}

/// A plain cluster, and one of the last release that serves both APIs.
fn render_plain_choices(controller: &ControllerHandle) -> Html {
    let choice = |testid: &'static str, title: AttrValue, query: &'static str| {
        let onclick = controller.on_click(move |it| start_from_query(it, query));
        html! { <li>{ button(testid, title).on_click(onclick) }</li> }
    };
    let choices = [
        choice("door-plain", say("Three members"), ""),
        choice("door-v2-and-v3", say("v2 and v3"), "profile=3.5&v2=1"),
    ];
    render_group("etcdctl".into(), choices.into_iter().collect())
}
