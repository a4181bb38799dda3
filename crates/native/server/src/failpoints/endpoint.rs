//! gofail's HTTP interface. It has its own thread, because a failpoint can block any other.

use std::convert::Infallible;
use std::time::Duration;

use http::{Method, Request, Response, StatusCode};
use http_body_util::{BodyExt as _, Limited};
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper_util::rt::TokioIo;
use transport::front::Body;
use transport::socket::{Address, Listener};

use super::{DISABLED, POINTS, REQUEST, clear, lock, parse_list, set, status};

/// Requests are served one at a time, so a silent client is disconnected after this long.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
const BODY_BYTES_MAX: usize = 64 * 1024;

pub(super) fn start(address: String) -> Result<(), String> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| error.to_string())?;
    let listener = runtime.block_on(Listener::bind(&Address::Tcp(address)))?;
    std::thread::spawn(move || {
        loop {
            let (socket, _) = runtime.block_on(listener.accept());
            let _request = lock(&REQUEST);
            let connection = http1::Builder::new()
                .keep_alive(false)
                .serve_connection(TokioIo::new(socket), hyper::service::service_fn(handle));
            let _ =
                runtime.block_on(async { tokio::time::timeout(REQUEST_TIMEOUT, connection).await });
        }
    });
    Ok(())
}

async fn handle(request: Request<Incoming>) -> Result<Response<Body>, Infallible> {
    let (head, body) = request.into_parts();
    let Ok(body) = Limited::new(body, BODY_BYTES_MAX).collect().await else {
        return Ok(Body::text_response(StatusCode::BAD_REQUEST, "failed ReadAll in PUT"));
    };
    let name = head.uri.path().trim_start_matches('/');
    let changed = match head.method {
        Method::GET => return Ok(handle_get(name)),
        Method::PUT => handle_put(name, &String::from_utf8_lossy(&body.to_bytes())),
        Method::DELETE => {
            clear(name).map_err(|error| format!("failed to delete failpoint {error}"))
        }
        _ => return Ok(Body::text_response(StatusCode::METHOD_NOT_ALLOWED, "Method not allowed")),
    };
    if let Err(text) = changed {
        return Ok(Body::text_response(StatusCode::BAD_REQUEST, &text));
    }
    let mut response = Response::new(Body::default());
    *response.status_mut() = StatusCode::NO_CONTENT;
    Ok(response)
}

fn handle_put(name: &str, body: &str) -> Result<(), String> {
    let is_list = name.eq_ignore_ascii_case("failpoints");
    let list = if is_list { parse_list(body)? } else { vec![(name, body)] };
    let all = list.into_iter().try_for_each(|(name, terms)| set(name, terms));
    all.map_err(|error| format!("fail to set failpoint: {error}"))
}

fn handle_get(path: &str) -> Response<Body> {
    if path.is_empty() {
        let line = |(name, _): &(&str, _)| format!("{name}={}", status(name).unwrap_or_default().0);
        return Body::text_response(
            StatusCode::OK,
            &POINTS.iter().map(line).collect::<Vec<_>>().join("\n"),
        );
    }
    let counted = path.strip_suffix("/count");
    match (status(counted.unwrap_or(path)), counted) {
        (Ok((terms, _)), None) => Body::text_response(StatusCode::OK, &terms),
        (Ok((_, count)), Some(_)) => Response::new(Body::from_bytes(count.to_string().into())),
        (Err(error), _) => {
            let is_internal = counted.is_some() && error == DISABLED;
            let code =
                if is_internal { StatusCode::INTERNAL_SERVER_ERROR } else { StatusCode::NOT_FOUND };
            Body::text_response(code, &format!("failed to GET: {error}"))
        }
    }
}
