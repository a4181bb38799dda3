//! Measures a cluster under the load of etcd's Go client, which `load.go` runs.

use std::io::{self, BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use frame::LoadKind;

use crate::real_cluster::cpu_time;
use crate::{Measurement, RealCluster};

const WARM_UP: Duration = Duration::from_secs(1);

/// Also returns the client's own CPU time for one request or event.
///
/// # Errors
/// If the client cannot start, or ends because a request has failed.
pub fn measure_go_client(
    program: &Path,
    cluster: &RealCluster,
    (kind, in_flight): (LoadKind, u32),
    duration: Duration,
) -> io::Result<(Measurement, Duration)> {
    let mut command = Command::new(program);
    command.args([kind.as_str(), &in_flight.to_string(), &cluster.endpoints().join(",")]);
    let mut client = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
    let mut lines = BufReader::new(client.stdout.take().expect("piped")).lines();
    let mut sample_after = |delay| {
        std::thread::sleep(delay);
        writeln!(client.stdin.as_mut().expect("piped"))?;
        let times = (Instant::now(), cluster.cpu_time(), cpu_time(client.id()).unwrap_or_default());
        let line = lines.next().transpose()?.unwrap_or_default();
        match line.split(' ').flat_map(str::parse).collect::<Vec<u32>>()[..] {
            [count, p99_us] => Ok((count.max(1), p99_us, times)),
            _ => Err(io::Error::other("the Go client has ended")),
        }
    };
    // The first answer comes once the watchers exist.
    let [_, first, last] = [Duration::ZERO, WARM_UP, duration].map(&mut sample_after);
    client.wait()?;
    let (.., before) = first?;
    let (count, p99_us, after) = last?;
    let measurement = Measurement {
        per_second: f64::from(count) / (after.0 - before.0).as_secs_f64(),
        p99: Duration::from_micros(p99_us.into()),
        cpu: (after.1 - before.1) / count,
    };
    Ok((measurement, (after.2 - before.2) / count))
}
