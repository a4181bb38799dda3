//! Allocates cluster IPs and node ports
//! (`pkg/registry/core/service/{storage,ipallocator,portallocator}`).
//!
//! An IP is allocated by creating an `IPAddress` first. Used ports are found from the cached
//! services, and `ranges/servicenodeports` is updated after each change, like upstream's repair
//! loop. Left out: dual stack, health check ports, and additional service CIDRs.

use core::net::Ipv4Addr;
use std::collections::BTreeSet;

use apimachinery::{ResourceExt, Value};
use golang::base64::encode_padded;
use serde_json::json;

use crate::responses::{FieldError, Outcome, internal_error};

use crate::objects::{DeleteOptions, ObjectRef};
use crate::request::Request;
use crate::serve::Server;
use crate::storage::{self, Encoding};

/// `10.96.0.0/12`, as kubeadm sets it.
pub(crate) const RANGE: &str = "10.96.0.0/12";
const BASE: u32 = 10 << 24 | 96 << 16;
const ADDRESSES: u32 = 1 << 20;
/// The first addresses are reserved for explicit requests.
const FIXED_ADDRESSES: u32 = 256;
const PORTS: std::ops::RangeInclusive<i64> = 30_000..=32_767;
const FIXED_PORTS: u64 = 86;
const ATTEMPTS_MAX: u32 = 8;

/// Allocates a cluster IP for a new service, unless it is headless or an `ExternalName`.
pub(super) async fn assign_cluster_ip(place: &ObjectRef<'_>, service: &mut Value) -> Outcome<()> {
    service["status"] = json!({ "loadBalancer": {} });
    let spec = &mut service["spec"];
    if spec["type"] == "ExternalName" {
        return Ok(());
    }
    let given = spec.get("clusterIP").and_then(Value::as_str);
    let given = given.or(spec.get("clusterIPs").and_then(|all| all[0].as_str()));
    let given = given.unwrap_or_default().to_string();
    let is_headless = given == "None";
    let is_apart = is_headless
        && spec.get("selector").and_then(Value::as_object).is_none_or(|own| own.is_empty());
    if spec.get("ipFamilyPolicy").is_none() {
        spec["ipFamilyPolicy"] = if is_apart { "RequireDualStack" } else { "SingleStack" }.into();
    }
    if spec.get("ipFamilies").is_none() {
        let is_single = spec["ipFamilyPolicy"] == "SingleStack";
        spec["ipFamilies"] =
            if is_apart && !is_single { json!(["IPv4", "IPv6"]) } else { json!(["IPv4"]) };
    }
    let address = if is_headless { given } else { allocate_ip(place, &given).await? };
    let spec = &mut service["spec"];
    spec["clusterIP"] = address.clone().into();
    spec["clusterIPs"] = json!([address]);
    allocate_node_ports(place, &Value::Null, service)
        .map_err(|cause| place.resource.name.invalid_error(place.name, &[cause]))
}

/// Allocates the given address, or a random one if it is empty.
async fn allocate_ip(place: &ObjectRef<'_>, given: &str) -> Outcome<String> {
    let server = place.server;
    let refuse = |why: String| {
        let value = json!([given]).to_string();
        let cause = FieldError::invalid("spec.clusterIPs", &value, &why);
        place.resource.name.invalid_error(place.name, &[cause])
    };
    if !given.is_empty() && !is_in_range(given) {
        return Err(refuse(format!(
            "failed to allocate IP {given}: the provided IP ({given}) is not in the valid range. The range of valid \
             IPs is {RANGE}"
        )));
    }
    for _ in 0..ATTEMPTS_MAX {
        let any = u64::from(ADDRESSES - FIXED_ADDRESSES - 1);
        let address = match given {
            "" => {
                let offset = FIXED_ADDRESSES + 1 + (server.kernel.random_u64() % any) as u32;
                Ipv4Addr::from(BASE + offset.min(ADDRESSES - 2)).to_string()
            }
            given => given.to_string(),
        };
        let own = parent_ref(place);
        match write_address(server, &address, &own).await {
            Ok(_) => return Ok(address),
            Err(status) if status.reason == "AlreadyExists" && given.is_empty() => {}
            Err(status) if status.reason == "AlreadyExists" => {
                return Err(refuse(format!(
                    "failed to allocate IP {given}: provided IP is already allocated"
                )));
            }
            Err(status) => return Err(status),
        }
    }
    Err(internal_error("failed to allocate a serviceIP: range is full"))
}

fn is_in_range(address: &str) -> bool {
    let address = address.parse::<Ipv4Addr>().map(u32::from);
    address.is_ok_and(|address| (BASE + 1..BASE + ADDRESSES - 1).contains(&address))
}

fn parent_ref(place: &ObjectRef<'_>) -> Value {
    json!({ "resource": "services", "namespace": place.namespace, "name": place.name })
}

pub(crate) async fn write_address(
    server: &Server,
    address: &str,
    parent: &Value,
) -> Outcome<Value> {
    let Some(resource) = server.registry.get("networking.k8s.io", "v1", "ipaddresses") else {
        return Ok(Value::Null);
    };
    let object = json!({
        "apiVersion": "networking.k8s.io/v1",
        "kind": "IPAddress",
        "metadata": { "name": address, "labels": {
            "ipaddress.kubernetes.io/ip-family": "IPv4",
            "ipaddress.kubernetes.io/managed-by": "ipallocator.k8s.io",
        } },
        "spec": { "parentRef": parent },
    });
    let place =
        ObjectRef { server, resource: &resource, namespace: None, name: address, subresource: "" };
    // An IPAddress is not a service, so the recursion ends here.
    Ok(Box::pin(place.create(&Request::internal(), object)).await?.0)
}

/// Allocates node ports for the service types that need them.
pub(super) fn allocate_node_ports(
    place: &ObjectRef<'_>,
    before: &Value,
    service: &mut Value,
) -> Result<(), FieldError> {
    let spec = &mut service["spec"];
    let is_outside = match spec["type"].as_str() {
        Some("NodePort") => true,
        Some("LoadBalancer") => spec["allocateLoadBalancerNodePorts"] != false,
        _ => false,
    };
    let own: BTreeSet<i64> = node_ports(before).collect();
    let uid = before["metadata"]["uid"].clone();
    let services = place.resource.cache.objects();
    let others = services.iter().filter_map(|stored| stored.object().as_ref().ok());
    let others = others.filter(|other| uid.is_null() || other["metadata"]["uid"] != uid);
    let mut used: BTreeSet<i64> = others.flat_map(node_ports).collect();
    for (at, port) in
        spec.get_mut("ports").and_then(Value::as_array_mut).into_iter().flatten().enumerate()
    {
        match port.get("nodePort").and_then(Value::as_i64).filter(|port| *port != 0) {
            Some(given) => {
                let refuse = |why: String| {
                    FieldError::invalid(
                        &format!("spec.ports[{at}].nodePort"),
                        &given.to_string(),
                        &why,
                    )
                };
                if !PORTS.contains(&given) {
                    let text = "provided port is not in the valid range. The range of valid ports is 30000-32767";
                    return Err(refuse(text.into()));
                }
                if !own.contains(&given) && used.contains(&given) {
                    return Err(refuse("provided port is already allocated".into()));
                }
                used.insert(given);
            }
            None if is_outside => {
                let count = 2_768 - FIXED_PORTS;
                let first = place.server.kernel.random_u64() % count;
                let free = (0..count)
                    .map(|step| PORTS.start() + (FIXED_PORTS + (first + step) % count) as i64);
                let free =
                    free.into_iter().find(|port| !used.contains(port)).unwrap_or(*PORTS.end());
                used.insert(free);
                port["nodePort"] = free.into();
            }
            None => {}
        }
    }
    Ok(())
}

/// The node ports that a service has.
fn node_ports(service: &Value) -> impl Iterator<Item = i64> {
    let ports = service["spec"]["ports"].items().iter();
    ports.filter_map(|port| port["nodePort"].as_i64()).filter(|port| *port != 0)
}

/// Keeps the allocated values that an update omits.
pub(super) fn keep_allocations(
    place: &ObjectRef<'_>,
    before: &Value,
    service: &mut Value,
) -> Result<(), FieldError> {
    let old = &before["spec"];
    let new = &mut service["spec"];
    if new["type"] == "ExternalName" || old["type"] == "ExternalName" {
        return allocate_node_ports(place, before, service);
    }
    for field in ["clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy", "healthCheckNodePort"]
    {
        if new.get(field).is_none_or(|own| *own == "" || *own == 0) && !old[field].is_null() {
            new[field] = old[field].clone();
        }
    }
    let is_outside = new["type"] == "NodePort" || new["type"] == "LoadBalancer";
    for port in new.get_mut("ports").and_then(Value::as_array_mut).into_iter().flatten() {
        let same =
            |own: &&Value| own["port"] == port["port"] && own["protocol"] == port["protocol"];
        let same = old["ports"].items().iter().find(same);
        let kept = same.and_then(|own| own.get("nodePort")).filter(|_| is_outside);
        if let Some(kept) = kept.filter(|_| port.get("nodePort").is_none()) {
            port["nodePort"] = kept.clone();
        }
    }
    allocate_node_ports(place, before, service)
}

/// Releases the IP and ports of a service that was deleted or could not be created.
pub(super) async fn release_allocations(place: &ObjectRef<'_>, service: &Value) {
    let address = service["spec"]["clusterIP"].text();
    let addresses = place.server.registry.get("networking.k8s.io", "v1", "ipaddresses");
    if let Some(resource) = addresses.filter(|_| is_in_range(address)) {
        let place = ObjectRef {
            server: place.server,
            resource: &resource,
            namespace: None,
            name: address,
            subresource: "",
        };
        let _ = Box::pin(place.delete(&DeleteOptions::default())).await;
    }
    sync_node_ports(place, &Value::Null, service).await;
}

/// Updates the node port bitmap if the service's ports changed.
pub(super) async fn sync_node_ports(place: &ObjectRef<'_>, before: &Value, service: &Value) {
    if node_ports(before).eq(node_ports(service)) {
        return;
    }
    let _ = rebuild_port_bitmap(place.server).await;
}

/// Rewrites the node port bitmap from all services.
pub(crate) async fn rebuild_port_bitmap(server: &Server) -> Outcome<()> {
    let services = super::list_objects(server, "", "services").await?;
    write_port_bitmap(server, services.iter().flat_map(node_ports)).await
}

/// The bitmap is a big-endian integer with one bit per port.
async fn write_port_bitmap(server: &Server, taken: impl Iterator<Item = i64>) -> Outcome<()> {
    let mut bits = vec![0_u8; 346];
    for port in taken.filter(|port| PORTS.contains(port)) {
        let at = usize::try_from(port - PORTS.start()).unwrap_or(0);
        bits[345 - at / 8] |= 1 << (at % 8);
    }
    let first = bits.iter().position(|byte| *byte != 0).unwrap_or(bits.len());
    let object = json!({
        "apiVersion": "v1",
        "kind": "RangeAllocation",
        "metadata": {},
        "range": "30000-32767",
        "data": encode_padded(&bits[first..]),
    });
    let key = format!("{}/ranges/servicenodeports", server.prefix);
    let existing = storage::get(&server.etcd, &key, Encoding::BuiltIn)
        .await
        .map_err(|error| error.to_status())?;
    let is_same = existing
        .as_ref()
        .and_then(|existing| existing.object().as_ref().ok())
        .is_some_and(|existing| existing["data"].text() == object["data"]);
    if is_same {
        return Ok(());
    }
    let bytes = storage::encode_object(&server.etcd, &object).map_err(internal_error)?;
    let revision = existing.map_or(0, |existing| existing.revision);
    let written = storage::put(&server.etcd, &key, bytes, revision, 0).await;
    written.map(|_| ()).map_err(|error| error.to_status())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_service_cidr_excludes_its_first_and_last_address() {
        for (address, is_in) in [
            ("10.96.0.0", false),
            ("10.96.0.1", true),
            ("10.111.255.254", true),
            ("10.111.255.255", false),
            ("10.95.1.1", false),
            ("None", false),
        ] {
            assert_eq!(is_in_range(address), is_in, "{address}");
        }
    }
}
