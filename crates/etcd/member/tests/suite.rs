//! The tests of `member` in one program: each file is a module.

mod behaviour;
mod hostile;
mod raft_tables;
mod support;
