//! A blocking HTTP/1.1 client that can keep a request's body open while it reads the response.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;

use super::process::DEADLINE;

pub(super) fn connect(address: &str) -> TcpStream {
    let socket = TcpStream::connect(address).expect("a connection");
    socket.set_read_timeout(Some(DEADLINE)).expect("a socket option");
    socket
}

pub(super) struct HttpCall {
    socket: BufReader<TcpStream>,
    /// The status line and the headers, in lower case; empty until they have been read.
    head: Vec<String>,
    unread: String,
    has_ended: bool,
}

impl HttpCall {
    /// Sends a request such as `GET /health`. Without a body, chunks can follow.
    pub(super) fn start(
        address: &str,
        request: &str,
        headers: &[String],
        body: Option<&str>,
    ) -> HttpCall {
        let headers: String = headers.iter().map(|header| format!("{header}\r\n")).collect();
        let rest = match body {
            Some(body) => format!("Content-Length: {}\r\n\r\n{body}", body.len()),
            // Without `Expect`, Go reads the whole body before it answers.
            None => "Transfer-Encoding: chunked\r\nExpect: 100-continue\r\n\r\n".into(),
        };
        let socket = BufReader::new(connect(address));
        let mut call =
            HttpCall { socket, head: Vec::new(), unread: String::new(), has_ended: false };
        call.write(&format!("{request} HTTP/1.1\r\nHost: {address}\r\n{headers}{rest}"));
        call
    }

    /// An empty chunk ends the body.
    pub(super) fn send_chunk(&mut self, chunk: &str) {
        self.write(&format!("{:x}\r\n{chunk}\r\n", chunk.len()));
    }

    fn write(&mut self, text: &str) {
        self.socket.get_mut().write_all(text.as_bytes()).expect("an open connection");
    }

    fn read_raw_line(&mut self) -> String {
        let mut line = String::new();
        assert_ne!(self.socket.read_line(&mut line).expect("a line"), 0, "the connection closed");
        line.trim_end().to_lowercase()
    }

    pub(super) fn head(&mut self) -> &[String] {
        while self.head.first().is_none_or(|status| status.contains(" 100 ")) {
            self.head = std::iter::repeat_with(|| self.read_raw_line())
                .take_while(|it| !it.is_empty())
                .collect();
        }
        &self.head
    }

    /// The next line of the body, with its line break if it has one; `None` at the end.
    pub(super) fn read_line(&mut self) -> Option<String> {
        let total =
            self.head().iter().find_map(|it| it.strip_prefix("content-length: ")?.parse().ok());
        while !self.has_ended && !self.unread.contains('\n') {
            let length = total.unwrap_or_else(|| {
                u64::from_str_radix(&self.read_raw_line(), 16).expect("a chunk")
            });
            (&mut self.socket).take(length).read_to_string(&mut self.unread).expect("text");
            self.has_ended = total.is_some() || length == 0;
            if !self.has_ended {
                self.read_raw_line();
            }
        }
        let length = self.unread.split_inclusive('\n').next()?.len();
        Some(self.unread.drain(..length).collect())
    }
}
