//! Objects from flags: `create`, `run`, `expose`, `autoscale`.
//!
//! What `create` makes stands in [`GENERATORS`]; two words are a command below another one, such as
//! `secret generic`. `run` is a generator too ([`RUN`]). [`expose`] and [`autoscale`] need an object that the
//! server has, so their callers fetch it first.

mod access;
mod asked;
pub(crate) mod autoscale;
mod config;
pub(crate) mod expose;
mod ingress;
mod network;
mod object;
mod overrides;
mod policy;
mod run;
mod sources;
mod valid;
mod workload;

pub(crate) use asked::{Asked, Disk, Generator};
pub(crate) use object::label_selector;
pub(crate) use policy::limits;
pub(crate) use run::RUN;
pub(crate) use valid::env_var_name as env_var_faults;

/// Flags that take their whole value as one item, whatever commas it has.
const LIST: golang::pflag::Kind = golang::pflag::Kind::Array;

/// What `kubectl create` can make.
pub(crate) const GENERATORS: &[Generator] = &[
    access::CLUSTER_ROLE,
    access::CLUSTER_ROLE_BINDING,
    config::CONFIG_MAP,
    workload::CRONJOB,
    workload::DEPLOYMENT,
    ingress::INGRESS,
    workload::JOB,
    policy::NAMESPACE,
    policy::BUDGET,
    policy::PRIORITY_CLASS,
    policy::QUOTA,
    access::ROLE,
    access::ROLE_BINDING,
    config::SECRET_DOCKER_REGISTRY,
    config::SECRET_GENERIC,
    config::SECRET_TLS,
    network::CLUSTER_IP,
    network::EXTERNAL_NAME,
    network::LOAD_BALANCER,
    network::NODE_PORT,
    access::SERVICE_ACCOUNTS,
];
