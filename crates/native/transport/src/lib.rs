//! Real sockets and files, for the native server, the native etcdctl and the lab behind ports.
//!
//! [`front`] serves gRPC and HTTP on one port and turns requests into a member's inputs. [`socket`]
//! listens and dials, [`tls`] configures rustls as Go's `crypto/tls` would behave, and [`grpc`] has
//! the framing that clients and servers share. [`os`] has the files, the clock and randomness.
//!
//! Errors carry Go's messages, because they end up in etcd's output. Nothing here is part of a wasm
//! module, and `pki` builds certificate chains here, but its own RSA code is never used.

pub mod file_lock;
pub mod front;
pub mod grpc;
pub mod os;
pub mod socket;
pub mod tls;
