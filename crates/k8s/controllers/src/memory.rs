//! The controllers' in-memory state between reconciles. A new leader starts without it.

use std::cell::Cell;

use client_go::Flags;
use golang::klog;
use posix::{Exit, Process};

use crate::attempts::Attempts;
use crate::endpoints::Served;
use crate::nodeipam::Networks;
use crate::podgc::Orphans;
use crate::tainteviction::Timers;
use crate::{accounts, nodeipam};

pub(crate) struct Memory {
    pub(crate) attempts: Attempts,
    /// The service accounts that controllers are to have.
    pub(crate) accounts: Vec<&'static str>,
    /// The ClusterRole change count up to which aggregation is complete.
    pub(crate) gathered: Cell<u64>,
    pub(crate) networks: Networks,
    pub(crate) orphans: Orphans,
    pub(crate) served: Served,
    pub(crate) timers: Timers,
}

impl Memory {
    /// Builds the state from the flags. Exits if they are invalid.
    pub(crate) async fn new(process: &Process, flags: &Flags) -> Result<Memory, Exit> {
        let networks = match nodeipam::Networks::read(flags) {
            Ok(networks) => networks,
            Err(why) => {
                let text = format!("\"Error starting controllers\"{}", klog::value("err", &why));
                let place = concat!("memory.rs:", line!());
                let (wall_us, pid) = (process.kernel.wall_us(), process.proc.pid);
                process.err(klog::line(wall_us, pid, 'E', place, &text)).await?;
                return Err(Exit(1));
            }
        };
        Ok(Memory {
            attempts: Attempts::new(process),
            accounts: accounts::wanted(flags),
            gathered: Cell::default(),
            networks,
            orphans: Orphans::default(),
            served: Served::default(),
            timers: Timers::default(),
        })
    }
}
