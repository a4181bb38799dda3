//! Supplies what the settings need and the text does not have: host names, certificates, directories and
//! the other members.

use etcdmain::EtcdFlags;
use host_query::command_line::single_quote;
use primitives::fill;
use why_data::markup::code;

use crate::Review;
use crate::bench::{Bench, PEER_UNIT};
use crate::install::{Start, exec_start};
use crate::network::{Network, Peer, Url};

/// The directory of the lab's CA and its one certificate, on every machine.
const PKI: &str = "/etc/lab-pki";

/// The flags with which etcdctl shows that certificate.
pub(crate) fn client_flags(flags: &EtcdFlags) -> String {
    // Nothing has signed the certificate of `--auto-tls`.
    let is_unsigned = value_of(flags, "cert-file").is_none();
    let trust = if is_unsigned {
        "--insecure-skip-tls-verify".into()
    } else {
        format!("--cacert={PKI}/ca.pem")
    };
    format!("{trust} --cert={PKI}/etcd.pem --key={PKI}/etcd-key.pem")
}

fn settings(flags: &EtcdFlags) -> impl Iterator<Item = (&str, &str)> {
    flags.settings.iter().filter_map(|it| it.split_once('='))
}

pub(crate) fn value_of<'f>(flags: &'f EtcdFlags, name: &str) -> Option<&'f str> {
    settings(flags).find(|it| it.0 == name).map(|it| it.1)
}

/// The lab's file that a flag gets. A path that is named like a key gets one, even if the flag asks for a
/// certificate, because that is what the user's machine has there.
fn pki_file(flag: &str, path: &str) -> Option<&'static str> {
    let name = path.rsplit('/').next().unwrap_or_default();
    let role = flag.strip_suffix("-file").filter(|it| *it != "config")?;
    Some(match role.rsplit('-').next()? {
        _ if name.ends_with(".key") || name.ends_with("-key.pem") => "etcd-key.pem",
        "key" if name.ends_with(".crt") => "etcd.pem",
        "key" => "etcd-key.pem",
        "ca" => "ca.pem",
        _ => "etcd.pem",
    })
}

/// The error is the output of a command that has failed.
pub(crate) async fn supply(
    bench: &mut Bench,
    network: &Network,
    start: &Start,
    flags: &EtcdFlags,
    review: &mut Review,
) -> Result<(), String> {
    review
        .assume(fill("The machine has the address {0}, and no data yet", &[&network.own.address]));
    for (name, address) in &network.names {
        let line = single_quote(&format!("{address} {name}"));
        for machine in network.machines() {
            bench.run_on(&machine.name, &format!("echo {line} >> /etc/hosts")).await?;
        }
        review.assume(fill("`{0}` is `{1}`", &[&code(name), address]));
    }

    let files = Vec::from_iter(
        settings(flags).filter_map(|(flag, path)| Some((path, pki_file(flag, path)?))),
    );
    if !files.is_empty() || flags.settings.iter().any(|it| it.contains("https://")) {
        issue_certificates(bench, network, flags).await?;
    }
    let user = single_quote(&start.execution.user);
    for (at, (path, file)) in files.iter().enumerate().filter(|(at, it)| !files[..*at].contains(it))
    {
        let Some(outside) = start.outside(path).map(|it| single_quote(&it)) else { continue };
        // One file may hold both a certificate and its key.
        let redirect = if files[..at].iter().any(|it| it.0 == *path) { ">>" } else { ">" };
        let _ = bench.run(&format!("mkdir -p \"$(dirname {outside})\"; cat {PKI}/{file} {redirect} {outside}; chown {user} {outside}")).await;
        review.assume(fill("The certificates and keys exist, come from one CA, and are valid for all names and addresses", &[]));
    }

    let logs = value_of(flags, "log-outputs").unwrap_or_default().split(',');
    let logs = logs.filter(|it| it.starts_with('/')).filter_map(|it| Some(it.rsplit_once('/')?.0));
    for path in [flags.data_dir.as_str(), &flags.wal_dir]
        .into_iter()
        .chain(logs)
        .filter(|it| !it.is_empty())
    {
        let Some(path) = start.outside(path).map(|it| single_quote(&it)) else { continue };
        let _ = bench.run(&format!("mkdir -p {path}; chown {user} {path}; chmod 700 {path}")).await;
    }
    start_peers(bench, network, flags, review).await
}

async fn issue_certificates(
    bench: &mut Bench,
    network: &Network,
    flags: &EtcdFlags,
) -> Result<(), String> {
    let first = |name| value_of(flags, name).and_then(|it| it.split(',').next());
    let allowed = ["peer-cert-allowed-hostname", "client-cert-allowed-hostname"]
        .into_iter()
        .filter_map(first);
    let names = network
        .names
        .iter()
        .map(|it| it.0.as_str())
        .chain(["localhost", "127.0.0.1"])
        .chain(allowed);
    let hosts = names.map(String::from).chain(network.machines().map(|it| it.address.to_string()));
    let loopbacks =
        network.peers.iter().filter(|it| it.url.is_loopback()).map(|it| it.url.host.clone());
    let hosts = Vec::from_iter(hosts.chain(loopbacks));
    let name = first("peer-cert-allowed-cn").unwrap_or("etcd");
    bench
        .write(&format!("{PKI}/etcd.json"), &format!(r#"{{"CN": {name:?}, "hosts": {hosts:?}}}"#))
        .await;
    bench.write(&format!("{PKI}/ca.json"), r#"{"CN": "etcd-ca"}"#).await;
    bench
        .run(&format!(
            "(cd {PKI} && cfssl gencert -initca ca.json | cfssljson -bare ca && \
         cfssl gencert -ca ca.pem -ca-key ca-key.pem etcd.json | cfssljson -bare etcd)"
        ))
        .await?;
    for machine in network.machines().skip(1) {
        bench.run(&format!("scp -r {PKI} {}:/etc/", machine.name)).await?;
    }
    Ok(())
}

async fn start_peers(
    bench: &mut Bench,
    network: &Network,
    flags: &EtcdFlags,
    review: &mut Review,
) -> Result<(), String> {
    let Some(first) = network.peers.first() else { return Ok(()) };
    let names = Vec::from_iter(network.peers.iter().map(|it| code(&it.name))).join(", ");
    review.assume(fill("The other members are set up in the same way: {0}", &[&names]));

    for (number, peer) in (1..).zip(&network.peers) {
        let unit =
            format!("[Service]\n{}\n", exec_start(&peer_flags(network, flags, peer, number)));
        bench
            .write_on(
                &peer.machine.name,
                &format!("/etc/systemd/system/{PEER_UNIT}{number}.service"),
                &unit,
            )
            .await;
        bench
            .run_on(
                &peer.machine.name,
                &format!("systemctl daemon-reload; systemctl start {PEER_UNIT}{number}"),
            )
            .await?;
    }
    if !flags.joins_existing {
        return Ok(());
    }

    // etcd adds a member only after the others have been connected for five seconds.
    bench.wait(10 + 4 * flags.election_timeout_ms / 1000).await;
    let urls = Url::parse_all(&flags.listen_client_urls);
    let endpoint =
        urls.first().map(|it| client_url(network, first, 1, it)).ok_or("--listen-client-urls")?;
    let endpoint = if endpoint.is_wildcard() {
        Url { host: "127.0.0.1".into(), ..endpoint }
    } else {
        endpoint
    };
    let tls = if endpoint.is_secure { client_flags(flags) } else { String::new() };
    let [name, peer_urls] =
        [&flags.name, &flags.initial_advertise_peer_urls.join(",")].map(|it| single_quote(it));
    let add = format!(
        "ETCDCTL_API=3 etcdctl --endpoints={endpoint} {tls} member add {name} --peer-urls={peer_urls}"
    );
    review.assume(fill(
        "They already form a cluster, to which `etcdctl member add` has added this member",
        &[],
    ));
    bench.run_on(&first.machine.name, &add).await.map(drop)
}

/// A URL to listen at, as a peer has it.
fn listen_url(peer: &Peer, url: &Url) -> Url {
    Url {
        host: if url.is_public() { peer.machine.address.to_string() } else { url.host.clone() },
        ..url.clone()
    }
}

fn client_url(network: &Network, peer: &Peer, number: u16, url: &Url) -> Url {
    let sharing = network.peers.iter().filter(|it| it.machine == peer.machine).count();
    let is_alone = peer.machine != network.own && sharing == 1;
    Url { port: if is_alone { url.port } else { 50_000 + number }, ..listen_url(peer, url) }
}

/// The member's own flags, with the peer's name, addresses and files.
fn peer_flags(network: &Network, flags: &EtcdFlags, peer: &Peer, number: u16) -> Vec<String> {
    let list = |urls: &[String], change: &dyn Fn(&Url) -> Url| {
        Vec::from_iter(Url::parse_all(urls).iter().map(|it| change(it).to_string())).join(",")
    };
    let own_port = Url::parse_all(&flags.initial_advertise_peer_urls).first().map(|it| it.port);
    let peer_url = |url: &Url| {
        let is_same = Some(url.port) == own_port || peer.machine == network.own;
        let host = if url.is_loopback() && peer.url.is_loopback() {
            peer.url.host.clone()
        } else {
            listen_url(peer, url).host
        };
        Url { port: if is_same { peer.url.port } else { url.port }, host, ..url.clone() }
    };
    let entries = flags.initial_cluster.iter().flatten();
    let entries = entries
        .filter(|it| !flags.joins_existing || network.peers.iter().any(|peer| peer.name == it.0));
    let own_entries = entries.clone().filter(|it| it.0 == peer.name).map(|it| it.1.clone());
    let clients = list(&flags.listen_client_urls, &|it| client_url(network, peer, number, it));
    let mut own = vec![
        ("name", peer.name.clone()),
        ("data-dir", format!("/var/lib/{PEER_UNIT}{number}")),
        ("listen-peer-urls", list(&flags.listen_peer_urls, &peer_url)),
        ("initial-advertise-peer-urls", Vec::from_iter(own_entries).join(",")),
        ("listen-client-urls", clients.clone()),
        ("advertise-client-urls", clients),
        (
            "initial-cluster",
            Vec::from_iter(entries.map(|(name, url)| format!("{name}={url}"))).join(","),
        ),
    ];

    // Only these matter between members, and every release has them.
    let shared = [
        "initial-cluster-token",
        "heartbeat-interval",
        "election-timeout",
        "auto-tls",
        "peer-auto-tls",
        "peer-client-cert-auth",
    ];
    for (name, value) in settings(flags) {
        match pki_file(name, "").filter(|_| {
            !name.contains("client-") && !name.ends_with("peer-ca-file") && name != "ca-file"
        }) {
            Some(file) => own.push((name, format!("{PKI}/{file}"))),
            None if shared.contains(&name) => own.push((name, value.into())),
            None => {}
        }
    }
    own.into_iter().map(|(name, value)| format!("--{name}={value}")).collect()
}
