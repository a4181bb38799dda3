//! Generates objects from flags: `create`, `run`, `expose`, `autoscale`.
//!
//! [`GENERATORS`] lists the subcommands of `create`. A two-word name such as `secret generic` is a
//! nested subcommand. `run` is a generator too ([`RUN`]). [`expose`] and [`autoscale`] need an
//! existing object, which their callers fetch first.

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

pub(crate) use asked::{Disk, Generator, GeneratorArgs};
pub(crate) use object::label_selector;
pub(crate) use policy::limits;
pub(crate) use run::RUN;
pub(crate) use valid::env_var_name as env_var_faults;

/// A repeatable flag whose value is not split at commas.
const LIST: cobra::pflag::Kind = cobra::pflag::Kind::Array;

/// The subcommands of `kubectl create`.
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
