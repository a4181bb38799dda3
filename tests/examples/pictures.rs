//! Takes the pictures in `docs/pictures/` from the page that `cargo xtask build` has built:
//! `cargo run -p etcd-lab-tests --example pictures`.
//!
//! The tour is an animated PNG. The browser compresses its frames, so this only writes their chunks.

use std::path::PathBuf;
use std::thread::sleep;
use std::time::{Duration, Instant};

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::user::{enter_ok, focus_console, wait_for_elected, wait_for_new_leader};
use serde_json::json;

const SIZE: (u32, u32) = (1366, 720);
const TOUR_BYTES_MAX: usize = 1_000_000;
const FRAME_MS: u16 = 300;

/// Deflates the rows of a screenshot. The pixels that the previous one also has become transparent.
const DIFFERENCE_SCRIPT: &str = "(async (png) => {
    const image = Object.assign(new Image(), { src: `data:image/png;base64,${png}` });
    await image.decode();
    const { width, height } = image;
    const context = Object.assign(document.createElement('canvas'), { width, height }).getContext('2d');
    context.drawImage(image, 0, 0);
    const data = context.getImageData(0, 0, width, height);
    const [before, pixels] = [window.lastPixels, new Uint32Array(data.data.buffer)];
    window.lastPixels = pixels.slice();
    before?.forEach((pixel, at) => pixel === pixels[at] && (pixels[at] = 0));
    const row = (_, y) => ['\\0', pixels.subarray(y * width, (y + 1) * width)];
    const rows = new Blob(Array.from({ length: height }, row).flat()).stream();
    return [...new Uint8Array(await new Response(rows.pipeThrough(new CompressionStream('deflate'))).arrayBuffer())];
})(args[0])";

fn main() {
    let lab = LabPage::start_as_visitor();
    lab.resize(SIZE.0, SIZE.1);
    let tour = animate(&record_tour(&lab));
    std::fs::write(path("tour"), &tour).expect("a writable directory");
    lab.resize(SIZE.0, 860);
    let take = |name| {
        sleep(Duration::from_secs(2));
        lab.screenshot(&path(name));
    };

    open(&lab, "members=5&profile=3.4");
    enter_ok(&lab, "etcdctl put name Alice");
    lab.id("kill-leader").click();
    lab.wait_until("the replay", || lab.find(".replay").count() == 1);
    lab.id("replay-next").dispatch_click();
    take("election");
    lab.id("why-cluster").click();
    lab.id("explanation-step").wait();
    (0..2).for_each(|_| lab.id("explanation-next").click());
    take("why");

    open(&lab, "profile=3.7");
    lab.id("side-members").click();
    enter_ok(&lab, "sleep 5; etcdctl member add m4 --learner --peer-urls=http://127.0.0.1:42380");
    enter_ok(&lab, "lab start m4; sleep 2");
    lab.eval("document.querySelector('[data-action=promote]').focus()");
    take("members");

    open(&lab, "profile=3.7");
    lab.id("side-inside").click();
    for line in ["put name Alice", "put colour blue", "put name Bob", "del colour"] {
        enter_ok(&lab, &format!("etcdctl {line}"));
    }
    take("inside");

    lab.resize(SIZE.0, SIZE.1);
    lab.open("?lesson=r1");
    wait_for_elected(&lab);
    take("learn");
    lab.open("?lesson=c1&present");
    wait_for_elected(&lab);
    take("demonstrate");
    open(&lab, "drill=lease-put");
    take("practise");
    for (name, query) in [("puzzle", "puzzle=figure-8"), ("whiteboard", "logs=1,1,2/1,1/1,3")] {
        lab.open(&format!("?{query}"));
        take(name);
    }
    open(&lab, "");
    lab.id("teach-button").click();
    take("teach");

    lab.resize(SIZE.0, 860);
    open(&lab, "scene=kubeadm");
    lab.id("registry-map").click();
    enter_ok(&lab, "sleep 5");
    enter_ok(&lab, "kubectl create deployment web --image=nginx --replicas=3");
    take("registry");
    assert!(tour.len() < TOUR_BYTES_MAX, "the tour has {} bytes", tour.len());
}

fn path(name: &str) -> PathBuf {
    test_support::workspace_path(&format!("docs/pictures/{name}.png"))
}

fn open(lab: &LabPage, query: &str) {
    lab.open(&format!("?seed=4&{query}"));
    wait_for_elected(lab);
    focus_console(lab);
}

/// Each frame's data, with its duration in milliseconds.
fn record_tour(lab: &LabPage) -> Vec<(Vec<u8>, u16)> {
    let mut shots = Vec::new();
    let mut record = |frames, duration_ms| {
        for _ in 0..frames {
            let start = Instant::now();
            let shot = lab.call_cdp("Page.captureScreenshot", json!({}));
            shots.push((shot["data"].clone(), duration_ms));
            sleep(Duration::from_millis(FRAME_MS.into()).saturating_sub(start.elapsed()));
        }
    };
    open(lab, "profile=3.4");
    lab.type_keys("etcdctl put name Alice");
    record(1, 1500);
    lab.type_line("");
    record(18, FRAME_MS);
    lab.id("kill-leader").click();
    record(4, FRAME_MS);
    wait_for_new_leader(lab, "m1");
    record(1, 1000);
    lab.id("why-cluster").click();
    let steps = || lab.id("explanation-step").count();
    lab.wait_until("the explanation", || steps() > 0);
    for _ in 1..steps() {
        sleep(Duration::from_secs(1));
        record(1, 2000);
        lab.id("explanation-next").click();
    }
    sleep(Duration::from_secs(1));
    record(1, 3000);
    let encode = |(shot, duration_ms)| {
        let bytes = lab.await_promise(DIFFERENCE_SCRIPT, vec![shot]);
        (serde_json::from_value(bytes).expect("bytes"), duration_ms)
    };
    shots.into_iter().map(encode).collect()
}

fn animate(frames: &[(Vec<u8>, u16)]) -> Vec<u8> {
    let mut png = b"\x89PNG\r\n\x1a\n".to_vec();
    let mut add = |name: &[u8], numbers: &[u32], data: &[u8]| {
        let numbers = Vec::from_iter(numbers.iter().flat_map(|it| it.to_be_bytes()));
        let chunk = [name, &numbers, data].concat();
        let mut crc = flate2::Crc::new();
        crc.update(&chunk);
        png.extend((chunk.len() as u32 - 4).to_be_bytes());
        png.extend(chunk);
        png.extend(crc.sum().to_be_bytes());
    };
    // RGBA with 8 bits each.
    add(b"IHDR", &[SIZE.0, SIZE.1], &[8, 6, 0, 0, 0]);
    add(b"acTL", &[frames.len() as u32, 0], &[]);
    for (number, (frame, duration_ms)) in (0_u32..).step_by(2).zip(frames) {
        // The delay is a fraction, and the last 1 draws the frame over the previous one.
        let timing = [*duration_ms, 1000, 1].map(u16::to_be_bytes);
        add(b"fcTL", &[number.saturating_sub(1), SIZE.0, SIZE.1, 0, 0], timing.as_flattened());
        if number == 0 { add(b"IDAT", &[], frame) } else { add(b"fdAT", &[number], frame) }
    }
    add(b"IEND", &[], &[]);
    png
}
