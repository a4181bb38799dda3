//! zap's log lines, which etcd's libraries write to standard error, in the JSON form and in the console
//! form.

use super::json::{Object, encode_string};
use super::time::format_iso8601_ms;

/// Names with their values, which are JSON.
pub type Fields<'a> = &'a [(&'a str, String)];

/// The JSON form. `time` is JSON too; an empty `logger` is none.
pub fn format_json_line(
    level: &str,
    time: &str,
    logger: &str,
    caller: &str,
    message: &str,
    fields: Fields<'_>,
) -> String {
    let line = Object::new().string("level", level).raw("ts", time);
    let line = line.string_omit_empty("logger", logger).string("caller", caller);
    let line = line.string("msg", message);
    let line = fields.iter().fold(line, |line, (name, value)| line.raw(name, value));
    format!("{}\n", line.finish())
}

/// The console form.
pub fn format_console_line(
    wall_us: u64,
    level: &str,
    caller: &str,
    message: &str,
    fields: Fields<'_>,
) -> String {
    let time = format_iso8601_ms(wall_us);
    let fields: Vec<String> =
        fields.iter().map(|(name, value)| format!("{}: {value}", encode_string(name))).collect();
    let fields = match fields.as_slice() {
        [] => String::new(),
        some => format!("\t{{{}}}", some.join(", ")),
    };
    format!("{}Z\t{level}\t{caller}\t{message}{fields}\n", &time[..19])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::format_seconds;

    #[test]
    fn fields_follow_the_message() {
        let fields = [("path", encode_string("a b")), ("took", format_seconds(20_000))];
        assert_eq!(
            format_json_line("info", "1.5", "", "x.go:1", "saved", &fields),
            "{\"level\":\"info\",\"ts\":1.5,\"caller\":\"x.go:1\",\"msg\":\"saved\",\
             \"path\":\"a b\",\"took\":0.02}\n"
        );
        assert_eq!(
            format_json_line("info", "1.5", "client", "x.go:1", "saved", &[]),
            "{\"level\":\"info\",\"ts\":1.5,\"logger\":\"client\",\"caller\":\"x.go:1\",\
             \"msg\":\"saved\"}\n"
        );
        assert_eq!(
            format_console_line(0, "info", "x.go:1", "saved", &fields),
            "1970-01-01T00:00:00Z\tinfo\tx.go:1\tsaved\t{\"path\": \"a b\", \"took\": 0.02}\n"
        );
        assert_eq!(
            format_console_line(0, "info", "x.go:1", "saved", &[]),
            "1970-01-01T00:00:00Z\tinfo\tx.go:1\tsaved\n"
        );
    }
}
