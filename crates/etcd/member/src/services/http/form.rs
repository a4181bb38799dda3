//! Targets and forms, as Go's `net/url` and `Request.ParseForm` read them.

use golang::url::{path_unescape, query_unescape};
use proto::http::{Request, header};

/// A request's path and query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Target {
    /// Unescaped.
    pub(super) path: String,
    pub(super) raw_query: String,
}

/// The fields of a request: those of its body, then those of its query.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Form {
    fields: Vec<(String, String)>,
}

impl Target {
    /// Returns `None` if the path cannot be unescaped or is not absolute.
    pub(super) fn parse(target: &str) -> Option<Target> {
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let path = path_unescape(path).ok().filter(|path| path.starts_with('/'))?;
        Some(Target { path, raw_query: query.to_owned() })
    }
}

impl Form {
    /// # Errors
    /// Go's text about the first field that cannot be read.
    pub(super) fn parse(request: &Request, target: &Target) -> Result<Form, String> {
        let mut form = Form::default();
        let content_type = header(&request.headers, "Content-Type").unwrap_or("");
        let content_type = content_type.split(';').next().unwrap_or("").trim();
        let has_form = content_type.eq_ignore_ascii_case("application/x-www-form-urlencoded");
        if has_form && matches!(request.method.as_str(), "PUT" | "POST" | "PATCH") {
            form.add_query(&String::from_utf8_lossy(&request.body))?;
        }
        form.add_query(&target.raw_query)?;
        Ok(form)
    }

    fn add_query(&mut self, query: &str) -> Result<(), String> {
        for field in query.split('&').filter(|field| !field.is_empty()) {
            if field.contains(';') {
                return Err("invalid semicolon separator in query".into());
            }
            let (name, value) = field.split_once('=').unwrap_or((field, ""));
            self.fields.push((query_unescape(name)?, query_unescape(value)?));
        }
        Ok(())
    }

    /// The first value of a field.
    pub(super) fn get(&self, name: &str) -> Option<&str> {
        let found = self.fields.iter().find(|(known, _)| known == name);
        found.map(|(_, value)| value.as_str())
    }

    /// Whether a field that can be there several times has this value.
    pub(super) fn has_value(&self, name: &str, value: &str) -> bool {
        self.fields.iter().any(|(known, given)| known == name && given == value)
    }

    /// 0 if the field is absent; `None` if it is not a number.
    pub(super) fn number(&self, name: &str) -> Option<u64> {
        let Some(text) = self.get(name) else { return Some(0) };
        let digits = !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
        digits.then(|| text.parse().ok())?
    }

    /// False if the field is absent; `None` if it is not a boolean.
    pub(super) fn flag(&self, name: &str) -> Option<bool> {
        match self.get(name) {
            Some("1" | "t" | "T" | "TRUE" | "true" | "True") => Some(true),
            None | Some("0" | "f" | "F" | "FALSE" | "false" | "False") => Some(false),
            Some(_) => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use proto::http::Header;

    use super::*;

    fn form(method: &str, body: &str, query: &str) -> Result<Form, String> {
        let headers = vec![Header::new("content-type", "application/x-www-form-urlencoded; a=b")];
        let method = method.to_owned();
        let body = body.to_owned().into();
        let request = Request { method, headers, body, ..Request::default() };
        Form::parse(&request, &Target { path: "/".into(), raw_query: query.into() })
    }

    #[test]
    fn the_body_comes_before_the_query() {
        let read = form("PUT", "value=a+b%26&x", "value=q&y=1&&z=%C3%A9").expect("a form");
        assert_eq!(read.get("value"), Some("a b&"));
        assert_eq!((read.get("x"), read.get("y"), read.get("z")), (Some(""), Some("1"), Some("é")));
        assert_eq!(read.get("w"), None);
        // The body of a DELETE is not parsed as a form.
        assert_eq!(form("DELETE", "value=a", "").expect("a form").get("value"), None);
    }

    #[test]
    fn malformed_queries_fail_with_go_error_messages() {
        for (query, text) in [
            ("a=%zz", "invalid URL escape \"%zz\""),
            ("a=%1", "invalid URL escape \"%1\""),
            ("%=1", "invalid URL escape \"%\""),
            ("a=1;b=2", "invalid semicolon separator in query"),
        ] {
            assert_eq!(form("GET", "", query), Err(text.into()), "{query}");
        }
        for target in ["", "v2", "/%", "/%g1"] {
            assert_eq!(Target::parse(target), None, "{target}");
        }
        let target = Target::parse("/a%2Fb+c?d=%zz").expect("a target");
        assert_eq!((target.path.as_str(), target.raw_query.as_str()), ("/a/b+c", "d=%zz"));
    }

    #[test]
    fn numbers_and_flags_are_those_of_strconv() {
        let read = form(
            "GET",
            "",
            "n=18446744073709551615&big=18446744073709551616&neg=-1&plus=%2B1&t=T&e=&no=yes",
        );
        let read = read.expect("a form");
        assert_eq!((read.number("n"), read.number("none")), (Some(u64::MAX), Some(0)));
        for bad in ["big", "neg", "plus", "t", "e"] {
            assert_eq!(read.number(bad), None, "{bad}");
        }
        assert_eq!(
            (read.flag("t"), read.flag("none"), read.flag("e")),
            (Some(true), Some(false), None)
        );
        assert_eq!(read.flag("no"), None);
    }
}
