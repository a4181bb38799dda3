//! The simulated world around the members: virtual time, network, disks, faults and the safety
//! checkers.

mod acts;
mod address;
mod checkers;
mod data_dir_report;
mod data_dirs;
mod disk;
mod disk_faults;
mod error;
mod events;
mod firewall;
mod flights;
mod in_process;
mod joins;
mod line_calls;
mod machines;
mod messages;
mod metrics;
mod network;
mod open_files;
mod outside;
mod overview;
mod parts;
mod peer_tls;
mod prober;
mod queue;
mod sequence;
mod situation;
mod slot;
mod sockets;
mod starts;
mod tamper;
mod timeline;
mod trace;
mod view;
mod world;

pub use actor::{
    Actor, Answer, Ask, Console, ConsoleTurn, DataDir, Flaws, HostInput, HostOptions, HostOutput,
    MemberEnd, MemberNews, MemberStart, OpenFileChange, OpenSocket, PeerTls, Prompt, Question,
    Socket, SocketOwner, Stranger, UnfitVersion, Volume,
};
pub use checkers::{Judged, Tally};
pub use data_dir_report::{DATABASE, count_keys};
pub use disk_faults::DiskTally;
pub use error::{LabError, LabErrorKind};
pub use executor;
pub use in_process::{run_host, run_member};
pub use network::{LATENCY_US_MIN, NetworkOptions};
pub use outside::{ALL_CLIENTS, KEEPS_WALL_TIME};
pub use parts::{give_parts, take_parts};
pub use primitives::Micros;
pub use queue::ActorId;
pub use slot::{Facts, Process};
pub use tamper::Planted;
pub use trace::{ActorTrace, TurnDone};
pub use view::usual_client_port;
pub use world::{
    Batch, HostAnswer, HostTurn, MemberAnswer, Notice, Turn, Window, World, WorldOptions,
};
