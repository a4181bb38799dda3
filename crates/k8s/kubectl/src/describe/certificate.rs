//! Describes certificate signing requests and the server's IP address allocation objects.

use apimachinery::age::human_duration;
use apimachinery::{ResourceExt, Value};
use golang::base64::decode_padded;
use pki::extension::{AlternativeName, Content};
use pki::{Request, pem};

use super::config::{cluster_header, write_conditions};
use super::description::Description;
use super::related::Describer;
use super::time::format_date;
use super::value::{format_labels, join_or};
use crate::client::Failure;

pub(super) async fn signing_request(
    describer: &Describer<'_>,
    object: &Value,
) -> Result<Description, Failure> {
    let metadata = &object["metadata"];
    let spec = &object["spec"];
    let status = &object["status"];
    let events = describer.events(object).await;
    let file = decode_padded(spec["request"].text()).unwrap_or_default();
    let request = match &pem::parse_blocks(&file)[..] {
        [block, ..] if block.label == "CERTIFICATE REQUEST" => {
            Request::parse(&block.bytes).map_err(|error| error.to_string())
        }
        _ => Err("PEM block type must be CERTIFICATE REQUEST".into()),
    };
    let request = request.map_err(|why| format!("Error parsing CSR: {why}"))?;
    let mut page = Description::default();
    page.write_field(0, "Name", metadata["name"].text());
    page.write_field(0, "Labels", format_labels(&metadata["labels"]));
    page.write_field(0, "Annotations", format_labels(&metadata["annotations"]));
    page.write_field(0, "CreationTimestamp", format_date(&metadata["creationTimestamp"]));
    page.write_field(0, "Requesting User", spec["username"].text());
    if !spec["signerName"].text().is_empty() {
        page.write_field(0, "Signer", spec["signerName"].text());
    }
    if let Some(seconds) = spec["expirationSeconds"].as_i64() {
        page.write_field(0, "Requested Duration", human_duration(seconds));
    }
    let has = |kind: &str| status["conditions"].items().iter().any(|one| one["type"] == kind);
    let mut state = match (has("Denied"), has("Approved")) {
        (true, _) => "Denied",
        (_, true) => "Approved",
        _ => "Pending",
    }
    .to_string();
    if has("Failed") {
        state += ",Failed";
    }
    if !status["certificate"].text().is_empty() {
        state += ",Issued";
    }
    page.write_field(0, "Status", state);
    write_subject(&mut page, &request);
    describer.write_events(&mut page, events);
    Ok(page)
}

/// A title and one value a line, if there are any.
fn write_list(page: &mut Description, title: &str, values: &[String]) {
    if !values.is_empty() {
        page.write_line(0, format!("\t{title}:\t{}", values.join("\n\t\t")));
    }
}

fn write_subject(page: &mut Description, request: &Request) {
    let name = request.subject_name();
    page.write_line(0, "Subject:");
    page.write_line(0, format!("\tCommon Name:\t{}", name.last_value("CN")));
    page.write_line(0, format!("\tSerial Number:\t{}", name.last_value("serialNumber")));
    for (title, short) in [
        ("Organization", "O"),
        ("Organizational Unit", "OU"),
        ("Country", "C"),
        ("Locality", "L"),
        ("Province", "ST"),
    ] {
        let parts = name.0.iter().filter(|part| part.kind.short == short);
        write_list(page, title, &parts.map(|part| part.text.clone()).collect::<Vec<_>>());
    }
    let names = request.extensions.iter().filter_map(|extension| match extension.content() {
        Some(Content::AlternativeNames(names)) => Some(names),
        _ => None,
    });
    let [mut hosts, mut mails, mut uris, mut addresses] = [const { Vec::new() }; 4];
    for name in names.flatten() {
        match name {
            AlternativeName::Dns(host) => hosts.push(host),
            AlternativeName::Email(mail) => mails.push(mail),
            AlternativeName::Uri(uri) => uris.push(uri),
            AlternativeName::Ip(address) => addresses.push(address.to_string()),
            AlternativeName::Other(_) => {}
        }
    }
    let lists = [
        ("DNS Names", hosts),
        ("Email Addresses", mails),
        ("URIs", uris),
        ("IP Addresses", addresses),
    ];
    if lists.iter().any(|(_, values)| !values.is_empty()) {
        page.write_line(0, "Subject Alternative Names:");
    }
    lists.iter().for_each(|(title, values)| write_list(page, title, values));
}

pub(super) async fn service_cidr(describer: &Describer<'_>, object: &Value) -> Description {
    let events = describer.events(object).await;
    let mut page = cluster_header(object);
    page.write_field(0, "CIDRs", join_or(&object["spec"]["cidrs"], ", ", ""));
    if !object["status"]["conditions"].items().is_empty() {
        page.write_line(0, "Status:");
        write_conditions(&mut page, object);
    }
    describer.write_events(&mut page, events);
    page
}

pub(super) async fn ip_address(describer: &Describer<'_>, object: &Value) -> Description {
    let events = describer.events(object).await;
    let mut page = cluster_header(object);
    let parent = &object["spec"]["parentRef"];
    if !parent.is_null() {
        page.write_line(0, "Parent Reference:");
        for (title, field) in [
            ("Group", "group"),
            ("Resource", "resource"),
            ("Namespace", "namespace"),
            ("Name", "name"),
        ] {
            page.write_field(1, title, parent[field].text());
        }
    }
    describer.write_events(&mut page, events);
    page
}
