//! The whiteboard's page: the logs, changed by clicks or as text, beside the answers.

use super::answers::{Side, SidePane, count_answers};
use super::grid::{Grid, Place};
use super::{link_to, render_head};
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::link::Link;
use crate::browser::dom::field_value;
use crate::browser::language::{current_language, fill, say};
use crate::browser::storage::Stores;
use crate::widgets::button::button;
use crate::widgets::extras::{Extra, use_extras};
use crate::widgets::link_field::LinkField;
use crate::widgets::menu::render_menu;
use crate::widgets::player::{Button, Command, Player, Position};
use crate::widgets::use_watch;
use board::Sentence;
use board::whiteboard::{Answers, Kind, Log, Logs, Question, TERM_MAX};
use draw::whiteboard::EXAMPLES;
use session_input::MEMBERS_MAX;
use std::rc::Rc;
use yew::prelude::*;

const HIDDEN_KEY: &str = "etcd-lab.whiteboard.hidden";

#[derive(Clone, Debug, PartialEq)]
struct Drawing {
    text: String,
    /// The mistake in the text. The logs are then those from before it.
    error: Option<Sentence>,
    logs: Logs,
    selected: Option<Place>,
}

#[derive(Clone, Debug)]
enum Edit {
    Type(String),
    /// A place after a log's end gets a new entry.
    Select(Place),
    /// Changes the term of the selected entry or member.
    Term(i64),
    Commit(i64),
    ToggleLeader,
    /// Removes the selected member, or the entries from the selected one on.
    Remove,
    AddMember,
}

impl Drawing {
    fn new(text: &str) -> Drawing {
        let mut drawing = Drawing {
            text: String::new(),
            error: None,
            logs: Logs(vec![Log::default(); 3]),
            selected: None,
        };
        drawing.edit(Edit::Type(if text.is_empty() { EXAMPLES[0].1 } else { text }.into()));
        if drawing.error.is_none() {
            drawing.text = drawing.logs.to_labelled_text();
        }
        drawing
    }

    fn edit(&mut self, edit: Edit) {
        let add = |value: u64, by: i64, least: u64| {
            value.saturating_add_signed(by).clamp(least, TERM_MAX)
        };
        let logs = &mut self.logs;
        match (edit, self.selected) {
            (Edit::Type(text), _) => {
                self.error = Logs::parse_with_labels(&text).map(|parsed| *logs = parsed).err();
                self.selected.take_if(|(member, index)| {
                    logs.0.get(*member).is_none_or(|log| log.entries.len() < *index)
                });
                self.text = text;
                return;
            }
            (Edit::Select((member, index)), _) => {
                let Some(own) =
                    logs.0.get(member).map(|log| &log.entries).filter(|own| index <= own.len() + 1)
                else {
                    return;
                };
                if index > own.len() {
                    // Most logs continue like another one.
                    let mut similar = logs.0.iter().filter(|log| log.entries.starts_with(own));
                    let term = similar
                        .find_map(|log| log.entries.get(own.len()))
                        .or(own.last())
                        .map_or(1, |it| *it);
                    logs.0[member].entries.push(term);
                }
                self.selected = Some((member, index));
            }
            (Edit::AddMember, _) if logs.0.len() < MEMBERS_MAX as usize => {
                logs.0.push(Log { label: next_label(logs), ..Log::default() })
            }
            (Edit::Term(by), Some((member, 0))) => {
                logs.0[member].term = Some(add(logs.term(member), by, 0))
            }
            (Edit::Term(by), Some((member, index))) => {
                let term = &mut logs.0[member].entries[index - 1];
                *term = add(*term, by, 1);
            }
            (Edit::Commit(by), Some((member, _))) => {
                let log = &mut logs.0[member];
                log.commit = (add(log.commit as u64, by, 0) as usize).min(log.entries.len());
            }
            (Edit::ToggleLeader, Some((member, _))) => logs.0[member].is_leader ^= true,
            (Edit::Remove, Some((member, 0))) if logs.0.len() > 1 => {
                logs.0.remove(member);
                self.selected = None;
            }
            (Edit::Remove, Some((member, index @ 1..))) => {
                let log = &mut logs.0[member];
                log.entries.truncate(index - 1);
                log.commit = log.commit.min(index - 1);
                self.selected = (index > 1).then_some((member, index - 1));
            }
            _ => return,
        }
        self.text = logs.to_labelled_text();
        self.error = Logs::parse_with_labels(&self.text).map(|parsed| *logs = parsed).err();
    }
}

/// `S4` for a member after `S3`.
fn next_label(logs: &Logs) -> Option<String> {
    let last = logs.0.last()?.label.as_ref()?;
    let stem = last.trim_end_matches(|c: char| c.is_ascii_digit());
    Some(format!("{stem}{}", last[stem.len()..].parse::<u8>().ok()?.checked_add(1)?))
}

impl Reducible for Drawing {
    type Action = Edit;

    fn reduce(self: Rc<Self>, edit: Edit) -> Rc<Self> {
        let mut drawing = Rc::unwrap_or_clone(self);
        drawing.edit(edit);
        drawing.into()
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) page: ActivityHandle,
}

#[component]
pub(super) fn Whiteboard(Props { page }: &Props) -> Html {
    let drawing = use_reducer(|| {
        let encoded = page.session_state().params.logs.replace('+', " ");
        Drawing::new(&js_sys::decode_uri_component(&encoded).map_or(encoded, String::from))
    });
    // The class must not see the answers after a reload either.
    let is_hidden = use_state_eq(|| Stores::of_browser().tab.read(HIDDEN_KEY).is_some());
    use_effect_with(*is_hidden, |is_hidden| match is_hidden {
        true => Stores::of_browser().tab.write(HIDDEN_KEY, "1"),
        false => Stores::of_browser().tab.remove(HIDDEN_KEY),
    });
    let is_asking = use_state_eq(|| false);
    // A presentation has the logs, their tools and one answer.
    let is_alone = use_extras().has(Extra::SelfStudy);
    let side = match (*is_asking, *is_hidden) {
        (true, _) => Side::Questions,
        (_, true) => Side::Hidden,
        _ => Side::Answers,
    };
    let answers = use_memo(drawing.logs.clone(), Answers::new);
    let possibility = use_memo(drawing.logs.clone(), |_| answers.possibility());
    let wanted_answer = use_state_eq(|| 0);
    let answer_count = count_answers(&answers, drawing.selected);
    let presented = (*wanted_answer).min(answer_count - 1);
    let reading = drawing.logs.to_labelled_text();
    let encoded = reading.replace(" / ", "/").replace(' ', ",");
    let watched = drawing.error.is_none().then(|| encoded.clone());
    use_watch(watched, page.clone(), move |encoded, page| {
        if let Some(encoded) = encoded {
            page.send(PageRequest::StoreLogs(encoded.clone()));
        }
    });
    let dispatcher = drawing.dispatcher();
    let edit = Callback::from(move |edit| dispatcher.dispatch(edit));
    let example = |(title, text): (&'static str, &'static str)| {
        html! {
            <button onclick={edit.reform(move |_| Edit::Type(text.into()))}>{ say(title) }</button>
        }
    };
    let examples = EXAMPLES.map(example).into_iter().collect();
    let examples = render_menu("whiteboard-examples", say("Examples"), say("Examples"), examples);
    let shows_answers = !*is_hidden && drawing.error.is_none();
    let is_possible = answers.violations.is_empty();
    let (class, verdict, can_happen) = match possibility.is_possible() {
        Some(true) => ("good", say("This can happen"), "yes"),
        Some(false) => ("bad", say("Impossible"), "no"),
        None => ("warn", say("Cannot tell"), "unknown"),
    };
    let grid = Grid {
        logs: &drawing.logs,
        answers: shows_answers.then_some(&answers),
        drawn: None,
        strikes_lost: false,
        selected: drawing.selected,
        select: Some(edit.reform(Edit::Select)),
    };
    let oninput = edit.reform(|event: InputEvent| Edit::Type(field_value(&event)));
    let id = Question { kind: Kind::Play(None), logs: drawing.logs.clone() }.to_id();
    let error = drawing.error.as_ref().map(|it| current_language().translate(it));
    let link = link_to(&format!("logs={encoded}"));
    let set_side = Callback::from(move |new| {
        if side != Side::Questions && new != Side::Questions {
            is_hidden.set(new == Side::Hidden);
        }
        is_asking.set(new == Side::Questions);
    });
    let step = if side == Side::Answers { 1 + presented } else { 0 };
    let show_step = set_side.reform(move |step: usize| {
        wanted_answer.set(step.saturating_sub(1));
        if step == 0 { Side::Hidden } else { Side::Answers }
    });
    html! {
        <>
            <section
                class="pane whiteboard-main whiteboard-editor"
                aria-label={say("Whiteboard")}
                data-testid="whiteboard"
            >
                { render_head(page, say("Whiteboard"), examples) }
                <div class="whiteboard-body">
                    <div class="whiteboard-title">
                        if is_alone {
                            <p class="headline-text">{ say("Draw any logs, then ask") }</p>
                        }
                        <span
                            class={classes!("chip", class)}
                            hidden={!shows_answers}
                            data-testid="whiteboard-verdict"
                            data-can-happen={shows_answers.then_some(can_happen)}
                        >
                            { verdict }
                        </span>
                    </div>
                    if is_alone {
                        <p class="muted">
                            {
                                say("Each cell is an entry, and its number is the term. Click a cell \
                                    or a member to change it, or type or paste the logs below.")
                            }
                        </p>
                    }
                    { grid.render() }
                    { render_tools(&drawing, &edit) }
                    if is_alone {
                        <textarea
                            rows={drawing.text.lines().count().clamp(2, 5).to_string()}
                            spellcheck="false"
                            autocapitalize="off"
                            translate="no"
                            aria-label={say("The logs as text")}
                            aria-invalid={error.is_some().to_string()}
                            data-testid="whiteboard-text"
                            value={drawing.text.clone()}
                            {oninput}
                        />
                        <p
                            class="whiteboard-reading"
                            hidden={error.is_some() || reading == drawing.text.trim()}
                            data-testid="whiteboard-reading"
                        >
                            { fill("Read as: {0}", &[&reading]) }
                        </p>
                        <p
                            class={if error.is_some() { "bad" } else { "hint" }}
                            role="status"
                            data-testid="whiteboard-error"
                        >
                            {
                                error.clone().unwrap_or_else(|| {
                                    fill(
                                        "A quorum is {0} of {1} members. Slashes separate the logs. A \
                                         log may add leader, term=N and commit=N, and _ is a hole.",
                                        &[&drawing.logs.quorum(), &drawing.logs.0.len()],
                                    )
                                })
                            }
                        </p>
                    }
                </div>
                <div class="whiteboard-foot">
                    if !is_alone {
                        { render_reveal(Position { step: Some(step), count: 1 + answer_count }, &show_step) }
                    }
                    if is_alone {
                        { button("whiteboard-play", say("Play from here")).class("primary")
                            .title(say("Real members start with exactly these logs"))
                            .disabled(!is_possible || error.is_some())
                            .on_click(page.callback(Link::Puzzle(id))) }
                        { button("whiteboard-make", say("Make it a question"))
                            .disabled(error.is_some())
                            .on_click(set_side.reform(|_| Side::Questions)) }
                        if error.is_none() {
                            <LinkField
                                key={link.clone()}
                                label={say("Link to these logs")}
                                link={link.clone()}
                                testid="whiteboard-link"
                                is_primary=false
                            />
                        }
                    }
                </div>
            </section>
            <SidePane
                page={page.clone()}
                answers={error.is_none().then_some(answers)}
                {possibility}
                selected={drawing.selected}
                {side}
                presented={(!is_alone).then_some(presented)}
                {set_side}
            />
        </>
    }
}

/// While presenting, the remote's two keys move through the answers. The first step hides them.
fn render_reveal(position: Position, show_step: &Callback<usize>) -> Html {
    let on_command = show_step.reform(move |command| position.after(command).unwrap_or(0));
    let player = Player::new("whiteboard-reveal", position, on_command);
    let next = say(if position.step == Some(0) { "Show the answers" } else { "Next" });
    let forward = Button { label: next, ..player.button(Command::Next) };
    player.render("whiteboard-reveal", &[player.button(Command::Back), forward].map(Button::render))
}

/// The buttons that change the selected entry or member.
fn render_tools(drawing: &Drawing, edit: &Callback<Edit>) -> Html {
    let stepper = |text: String, testid: &str, action: fn(i64) -> Edit, is_offered: bool| {
        html! {
            <span role="group" aria-label={text.clone()} hidden={!is_offered}>
                { button(format!("{testid}-down"), "\u{2212}").class("square").label(say("Lower"))
                    .on_click(edit.reform(move |_| action(-1))) }
                { text }
                { button(format!("{testid}-up"), "+").class("square").label(say("Raise"))
                    .on_click(edit.reform(move |_| action(1))) }
            </span>
        }
    };
    let logs = &drawing.logs;
    let tools = drawing.selected.map(|(member, index)| {
        let log = &logs.0[member];
        let is_member = index == 0;
        let (title, term, remove) = if is_member {
            (logs.label(member), logs.term(member), say("Remove the member"))
        } else {
            (fill("{0}, entry {1}", &[&logs.label(member), &index]), log.entries[index - 1], say("Delete from here"))
        };
        html! {
            <>
                <b>{ title }</b>
                { stepper(fill("term {0}", &[&term]), "whiteboard-term", Edit::Term, true) }
                { stepper(fill("commit {0}", &[&log.commit]), "whiteboard-commit", Edit::Commit, is_member) }
                { button("whiteboard-leader", say("Leader")).pressed(log.is_leader)
                    .hidden(!is_member).on_click(edit.reform(|_| Edit::ToggleLeader)) }
                { button("whiteboard-remove", remove).hidden(is_member && logs.0.len() <= 1)
                    .on_click(edit.reform(|_| Edit::Remove)) }
            </>
        }
    });
    html! {
        <div class="whiteboard-tools">
            <div>{ tools }</div>
            { button("whiteboard-add", say("Add a member")).hidden(logs.0.len() >= MEMBERS_MAX as usize)
                .on_click(edit.reform(|_| Edit::AddMember)) }
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clicks_and_typing_in_any_order_keep_the_text_and_the_logs_equal() {
        let mut random = primitives::SplitMix64(1);
        let mut drawing = Drawing::new("");
        for _ in 0..20_000 {
            let mut below = |limit: usize| random.below(limit as u64) as usize;
            let member = below(drawing.logs.0.len());
            let index = below(drawing.logs.0[member].entries.len() + 2).min(30);
            let by = below(2) as i64 * 2 - 1;
            let text = ["1 x", "1 _", "S1: 1 / S2: 2", EXAMPLES[below(EXAMPLES.len())].1][below(4)];
            let edits = [
                Edit::Select((member, index)),
                Edit::Term(by),
                Edit::Commit(by),
                Edit::ToggleLeader,
                Edit::Remove,
                Edit::AddMember,
                Edit::Type(text.into()),
            ];
            drawing.edit(edits[below(edits.len())].clone());
            assert_eq!(
                Logs::parse_with_labels(&drawing.text),
                drawing.error.clone().map_or(Ok(drawing.logs.clone()), Err)
            );
        }
    }
}
