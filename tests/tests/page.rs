//! Tests how the built page is served and loaded: headers, content types, the Content Security
//! Policy, and no third-party requests.

use std::fs;
use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::Path;

use etcd_lab_tests::browser::{Key, LabPage, TIMEOUT, dist_dir};
use etcd_lab_tests::incomplete_copy::IncompleteCopy;
use etcd_lab_tests::user::{enter_ok, wait_for_leader};
use serde_json::json;
use site::{CSP, DirPages, Server};
use xtask::workspace::files_below;

#[test]
fn every_file_of_the_build_is_served_with_type_policy_and_encoding() {
    let dist = dist_dir();
    let server = Server::ephemeral(dist.clone()).unwrap();
    let mut checked = 0;
    for path in files_below(&dist).unwrap() {
        let name = path.strip_prefix(&dist).unwrap().to_str().unwrap().to_string();
        let expected = match name.rsplit('.').next().unwrap() {
            "html" => "text/html; charset=utf-8",
            "js" => "text/javascript; charset=utf-8",
            "css" => "text/css; charset=utf-8",
            "tsv" => "text/tab-separated-values; charset=utf-8",
            "json" => "application/json",
            "wasm" => "application/wasm",
            "svg" => "image/svg+xml",
            "png" => "image/png",
            "webmanifest" => "application/manifest+json",
            "woff2" => "font/woff2",
            "txt" | "ts" => "text/plain; charset=utf-8",
            // Lessons, encoded with postcard.
            "bin" => "application/octet-stream",
            "br" | "gz" => continue,
            other => panic!("{name}: nobody expects a .{other} here"),
        };
        let reach = if name.starts_with("course-worker-") { " https: http:" } else { "" };
        let policy = CSP.replace("connect-src 'self'", &format!("connect-src 'self'{reach}"));
        for (accept, encoding) in [("br", "br"), ("gzip", "gzip")] {
            let head = head_request(&server, &name, accept);
            assert!(head.starts_with("HTTP/1.1 200 OK\r\n"), "{name}: {head}");
            for (header, value) in [
                ("Content-Type", expected),
                ("Content-Encoding", encoding),
                ("Content-Security-Policy", &policy),
                ("X-Content-Type-Options", "nosniff"),
            ] {
                assert!(head.contains(&format!("{header}: {value}\r\n")), "{name}: {head}");
            }
            let immutable = head.contains("immutable");
            let is_stable = name == "index.html" || name == "service-worker.js";
            let is_stable =
                is_stable || name.starts_with("embed.") || name == "third-party-notices.txt";
            let is_stable = is_stable || name.ends_with(".html") || name == "manual/pages.json";
            assert_eq!(immutable, !is_stable, "{name}: {head}");
        }
        checked += 1;
    }
    assert!(checked >= 8, "only {checked} files: a part of the page is missing");
}

#[test]
fn the_wasm_modules_import_no_source_of_randomness() {
    let dist = dist_dir();
    let names = std::fs::read_dir(&dist).unwrap().map(|e| e.unwrap().file_name());
    let names: Vec<String> = names.map(|name| name.into_string().unwrap()).collect();
    for (module, answers_by_calls) in
        [("lab-", true), ("console-", true), ("tools-", true), ("jq-", false), ("why-", false)]
    {
        let found = names.iter().filter(|name| name.starts_with(module) && name.ends_with(".wasm"));
        let found: Vec<&String> = found.collect();
        assert_eq!(found.len(), 1, "{found:?}");
        let wasm = std::fs::read(dist.join(found[0])).unwrap();
        let imports = bundle::imports::check_deterministic(found[0], &wasm).unwrap();
        // A module without imports is a pure function of its input.
        assert_eq!(imports > 0, answers_by_calls, "{module}: {imports} imports");
    }
}

#[test]
fn only_the_kubernetes_module_contains_kubernetes() {
    let dist = dist_dir();
    let has_controllers = |name| {
        let wasm = fs::read(dist.join(module_file_name(&dist, name))).unwrap();
        String::from_utf8_lossy(&wasm).contains("ScalingReplicaSet")
    };
    assert_eq!(["console-", "kube-"].map(has_controllers), [false, true]);
}

#[test]
fn a_test_sees_nothing_of_the_previous_one_in_the_same_browser() {
    let dist = dist_dir();
    let server = Server::ephemeral(dist).unwrap();
    let browsers = [(); 2].map(|()| {
        let lab = LabPage::from_url(&server.url());
        lab.open("");
        assert_eq!(lab.eval("return localStorage.getItem('mark')"), json!(null));
        lab.assert_clean();
        lab.eval("localStorage.setItem('mark', 1); console.error('mark')");
        lab.process_id().expect("a process")
    });
    assert_eq!(browsers[0], browsers[1]);
}

/// The hashed file name of a wasm module in the build.
fn module_file_name(dist: &Path, name: &str) -> String {
    let names = fs::read_dir(dist).expect("a folder").map(|entry| entry.expect("one").file_name());
    let mut names = names.map(|name| name.into_string().expect("a plain name"));
    let module = names.find(|file| file.starts_with(name) && file.ends_with(".wasm"));
    module.expect("a module of that name")
}

/// Serves the page, but holds requests for one file until [`DirPages::mark_finished`] names it.
fn serve_withholding(dist: &Path, file: &str) -> (Server, DirPages) {
    let pages = DirPages::new(dist.to_owned());
    pages.mark_pending(file, TIMEOUT);
    let listener = TcpListener::bind(("127.0.0.1", 0)).expect("a free port");
    (Server::start(listener, pages.clone()).expect("a server"), pages)
}

fn head_request(server: &Server, name: &str, accept: &str) -> String {
    let mut stream = TcpStream::connect(server.addr()).expect("the server runs");
    let request = format!(
        "HEAD /{name} HTTP/1.1\r\nHost: localhost\r\nAccept-Encoding: {accept}\r\nConnection: close\r\n\r\n"
    );
    stream.write_all(request.as_bytes()).expect("sent");
    let mut text = String::new();
    stream.read_to_string(&mut text).expect("an answer");
    text
}

#[test]
fn the_page_loads_without_errors_or_third_party_requests() {
    let lab = LabPage::start();
    lab.goto("");
    lab.wait_until("a complete document", || {
        lab.eval("return document.readyState") == json!("complete")
    });
    let meta = lab.find("meta[http-equiv=Content-Security-Policy]").attribute("content");
    let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert_eq!(words(&meta.expect("a policy in the page")), words(CSP));
    lab.wait_until("ui.wasm", || {
        let names = lab.eval("return performance.getEntriesByType('resource').map((e) => e.name)");
        names.to_string().contains("/ui-")
    });
    lab.assert_clean();
}

#[test]
fn the_browser_enforces_the_csp_and_the_harness_detects_violations() {
    let lab = LabPage::start();
    lab.goto("");
    assert!(lab.try_await_promise("fetch('https://example.org/')", vec![]).is_err());
    // Use a timer, because scripts that WebDriver runs directly are allowed to call `eval`.
    let text_as_code = "new Promise((ok, no) => setTimeout(() => {
        try { ok(new Function('return 1')()); } catch (error) { no(error); } }))";
    let refused = lab.try_await_promise(text_as_code, vec![]).expect_err("the policy forbids it");
    assert!(refused.contains("EvalError"), "{refused}");
    let log = lab.take_console_log().join("\n");
    assert!(log.contains("Content Security Policy"), "no violation in the log:\n{log}");
    assert!(log.contains("https://example.org/"), "{log}");
}

#[test]
fn an_idle_page_stops_animating_until_the_next_input() {
    let lab = LabPage::start_animated();
    lab.open("?seed=1");
    // When the page is idle, each link's heartbeats are drawn at one fixed position. Four links
    // carry heartbeats.
    let dots = "return document.querySelector('.beat')?.getAttribute('d').match(/M/g).length";
    let flights = || lab.eval(dots).as_u64().unwrap_or(0);
    lab.wait_until("heartbeats that run", || flights() > 4);
    lab.eval("const now = Date.now; Date.now = () => now() + 600000");
    lab.wait_until("heartbeats that stand", || (1..=4).contains(&flights()));
    lab.eval("document.dispatchEvent(new PointerEvent('pointermove'))");
    lab.wait_until("heartbeats that run again", || flights() > 4);
    lab.assert_clean();
}

#[test]
fn a_line_entered_while_paused_is_shown_as_waiting() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    lab.act(json!({"kind": "hold"}));
    lab.id("console-input").click();
    lab.type_keys("etcdctl get name" + Key::Enter);
    let state = || lab.id("console-state").text();
    lab.wait_until("a word about it", || state().starts_with("Time is paused"));
    lab.id("console-play").click();
    lab.wait_until("its end", || state().is_empty());
    lab.assert_clean();
}

#[test]
fn a_line_entered_before_the_console_loads_is_shown_as_waiting() {
    let dist = dist_dir();
    let module = module_file_name(&dist, "console");
    let (server, pages) = serve_withholding(&dist, &module);
    let lab = LabPage::from_url(&server.url());
    lab.open("?seed=1");
    wait_for_leader(&lab);
    lab.act(json!({"kind": "hold"}));
    lab.id("console-input").click();
    lab.type_keys("etcdctl put name Alice" + Key::Enter);
    let state = || lab.id("console-state").text();
    lab.wait_until("a word about it", || state().starts_with("Loading"));
    pages.mark_finished(&module);
    lab.wait_until("what it waits for now", || state().starts_with("Time is paused"));
    lab.act(json!({"kind": "play"}));
    lab.wait_until("its end", || state().is_empty());
    assert_eq!(enter_ok(&lab, "etcdctl get name"), "name\nAlice\n");
    lab.assert_clean();
}

#[test]
fn a_scene_shows_a_setup_notice_until_its_commands_finish() {
    let dist = dist_dir();
    let module = module_file_name(&dist, "kube");
    let (server, pages) = serve_withholding(&dist, &module);
    let lab = LabPage::from_url(&server.url());
    lab.goto("?scene=kubeadm");
    let headline = || lab.find("[data-testid=headline] .headline-text").text();
    lab.wait_until("a word about it", || headline().starts_with("Setting up"));
    pages.mark_finished(&module);
    lab.wait_until("a running cluster", || headline() == "The control plane is healthy");
    lab.assert_clean();
}

#[test]
fn the_page_runs_on_a_host_that_does_not_know_the_type_of_wasm() {
    let dist = dist_dir();
    let server = Server::ephemeral(dist).unwrap();
    let lab = LabPage::from_url(&proxy_wrong_wasm_type(server.addr()));
    lab.open("?seed=1");
    wait_for_leader(&lab);
    enter_ok(&lab, "etcdctl put name Alice");
    assert_eq!(enter_ok(&lab, "etcdctl get name -w json | jq .count"), "1\n");
    // The page's module logs the fallback, and the lab's module logs it once for all workers.
    let known = ["without streaming", "instantiateStreaming` failed"];
    let strange = lab
        .take_console_log()
        .into_iter()
        .filter(|line| !known.iter().any(|words| line.contains(words)));
    assert_eq!(strange.collect::<Vec<_>>(), Vec::<String>::new());
}

#[test]
#[ignore = "needs Rust 1.95"]
fn the_second_module_loads_with_the_cluster_and_is_retried_on_failure() {
    let dist = dist_dir();
    let page = IncompleteCopy::without_prefix(&dist, "later-");
    assert!(
        page.missing_names.iter().any(|name| name.ends_with(".wasm")),
        "{:?}",
        page.missing_names
    );
    let lab = LabPage::from_dist(page.dir.clone());
    lab.open("");
    wait_for_leader(&lab);
    assert_eq!(enter_ok(&lab, "etcdctl put name Alice"), "OK\n");
    lab.id("cheats-button").click();
    let problem = "#download-problem:not([hidden])";
    lab.wait_until("a word about it", || lab.find(problem).count() == 1);
    assert_eq!(lab.id("cheats").count(), 0);
    page.restore_missing();
    // The dialog that was requested earlier opens once the module has loaded.
    lab.wait_until("the cheat sheet", || {
        lab.find("dialog[open] [data-testid=cheats]").count() == 1
    });
    lab.open("");
    lab.id("side-events").click();
    lab.id("event-log").wait();
    assert_eq!(lab.find(problem).count(), 0);
}

#[test]
#[ignore = "needs Rust 1.95"]
fn a_command_that_ends_before_the_second_module_has_loaded_survives_a_reload() {
    let dist = dist_dir();
    let module = module_file_name(&dist, "later");
    let (server, pages) = serve_withholding(&dist, &module);
    let lab = LabPage::from_url(&server.url());
    lab.open("?seed=1");
    lab.exec_api("X=kept");
    lab.eval("window.isOld = true; location.reload()");
    lab.wait_until("the new page", || lab.eval("return !window.isOld && !!window.etcdlab") == true);
    pages.mark_finished(&module);
    lab.await_promise("etcdlab.ready.then(() => true)", vec![]);
    assert_eq!(lab.exec_api("echo $X").1, "kept\n");
}

/// Proxies another server, replacing the wasm content type with an unknown one.
fn proxy_wrong_wasm_type(from: std::net::SocketAddr) -> String {
    let listener = TcpListener::bind(("127.0.0.1", 0)).expect("a free port");
    let url = format!("http://{}/", listener.local_addr().expect("an address"));
    let answer = move |mut browser: TcpStream| -> std::io::Result<()> {
        let mut request = Vec::new();
        while !request.ends_with(b"\r\n\r\n") {
            let mut byte = [0];
            browser.read_exact(&mut byte)?;
            request.push(byte[0]);
        }
        let request = String::from_utf8_lossy(&request).replace("keep-alive", "close");
        let mut stream = TcpStream::connect(from)?;
        stream.write_all(request.as_bytes())?;
        let mut reply = Vec::new();
        stream.read_to_end(&mut reply)?;
        let known = b"application/wasm";
        let unknown = b"application/what";
        let is_type = |bytes: &[u8]| bytes == known;
        if let Some(at) = reply.windows(known.len()).take(2000).position(is_type) {
            reply[at..at + known.len()].copy_from_slice(unknown);
        }
        browser.write_all(&reply)
    };
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            // Ignore errors: the browser may cancel a request.
            std::thread::spawn(move || drop(answer(stream)));
        }
    });
    url
}
