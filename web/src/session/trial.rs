//! Runs a view's trial on a copy of the shown session.

use super::handle::SessionHandle;
use crate::widgets::use_watch;
use frame::ToLab;
use host_query::Trial;
use std::rc::Rc;
use yew::prelude::*;

/// The trial's encoded report, once that is there. Another trial or `version` cancels it and starts
/// afresh, and so does the end of the view.
#[hook]
pub(crate) fn use_trial(
    session: &SessionHandle,
    version: [u64; 3],
    trial: Option<Trial>,
) -> Option<Rc<Vec<u8>>> {
    let key = (version, trial);
    let answer = use_state(|| None);
    use_watch(key.clone(), (session.clone(), answer.setter()), |key, (session, answer)| {
        let key = key.clone();
        let call = key.1.clone().map(|trial| {
            session.connection().ask(trial, move |it| answer.set(Some((key, Rc::new(it)))))
        });
        move || {
            call.into_iter()
                .for_each(|call| session.connection().send(&ToLab::CancelTrial { call }))
        }
    });
    answer.as_ref().filter(|it| it.0 == key).map(|it| Rc::clone(&it.1))
}
