//! What Go's libraries print and read, as far as the tools written in Go show it: `strconv`, `time`,
//! `encoding/json` and `csv`, `net/url`, `text/tabwriter`, humanize, the lines of zap and klog, and pflag. A file for each.
//!
//! It knows no tool. Left out is whatever no tool of the lab shows.

pub mod cobra;
pub mod csv;
pub mod duration;
pub mod humanize;
pub mod json;
pub mod klog;
pub mod number;
pub mod outline;
pub mod pflag;
pub mod quote;
pub mod releases;
pub mod tabwriter;
pub mod time;
pub mod unmarshal;
pub mod url;
pub mod usages;
pub mod zap;
