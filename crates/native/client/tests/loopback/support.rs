//! A server behind the real front end, and an etcdctl host with the real network and captured output.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use client::Network;
use etcdctl::dial::Dialer;
use etcdctl::files::MemoryFiles;
use etcdctl::{ChildExit, Files, LocalFuture, Signal, System};
use member::Input;
use proto::{Metadata, Profile, Status};
use tokio::task::{LocalSet, spawn_local};
use transport::front::{Calls, Client, FrontEnd, Limits};
use transport::os;
use transport::socket::{Address, Listener};
use transport::tls::ServerTls;

/// Runs a test, and fails it if it hangs.
pub(crate) async fn run_with_timeout(test: impl Future<Output = ()>) {
    let limited = tokio::time::timeout(Duration::from_secs(300), test);
    LocalSet::new().run_until(limited).await.expect("the test ends");
}

/// A listener on a free port, and its `host:port`.
pub(crate) async fn listen() -> (Listener, String) {
    let listener = Listener::bind(&Address::Tcp("127.0.0.1:0".into())).await.expect("a free port");
    let address = listener.local_addr().expect("a TCP address").to_string();
    (listener, address)
}

/// Answers each call, or the first message of each stream, with `answer`'s result.
pub(crate) fn serve(
    listener: Listener,
    tls: Option<ServerTls>,
    answer: impl Fn(&Metadata, Bytes) -> Result<Vec<u8>, Status> + 'static,
) {
    let (front, mut requests) = FrontEnd::new(Limits::default());
    let tls = Rc::new(tls);
    spawn_local(async move {
        loop {
            let (mut socket, remote) = listener.accept().await;
            let front = front.clone();
            let tls = tls.clone();
            spawn_local(async move {
                let mut client = Client::default();
                if let Some(tls) = &*tls {
                    let Ok(accepted) = tls.accept(socket, remote).await else { return };
                    client.metadata.common_name = Some(accepted.common_name);
                    socket = accepted.socket;
                }
                front.serve(socket, client).await;
            });
        }
    });
    spawn_local(async move {
        let mut calls = Calls::default();
        while let Some(request) = requests.recv().await {
            match calls.accept(request) {
                Some(Input::Call { call, metadata, request, .. }) => {
                    calls.reply(call, answer(&metadata, request).map(Bytes::from));
                }
                Some(Input::Message { call, message }) => {
                    let result = answer(&Metadata::default(), message);
                    let _ = result.as_ref().map(|message| calls.send_message(call, message));
                    calls.reply(call, result.map(|_| Bytes::new()));
                }
                _ => {}
            }
        }
    });
}

pub(crate) struct Host {
    profile: Profile,
    network: Network,
    started: Instant,
    output: RefCell<Vec<u8>>,
    pub(crate) files: MemoryFiles,
}

impl Host {
    pub(crate) fn new(profile: Profile) -> Host {
        let network = Network::new(profile);
        let started = Instant::now();
        Host {
            profile,
            network,
            started,
            output: RefCell::default(),
            files: MemoryFiles::default(),
        }
    }

    /// etcdctl's exit status, and all its output.
    pub(crate) async fn etcdctl(&self, line: &str) -> (i32, String) {
        let args: Vec<String> = line.split(' ').map(String::from).collect();
        let status = etcdctl::run(self, &args).await;
        (status, String::from_utf8_lossy(&self.output.take()).into_owned())
    }
}

impl System for Host {
    fn profile(&self) -> Profile {
        self.profile
    }

    fn env(&self) -> Vec<(String, String)> {
        Vec::new()
    }

    fn read_stdin(&self) -> LocalFuture<'_, Vec<u8>> {
        Box::pin(async { Vec::new() })
    }

    fn read_line(&self) -> LocalFuture<'_, Option<Vec<u8>>> {
        Box::pin(async { None })
    }

    fn is_terminal(&self) -> bool {
        false
    }

    fn print(&self, _: bool, text: &[u8]) {
        self.output.borrow_mut().extend_from_slice(text);
    }

    fn now_us(&self) -> u64 {
        self.started.elapsed().as_micros() as u64
    }

    fn wall_us(&self) -> u64 {
        os::wall_us()
    }

    fn sleep_us(&self, us: u64) -> LocalFuture<'_, ()> {
        Box::pin(tokio::time::sleep(Duration::from_micros(us)))
    }

    fn dialer(&self) -> Option<&dyn Dialer> {
        Some(&self.network)
    }

    fn wait_for_signal(&self) -> LocalFuture<'_, Signal> {
        Box::pin(std::future::pending())
    }

    fn run_program<'a>(
        &'a self,
        _: &'a [String],
        _: &'a [(String, String)],
    ) -> LocalFuture<'a, ChildExit> {
        Box::pin(async { ChildExit::NotStarted("this host has no programs".into()) })
    }

    fn files(&self) -> &dyn Files {
        &self.files
    }

    fn lock_file<'a>(&'a self, _: &'a str) -> LocalFuture<'a, ()> {
        Box::pin(async {})
    }

    fn random_u64(&self) -> u64 {
        os::random_u64()
    }
}
