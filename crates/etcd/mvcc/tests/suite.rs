//! The tests of `mvcc` in one program: each file is a module.

mod lease;
mod model;
mod requests;
mod restore;
mod support;
mod tables;
mod txn;
mod txn_tables;
mod watch;
mod watch_backlog;
mod watch_properties;
mod watch_table;
