//! Keep-alive pings, which detect a server that has stopped answering.

use std::future::pending;
use std::mem::replace;
use std::pin::pin;
use std::time::Duration;

use h2::{Ping, PingPong};
use tokio::time::{sleep, timeout};

use super::Shared;

/// Resolves when the server has sent nothing since a ping, for the whole timeout.
pub(super) async fn wait_for_ping_timeout(shared: &Shared, pings: Option<PingPong>) {
    let Some((settings, mut pings)) = shared.settings.keep_alive.zip(pings) else {
        return pending().await;
    };
    let [time, limit] = [settings.time_us, settings.timeout_us].map(Duration::from_micros);
    loop {
        let mut last_read = shared.link.last_read.get();
        let silence = last_read.map_or(time, |at| at.elapsed());
        if silence < time {
            sleep(time - silence).await;
        } else if shared.open_calls.get() == 0 {
            // etcd closes a connection that pings without a call.
            shared.call_opened.notified().await;
        } else {
            let mut pong = pin!(pings.ping(Ping::opaque()));
            // Any data shows that the server is alive, even if the answer is queued behind it.
            while timeout(limit, &mut pong).await.is_err() {
                if replace(&mut last_read, shared.link.last_read.get()) == last_read {
                    return;
                }
            }
            // A ping fails at once on a connection that is closing.
            sleep(time).await;
        }
    }
}
