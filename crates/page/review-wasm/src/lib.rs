//! `review.wasm`: crate `review`, with its requests as messages to a conductor.
//!
//! `web/reviewer.js` starts the conductors and carries the messages.

#![deny(clippy::unwrap_used)]

use frame::session::{Event, Seek};
use frame::{FromLab, ToLab};
use review::{Progress, Reply, Request, Reviewer};
use session_input::Action;
use wasm_bindgen::prelude::*;

#[cfg(target_arch = "wasm32")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

/// The call whose answer ends a request. Inputs have the other.
const REQUEST: u64 = 1;
const INPUT: u64 = 2;

#[wasm_bindgen(js_namespace = etcdlabReview)]
extern "C" {
    fn restart();
    fn send(message: &[u8]);
    fn finish(review: &[u8]);
}

#[wasm_bindgen]
pub struct Run {
    reviewer: Reviewer,
    reply: Reply,
}

#[wasm_bindgen]
impl Run {
    /// `profile` is empty for the release that fits the text.
    pub fn start(text: &str, profile: &str) -> Run {
        let reviewer = Reviewer::new(text, proto::Profile::parse(profile));
        let mut run = Run { reviewer, reply: Reply::default() };
        run.resume();
        run
    }

    /// Takes an encoded [`FromLab`].
    ///
    /// # Errors
    /// The conductor cannot go on.
    pub fn receive(&mut self, message: &[u8]) -> Result<(), JsError> {
        match primitives::decode(message).map_err(|it| JsError::new(&it))? {
            FromLab::Done { code, output, .. } => self.reply.finished = Some((code, output)),
            FromLab::Timeline { answer, .. } => {
                self.reply.answer = answer;
                self.resume();
            }
            FromLab::Acted { call: REQUEST, .. } | FromLab::Ready => self.resume(),
            FromLab::Fatal(text) => return Err(JsError::new(&text)),
            FromLab::Session(Event::Trapped { text }) => {
                return Err(JsError::new(&text.unwrap_or_default()));
            }
            _ => {}
        }
        Ok(())
    }

    fn resume(&mut self) {
        let message = match self.reviewer.resume(std::mem::take(&mut self.reply)) {
            Progress::Done(review) => return finish(&primitives::encode(&review)),
            Progress::Needs(Request::Boot(options)) => {
                restart();
                // Unlike a start, a seek leaves time standing.
                ToLab::Resume { options, workers: false, seek: Box::<Seek>::default() }
            }
            Progress::Needs(Request::Run { input, until_ms }) => {
                if let Some(input) = input {
                    send(&primitives::encode(&ToLab::Input { call: INPUT, input }));
                }
                ToLab::Act { call: REQUEST, action: Action::Run { until_ms } }
            }
            Progress::Needs(Request::Ask(question)) => ToLab::Timeline { call: REQUEST, question },
        };
        send(&primitives::encode(&message));
    }
}
