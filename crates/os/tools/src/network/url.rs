//! HTTP URLs for curl and wget.
//!
//! [`golang::url::Url`] does not fit: it reads the host of `localhost:2379` as a scheme, drops the
//! query, and rejects escapes that these tools send unchanged.

pub(super) struct Url {
    pub(super) is_secure: bool,
    pub(super) host: String,
    pub(super) port: u16,
    /// `name:password`, from before an `@`.
    pub(super) user: Option<String>,
    /// Path and query.
    pub(super) target: String,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Syntax {
    Curl,
    /// Has no userinfo or fragment, and only a slash ends the authority.
    Wget,
}

/// The invalid part of a URL.
pub(super) enum UrlError<'t> {
    Scheme(&'t str),
    Host,
    Port,
}

impl Url {
    pub(super) fn parse(text: &str, syntax: Syntax) -> Result<Url, UrlError<'_>> {
        let is_curl = syntax == Syntax::Curl;
        let (scheme, rest) = text.split_once("://").unwrap_or(("http", text));
        let default_port = match scheme {
            "http" => 80,
            "https" => 443,
            _ => return Err(UrlError::Scheme(scheme)),
        };
        let rest = rest.split_once('#').filter(|_| is_curl).map_or(rest, |(rest, _)| rest);
        let end = rest.find(|c| c == '/' || is_curl && c == '?').unwrap_or(rest.len());
        let (authority, target) = rest.split_at(end);
        let (user, authority) = match authority.rsplit_once('@') {
            Some((user, authority)) if is_curl => (Some(user.into()), authority),
            _ => (None, authority),
        };
        let (host, port) = match authority.rsplit_once(':') {
            Some((host, port)) => (host, port.parse().map_err(|_| UrlError::Port)?),
            None => (authority, default_port),
        };
        if host.is_empty() {
            return Err(UrlError::Host);
        }
        let target = format!("/{}", target.strip_prefix('/').unwrap_or(target));
        Ok(Url { is_secure: scheme == "https", host: host.into(), port, user, target })
    }

    pub(super) fn text(&self) -> String {
        let scheme = if self.is_secure { "https" } else { "http" };
        format!("{scheme}://{}{}", self.authority(), self.target)
    }

    pub(super) fn authority(&self) -> String {
        match self.port {
            80 if !self.is_secure => self.host.clone(),
            443 if self.is_secure => self.host.clone(),
            port => format!("{}:{port}", self.host),
        }
    }
}
