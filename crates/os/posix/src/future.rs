//! The form in which a machine gives what takes time.

use std::pin::Pin;

/// A future that stays where it was made.
pub type LocalFuture<'a, T> = Pin<Box<dyn Future<Output = T> + 'a>>;
