//! The parsing and formatting of Go libraries, one per module: `strconv`, `time`, `encoding/json`,
//! `encoding/csv`, `net/url`, `text/tabwriter`, humanize, `encoding/base64`, zap and klog.
//!
//! The crate depends on no tool, and covers only behaviour that is visible through the lab's tools.

pub mod base64;
pub mod csv;
pub mod date;
pub mod duration;
pub mod humanize;
pub mod json;
pub mod klog;
pub mod number;
pub mod quote;
pub mod strings;
pub mod tabwriter;
pub mod time;
pub mod unmarshal;
pub mod url;
pub mod zap;
