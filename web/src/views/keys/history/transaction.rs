//! The last transaction, above the revisions: its comparisons, and its two branches.

use crate::browser::language::{current_language, fill, say};
use crate::session::handle::SessionHandle;
use crate::session::poll::{Schedule, use_report};
use crate::session::query::AllFacts;
use draw::history::{ComparisonRow, Transaction};
use primitives::texts;
use yew::prelude::*;

type Shown = (Transaction, Vec<ComparisonRow>);

#[hook]
pub(super) fn use_transaction(session: &SessionHandle, epoch: u64) -> Option<Shown> {
    let facts = use_report(session, epoch, Schedule::EVERY_COMMAND, Some(AllFacts));
    let transaction =
        facts.report.filter(|_| facts.is_current).and_then(|it| Transaction::last(&it));
    let keys = use_report(
        session,
        epoch,
        Schedule::EVERY_COMMAND,
        transaction.as_ref().map(Transaction::query),
    );
    let reply = keys.report.filter(|_| keys.is_current)?;
    transaction.map(|it| (it.clone(), it.rows(reply.as_deref(), &current_language())))
}

pub(super) fn render(shown: Option<&Shown>) -> Html {
    let Some((transaction, rows)) = shown else { return html! { <div hidden=true /> } };
    let comparison = |ComparisonRow { text, actual }: &ComparisonRow| {
        let holds = actual.as_ref().map(|it| it.1.to_string());
        html! {
            <li data-testid="transaction-comparison" data-holds={holds}>
                <code translate="no">{ text }</code>
                <b>{ for actual.iter().map(|it| fill("it was {0}", &[&it.0])) }</b>
            </li>
        }
    };
    let titles = texts([["Success: ran", "Success"], ["Failure: ran", "Failure"]]);
    let branch = |at: usize| {
        let has_run = transaction.has_succeeded == (at == 0);
        let operations = &transaction.branches[at];
        html! {
            <div data-testid="transaction-branch" data-ran={has_run.to_string()}>
                <b>{ say(titles[at][usize::from(!has_run)]) }</b>
                <code translate="no">
                    { if operations.is_empty() { "\u{2013}".into() } else { operations.join("\n") } }
                </code>
            </div>
        }
    };
    html! {
        <div
            class="transaction-panel"
            data-testid="transaction"
            data-figure=""
            tabindex="0"
            role="group"
            aria-label={say("Transaction")}
        >
            <div hidden={rows.is_empty()}><b>{ say("Compare") }</b><ul>{ for rows.iter().map(comparison) }</ul></div>
            { branch(0) }
            { branch(1) }
        </div>
    }
}
