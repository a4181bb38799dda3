//! A client with a stream of watches. They start at past, current or future revisions, some are
//! cancelled, and when the stream breaks they resume on another member.

use prost::Message;
use proto::etcdserverpb::watch_create_request::FilterType;
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{
    WatchCancelRequest, WatchCreateRequest, WatchProgressRequest, WatchRequest, WatchResponse,
};
use proto::{Code, Status, method};

use super::host::{Agent, CallEvent};
use super::ops::{old_revision, span};
use super::rng::Rng;
use super::view::{AgentContext, Outcome, Phase, User, View};
use crate::Micros;

const BACK_OFF_US: Micros = 200_000;
const WATCHES_MAX: usize = 4;
/// The watch id of a response addressed to the whole stream.
const WHOLE_STREAM: i64 = -1;

struct Watch {
    create: WatchCreateRequest,
    /// Its id on the stream, once it is created.
    id: Option<i64>,
    /// All events before this revision were received. 0 starts the watch at its creation.
    next_revision: i64,
}

pub(crate) struct Watcher {
    rng: Rng,
    user: User,
    /// It watches all keys, and must have seen everything at the end.
    everything: bool,
    watches: Vec<Watch>,
    stream: Option<u64>,
    wake_us: Option<Micros>,
}

impl Watcher {
    pub(crate) fn new(mut rng: Rng) -> Self {
        let wake_us = Some(rng.within(500_000, 3_000_000));
        let user = if rng.percent(60) { User::Root } else { User::Limited };
        Watcher { rng, user, everything: false, watches: Vec::new(), stream: None, wake_us }
    }

    pub(crate) fn of_everything(rng: Rng) -> Self {
        let create = WatchCreateRequest {
            key: vec![0].into(),
            range_end: vec![0].into(),
            prev_kv: true,
            ..WatchCreateRequest::default()
        };
        let watches = vec![Watch { create, id: None, next_revision: 0 }];
        let user = User::Root;
        Watcher { rng, user, everything: true, watches, stream: None, wake_us: Some(300_000) }
    }

    fn drawn(&mut self, view: &View) -> Watch {
        let rng = &mut self.rng;
        let (key, range_end) = span(rng, view);
        let start_revision = match rng.below(5) {
            0 | 1 => 0,
            2 => view.revision + rng.below(30) as i64,
            _ => old_revision(rng, view),
        };
        let filters = match rng.below(6) {
            0 => vec![FilterType::Noput as i32],
            1 => vec![FilterType::Nodelete as i32],
            _ => Vec::new(),
        };
        let create = WatchCreateRequest {
            key,
            range_end,
            start_revision,
            progress_notify: rng.percent(30),
            filters,
            prev_kv: rng.percent(50),
            fragment: rng.percent(30),
            watch_id: 0,
        };
        Watch { create, id: None, next_revision: start_revision }
    }

    fn open(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let address = ctx.view.some_endpoint(&mut self.rng);
        let stream = ctx.open(address, self.user, method::watch::WATCH);
        self.stream = Some(stream);
        if self.watches.is_empty() {
            let watch = self.drawn(ctx.view);
            self.watches.push(watch);
        }
        for watch in &mut self.watches {
            watch.id = None;
            create(stream, watch, ctx);
        }
        self.wake_us = Some(now + self.rng.within(500_000, 6_000_000));
    }

    /// Makes a random change to the stream or its watches.
    fn change(&mut self, now: Micros, stream: u64, ctx: &mut AgentContext<'_>) {
        self.wake_us = Some(now + self.rng.within(300_000, 4_000_000));
        let place = self.rng.below(self.watches.len() as u64) as usize;
        match self.rng.below(4) {
            0 => {
                // The client goes to another member.
                ctx.cancel(stream);
                self.open(now, ctx);
            }
            1 if !self.everything && self.watches.len() < WATCHES_MAX => {
                let mut watch = self.drawn(ctx.view);
                create(stream, &mut watch, ctx);
                self.watches.push(watch);
            }
            2 if !self.everything && !self.watches.is_empty() => {
                if let Some(watch_id) = self.watches[place].id {
                    let cancel = RequestUnion::CancelRequest(WatchCancelRequest { watch_id });
                    ctx.send(stream, &WatchRequest { request_union: Some(cancel) });
                }
            }
            3 if !self.everything && self.rng.percent(30) => {
                ctx.cancel(stream);
                self.watches.clear();
                self.open(now, ctx);
            }
            3 => {
                let progress = RequestUnion::ProgressRequest(WatchProgressRequest {});
                ctx.send(stream, &WatchRequest { request_union: Some(progress) });
            }
            _ => {}
        }
    }

    fn again(&mut self, now: Micros) {
        self.stream = None;
        self.wake_us = Some(now + BACK_OFF_US);
    }

    fn message(
        &mut self,
        now: Micros,
        stream: u64,
        response: WatchResponse,
        ctx: &mut AgentContext<'_>,
    ) {
        let revision = response.header.as_ref().map_or(0, |header| header.revision);
        ctx.view.revision = ctx.view.revision.max(revision);
        if response.created {
            return self.created(now, stream, &response, revision, ctx);
        }
        if response.watch_id == WHOLE_STREAM {
            return ctx.view.count("watch progress", Outcome::Done);
        }
        let Some(place) = self.watches.iter().position(|w| w.id == Some(response.watch_id)) else {
            return;
        };
        let watch = &mut self.watches[place];
        if response.canceled {
            if response.compact_revision > 0 {
                ctx.view.count("watch compacted", Outcome::Done);
                watch.next_revision = response.compact_revision;
                watch.id = None;
                return create(stream, watch, ctx);
            }
            ctx.view.count("watch cancel", Outcome::Done);
            self.watches.remove(place);
            return;
        }
        match response.events.last().and_then(|event| event.kv.as_ref()) {
            Some(_) if response.fragment => {}
            Some(last) => watch.next_revision = last.mod_revision + 1,
            None => watch.next_revision = watch.next_revision.max(revision + 1),
        }
    }

    fn created(
        &mut self,
        now: Micros,
        stream: u64,
        response: &WatchResponse,
        revision: i64,
        ctx: &mut AgentContext<'_>,
    ) {
        // Watches are created in request order.
        let Some(watch) = self.watches.iter_mut().find(|watch| watch.id.is_none()) else { return };
        if response.canceled {
            ctx.view.count("watch", Outcome::Failed);
            let status = Status::new(Code::Unknown, response.cancel_reason.clone());
            ctx.view.learn_failure("watch", self.user, &status);
            ctx.cancel(stream);
            return self.again(now);
        }
        ctx.view.count("watch", Outcome::Done);
        watch.id = Some(response.watch_id);
        if watch.next_revision == 0 {
            watch.next_revision = revision + 1;
        }
    }
}

fn create(stream: u64, watch: &mut Watch, ctx: &mut AgentContext<'_>) {
    let request =
        WatchCreateRequest { start_revision: watch.next_revision, ..watch.create.clone() };
    let create = RequestUnion::CreateRequest(request);
    ctx.send(stream, &WatchRequest { request_union: Some(create) });
}

impl Agent for Watcher {
    fn next_wake(&self) -> Option<Micros> {
        self.wake_us
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let last = ctx.view.phase == Phase::Last;
        match self.stream {
            None if last && !self.everything => self.wake_us = None,
            None => self.open(now, ctx),
            // The watch on all keys stays open to receive the remaining events.
            Some(_) if last && self.everything => self.wake_us = None,
            Some(stream) if last => {
                ctx.cancel(stream);
                self.stream = None;
                self.wake_us = None;
            }
            Some(stream) => self.change(now, stream, ctx),
        }
    }

    fn hear(&mut self, now: Micros, call: u64, heard: CallEvent, ctx: &mut AgentContext<'_>) {
        if self.stream != Some(call) {
            return;
        }
        match heard {
            CallEvent::Message(message) => {
                if let Ok(response) = WatchResponse::decode(message) {
                    self.message(now, call, response, ctx);
                }
            }
            CallEvent::Reply(result) => {
                if let Err(status) = result {
                    ctx.view.learn_failure("watch", self.user, &status);
                }
                self.again(now);
            }
            CallEvent::Refused | CallEvent::Lost => self.again(now),
        }
    }

    fn missing(&self, view: &View) -> Option<String> {
        let watch = self.watches.first().filter(|_| self.everything)?;
        (watch.next_revision <= view.last_revision).then(|| {
            let next = watch.next_revision;
            format!("a watch of everything waits for revision {next} of {}", view.last_revision)
        })
    }
}
