//! Runs a review step by step, for a caller that owns the sessions.

use std::cell::Cell;
use std::future::poll_fn;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use look_up::review::Review;
use proto::Profile;
use session_input::{SessionInput, SessionOptions};

pub enum Request {
    /// Replace the session by a new one, at the time 0.
    Boot(SessionOptions),
    /// Apply the input, and run up to this time.
    Run { input: Option<SessionInput>, until_ms: u64 },
    /// Answer this encoded query of crate `timeline`.
    Ask(Vec<u8>),
}

#[derive(Default)]
pub struct Reply {
    /// The status and the output of a command that has ended meanwhile.
    pub finished: Option<(i32, String)>,
    pub answer: Vec<u8>,
}

pub enum Progress {
    Needs(Request),
    Done(Review),
}

#[derive(Clone, Default)]
pub(crate) struct Caller(Rc<(Slot<Request>, Slot<Reply>)>);

type Slot<T> = Cell<Option<T>>;

impl Caller {
    pub(crate) async fn ask(&self, request: Request) -> Reply {
        let (asked, reply) = &*self.0;
        asked.set(Some(request));
        reply.take();
        poll_fn(|_| reply.take().map_or(Poll::Pending, Poll::Ready)).await
    }
}

pub struct Reviewer {
    future: Pin<Box<dyn Future<Output = Review>>>,
    caller: Caller,
}

impl Reviewer {
    /// Without a `profile`, the newest release that has all flags of the text runs it. A static pod runs
    /// the release of its image.
    pub fn new(text: &str, profile: Option<Profile>) -> Reviewer {
        let caller = Caller::default();
        Reviewer { future: Box::pin(crate::review(text.into(), profile, caller.clone())), caller }
    }

    /// Takes the reply to the last request, and at first an empty one.
    pub fn resume(&mut self, reply: Reply) -> Progress {
        let (asked, slot) = &*self.caller.0;
        slot.set(Some(reply));
        match self.future.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(review) => Progress::Done(review),
            Poll::Pending => Progress::Needs(asked.take().expect("only a request waits")),
        }
    }
}
