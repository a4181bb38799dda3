//! `runbook.wasm`: crate `runbook` for `web/embedded.js`, with JSON in both directions. Only the
//! frame that `embed.js` creates fetches it.

#![deny(clippy::unwrap_used)]

use wasm_bindgen::prelude::*;

#[wasm_bindgen]
pub struct Runner(runbook::Runner);

#[wasm_bindgen]
impl Runner {
    /// Takes [`runbook::Options`].
    pub fn create(options: &str) -> Result<Runner, JsError> {
        let runner = runbook::Runner::new(serde_json::from_str(options)?);
        runner.map(Runner).map_err(|error| JsError::new(&error.to_string()))
    }

    /// The [`runbook::Machine`]s that the session must have.
    pub fn machines(&self) -> Result<String, JsError> {
        Ok(serde_json::to_string(&self.0.machines())?)
    }

    /// Takes a [`runbook::Input`] and returns a list of [`runbook::Effect`]s.
    pub fn step(&mut self, input: &str) -> Result<String, JsError> {
        Ok(serde_json::to_string(&self.0.step(serde_json::from_str(input)?))?)
    }
}
