//! The tests of `etcdctl` in one program: each file is a module.

mod check;
mod client;
mod cluster;
mod etcdutl;
mod logins;
mod mirror;
mod profiles;
mod recorded;
mod replies;
mod scripted;
mod streams;
mod tables;
mod v2_client;
mod v2_commands;
mod words;
