//! Runs the lab's benchmark loads against a real three-member etcd on loopback, and prints
//! `row<TAB>label<TAB>value<TAB>mode` lines for `cargo xtask bench beside-etcd`. Given a load and a
//! number of requests in flight (`put 100`), it runs only that one.

use std::num::NonZeroU32;
use std::time::Duration;

use clap::Parser;
use frame::LoadKind;
use proto::Status;
use real_etcd::{RealCluster, find_etcd, measure};
use tokio::task::LocalSet;

const MEMBERS: usize = 3;
const MEASURE_DURATION: Duration = Duration::from_secs(2);

#[derive(Parser)]
struct Arguments {
    /// Only this load: put, get, serializable-get, txn or watch
    #[arg(requires = "in_flight")]
    load: Option<LoadKind>,
    /// Its number of requests in flight
    in_flight: Option<NonZeroU32>,
}

fn main() {
    let Arguments { load, in_flight } = Arguments::parse();
    let loads = LoadKind::chosen(load.zip(in_flight));
    let Some(program) = find_etcd() else {
        eprintln!("there is no etcd to measure (Debian: etcd-server)");
        std::process::exit(2);
    };
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .expect("a runtime without threads");
    let tasks = LocalSet::new();
    if let Err(status) = tasks.block_on(&runtime, bench(&program, &loads)) {
        eprintln!("{status}");
        std::process::exit(1);
    }
}

async fn bench(program: &std::path::Path, loads: &[(LoadKind, u32)]) -> Result<(), Status> {
    for (kind, in_flight) in loads {
        // Use a fresh cluster for each load, because accumulated revisions would affect the result.
        let cluster = RealCluster::start(program, MEMBERS, &[]).await;
        let cluster = cluster.expect("etcd starts on this machine");
        let per_second = measure(&cluster, *kind, *in_flight, MEASURE_DURATION).await?.per_second;
        let mode = format!("real etcd {}, 3 members, tmpfs", cluster.version());
        println!("row\t{}\t{per_second:.0} /s\t{mode}", kind.what(*in_flight));
    }
    Ok(())
}
