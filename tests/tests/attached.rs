//! The page that `etcd-lab up` serves, attached to a cluster behind real ports.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::sync::{Arc, mpsc};

use etcd_lab_tests::browser::{LabPage, TIMEOUT, dist_dir};
use etcd_lab_tests::user::{enter_line, enter_ok, wait_for_leader, wait_for_new_leader};
use live::ctl::{Target, command_words};

/// Runs a lab until the test program ends. Returns the first member's address and the page's URL.
fn start_lab(dist: std::path::PathBuf) -> (String, String) {
    let (sender, receiver) = mpsc::channel();
    std::thread::spawn(move || {
        let options = live::Options {
            session: lab::SessionOptions { profile: "3.7".into(), ..Default::default() },
            client_port: 0,
            page_port: Some(0),
            pages: Some(Arc::new(site::DirPages::new(dist))),
            ..Default::default()
        };
        let on_ready = |ready: &live::ReadyInfo| {
            let _ = sender.send((ready.endpoints[0].replace("http://", ""), ready.url.clone()));
        };
        live::serve_until(options, on_ready, std::future::pending()).expect("the lab starts");
    });
    receiver.recv().expect("the lab has started")
}

/// Sends a put through the HTTP gateway, as the client `shop`.
fn send_put(address: &str) -> TcpStream {
    // The key `/registry/pods/default/web` and the value `real`.
    let body = r#"{"key":"L3JlZ2lzdHJ5L3BvZHMvZGVmYXVsdC93ZWI=","value":"cmVhbA=="}"#;
    let mut stream = TcpStream::connect(address).expect("the port is open");
    stream.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
    let head = format!("POST /v3/kv/put HTTP/1.0\r\nHost: {address}\r\nUser-Agent: shop/1");
    write!(stream, "{head}\r\nContent-Length: {}\r\n\r\n{body}", body.len()).expect("it is sent");
    stream
}

fn assert_succeeds(mut stream: TcpStream) {
    let mut response = String::new();
    stream.read_to_string(&mut response).expect("a response");
    assert!(response.contains(" 200 OK"), "{response}");
}

#[test]
fn the_attached_page_shows_real_clients_and_injects_faults() {
    let dist = dist_dir();
    let (address, url) = start_lab(dist);
    let ctl = |line: &str| {
        Target::from_url(&url).unwrap().run(&command_words(vec![line.into()])).unwrap().unwrap()
    };
    let (base, fragment) = url.split_at(url.find('#').unwrap());
    let lab = LabPage::from_url(base);
    lab.open(fragment);
    let has =
        |css: &str, text: &str| lab.find(css).count() > 0 && lab.find(css).text().contains(text);
    lab.wait_until("the endpoints", || has("[data-testid=endpoints]", &address));

    assert_succeeds(send_put(&address));
    lab.wait_until("the client in the diagram", || has(".picture svg", "shop"));
    assert_eq!(enter_ok(&lab, "etcdctl get --prefix /registry --print-value-only"), "real\n");
    assert_eq!(enter_line(&lab, "lab hold").0, 1);

    let row = |state: &str| format!("[data-testid=request][data-client=shop][data-state={state}]");
    lab.wait_until("the request", || has(&row("ok"), "/registry/pods/default/web"));
    enter_ok(&lab, "lab settle --timeout 30s && lab fail 'no leader' --client shop");
    lab.wait_until("the fault", || has("[data-testid=request-faults]", "--client shop"));
    let _failed = send_put(&address);
    lab.wait_until("its error", || has(&row("failed"), "etcdserver: no leader"));
    lab.id("requests-errors").click();
    lab.wait_until("only the error", || lab.id("request").count() == 1);
    ctl("latency 1s");
    lab.wait_until("the latency", || has("[data-testid=request-faults]", "latency"));
    lab.id("heal-all").click();
    lab.wait_until("its end", || !ctl("status").contains("latency"));

    lab.id("blackhole").click();
    lab.find("[data-testid=blackhole-switch][data-client=shop][data-member=m1]").click();
    lab.wait_until("the blackhole", || ctl("status").contains("shop>m1"));
    let held = send_put(&address);
    lab.id("heal-all").click();
    assert_succeeds(held);

    let before = wait_for_leader(&lab);
    ctl("kill leader");
    wait_for_new_leader(&lab, &before);
    lab.id("registry-map").click();
    lab.wait_until("the key under /registry", || has("[data-testid=registry]", "pods"));
    lab.assert_clean();

    lab.eval(&format!("window.open('{url}')"));
    lab.wait_until("the notice", || lab.eval("return !!etcdlabBoot.failure") == true);
    lab.eval("location.hash = '#token=0'");
    lab.wait_until("the refusal", || {
        lab.eval("return String(globalThis.etcdlabBoot?.failure).includes('token')") == true
    });
}
