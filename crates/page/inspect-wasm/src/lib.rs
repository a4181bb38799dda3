//! `inspect.wasm`: the snapshot explorer's worker, fetched when the first file is opened.
//!
//! `web/inspect-worker.js` gives it synchronous access to one file and passes messages between it
//! and the page. Each file gets a new worker, so cancelling and closing release all memory.

#![deny(clippy::unwrap_used)]

mod object;

use inspect::{Database, Source};
use store_report::snapshot::OpenError;
use store_report::snapshot::messages::{ListedKey, Request, Response};
use wasm_bindgen::prelude::*;

#[cfg(target_arch = "wasm32")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

/// The most keys that the page lists, at about 100 bytes each.
const LISTED_KEYS_MAX: usize = 1_000_000;
/// The number of keys listed if there are more, in which case the index needs the memory.
const TRUNCATED_LISTING_KEYS: usize = 200_000;
/// The keys in one response. The page stays responsive while it adds that many.
const BATCH_KEYS: usize = 10_000;
const BATCH_REVISIONS: usize = 50;

#[wasm_bindgen(js_namespace = etcdlabFile)]
extern "C" {
    /// Returns the browser's error, if there is one. A double holds offsets up to 2^53 exactly.
    fn read(offset: f64, buffer: &mut [u8]) -> Option<String>;
    fn respond(response: &[u8]);
}

fn send(response: &Response) {
    respond(&primitives::encode(response));
}

struct File {
    size: u64,
}

impl Source for File {
    fn size(&self) -> u64 {
        self.size
    }

    fn read(&mut self, offset: u64, buffer: &mut [u8]) -> Result<(), String> {
        read(offset as f64, buffer).map_or(Ok(()), Err)
    }

    fn report_progress(&mut self, percent: u8) {
        send(&Response::Progress { percent });
    }
}

/// An open file.
#[wasm_bindgen]
pub struct Explorer {
    database: Database<File>,
    /// The keys of the current listing that have not been sent yet.
    unsent: std::vec::IntoIter<ListedKey>,
}

#[wasm_bindgen]
impl Explorer {
    /// Reads the file, and responds with progress and then with its summary or a failure.
    pub fn open(size: f64) -> Option<Explorer> {
        let opened = Database::open(File { size: size as u64 });
        let database = opened.map_err(|failure| send(&Response::Failed(failure))).ok()?;
        send(&Response::Opened(Box::new(database.summary().clone())));
        Some(Explorer { database, unsent: Vec::new().into_iter() })
    }

    /// Responds to an encoded [`Request`].
    pub fn handle(&mut self, request: &[u8]) {
        let request = primitives::decode(request).expect("the page of the same build encoded it");
        send(&self.build_response(request).unwrap_or_else(Response::Failed));
    }
}

impl Explorer {
    fn build_response(&mut self, request: Request) -> Result<Response, OpenError> {
        Ok(match request {
            Request::Keys { with_history, from } => {
                if from == 0 {
                    let summary = self.database.summary();
                    let fits = summary.keys + summary.deleted_keys <= LISTED_KEYS_MAX as u64;
                    let limit = if fits { LISTED_KEYS_MAX } else { TRUNCATED_LISTING_KEYS };
                    self.unsent = self.database.list_keys(with_history, limit)?.into_iter();
                }
                let total = from + self.unsent.len() as u32;
                let keys = self.unsent.by_ref().take(BATCH_KEYS).collect();
                Response::Keys { with_history, from, total, keys }
            }
            Request::Revisions { key, before } => {
                let mut revisions = self.database.revisions(&key, before, BATCH_REVISIONS + 1)?;
                let has_more = revisions.len() > BATCH_REVISIONS;
                revisions.truncate(BATCH_REVISIONS);
                Response::Revisions { key, before, revisions, has_more }
            }
            Request::Value(request) => {
                let pair =
                    self.database.value(&request.key, request.revision.unwrap_or(i64::MAX))?;
                let object = pair.map(|pair| object::decode(&request.key, pair, request.reveals));
                Response::Value(request, object.map(Box::new))
            }
        })
    }
}
