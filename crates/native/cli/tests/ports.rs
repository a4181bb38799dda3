//! `etcd-lab etcd` as a real process, through real sockets and files.
#![cfg(unix)]

mod bad_clients;
mod bad_starts;
mod calls;
mod certificates;
mod cluster;
mod crashes;
mod grpc_transport;
mod http_client;
mod one_member;
mod process;
mod real_gateway;
mod real_tls;
mod recorded_data;
