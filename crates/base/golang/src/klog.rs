//! klog's lines, which Kubernetes' programs write to standard error.

use super::quote::quote;
use super::time::format_capnslog;

/// One line, its end included: `E1223 22:45:01.123456   12345 memcache.go:381] text`. `level` is `I`, `W`, `E` or `F`.
pub fn format_line(wall_us: u64, pid: u32, level: char, place: &str, text: &str) -> String {
    // `2026-12-23 22:45:01.123456`
    let time = format_capnslog(wall_us);
    let (day, clock) = time.split_once(' ').unwrap_or_default();
    let day = day.get(5..).unwrap_or_default().replace('-', "");
    format!("{level}{day} {clock} {pid:>7} {place}] {text}\n")
}

/// The line that a program logs when its command fails (`component-base/cli`).
pub fn format_command_failure(wall_us: u64, pid: u32, why: &str) -> String {
    let text = format!("\"command failed\"{}", format_key_value("err", why));
    format_line(wall_us, pid, 'E', "run.go:72", &text)
}

/// A key and value with a leading space. A multi-line value is written as an indented block.
pub fn format_key_value(name: &str, text: &str) -> String {
    if !text.contains('\n') {
        return format!(" {name}={}", quote(text.as_bytes()));
    }
    let lines: String = text.lines().map(|line| format!("\t{line}\n")).collect();
    format!(" {name}=<\n{lines} >")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_has_the_day_without_a_year() {
        let text = format_command_failure(1_798_076_807_048_160, 18_077, "stat \"x\": no");
        assert_eq!(
            text,
            "E1224 01:46:47.048160   18077 run.go:72] \"command failed\" err=\"stat \\\"x\\\": no\"\n"
        );
    }

    #[test]
    fn multi_line_values_are_indented_blocks() {
        assert_eq!(format_key_value("a", "b\"c"), " a=\"b\\\"c\"");
        assert_eq!(format_key_value("a", "b\nc\n"), " a=<\n\tb\n\tc\n >");
    }
}
