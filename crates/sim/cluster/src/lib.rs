//! The simulated world around the members: virtual time, network, disks, faults and the safety
//! checkers.
//!
//! Start with `world`, the scheduler. `messages` and `network` carry messages, `disk` decides what
//! survives a crash, `processes` starts and ends members, and `checkers` verifies every step.

mod actions;
mod added_members;
mod address;
mod bootstrap;
mod checkers;
mod data_dir_report;
mod data_dirs;
mod delays;
mod disk;
mod disk_faults;
mod error;
mod events;
mod external_clients;
mod facts;
mod firewall;
mod flights;
mod ids;
mod in_process;
mod interventions;
mod line_calls;
mod machines;
mod manual;
mod member_processes;
mod messages;
mod metrics;
mod network;
mod open_files;
mod overview;
mod owner;
mod payloads;
mod peer_tls;
mod prober;
mod processes;
mod queue;
mod sequence;
mod situation;
mod slot;
mod sockets;
mod tamper;
mod time_commands;
mod timeline;
mod trace;
mod view;
mod world;

pub use actor::{
    Actor, BootstrapQuery, Console, ConsoleTurn, DataDir, DeferredFlagErrors, ForeignMember,
    HostInput, HostOptions, HostOutput, HostQuery, HostReply, IncompatibleVersion, MemberEnd,
    MemberEvent, MemberStart, OpenSocket, PeerTls, Prompt, Socket, SocketOwner, Volume,
};
pub use checkers::{CheckedCounts, EventCounts};
pub use data_dir_report::{DATABASE, count_keys, read_contents};
pub use delays::{Delay, DelayKind, Trigger};
pub use disk_faults::DiskTally;
pub use error::{LabError, LabErrorKind};
pub use executor;
pub use external_clients::{ALL_CLIENTS, Blackhole, Direction, OwnerCommand};
pub(crate) use ids::{HostCall, HostId, HostProcess, MachineId, MemberIndex};
pub use in_process::{run_host, run_member};
pub use network::{LATENCY_US_MIN, NetworkOptions};
pub use payloads::{restore_payloads, take_payloads};
pub use primitives::Micros;
pub use queue::ActorId;
pub use slot::{Process, RaftState};
pub use tamper::InjectedBug;
pub use trace::{ActorTrace, TurnResult};
pub use view::default_client_port;
pub use world::{
    Batch, HostAnswer, HostTurn, MemberAnswer, Turn, Window, World, WorldEvent, WorldOptions,
};
