//! The tests of `auth` in one program: each file is a module.

mod buckets;
mod checks;
mod logins;
mod properties;
mod store;
mod support;
mod tables;
