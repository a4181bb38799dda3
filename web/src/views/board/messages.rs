//! The list of the messages in flight, each with its moves.

use super::Table;
use crate::browser::language::{current_language, fill, say};
use crate::widgets::extras::{Extra, render_extra};
use board::{Message, MessageAction, Move};
use draw::board::{message_detail, message_title};
use yew::prelude::*;

impl Table<'_> {
    pub(super) fn render_messages(&self) -> Html {
        let messages = &self.board.messages;
        let deliver_all = self.offers.iter().find(|offer| **offer == Move::DeliverAll);
        html! {
            <section class="pane board-messages" aria-label={say("Messages in flight")}>
                <div class="board-head">
                    <h2>{ fill("In flight ({0})", &[&messages.len()]) }</h2>
                    <span>
                        { deliver_all.map(|offer| self.render_offer(offer, true, "borderless")) }
                    </span>
                </div>
                <ol tabindex="0" data-figure="" data-testid="board-messages">
                    { for messages.iter().map(|it| self.render_message(it)) }
                </ol>
                { render_extra(Extra::SmallPrint, html! {
                    <p class="hint">
                        { say("Nothing happens until you choose it. Heartbeats that change nothing are left out.") }
                    </p>
                }) }
            </section>
        }
    }

    fn render_message(&self, message: &Message) -> Html {
        let language = current_language();
        let button = |offer: &Move| {
            let Move::Message { action, message: reference } = offer else { return None };
            let class = if *action == MessageAction::Drop { "danger" } else { "" };
            (*reference == message.reference).then(|| self.render_offer(offer, true, class))
        };
        let title = message_title(message, &language);
        let is_new =
            message.since_move > 0 && message.since_move as usize == self.board.moves.len();
        html! {
            <li key={message.id} class={classes!("board-message", is_new.then_some("new"))}>
                <b>{ title.clone() }</b>
                <p class="hint">{ message_detail(message, &language) }</p>
                <div role="group" aria-label={title}>
                    { for self.offers.iter().filter_map(button) }
                </div>
            </li>
        }
    }
}
