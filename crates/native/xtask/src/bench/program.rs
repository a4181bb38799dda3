//! The wait for each command of the program, on a usual input and on one ten times as large.

use std::fs;
use std::net::{Ipv4Addr, TcpListener};
use std::path::Path;
use std::process::Command;
use std::time::Instant;

use anyhow::{Context, Result};

use super::Row;
use crate::process::capture_stdout;
use crate::upstream::programs::lab_program;
use crate::workspace::Workspace;

/// Writes the inputs for the size `$N`: a script of puts, its snapshot, a runbook, a recording and a course.
const INPUTS: &str = r#"
seq $((100 * N)) | sed 's/.*/etcdctl put key-& value/' > puts.sh
(cat puts.sh; echo 'etcdctl snapshot save keys.db; lab download keys.db') | "$LAB" sh
(echo '```sh'; cat puts.sh; echo '```') > runbook.md
(echo '```console'; sed 's/.*/$ &\nOK\n/' puts.sh; echo '```') > puts.trycmd
"$LAB" lessons new course
"#;

/// `ready LINE` repeats a line until it succeeds, and then ends the server that was started last.
/// etcdctl would wait for a second after a refused connection.
const FUNCTIONS: &str = r#"
ready() { until "$@"; do kill -0 $! && sleep 0.005; done; kill $!; }
listens() { true 2> /dev/null < /dev/tcp/127.0.0.1/$PORT; }
ctl() { listens && "$LAB" etcdctl --endpoints=127.0.0.1:$PORT "$@"; }
up() { "$LAB" up --no-open --page "$PAGE" --client-port $PORT --port $OTHER_PORT --members 1 & }
"#;

/// A server's time is that until its first answer.
const COMMANDS: [(&str, &str); 23] = [
    ("sh", r#""$LAB" sh < puts.sh"#),
    ("sh, kubeadm", r#""$LAB" sh --scene kubeadm -c "sleep $((60 * N)); kubectl get nodes""#),
    ("trace", r#""$LAB" trace --script puts.sh --until $((60 * N))s"#),
    ("sim", r#""$LAB" sim --seeds 1..$((20 * N)) --for 30s"#),
    ("conform", r#""$LAB" conform puts.trycmd"#),
    (
        "drills check",
        r#"for seed in $(seq $N); do "$LAB" drills check --seed $seed put-value; done"#,
    ),
    ("drills try", r#""$LAB" drills try"#),
    ("drills coverage", r#""$LAB" drills coverage"#),
    ("lessons new", r#""$LAB" lessons new another"#),
    (
        "lessons check",
        r#"for _ in $(seq $N); do "$LAB" lessons check "$LESSONS" --lesson d3; done"#,
    ),
    ("lessons try", r#""$LAB" lessons try v1 "$LESSONS" --step put < puts.sh || true"#),
    ("lessons mistakes", r#""$LAB" lessons mistakes "$LESSONS" --lesson d3 --every $((50 / N))"#),
    ("explore", r#""$LAB" explore --schedules $((100 * N))"#),
    ("puzzles check", r#""$LAB" puzzles check "$LESSONS""#),
    ("runbook", r#""$LAB" runbook runbook.md"#),
    ("inspect", r#""$LAB" inspect keys.db"#),
    ("etcdutl", r#""$LAB" etcdutl snapshot restore keys.db --data-dir data"#),
    (
        "etcd",
        r#"URL=http://127.0.0.1:$PORT
        "$LAB" etcd --data-dir data --listen-client-urls $URL --advertise-client-urls $URL \
            --listen-peer-urls http://127.0.0.1:$OTHER_PORT &
        ready ctl get key-1"#,
    ),
    ("up and etcdctl", r#"up; ready ctl put key "$(seq $((100 * N)))""#),
    ("up and ctl", r#"up; ready "$LAB" ctl --port $OTHER_PORT status"#),
    (
        "serve",
        r#""$LAB" serve --no-open --page "$PAGE" --port $PORT --add-lessons course &
        ready listens"#,
    ),
    ("export", r#""$LAB" export site --page "$PAGE" --add-lessons course"#),
    ("completions and version", r#""$LAB" completions bash; "$LAB" version"#),
];

pub(super) fn measure(workspace: &Workspace, page: &Path) -> Result<Vec<Row>> {
    let program = lab_program(workspace)?;
    let mut rows = Vec::new();
    for (size, mode) in [("1", "the program, usual input"), ("10", "the program, ten times that")] {
        let dir = workspace.scratch_path("bench-program");
        let _ = fs::remove_dir_all(&dir);
        fs::create_dir_all(&dir)?;
        let run = |script: &str| {
            let ports = [free_port()?, free_port()?];
            let mut command = Command::new("bash");
            command.args(["-ec", &format!("{FUNCTIONS}{script}")]).current_dir(&dir);
            command
                .envs([("LAB", &*program), ("PAGE", page)])
                .env("LESSONS", workspace.root.join("lessons"));
            command.envs([("N", size), ("PORT", &ports[0]), ("OTHER_PORT", &ports[1])]);
            capture_stdout(&mut command)
        };

        run(INPUTS)?;
        for (name, script) in COMMANDS {
            let start = Instant::now();
            run(script).context(name)?;
            let value = format!("{} ms", start.elapsed().as_millis());
            rows.push(Row { label: name.into(), value, mode: mode.into() });
        }
    }
    Ok(rows)
}

fn free_port() -> Result<String> {
    Ok(TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?.port().to_string())
}
