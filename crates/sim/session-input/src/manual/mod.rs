//! The commands of manual mode, and the logs that one of them installs.

mod command;
pub mod logs;
mod logs_reader;

pub use command::{
    Command, GroupAction, MemberAction, MessageAction, MessageRef, Move, Offer, message_name,
};
