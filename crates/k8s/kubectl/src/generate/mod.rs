//! Generates objects from flags: `create`, `run`, `expose`, `autoscale`.
//!
//! [`GENERATORS`] lists the subcommands of `create`. A two-word name such as `secret generic` is a
//! nested subcommand. `run` is a generator too ([`RUN`]). [`expose`] and [`autoscale`] need an
//! existing object, which their callers fetch first.

pub(crate) mod autoscale;
mod config;
pub(crate) mod expose;
mod generator;
mod ingress;
mod network;
mod object;
mod overrides;
mod policy;
mod rbac;
mod run;
mod sources;
mod validation;
mod workload;

pub(crate) use generator::{FileReader, Generator, GeneratorArgs};
pub(crate) use object::parse_label_selector;
pub(crate) use policy::parse_resource_limits;
pub(crate) use run::RUN;
pub(crate) use validation::validate_env_var_name as env_var_faults;

/// A repeatable flag whose value is not split at commas.
const LIST: cobra::pflag::Kind = cobra::pflag::Kind::Array;

/// The subcommands of `kubectl create`.
pub(crate) const GENERATORS: &[Generator] = &[
    rbac::CLUSTER_ROLE,
    rbac::CLUSTER_ROLE_BINDING,
    config::CONFIG_MAP,
    workload::CRONJOB,
    workload::DEPLOYMENT,
    ingress::INGRESS,
    workload::JOB,
    policy::NAMESPACE,
    policy::BUDGET,
    policy::PRIORITY_CLASS,
    policy::QUOTA,
    rbac::ROLE,
    rbac::ROLE_BINDING,
    config::SECRET_DOCKER_REGISTRY,
    config::SECRET_GENERIC,
    config::SECRET_TLS,
    network::CLUSTER_IP,
    network::EXTERNAL_NAME,
    network::LOAD_BALANCER,
    network::NODE_PORT,
    rbac::SERVICE_ACCOUNTS,
];
