//! `-v`: client-go's request logging at level 6 and above (`transport/round_trippers.go`,
//! `rest/request.go`). Timestamps are simulated time. Left out: other log lines at these levels,
//! and the connection phases at level 9.

use golang::klog::format_key_value;
use golang::quote::quote;
use posix::{Exit, Process};
use proto::http::{Header, Request, Response};

use crate::klog;

/// The source locations that client-go's log lines show.
const REQUEST: &str = "round_trippers.go:527";
const RESPONSE: &str = "round_trippers.go:632";
const BODY: &str = "helper.go:246";
/// The maximum number of body bytes logged at levels 8 and 9.
const BODY_MAX: [usize; 2] = [1_024, 10_240];

/// The verbosity level.
#[derive(Clone, Copy, Debug)]
pub(super) struct Trace(pub(super) i64);

impl Trace {
    pub(super) async fn log_config_files(
        self,
        process: &Process,
        names: &[&str],
    ) -> Result<(), Exit> {
        for name in names.iter().filter(|_| self.0 >= 6) {
            let text = format!("Config loaded from file:  {name}");
            process.eprint(klog::format_line(process, 'I', "loader.go:408", &text)).await?;
        }
        Ok(())
    }

    pub(super) async fn log_request(
        self,
        process: &Process,
        url: &str,
        request: &Request,
    ) -> Result<(), Exit> {
        let method = &request.method;
        let headers: Vec<Header> = masked_headers(&request.headers).collect();
        let text = match self.0 {
            ..7 => return Ok(()),
            7 | 8 => format!(
                " verb=\"{method}\" url={}{}",
                quote_text(url),
                format_key_value("headers", &format_headers(&headers))
            ),
            _ => {
                let option = |header: &Header| {
                    format!(" -H {}", quote_text(&format!("{}: {}", header.name, header.value)))
                };
                let options: String = headers.iter().map(option).collect();
                format_key_value("curlCommand", &format!("curl -v -X{method} {options} '{url}'\n"))
            }
        };
        if self.0 >= 8 {
            self.log_body(process, "Request Body", &request.body).await?;
        }
        process
            .eprint(klog::format_line(process, 'I', REQUEST, &format!("\"Request\"{text}")))
            .await
    }

    pub(super) async fn log_response(
        self,
        process: &Process,
        method: &str,
        url: &str,
        response: Option<&Response>,
        took_us: u64,
    ) -> Result<(), Exit> {
        if self.0 < 6 {
            return Ok(());
        }
        let mut text = String::from("\"Response\"");
        if self.0 == 6 || self.0 > 8 {
            text.push_str(&format!(" verb=\"{method}\" url={}", quote_text(url)));
        }
        let status = response.map(|it| format!("{} {}", it.status, reason_phrase(it.status)));
        text.push_str(&format!(" status=\"{}\"", status.unwrap_or_default()));
        if self.0 >= 8 {
            let headers: Vec<Header> =
                response.map(|it| masked_headers(&it.headers).collect()).unwrap_or_default();
            text.push_str(&format_key_value("headers", &format_headers(&headers)));
        }
        text.push_str(&format!(" milliseconds={}", took_us / 1_000));
        process.eprint(klog::format_line(process, 'I', RESPONSE, &text)).await?;
        match response {
            Some(response) if self.0 >= 8 => {
                self.log_body(process, "Response Body", &response.body).await
            }
            _ => Ok(()),
        }
    }

    async fn log_body(self, process: &Process, title: &str, body: &[u8]) -> Result<(), Exit> {
        let text = String::from_utf8_lossy(body);
        let max = match self.0 {
            8 => BODY_MAX[0],
            9 => BODY_MAX[1],
            _ => usize::MAX,
        };
        let end = text.floor_char_boundary(max.min(text.len()));
        let rest = match text.len() - end {
            0 => String::new(),
            more => format!(" [truncated {more} chars]"),
        };
        let shown = format_key_value("body", &format!("{}{rest}", &text[..end]));
        process.eprint(klog::format_line(process, 'I', BODY, &format!("\"{title}\"{shown}"))).await
    }
}

/// The headers to log: sorted, with credentials masked.
fn masked_headers(headers: &[Header]) -> impl Iterator<Item = Header> {
    let mut headers: Vec<Header> = headers.iter().filter(|it| it.name != "Host").cloned().collect();
    headers.sort_by(|a, b| a.name.cmp(&b.name));
    headers.into_iter().map(|header| match header.name.as_str() {
        "Authorization" => {
            let kind = header.value.split(' ').next().unwrap_or_default();
            Header::new("Authorization", format!("{kind} <masked>"))
        }
        _ => header,
    })
}

fn format_headers(headers: &[Header]) -> String {
    headers.iter().map(|header| format!("{}: {}\n", header.name, header.value)).collect()
}

fn quote_text(text: &str) -> String {
    quote(text.as_bytes())
}

/// The HTTP reason phrase of a status code.
fn reason_phrase(status: u32) -> &'static str {
    match status {
        101 => "Switching Protocols",
        200 => "OK",
        201 => "Created",
        202 => "Accepted",
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        405 => "Method Not Allowed",
        406 => "Not Acceptable",
        409 => "Conflict",
        410 => "Gone",
        415 => "Unsupported Media Type",
        422 => "Unprocessable Entity",
        429 => "Too Many Requests",
        500 => "Internal Server Error",
        503 => "Service Unavailable",
        504 => "Gateway Timeout",
        _ => "",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn credentials_are_not_shown() {
        let headers = [Header::new("Authorization", "Bearer x"), Header::new("Accept", "*/*")];
        let shown: Vec<Header> = masked_headers(&headers).collect();
        assert_eq!(format_headers(&shown), "Accept: */*\nAuthorization: Bearer <masked>\n");
    }
}
