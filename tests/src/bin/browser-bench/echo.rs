//! The time from a key press until the frame that shows its character has been drawn.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::focus_console;

use crate::print_row;

const LINE: &str = "etcdctl get /registry/pods --prefix --keys-only";
const ROUNDS: usize = 5;

/// `timeStamp` is when the browser received the key, so waiting for a busy page counts. A message
/// that is posted in an animation frame arrives after that frame's layout and paint.
const RECORD_SCRIPT: &str = "
    window.echoTimes = [];
    addEventListener('keydown', ({ key, ctrlKey, timeStamp }) => {
        if (key.length > 1 || ctrlKey) return;
        const { port1, port2 } = new MessageChannel();
        port1.onmessage = () => echoTimes.push(performance.now() - timeStamp);
        requestAnimationFrame(() => port2.postMessage(0));
    }, true);";

pub(crate) fn measure(lab: &LabPage) {
    for (mode, query) in [("3 workers", "?seed=1"), ("scene kubeadm", "?scene=kubeadm")] {
        lab.open(query);
        lab.eval(RECORD_SCRIPT);
        measure_typing(lab, "key to echo", mode);

        // The terminal keeps 300 commands, and 100,000 lines of each.
        lab.await_promise(
            "Promise.all(Array.from({length: 300}, () => etcdlab.exec('seq 30')))",
            vec![],
        );
        lab.exec_api("seq 100000");
        measure_typing(lab, "key to echo, full scrollback", mode);
    }
}

fn measure_typing(lab: &LabPage, label: &str, mode: &str) {
    focus_console(lab);
    for _ in 0..ROUNDS {
        for key in LINE.chars() {
            lab.type_keys(key.to_string());
            // A fast typist's pace.
            std::thread::sleep(std::time::Duration::from_millis(60));
        }
        lab.press_chord(Key::Control, "u");
    }
    let mut times: Vec<f64> =
        serde_json::from_value(lab.eval("return echoTimes.splice(0)")).expect("numbers");
    times.sort_by(f64::total_cmp);
    for (name, percent) in [("p50", 50), ("p95", 95)] {
        print_row(
            &format!("{label}, {name}"),
            format!("{:.0} ms", times[times.len() * percent / 100]),
            mode,
        );
    }
}
