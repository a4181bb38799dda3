//! Browser tests of **Why?**.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user;

fn wait_until_closed(lab: &LabPage) {
    lab.id("explanation").wait_until_gone();
}

#[test]
fn a_failed_put_is_explained_step_by_step_and_then_the_new_leader() {
    let lab = LabPage::start();
    lab.open("?seed=1&members=5");
    assert_eq!(user::wait_for_leader(&lab), "m1");
    let (code, _) = user::enter_line(&lab, "lab cut 'm1,m2|m3,m4,m5'; etcdctl put colour '<b>'");
    assert_eq!(code, 1);
    lab.find(".block.failed [data-testid=why-command]").click();
    lab.id("explanation-summary")
        .wait_for_text("You partitioned m1, m2 from m3, m4, m5. So m1 had only 2");
    lab.id("explanation-effect").wait_for_text("it never will be");
    lab.type_keys(Key::Right);
    lab.id("explanation-title").wait_for_text("etcdctl sent the request to m1");
    lab.type_keys(Key::Escape);
    wait_until_closed(&lab);
    lab.wait_until("the focus", || user::has_focus(&lab, "[data-testid=why-command]"));

    lab.id("why-cluster").click();
    lab.id("explanation-question").wait_for_text("the leader?");
    // Whether the old leader steps down before that depends on when the partition began.
    lab.eval(
        "[...document.querySelectorAll('[data-testid=explanation-step]')]
             .find((step) => step.textContent.includes('timer')).click()",
    );
    lab.find(".figure .note.strong").wait();
    let (_, text) = lab.exec_api("lab why leader");
    wait_until_closed(&lab);
    assert!(text.contains("won term"), "{text}");

    lab.open("?lesson=r1");
    lab.find("[data-testid=lesson-skip]:enabled").wait();
    user::enter_ok(&lab, "lab kill m1");
    lab.id("explanation-title").wait_for_text("You killed m1");
    crate::lessons::next_step(&lab);
    wait_until_closed(&lab);
    lab.assert_clean();
}

#[test]
fn a_misspelt_flag_shows_its_line_and_is_repaired_in_a_branch() {
    let lab = LabPage::start();
    lab.open("?seed=1&scene=three-machines");
    let unit = "/etc/systemd/system/etcd.service";
    user::enter_ok(
        &lab,
        "for n in 0 1 2; do ssh controller-$n systemctl start etcd --no-block; done",
    );
    user::enter_ok(&lab, "sleep 3; ssh controller-0");
    user::enter_ok(
        &lab,
        &format!("sed -i s/--data-dir/--datadir/ {unit}; systemctl daemon-reload"),
    );
    assert_eq!(user::enter_line(&lab, "systemctl restart etcd").0, 1);

    lab.exec_api("lab hold");
    let hash = lab.trace_hash();
    lab.find(".block.failed [data-testid=why-command]").click();
    lab.id("explanation-summary").wait_for_text("The flag is called --data-dir");
    lab.id("exhibit-line").wait_for_text("--datadir");
    lab.id("exhibit-line").wait_for_text("you changed this");
    lab.id("explanation-repair").wait_for_text("systemctl daemon-reload");
    assert_eq!(lab.trace_hash(), hash, "the trial has changed the session");

    lab.id("explanation-try").click();
    wait_until_closed(&lab);
    user::enter_ok(&lab, "systemctl is-active etcd");
    assert_eq!(lab.eval("return etcdlab.state().branches.length"), 2);
    lab.assert_clean();
}
