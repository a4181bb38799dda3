//! The integration tests of `draw` in one binary. Each file is a module.

mod clusters;
mod headline;
mod history;
mod kubernetes;
mod layout;
mod machines;
mod metrics;
mod picture;
mod sequence;
mod timeline;
