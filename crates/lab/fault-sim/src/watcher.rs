//! A client with a stream of watches. They start at past, current or future revisions, some are
//! cancelled, and when the stream breaks they resume on another member.

use lab::Micros;
use prost::Message;
use proto::etcdserverpb::watch_create_request::FilterType;
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{
    WatchCancelRequest, WatchCreateRequest, WatchProgressRequest, WatchRequest, WatchResponse,
};
use proto::{Code, Status, method};

use super::host::{Agent, CallEvent};
use super::ops::{random_key_range, random_revision};
use super::rng::Rng;
use super::shared::{AgentContext, Outcome, Phase, SharedState, User};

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
    watches_all_keys: bool,
    watches: Vec<Watch>,
    stream: Option<u64>,
    wake_us: Option<Micros>,
}

impl Watcher {
    pub(crate) fn new(mut rng: Rng) -> Self {
        let wake_us = Some(rng.in_range(500_000, 3_000_000));
        let user = if rng.roll_percent(60) { User::Root } else { User::Limited };
        Watcher { rng, user, watches_all_keys: false, watches: Vec::new(), stream: None, wake_us }
    }

    pub(crate) fn for_all_keys(rng: Rng) -> Self {
        let create = WatchCreateRequest {
            key: vec![0].into(),
            range_end: vec![0].into(),
            prev_kv: true,
            ..WatchCreateRequest::default()
        };
        let watches = vec![Watch { create, id: None, next_revision: 0 }];
        let user = User::Root;
        Watcher { rng, user, watches_all_keys: true, watches, stream: None, wake_us: Some(300_000) }
    }

    fn random_watch(&mut self, view: &SharedState) -> Watch {
        let rng = &mut self.rng;
        let (key, range_end) = random_key_range(rng, view);
        let start_revision = match rng.below(5) {
            0 | 1 => 0,
            2 => view.revision + rng.below(30) as i64,
            _ => random_revision(rng, view),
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
            progress_notify: rng.roll_percent(30),
            filters,
            prev_kv: rng.roll_percent(50),
            fragment: rng.roll_percent(30),
            watch_id: 0,
        };
        Watch { create, id: None, next_revision: start_revision }
    }

    fn open_stream(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let address = ctx.shared.random_endpoint(&mut self.rng);
        let stream = ctx.open_stream(address, self.user, method::watch::WATCH);
        self.stream = Some(stream);
        if self.watches.is_empty() {
            let watch = self.random_watch(ctx.shared);
            self.watches.push(watch);
        }
        for watch in &mut self.watches {
            watch.id = None;
            send_create_request(stream, watch, ctx);
        }
        self.wake_us = Some(now + self.rng.in_range(500_000, 6_000_000));
    }

    /// Makes a random change to the stream or its watches.
    fn make_random_change(&mut self, now: Micros, stream: u64, ctx: &mut AgentContext<'_>) {
        self.wake_us = Some(now + self.rng.in_range(300_000, 4_000_000));
        let place = self.rng.below(self.watches.len() as u64) as usize;
        match self.rng.below(4) {
            0 => {
                // The client goes to another member.
                ctx.cancel(stream);
                self.open_stream(now, ctx);
            }
            1 if !self.watches_all_keys && self.watches.len() < WATCHES_MAX => {
                let mut watch = self.random_watch(ctx.shared);
                send_create_request(stream, &mut watch, ctx);
                self.watches.push(watch);
            }
            2 if !self.watches_all_keys && !self.watches.is_empty() => {
                if let Some(watch_id) = self.watches[place].id {
                    let cancel = RequestUnion::CancelRequest(WatchCancelRequest { watch_id });
                    ctx.send(stream, &WatchRequest { request_union: Some(cancel) });
                }
            }
            3 if !self.watches_all_keys && self.rng.roll_percent(30) => {
                ctx.cancel(stream);
                self.watches.clear();
                self.open_stream(now, ctx);
            }
            3 => {
                let progress = RequestUnion::ProgressRequest(WatchProgressRequest {});
                ctx.send(stream, &WatchRequest { request_union: Some(progress) });
            }
            _ => {}
        }
    }

    fn schedule_reconnect(&mut self, now: Micros) {
        self.stream = None;
        self.wake_us = Some(now + BACK_OFF_US);
    }

    fn handle_response(
        &mut self,
        now: Micros,
        stream: u64,
        response: WatchResponse,
        ctx: &mut AgentContext<'_>,
    ) {
        let revision = response.header.as_ref().map_or(0, |header| header.revision);
        ctx.shared.revision = ctx.shared.revision.max(revision);
        if response.created {
            return self.handle_created(now, stream, &response, revision, ctx);
        }
        if response.watch_id == WHOLE_STREAM {
            return ctx.shared.count_outcome("watch progress", Outcome::Done);
        }
        let Some(place) = self.watches.iter().position(|w| w.id == Some(response.watch_id)) else {
            return;
        };
        let watch = &mut self.watches[place];
        if response.canceled {
            if response.compact_revision > 0 {
                ctx.shared.count_outcome("watch compacted", Outcome::Done);
                watch.next_revision = response.compact_revision;
                watch.id = None;
                return send_create_request(stream, watch, ctx);
            }
            ctx.shared.count_outcome("watch cancel", Outcome::Done);
            self.watches.remove(place);
            return;
        }
        match response.events.last().and_then(|event| event.kv.as_ref()) {
            Some(_) if response.fragment => {}
            Some(last) => watch.next_revision = last.mod_revision + 1,
            None => watch.next_revision = watch.next_revision.max(revision + 1),
        }
    }

    fn handle_created(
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
            ctx.shared.count_outcome("watch", Outcome::Failed);
            let status = Status::new(Code::Unknown, response.cancel_reason.clone());
            ctx.shared.record_failure("watch", self.user, &status);
            ctx.cancel(stream);
            return self.schedule_reconnect(now);
        }
        ctx.shared.count_outcome("watch", Outcome::Done);
        watch.id = Some(response.watch_id);
        if watch.next_revision == 0 {
            watch.next_revision = revision + 1;
        }
    }
}

fn send_create_request(stream: u64, watch: &mut Watch, ctx: &mut AgentContext<'_>) {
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
        let last = ctx.shared.phase == Phase::Last;
        match self.stream {
            None if last && !self.watches_all_keys => self.wake_us = None,
            None => self.open_stream(now, ctx),
            // A member that never became ready answers nothing, as in etcd. clientv3 uses only the
            // endpoints whose handshake has completed.
            Some(stream) if last && self.watches_all_keys && self.watches[0].id.is_none() => {
                ctx.cancel(stream);
                self.open_stream(now, ctx);
            }
            // The watch on all keys stays open to receive the remaining events.
            Some(_) if last && self.watches_all_keys => self.wake_us = None,
            Some(stream) if last => {
                ctx.cancel(stream);
                self.stream = None;
                self.wake_us = None;
            }
            Some(stream) => self.make_random_change(now, stream, ctx),
        }
    }

    fn handle_event(
        &mut self,
        now: Micros,
        call: u64,
        event: CallEvent,
        ctx: &mut AgentContext<'_>,
    ) {
        if self.stream != Some(call) {
            return;
        }
        match event {
            CallEvent::Message(message) => {
                if let Ok(response) = WatchResponse::decode(message) {
                    self.handle_response(now, call, response, ctx);
                }
            }
            CallEvent::Reply(result) => {
                if let Err(status) = result {
                    ctx.shared.record_failure("watch", self.user, &status);
                }
                self.schedule_reconnect(now);
            }
            CallEvent::Refused | CallEvent::Lost => self.schedule_reconnect(now),
        }
    }

    fn awaited_result(&self, view: &SharedState) -> Option<String> {
        let watch = self.watches.first().filter(|_| self.watches_all_keys)?;
        (watch.next_revision <= view.last_revision).then(|| {
            let next = watch.next_revision;
            format!("a watch of everything waits for revision {next} of {}", view.last_revision)
        })
    }
}
