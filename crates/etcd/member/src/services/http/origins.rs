//! `--host-whitelist` and `--cors` (`accessController` in `embed/serve.go`).

use proto::http::{Request, header};
use proto::{Listener, Metadata};

use super::{HttpResponse, HttpService};
use crate::services::context::ServiceContext;
use crate::{CallId, LogMessage};

fn allows_all(list: &[String]) -> bool {
    list.is_empty() || list.iter().any(|entry| entry == "*")
}

/// A `Host` without its port (`GetHostname`). One that has no port stays as it is, brackets included.
fn hostname(host: &str) -> &str {
    let Some((name, port)) = host.rsplit_once(':') else { return host };
    match name.strip_prefix('[').and_then(|name| name.strip_suffix(']')) {
        Some(address) => address,
        None if name.contains(':') || port.contains(']') => host,
        None => name,
    }
}

impl HttpService {
    /// Checks the host of a request without TLS, and records the origin that its response allows.
    pub(super) fn check_host_and_origin(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        metadata: &Metadata,
        request: &Request,
    ) -> Result<(), HttpResponse> {
        if metadata.at_metrics || metadata.connection.listener == Listener::Peers {
            self.origins.insert(call, None);
            return Ok(());
        }
        let options = &ctx.flags.options;
        let host = header(&request.headers, "Host").unwrap_or_default();
        let host = hostname(host);
        let is_listed = |list: &[String], name: &str| list.iter().any(|entry| entry == name);
        let is_secure = metadata.tls_session.is_some() || metadata.common_name.is_some();
        if !is_secure
            && !allows_all(&options.host_whitelist)
            && !is_listed(&options.host_whitelist, host)
        {
            ctx.out.log(LogMessage::HostRejected, &[&host]);
            self.origins.insert(call, None);
            let text = format!(
                "\netcd received your request, but the Host header was unrecognized.\n\n\
                 To fix this, choose one of the following options:\n\
                 - Enable TLS, then any HTTPS request will be allowed.\n\
                 - Add the hostname you want to use to the whitelist in settings.\n  \
                 - e.g. etcd --host-whitelist {host:?}\n\n\
                 This requirement has been added to help prevent \"DNS Rebinding\" attacks \
                 (CVE-2018-5702).\n"
            );
            return Err(HttpResponse::error(421, &text));
        }
        if !allows_all(&options.cors) {
            let origin =
                header(&request.headers, "Origin").filter(|it| is_listed(&options.cors, it));
            self.origins.insert(call, origin.map(String::from));
        }
        Ok(())
    }

    /// The value of `Access-Control-Allow-Origin` for a call, if it gets that header.
    pub(super) fn allowed_origin(&self, call: CallId) -> Option<&str> {
        self.origins.get(&call).map_or(Some("*"), Option::as_deref)
    }
}
