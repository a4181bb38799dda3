//! `kubeadm certs check-expiration`: the table of all certificates with the time that they have left.

use apimachinery::Value;
use apimachinery::age::human_duration;
use golang::tabwriter::Columns;
use posix::format_time;
use serde_json::json;

use super::{ALL, disk, renew};
use crate::config::Config;
use crate::context::Context;
use crate::failure::Outcome;

/// A row of the table.
struct Row {
    name: &'static str,
    /// None where it is missing.
    not_after_s: Option<i64>,
    /// The signing CA; empty for a CA itself.
    authority: &'static str,
    is_external: bool,
}

/// Certificates, then authorities.
fn collect_rows(context: &Context, config: &Config) -> Outcome<[Vec<Row>; 2]> {
    let dir = config.certificates_dir();
    let has_key = |file: &str| context.exists(&format!("{dir}/{file}.key"));
    let mut certificates = Vec::new();
    for one in renew::managed_certificates(config) {
        let exists = one.exists(context, config);
        let certificate = exists.then(|| one.read(context, config)).transpose()?;
        certificates.push(Row {
            name: one.name(),
            not_after_s: certificate.map(|certificate| certificate.not_after_s),
            authority: one.authority().name,
            is_external: !has_key(one.authority().file),
        });
    }
    let mut authorities = Vec::new();
    for spec in ALL.iter().filter(|spec| spec.is_authority() && spec.is_managed(config)) {
        let exists = context.exists(&format!("{dir}/{}.crt", spec.file));
        let certificate =
            exists.then(|| disk::load_certificate(context, &dir, spec.file)).transpose()?;
        authorities.push(Row {
            name: spec.name,
            not_after_s: certificate.map(|certificate| certificate.not_after_s),
            authority: "",
            is_external: !has_key(spec.file),
        });
    }
    authorities.sort_by_key(|line| line.name);
    Ok([certificates, authorities])
}

/// Formats a row: name, expiry, residual time, CA, and whether it is externally managed.
fn format_row(line: &Row, now_s: i64) -> String {
    let by = match line.authority {
        "" => String::new(),
        name => format!("{name}\t"),
    };
    let Some(not_after_s) = line.not_after_s else {
        let by = if by.is_empty() { "" } else { "\t" };
        return format!("!MISSING! {}\t\t\t{by}\n", line.name);
    };
    let expires = format_time(not_after_s.saturating_mul(1_000_000), "%b %d, %Y %H:%M UTC");
    let left = human_duration(not_after_s - now_s);
    let external = if line.is_external { "yes" } else { "no" };
    format!("{}\t{expires}\t{left}\t{by}{external:8}\n", line.name)
}

/// The table, in columns.
pub(crate) fn format_table(context: &Context, config: &Config) -> Outcome<String> {
    let [certificates, authorities] = collect_rows(context, config)?;
    let rows = |lines: &[Row]| -> String {
        lines.iter().map(|line| format_row(line, context.now_s())).collect()
    };
    let text = format!(
        "CERTIFICATE\tEXPIRES\tRESIDUAL TIME\tCERTIFICATE AUTHORITY\tEXTERNALLY MANAGED\n{}\n\
         CERTIFICATE AUTHORITY\tEXPIRES\tRESIDUAL TIME\tEXTERNALLY MANAGED\n{}",
        rows(&certificates),
        rows(&authorities)
    );
    Ok(Columns::new(10, 3).align(&text))
}

/// The same data as a machine-readable object.
pub(crate) fn to_json(context: &Context, config: &Config) -> Outcome<Value> {
    let now_s = context.now_s();
    let item = |line: &Row| match line.not_after_s {
        Some(not_after_s) => {
            let mut item = json!({
                "name": line.name,
                "expirationDate": format_time(not_after_s * 1_000_000, "%Y-%m-%dT%H:%M:%SZ"),
                "residualTime": not_after_s - now_s,
                "externallyManaged": line.is_external,
            });
            if !line.authority.is_empty() {
                item["caName"] = line.authority.into();
            }
            item
        }
        None => json!({ "name": line.name, "missing": true }),
    };
    let [certificates, authorities] = collect_rows(context, config)?;
    let list = |lines: &[Row]| lines.iter().map(item).collect::<Vec<_>>();
    Ok(json!({
        "apiVersion": "output.kubeadm.k8s.io/v1alpha3",
        "kind": "CertificateExpirationInfo",
        "certificates": list(&certificates),
        "certificateAuthorities": list(&authorities),
    }))
}
