//! The boxed future that a machine's asynchronous operations return.

use std::pin::Pin;

/// A boxed future that is not `Send`.
pub type LocalFuture<'a, T> = Pin<Box<dyn Future<Output = T> + 'a>>;
