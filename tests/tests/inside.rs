//! Browser tests of the Inside tab. Its statements are checked natively, in `inside_view.rs`.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::{console_blocks, wait_for_leader};

use crate::gallery::find_overflows;

#[test]
fn a_put_is_followed_by_keyboard_and_a_power_cut_opens_a_branch() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1&profile=3.7&members=1");
    wait_for_leader(&lab);
    lab.exec_api("lab settle; etcdctl put name Alice");
    let is_downloaded = || lab.requested_files().iter().any(|file| file.contains("inside"));
    assert!(!is_downloaded());
    lab.id("side-inside").click();
    lab.id("inside-subject").wait_for_text("put name=Alice");
    assert_eq!(is_downloaded(), xtask::toolchain::can_split_ui());

    let blocks = console_blocks(&lab).len();
    lab.id("inside-follow").click();
    lab.id("inside-title").wait_for_text("arrives at m1");
    assert!(!lab.id("inside-log").text().contains("name=Alice"));
    assert_eq!(console_blocks(&lab).len(), blocks);
    assert_eq!(lab.exec_api("etcdctl get name --print-value-only").1, "Alice\n");
    lab.id("inside-subject").wait_for_text("get name");

    lab.exec_api("etcdctl put name Bob");
    lab.id("inside-subject").wait_for_text("put name=Bob");
    lab.id("inside-follow").click();
    lab.id("inside-title").wait_for_text("arrives at m1");
    lab.type_keys(Key::Right);
    lab.id("inside-wal").wait_for_text("is not synced yet");
    for (width, height) in [(390, 844), (1920, 1080), (1366, 768)] {
        lab.resize(width, height);
        assert_eq!(find_overflows(&lab), Vec::<String>::new(), "{width}");
    }
    lab.id("inside-cut").click();
    lab.id("inside-title").wait_for_text("The client got an error");
    lab.id("inside-detail").wait_for_text("its copy was lost");
    lab.id("inside-start").click();
    lab.id("inside-title").wait_for_text("The write is lost");
    assert_eq!(lab.exec_api("etcdctl get name --print-value-only").1, "Alice\n");
    lab.id("inside-subject").wait_for_text("it recovers from its disk");
    lab.id("inside-undo").click();
    lab.id("inside-database").wait_for_text("name=Bob");

    lab.id("inside-compact").click();
    lab.id("inside-index").wait_for_text("compacted at 3");
    assert!(console_blocks(&lab).iter().any(|block| block.line == "etcdctl compact 3"));
    lab.assert_clean();
}
