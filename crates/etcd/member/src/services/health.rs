//! gRPC's health service, `grpc.health.v1.Health` (`api/v3rpc/health.go`).
//!
//! etcd registers only the empty service name, which stands for the whole server. It is always
//! serving, even without a leader. `StopGRPCServiceOnDefrag` would change that during a
//! defragmentation, but here no call is handled while one runs.

use bytes::Bytes;
use prost::Message as _;
use proto::{Code, Profile, Status};

use super::context::ServiceContext;
use super::{Disposition, ServiceResult, decode, unknown_method_error};
use crate::body::{Body, HeaderKind};

const CHECK: &str = "/grpc.health.v1.Health/Check";
const LIST: &str = "/grpc.health.v1.Health/List";
/// The streaming method of gRPC's health service.
pub const WATCH: &str = "/grpc.health.v1.Health/Watch";

const SERVING: HealthCheckResponse = HealthCheckResponse { status: 1 };
const SERVICE_UNKNOWN: HealthCheckResponse = HealthCheckResponse { status: 3 };

#[derive(Clone, PartialEq, prost::Message)]
struct HealthCheckRequest {
    #[prost(string, tag = "1")]
    service: String,
}

#[derive(Clone, PartialEq, prost::Message)]
struct HealthCheckResponse {
    #[prost(int32, tag = "1")]
    status: i32,
}

/// The map `statuses` of the response to List, with its only entry, whose key is empty.
#[derive(Clone, PartialEq, prost::Message)]
struct HealthListResponse {
    #[prost(message, required, tag = "1")]
    entry: HealthListEntry,
}

#[derive(Clone, PartialEq, prost::Message)]
struct HealthListEntry {
    #[prost(message, required, tag = "2")]
    value: HealthCheckResponse,
}

pub(super) fn handle_call(ctx: &ServiceContext<'_>, method: &str, request: Bytes) -> ServiceResult {
    let body = match method {
        CHECK if is_known_service(request)? => {
            Body::with_header_kind(HeaderKind::Missing, &SERVING)
        }
        CHECK => return Err(Status::new(Code::NotFound, "unknown service")),
        LIST if ctx.flags.profile >= Profile::V3_6 => {
            let entry = HealthListEntry { value: SERVING };
            Body::with_header_kind(HeaderKind::Missing, &HealthListResponse { entry })
        }
        _ => return Err(unknown_method_error(method)),
    };
    Ok(Disposition::Reply(body))
}

/// The first response of a Watch. The status never changes, so it is also the last.
pub(super) fn watch(request: Bytes) -> Result<Bytes, Status> {
    Ok(if is_known_service(request)? { SERVING } else { SERVICE_UNKNOWN }.encode_to_vec().into())
}

fn is_known_service(request: Bytes) -> Result<bool, Status> {
    Ok(decode::<HealthCheckRequest>(request)?.service.is_empty())
}
