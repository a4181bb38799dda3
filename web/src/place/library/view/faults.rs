//! **Break my cluster**, and the map of the faults that the learner has found. Its code is in `inside.wasm`.

use super::{LearnerProps, render_row};
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::learner::progress::StepOutcome;
use crate::activity::lesson::case::choice::Wish;
use crate::activity::workbench::library::{self, downloaded};
use crate::browser::language::{current_code, fill, say};
use crate::widgets::button::button;
use crate::widgets::menu::render_menu;
use crate::widgets::on_demand::{split_point, use_on_demand};
use practice::faults::{Family, Faults, Request};
use yew::platform::spawn_local;
use yew::prelude::*;

type Code = (fn(&LearnerProps) -> Html, fn(Wish, &ActivityHandle));

split_point! {
    fn load_fault_map() -> Code { (render_map, Wish::open) }
}

fn render_map(LearnerProps { page, library, learner }: &LearnerProps) -> Html {
    html! { <Map page={page.clone()} library={library.clone()} learner={learner.clone()} /> }
}

/// Opens the learner's next fault, on this set-up if one is given.
pub(super) fn break_cluster(
    page: &ActivityHandle,
    setup: Option<&'static str>,
) -> Callback<MouseEvent> {
    page.on_click(move |page| {
        let page = page.clone();
        let wish = Wish { setup: setup.map(Into::into), ..Wish::default() };
        spawn_local(async move { load_fault_map().await.1(wish, &page) });
    })
}

#[component]
pub(super) fn FaultMap(props: &LearnerProps) -> Html {
    let code = use_on_demand(true, load_fault_map());
    html! { <div class="fault-map">{ code.map(|it| it.0(props)) }</div> }
}

#[component]
fn Map(props: &LearnerProps) -> Html {
    let page = &props.page;
    use_effect_with(page.clone(), |page| page.send(PageRequest::Load(library::FAULTS)));
    let wish = use_state(Wish::default);
    let none = Faults::default();
    let faults = downloaded(&props.library.faults).unwrap_or(&none);

    let language = current_code();
    let setups = faults
        .setups
        .iter()
        .map(|it| (Some(it.id.clone()), it.title.get(&language).to_string().into()));
    let setups = [(None, say("Any set-up"))]
        .into_iter()
        .chain(setups)
        .map(|(setup, label)| (Wish { setup, ..(*wish).clone() }, label));
    let levels = [(false, say("One fault")), (true, say("Two faults"))];
    let levels = levels.map(|(is_hard, label)| (Wish { is_hard, ..(*wish).clone() }, label));
    let menu = |testid, title, choices: Vec<(Wish, AttrValue)>| {
        let chosen = choices.iter().find(|it| it.0 == *wish).map(|it| it.1.clone());
        let items = choices.into_iter().enumerate().map(|(at, (choice, label))| {
            let is_hard = |it: &practice::faults::Kind| {
                choice.setup.as_ref() == Some(&it.setup) && faults.can_draw(Request::TwoFaults, it)
            };
            let is_possible =
                !choice.is_hard || choice.setup.is_none() || faults.kinds.iter().any(is_hard);
            let item = button(format!("{testid}-{at}"), label)
                .pressed(choice == *wish)
                .disabled(!is_possible);
            let wish = wish.setter();
            item.on_click(Callback::from(move |_| wish.set(choice.clone())))
        });
        render_menu(testid, chosen.unwrap_or_default(), title, items.collect())
    };
    let open = |wish: Wish| page.on_click(move |page| wish.clone().open(page));
    html! {
        <>
            <div class="library-head">
                <div>
                    <h2 data-testid="library-title">{ say("Something is wrong with your cluster") }</h2>
                    <p>{ say("You get the symptom, and find the cause. About five minutes.") }</p>
                </div>
                <div>
                    { menu("fault-setup", say("Set-up"), setups.collect()) }
                    { menu("fault-level", say("Level"), levels.into()) }
                    { button("break-cluster", say("Break my cluster")).class("primary")
                        .on_click(open((*wish).clone())) }
                </div>
            </div>
            { render_row(
                "of-families",
                say("Faults that you have found unaided").into(),
                say("along the way of a request. Choose a family to practise it.").into(),
                render_families(props, faults, &wish, &open),
            ) }
        </>
    }
}

fn render_families(
    props: &LearnerProps,
    faults: &Faults,
    wish: &Wish,
    open: &dyn Fn(Wish) -> Callback<MouseEvent>,
) -> Html {
    let outcomes = |family: Family| {
        let kinds = faults.kinds.iter().filter(|it| {
            it.family == family && wish.setup.as_ref().is_none_or(|id| *id == it.setup)
        });
        Vec::from_iter(kinds.map(|it| (it, props.learner.progress.fault_outcome(&it.id))))
    };
    let count_found =
        |family| outcomes(family).iter().filter(|it| it.1 == Some(StepOutcome::Unaided)).count();
    let open_families = Family::ALL.into_iter().filter(|it| count_found(*it) < outcomes(*it).len());
    let weakest = open_families.min_by_key(|it| count_found(*it));

    let language = current_code();
    let card = |family: Family| {
        let kinds = outcomes(family);
        let marks = [
            Some(StepOutcome::Unaided),
            Some(StepOutcome::Helped),
            Some(StepOutcome::Skipped),
            None,
        ]
        .into_iter()
        .flat_map(|outcome| {
            kinds.iter().filter(move |it| it.1 == outcome).map(|(kind, outcome)| {
                let class =
                    outcome.map(|it| if it == StepOutcome::Unaided { "found" } else { "seen" });
                let title = outcome.map(|_| kind.title.get(&language).to_string());
                html! { <i {class} {title} /> }
            })
        });
        html! {
            <li key={family.id()}>
                <button
                    class={classes!("card", (weakest == Some(family)).then_some("next"))}
                    disabled={kinds.is_empty()}
                    data-testid={format!("fault-family-{}", family.id())}
                    onclick={open(Wish { family: Some(family), ..wish.clone() })}
                >
                    <span class="card-title"><b>{ say(family.title()) }</b></span>
                    <span class="card-summary">{ say(family.subjects()) }</span>
                    <span class="fault-marks" aria-hidden="true">{ for marks }</span>
                    <span>{ fill("{0} of {1} found", &[&count_found(family), &kinds.len()]) }</span>
                </button>
            </li>
        }
    };
    Family::ALL.into_iter().map(card).collect()
}
