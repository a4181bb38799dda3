//! Runs the whole program on a simulated machine, with a fake etcd that uses TLS.
//!
//! The fake sends no watch events, so caches only hold their initial list.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use actor::{HostInput, HostOutput, Socket};
use certs::{DialError, Peer};
use executor::TaskId;
use pki::handshake::{ClientConfig, RANDOM_BYTES, ServerConfig};
use pki::sessions::Sessions;
use pki::{Certificate, Issuer, KeyPair, PrivateKey, Subject, Usage, issue, parse_cert_pool, pem};
use posix::{CallResult, Env, Fd, FileRef, Io, Kernel, Kind, Process, User};
use prost::Message;
use proto::http::{self, METHOD, Response};
use proto::tls::{ClientFinished, FINISHED, HELLO, alert, closed};
use proto::{Metadata, Status};

use super::bench::Bench;

const ETCD: &str = "127.0.0.1:2379";
const DAY_S: i64 = 86_400;

/// kubeadm's flags, without the directories.
const FLAGS: &str = "--etcd-servers=https://127.0.0.1:2379 --etcd-cafile=etcd-ca.crt --etcd-certfile=client.crt \
    --etcd-keyfile=client.key --tls-cert-file=apiserver.crt --tls-private-key-file=apiserver.key \
    --client-ca-file=ca.crt";

type CertifiedKey = (Certificate, PrivateKey);

pub(crate) struct Session {
    bench: Bench,
    kernel: Rc<dyn Kernel>,
    /// Certificates and keys by name.
    files: BTreeMap<String, Vec<u8>>,
    etcd: RefCell<Sessions<()>>,
    /// The ids of the machine's calls to itself.
    calls: RefCell<BTreeMap<u64, u64>>,
    program: Cell<Option<TaskId>>,
    log: FileRef,
}

impl Session {
    pub(crate) fn new() -> Session {
        let bench = Bench::new();
        let kernel = bench.server.kernel.clone();
        let now_s = i64::try_from(kernel.wall_us() / 1_000_000).unwrap();
        let mut files = BTreeMap::new();
        let mut add = |name: &str, subject_name: &str, usage: Usage, by: Option<&CertifiedKey>| {
            let key = PrivateKey::from_seed(name.as_bytes());
            let signer =
                by.map_or(Issuer::SelfSigned(&key), |(by, key)| Issuer::Authority(by, key));
            let (common_name, organization) =
                subject_name.split_once('/').unwrap_or((subject_name, ""));
            let hosts: &[&str] = if usage == Usage::ServerAndClient { &["127.0.0.1"] } else { &[] };
            let not_before_s = now_s - 2 * DAY_S;
            let not_after_s = if name == "old" { now_s - DAY_S } else { now_s + DAY_S };
            let subject =
                Subject { common_name, organization, hosts, usage, not_before_s, not_after_s };
            let der = issue(&subject, &key.public_key(), signer);
            files.insert(format!("{name}.crt"), pem::encode("CERTIFICATE", &der).into_bytes());
            files.insert(format!("{name}.key"), key.to_pem().into_bytes());
            (Certificate::parse(&der).unwrap(), key)
        };
        let ca = add("ca", "kubernetes", Usage::Authority, None);
        let etcd_ca = add("etcd-ca", "etcd-ca", Usage::Authority, None);
        add("apiserver", "kube-apiserver", Usage::ServerAndClient, Some(&ca));
        add("admin", "kubernetes-admin/system:masters", Usage::Client, Some(&ca));
        add("alice", "alice", Usage::Client, Some(&ca));
        add("old", "alice", Usage::Client, Some(&ca));
        add("etcd", "etcd", Usage::ServerAndClient, Some(&etcd_ca));
        add("client", "kube-apiserver-etcd-client", Usage::Client, Some(&etcd_ca));
        for (name, bytes) in &files {
            kernel.files().write(format!("/root/{name}").as_bytes(), bytes, User::ROOT).unwrap();
        }
        let config = ServerConfig {
            key_pair: KeyPair::parse(&files["etcd.crt"], &files["etcd.key"]).unwrap(),
            client_roots: Some(parse_cert_pool(&files["etcd-ca.crt"]).unwrap()),
        };
        let Ok(Kind::File(log)) = kernel.files().create(b"/root/api.log", User::ROOT) else {
            panic!("it can be made")
        };
        let etcd = RefCell::new(Sessions::new(config, 1));
        let calls = RefCell::default();
        Session { bench, kernel, files, etcd, calls, program: Cell::new(None), log }
    }

    /// Starts `kube-apiserver` with `FLAGS`, replacing `from` with `to` and appending `more`. The
    /// returned cell receives the exit status.
    pub(crate) fn start(&self, (from, to): (&str, &str), more: &str) -> Rc<Cell<Option<i32>>> {
        let text = format!("kube-apiserver {} {more}", FLAGS.replace(from, to));
        let mut io = Io::console(&self.kernel);
        io.set(2, Fd::file(&self.kernel, self.log.clone(), true));
        let process = Process {
            args: text.split_whitespace().map(Into::into).collect(),
            env: Env::default(),
            cwd: "/root".into(),
            user: User::ROOT,
            io,
            kernel: self.kernel.clone(),
            proc: self.kernel.add_process(0, None),
            depth: 0,
        };
        let status = Rc::new(Cell::new(None));
        let program = crate::find_program("kube-apiserver").unwrap();
        let slot = status.clone();
        let task = self.kernel.executor().spawn(async move {
            let result = program(process).await;
            slot.set(Some(result.unwrap_or_else(|exit| exit.0)));
        });
        self.program.set(Some(task));
        status
    }

    /// SIGKILL.
    pub(crate) fn kill(&self) {
        self.program.take().into_iter().for_each(|task| self.kernel.executor().kill(task));
    }

    /// The program's log.
    pub(crate) fn log(&self) -> String {
        String::from_utf8(self.log.borrow().bytes.clone()).unwrap()
    }

    pub(crate) fn write(&self, name: &str, text: &str) {
        self.kernel
            .files()
            .write(format!("/root/{name}").as_bytes(), text.as_bytes(), User::ROOT)
            .unwrap();
    }

    /// The value of a key of etcd.
    pub(crate) fn value(&self, key: &str) -> Vec<u8> {
        self.bench.value(key).map(|value| value.to_vec()).unwrap_or_default()
    }

    /// Advances the simulation.
    pub(crate) fn advance(&self, us: u64) {
        let kernel = self.kernel.clone();
        self.run(async move { kernel.sleep_us(us).await });
    }

    pub(crate) fn run<T: 'static>(&self, work: impl Future<Output = T> + 'static) -> T {
        self.bench.run_with(work, |output| self.route(output)).0
    }

    /// A client that trusts one CA and presents one certificate (none if empty).
    pub(crate) fn client(&self, authority: &str, certificate: &str) -> Rc<Peer> {
        let mut config = ClientConfig {
            roots: parse_cert_pool(&self.files[&format!("{authority}.crt")]).unwrap(),
            ..ClientConfig::default()
        };
        if !certificate.is_empty() {
            let file = |end: &str| &self.files[&format!("{certificate}.{end}")];
            config.key_pair = Some(KeyPair::parse(file("crt"), file("key")).unwrap());
        }
        Rc::new(Peer::new("127.0.0.1:6443", Some(Rc::new(config))))
    }

    /// Status and body of an answer.
    pub(crate) fn request(
        &self,
        client: &Rc<Peer>,
        method: &str,
        target: &str,
        body: &str,
    ) -> Result<(u32, String), DialError> {
        let request = http::Request {
            method: method.into(),
            target: target.into(),
            headers: Vec::new(),
            body: body.to_string().into(),
        };
        let client = client.clone();
        let kernel = self.kernel.clone();
        let answer = self.run(async move {
            let message = request.encode_to_vec().into();
            client.call(&*kernel, METHOD, &Metadata::default(), message).await
        });
        let CallResult::Reply(Ok(bytes)) = answer? else { panic!("the server has hung up") };
        let response = Response::decode(bytes).unwrap();
        Ok((response.status, String::from_utf8(response.body.to_vec()).unwrap()))
    }

    /// Waits until `/readyz` succeeds.
    pub(crate) fn wait_until_ready(&self, client: &Rc<Peer>) {
        for _ in 0..200 {
            if matches!(self.request(client, "GET", "/readyz", ""), Ok((200, _))) {
                return;
            }
            self.advance(100_000);
        }
        panic!("it is never ready: {}", self.log());
    }

    /// Routes the machine's outputs in place of the network.
    fn route(&self, output: HostOutput) -> Option<HostInput> {
        match output {
            HostOutput::Call { call, address, method, metadata, request } => match &*address {
                ETCD => Some(match self.handle_etcd_tls(&method, &metadata, &request) {
                    Some(result) => HostInput::Reply { call, result },
                    None => {
                        return self.bench.handle_output(HostOutput::Call {
                            call,
                            address,
                            method,
                            metadata,
                            request,
                        });
                    }
                }),
                "127.0.0.1:6443" if self.program.get().is_some() => {
                    self.calls.borrow_mut().insert(call, call);
                    let from = "client".into();
                    let at = Socket::any(6443);
                    let request = Some(request);
                    Some(HostInput::Served { call, from, at, method, metadata, request })
                }
                _ => Some(HostInput::Refused { call }),
            },
            HostOutput::ServeEnd { call, result } => {
                self.calls.borrow_mut().remove(&call).map(|call| HostInput::Reply { call, result })
            }
            _ => None,
        }
    }

    /// The fake etcd's TLS layer. `None` for a call that passes through.
    fn handle_etcd_tls(
        &self,
        method: &str,
        metadata: &Metadata,
        request: &[u8],
    ) -> Option<Result<bytes::Bytes, Status>> {
        let mut etcd = self.etcd.borrow_mut();
        match (method, metadata.tls_session) {
            (HELLO, _) => {
                let random = |_| vec![7; RANDOM_BYTES];
                Some(etcd.handle_hello(request, random).map(Into::into).ok_or_else(closed))
            }
            (FINISHED, _) => {
                let finished = ClientFinished::decode(request).unwrap();
                let transcript = etcd.take_transcript(finished.session).unwrap();
                let now_s = i64::try_from(self.kernel.wall_us() / 1_000_000).unwrap();
                let chain = &finished.certificates;
                let signature = &finished.signature;
                match etcd.config.check_client(&transcript, chain, signature, now_s) {
                    Err(fault) => Some(Err(alert(fault.alert()))),
                    Ok(_) => {
                        etcd.establish(finished.session, ());
                        Some(Ok(bytes::Bytes::new()))
                    }
                }
            }
            (_, Some(session)) if etcd.identity(session).is_some() => None,
            _ => Some(Err(closed())),
        }
    }

    /// Restarts etcd, which drops its TLS sessions.
    pub(crate) fn restart_etcd(&self) {
        let config = self.etcd.borrow().config.clone();
        self.etcd.replace(Sessions::new(config, 1_000_000));
    }
}
