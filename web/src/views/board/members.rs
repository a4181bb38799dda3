//! The board's rows: each member with its log and its moves, and the clients' requests.

use super::Table;
use crate::browser::language::{current_language, fill, say};
use crate::widgets::button::{button, plain_button};
use crate::widgets::extras::{Extra, render_extra};
use crate::widgets::log_grid::{Extent, LogGridView};
use crate::widgets::menu::render_menu;
use board::{BoardMember, GroupAction, MemberAction, Move, Request};
use draw::board::{
    button_label, columns, describe_offer, member_facts, member_role, move_label, request_state,
};
use primitives::Role;
use yew::prelude::*;

/// A row with more moves keeps the rare ones in a menu.
const BUTTONS_MAX: usize = 5;

type Draft = UseStateHandle<Option<Move>>;

impl Table<'_> {
    /// The logs alone. On a phone they stay in view, in place of those in the members' rows.
    pub(super) fn render_strip(&self) -> Html {
        html! {
            <div class="board-strip" data-testid="board-strip">
                <LogGridView grid={self.grid.clone()} />
            </div>
        }
    }

    /// A member's cells, or else the indexes.
    fn render_cells(&self, row: Option<usize>) -> Html {
        html! { <LogGridView grid={self.grid.clone()} extent={Extent::Band(row)} /> }
    }

    pub(super) fn render_members(&self, draft: &Draft) -> Html {
        html! {
            <div class={classes!("board-members", self.is_dense.then_some("dense"))}>
                <div class="board-indexes" aria-hidden="true">
                    <div class="board-log"><span />{ self.render_cells(None) }</div>
                </div>
                <ul>{ for self.board.members.iter().map(|it| self.render_member(it, draft)) }</ul>
                { render_extra(Extra::SmallPrint, html! {
                    <p class="hint">
                        {
                            say("A cell shows its term. It is solid once the member knows that the entry is \
                                committed, and dotted while it is not on disk. Each new leader appends \
                                an empty entry.")
                        }
                        { " " }
                        { (*columns(self.board).start() > 1).then(|| say("Earlier indexes are the same everywhere.")) }
                    </p>
                }) }
            </div>
        }
    }

    fn render_member(&self, member: &BoardMember, draft: &Draft) -> Html {
        let language = current_language();
        let name = member.name.as_str();
        let offers: Vec<&Move> =
            self.offers.iter().filter(|it| it.member() == Some(name)).collect();
        let mut main = offers.clone();
        primitives::sort_by(&mut main, |one, other| rank(one, member).cmp(&rank(other, member)));
        main.truncate(2);

        let is_rare = |offer: &&Move| match offer {
            _ if self.is_dense => !main.contains(offer),
            _ if offers.len() <= BUTTONS_MAX => false,
            Move::Member { action: MemberAction::Flush, .. } | Move::Remove { .. } => true,
            Move::Member { action: MemberAction::Restart, .. } => member.is_up,
            Move::Put { .. } | Move::Get { .. } => member.role != Role::Leader,
            _ => false,
        };
        let (rare, common): (Vec<&Move>, Vec<&Move>) = offers.iter().copied().partition(is_rare);
        let button = |offer: &Move| match offer {
            Move::Group { .. } => self.render_group_button(offer, draft),
            _ => self.render_offer(offer, member.is_up, ""),
        };
        let menu = (!rare.is_empty()).then(|| {
            let items = rare.into_iter().map(button).collect();
            render_menu("board-more", say("More"), say("More options"), items)
        });
        let picker = draft.as_ref().and_then(|chosen| {
            let offer = offers.iter().find(|offer| is_same_group_move(offer, chosen))?;
            self.render_peer_picker(offer, chosen, draft)
        });
        html! {
            <li
                key={name}
                class="board-member"
                tabindex="-1"
                data-member={name.to_owned()}
                data-role={role_name(member)}
            >
                <div class="board-log" data-figure="">
                    <b class="board-name" translate="no">{ name }</b>
                    <p class="board-state">
                        <span>{ member_role(member, &language) }</span>
                        <span class="hint">
                            { member_facts(self.board, member, &language).join(" \u{b7} ") }
                        </span>
                    </p>
                    { self.render_cells(self.board.members.iter().position(|it| it.name == name)) }
                </div>
                <div
                    class="board-offers"
                    role="group"
                    aria-label={fill("Actions on {0}", &[&name])}
                >
                    <div>{ for common.into_iter().map(button) }</div>
                    <div>{ menu }</div>
                </div>
                <div class="board-picker">{ picker }</div>
            </li>
        }
    }

    /// Opens the choice of peers, with none chosen yet unless there is only one.
    fn render_group_button(&self, offer: &Move, draft: &Draft) -> Html {
        let language = current_language();
        let is_open = draft.as_ref().is_some_and(|chosen| is_same_group_move(offer, chosen));
        let first = match offer {
            Move::Group { peers, .. } if peers.len() == 1 => offer.clone(),
            _ => with_peers(offer, Vec::new()),
        };
        let draft = draft.setter();
        let next = (!is_open).then_some(first);
        plain_button(button_label(offer, true, &language))
            .key(offer.verb())
            .with("aria-expanded", is_open.to_string())
            .with("data-group", offer.verb())
            .on_click(move |_| draft.set(next.clone()))
    }

    fn render_peer_picker(&self, offer: &Move, chosen: &Move, draft: &Draft) -> Option<Html> {
        let (Move::Group { peers: all, .. }, Move::Group { peers, .. }) = (offer, chosen) else {
            return None;
        };
        let toggle = |peer: &String| {
            let toggled = all.iter().filter(|it| peers.contains(it) != (*it == peer));
            let draft = draft.setter();
            let next = with_peers(offer, toggled.cloned().collect());
            html! {
                <label key={peer.clone()} translate="no">
                    <input
                        type="checkbox"
                        checked={peers.contains(peer)}
                        data-peer={peer.clone()}
                        onchange={move |_| draft.set(Some(next.clone()))}
                    />
                    { peer }
                </label>
            }
        };
        let played = chosen.clone();
        Some(html! {
            <div>
                <span>{ describe_offer(offer, &current_language()) }</span>
                <span>{ for all.iter().map(toggle) }</span>
                { button("board-play", say("Play the move")).class("primary")
                    .disabled(peers.is_empty())
                    .on_click(self.play.reform(move |_| played.clone())) }
            </div>
        })
    }

    pub(super) fn render_requests(&self) -> Html {
        let language = current_language();
        let row = |(number, request): (u32, &Request)| {
            let (state, class) = request_state(request, &language);
            let give_up = self.offers.iter().find(|it| **it == Move::GiveUp { request: number });
            html! {
                <li
                    key={number}
                    data-request={number.to_string()}
                    data-state={request.state.name()}
                >
                    <span class="muted">{ fill("Request {0}", &[&number]) }</span>
                    <span>{ move_label(&request.sent, true, &language) }</span>
                    <span class={classes!("chip", class)}>{ state }</span>
                    <span>{ give_up.map(|offer| self.render_offer(offer, true, "")) }</span>
                </li>
            }
        };
        html! {
            <ol class="board-requests" data-figure="" aria-label={say("Client requests")}>
                { for (1..).zip(&self.board.requests).map(row) }
            </ol>
        }
    }
}

fn role_name(member: &BoardMember) -> &'static str {
    match member.role {
        _ if !member.is_up => "down",
        Role::Leader => "leader",
        Role::Candidate | Role::PreCandidate => "candidate",
        Role::Follower | Role::Learner => "follower",
    }
}

/// The moves that a member most likely needs next come first.
fn rank(offer: &Move, member: &BoardMember) -> u8 {
    match offer {
        Move::Group { action: GroupAction::Elect | GroupAction::Exchange, .. } => 0,
        Move::Put { .. } | Move::Member { action: MemberAction::Heartbeat, .. }
            if member.role == Role::Leader =>
        {
            1
        }
        Move::Member { action: MemberAction::Crash, .. } => 2,
        _ => 3,
    }
}

fn is_same_group_move(one: &Move, other: &Move) -> bool {
    (one.verb(), one.member()) == (other.verb(), other.member())
}

fn with_peers(offer: &Move, peers: Vec<String>) -> Move {
    match offer.clone() {
        Move::Group { action, member, .. } => Move::Group { action, member, peers },
        other => other,
    }
}
