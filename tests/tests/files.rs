//! Browser tests of files that enter and leave the page. `transfers.rs` tests the machine's side.

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::user::{choose_file, console_blocks, wait_for_leader};
use serde_json::{Value, json};

const INPUT: &str = "[data-testid=upload-file]";

/// Drags files from this computer to the middle of an element.
fn drag_files(lab: &LabPage, css: &str, files: &Value, steps: &[&str]) {
    let middle = lab.eval(&format!(
        "const box = document.querySelector('{css}').getBoundingClientRect();
         return [box.x + box.width / 2, box.y + box.height / 2]"
    ));
    for step in steps {
        let data = json!({"items": [], "files": files, "dragOperationsMask": 1});
        let event = json!({"type": step, "x": middle[0], "y": middle[1], "data": data});
        lab.call_cdp("Input.dispatchDragEvent", event);
    }
}

fn wait_for_output(lab: &LabPage, text: &str) {
    lab.wait_until(text, || console_blocks(lab).iter().any(|block| block.output.contains(text)));
}

#[test]
fn files_are_dropped_chosen_downloaded_and_replayed() {
    let lab = LabPage::start();
    let dir = real_etcd::create_scratch_dir().unwrap();
    let file = dir.join("a b");
    let large = dir.join("large");
    let saved = dir.join("saved");
    let bytes: Vec<u8> = (0..=255).collect();
    std::fs::write(&file, &bytes).unwrap();
    std::fs::File::create(&large).unwrap().set_len(1 << 30).unwrap();
    std::fs::create_dir(&saved).unwrap();
    lab.open("");
    wait_for_leader(&lab);
    lab.wait_until(INPUT, || lab.find(INPUT).count() == 1);
    lab.download_to(&saved);
    lab.exec_api("cd /tmp");

    let terminal = "[data-testid=terminal]";
    let files = json!([large, saved, file]);
    drag_files(&lab, terminal, &files, &["dragEnter", "dragOver"]);
    assert_eq!(lab.find(terminal).attribute("data-drop").unwrap(), "Drop to upload to client:/tmp");
    drag_files(&lab, terminal, &files, &["drop"]);
    wait_for_output(&lab, "large is too large (1024 MiB). A machine holds at most 64 MiB");
    wait_for_output(&lab, "saved is a directory");
    wait_for_output(&lab, "Saved client:/tmp/a b (256 bytes)");
    assert_eq!(lab.find(terminal).attribute("data-drop"), None);

    choose_file(&lab, INPUT, "chosen");
    wait_for_output(&lab, "Saved client:/tmp/file.txt");
    assert_eq!(lab.exec_api("lab download 'a b'").0, 0);
    lab.wait_until("the download", || std::fs::read(saved.join("a b")).is_ok_and(|it| it == bytes));

    // A replay shows the uploads again, and saves nothing.
    lab.act(json!({"kind": "seek", "time_ms": lab.state()["time_ms"].as_f64().unwrap() + 1000.0}));
    let lines = ["cd /tmp", "# upload a b", "# upload file.txt", "lab download 'a b'"];
    lab.wait_until("the replayed blocks", || {
        console_blocks(&lab).iter().map(|block| &block.line).eq(lines)
    });

    let opens_the_file = lab.eval(
        "const dataTransfer = new DataTransfer();
         dataTransfer.items.add(new File([''], 'stray'));
         const drop = new DragEvent('drop', {dataTransfer, bubbles: true, cancelable: true});
         return document.querySelector('header').dispatchEvent(drop)",
    );
    assert_eq!(opens_the_file, json!(false));
    assert_eq!(std::fs::read_dir(&saved).unwrap().count(), 1);
    lab.assert_clean();
    std::fs::remove_dir_all(dir).unwrap();
}
