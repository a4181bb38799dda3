//! The controllers' in-memory state between reconciles. A new leader starts without it.

use std::cell::Cell;

use client_go::Flags;
use golang::klog;
use posix::{Exit, Process};

use crate::endpoints::KnownServices;
use crate::nodeipam::ClusterCidrs;
use crate::podgc::MissingNodes;
use crate::retries::Retries;
use crate::tainteviction::TolerationTimers;
use crate::{accounts, nodeipam};

pub(crate) struct ControllerState {
    pub(crate) retries: Retries,
    /// The service accounts that controllers are to have.
    pub(crate) accounts: Vec<&'static str>,
    /// The ClusterRole change count up to which aggregation is complete.
    pub(crate) aggregated_changes: Cell<u64>,
    pub(crate) networks: ClusterCidrs,
    pub(crate) missing_nodes: MissingNodes,
    pub(crate) known_services: KnownServices,
    pub(crate) timers: TolerationTimers,
}

impl ControllerState {
    /// Builds the state from the flags. Exits if they are invalid.
    pub(crate) async fn new(process: &Process, flags: &Flags) -> Result<ControllerState, Exit> {
        let networks = match nodeipam::ClusterCidrs::from_flags(flags) {
            Ok(networks) => networks,
            Err(why) => {
                let text = format!(
                    "\"Error starting controllers\"{}",
                    klog::format_key_value("err", &why)
                );
                let place = concat!("state.rs:", line!());
                let wall_us = process.kernel.wall_us();
                let pid = process.proc.pid;
                process.eprint(klog::format_line(wall_us, pid, 'E', place, &text)).await?;
                return Err(Exit(1));
            }
        };
        Ok(ControllerState {
            retries: Retries::new(process),
            accounts: accounts::required_accounts(flags),
            aggregated_changes: Cell::default(),
            networks,
            missing_nodes: MissingNodes::default(),
            known_services: KnownServices::default(),
            timers: TolerationTimers::default(),
        })
    }
}
