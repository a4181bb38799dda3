//! Browser tests of machines: building a three-member cluster from empty machines by typing and
//! pasting.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::{self, ConsoleBlock, console_blocks, enter_line, wait_for_leader};
use serde_json::json;

/// The script to paste on each machine. It installs a release, writes a systemd unit and starts it.
fn install_script(at: u32) -> String {
    let name = "etcd-v3.4.23-linux-amd64";
    format!(
        "wget -q https://github.com/etcd-io/etcd/releases/download/v3.4.23/{name}.tar.gz
tar -xf {name}.tar.gz
sudo mv {name}/etcd* /usr/local/bin/
cat <<EOF | sudo tee /etc/systemd/system/etcd.service > /dev/null
[Unit]
Description=etcd
[Service]
Type=notify
ExecStart=/usr/local/bin/etcd --name controller-{at} --data-dir=/var/lib/etcd \\\\
  --initial-advertise-peer-urls http://10.240.0.1{at}:2380 --listen-peer-urls http://10.240.0.1{at}:2380 \\\\
  --listen-client-urls http://10.240.0.1{at}:2379,http://127.0.0.1:2379 \\\\
  --advertise-client-urls http://10.240.0.1{at}:2379 \\\\
  --initial-cluster controller-0=http://10.240.0.10:2380,controller-1=http://10.240.0.11:2380,controller-2=http://10.240.0.12:2380
[Install]
WantedBy=multi-user.target
EOF
sudo systemctl enable etcd
sudo systemctl start --no-block etcd"
    )
}

/// Pastes text into the console, presses Enter, and waits for the last command to finish.
fn paste(lab: &LabPage, text: &str) {
    let before = console_blocks(lab).len();
    lab.id("console-input").click();
    lab.await_promise(
        "(async (text) => {
            const data = new DataTransfer();
            data.setData('text', text);
            document.activeElement.dispatchEvent(
                new ClipboardEvent('paste', {clipboardData: data, bubbles: true, cancelable: true}));
        })(...arguments)",
        vec![json!(text)],
    );
    lab.type_keys(Key::Enter);
    lab.wait_until(text, || {
        let ended = |block: &ConsoleBlock| {
            text.trim_end().ends_with(block.line.trim_end()) && block.status.is_some()
        };
        let seen = console_blocks(lab);
        seen.len() > before && seen.last().is_some_and(ended)
    });
}

/// Switches to another machine's console and waits until it is shown.
fn switch_console(lab: &LabPage, host: &str) {
    let button = format!("[data-testid=console-host][data-host={host}]");
    lab.find(&button).click();
    lab.wait_until(host, || lab.find(format!("{button}[aria-pressed=true]")).count() == 1);
}

#[test]
fn three_empty_machines_become_a_cluster_by_pasting() {
    let lab = LabPage::start();
    lab.open("?scene=scratch");
    lab.wait_until("the machines", || lab.id("machine").count() == 4);
    assert_eq!(lab.find("[data-testid=headline] .headline-text").text(), "etcd is not running yet");
    assert_eq!(lab.eval("return etcdlab.state().members.length"), json!(0));
    // Reach the first machine by ssh, and the others through their own consoles.
    enter_line(&lab, "ssh controller-0");
    lab.wait_until("its prompt", || lab.find(".console-box").text().contains("controller-0:~$"));
    paste(&lab, &install_script(0));
    for at in [1, 2] {
        switch_console(&lab, &format!("controller-{at}"));
        paste(&lab, &install_script(at));
    }
    let leads = wait_for_leader(&lab);
    assert!(leads.starts_with("controller-"), "{leads}");
    assert_eq!(enter_line(&lab, "etcdctl put name Alice"), (0, "OK\n".into()));
    switch_console(&lab, "client");
    let (_, back) = enter_line(&lab, "exit");
    assert_eq!(back, "logout\nConnection to controller-0 closed.\n");
    let member = lab.eval("return etcdlab.state().members[0]");
    assert_eq!(
        (&member["version"], &member["machine"]),
        (&json!("3.4.23"), &json!("controller-0"))
    );
    lab.assert_clean();
}

#[test]
fn a_machine_has_more_than_one_console() {
    let lab = LabPage::start();
    lab.open("?scene=scratch");
    lab.wait_until("the machines", || lab.id("machine").count() == 4);
    lab.find("[data-testid=machine][data-name=controller-1]").click();
    enter_line(&lab, "echo here > where");
    lab.id("console-more").click();
    lab.wait_until("a new one", || console_blocks(&lab).is_empty());
    lab.type_keys("cat where; hostname" + Key::Enter);
    let text = "here\ncontroller-1\n";
    lab.wait_until("the same files", || {
        console_blocks(&lab).last().is_some_and(|block| block.output == text)
    });
    let answer = lab.await_promise(
        "etcdlab.exec('cat where; pwd', {host: 'controller-1', console: 1})",
        Vec::new(),
    );
    assert_eq!(answer, json!({"code": 0, "output": "here\n/root\n"}));
    lab.assert_clean();
}

fn a_scenes_long_script_is_folded_and_can_be_read(lab: &LabPage) {
    let height = "return document.querySelector('.block .command').offsetHeight";
    assert!(lab.eval(height).as_u64() < Some(50), "{} pixels", lab.eval(height));
    assert!(lab.id("scene").text().starts_with("TLS client certificates"));
    lab.find("[data-testid=script] summary").click();
    lab.wait_until("the script", || {
        lab.find(".block .typed").text().contains("cfssl gencert -initca ca.json")
    });
}

fn a_member_is_drawn_inside_its_machine_and_both_show_details(lab: &LabPage) {
    let leads = wait_for_leader(lab);
    assert_eq!(lab.find("[data-testid=machine][data-name=controller-0]").count(), 1);
    lab.find(user::member_selector(&leads)).dispatch_click();
    lab.id("side-members").click();
    lab.find(".inspector").wait_for_text("https://10.240.0.10:2379");
    lab.id("side-connections").click();
    lab.find("[data-machine=controller-0] [data-url='https://10.240.0.10:2379']").wait();
    lab.id("view-cluster").click();
    // Clicking the machine outside its member opens the machine's console.
    lab.find("[data-testid=machine][data-name=controller-0]").dispatch_click();
    let selected_host = "[data-testid=console-host][data-host=controller-0][aria-pressed=true]";
    lab.wait_until("its console", || lab.find(selected_host).count() == 1);
}

/// The commands of a transcript, up to and including the one that contains `last`.
fn transcript_commands(transcript: &str, last: &str) -> Vec<String> {
    let mut all: Vec<String> = Vec::new();
    for line in transcript.lines() {
        if let Some(first) = line.strip_prefix("$ ") {
            if all.last().is_some_and(|command| command.contains(last)) {
                break;
            }
            all.push(first.to_string());
        } else if let (Some(more), Some(command)) = (line.strip_prefix('>'), all.last_mut()) {
            command.push('\n');
            command.push_str(more.strip_prefix(' ').unwrap_or(more));
        }
    }
    all
}

#[test]
fn certificates_made_by_hand_secure_a_cluster_of_three() {
    let lab = LabPage::start();
    lab.open("?scene=scratch");
    lab.wait_until("the machines", || lab.id("machine").count() == 4);
    let notes = include_str!("course_notes/secure.trycmd");
    let mut list = String::new();
    for command in transcript_commands(notes, "ssh controller-0 sh members.sh") {
        if !command.contains('\n') {
            list = enter_line(&lab, &command).1;
            continue;
        }
        paste(&lab, &command);
    }
    assert_eq!(list.matches("started").count(), 3, "{list}");
    wait_for_leader(&lab);
    let versions = "return etcdlab.state().members.map((member) => member.version)";
    assert_eq!(lab.eval(versions), json!(["3.3.9", "3.3.9", "3.3.9"]));
    lab.wait_until("padlocks", || lab.find("[data-testid=stage] .lock.body").count() == 3);
    assert_eq!(lab.find("[data-testid=stage] .lock.broken").count(), 0);
}

fn a_button_starts_a_member_as_its_machine_s_service(lab: &LabPage) {
    lab.id("kill-leader").click();
    let start = ".verbs:not(.always) button.primary";
    lab.wait_until("a way to start it again", || lab.find(start).count() == 1);
    lab.find(start).click();
    wait_for_leader(lab);
    let line = "ssh controller-0 systemctl start --no-block etcd";
    lab.wait_until("its command", || {
        console_blocks(lab).last().is_some_and(|block| block.line == line)
    });
    let unit = lab.await_promise(
        "etcdlab.exec('systemctl is-active etcd', {host: 'controller-0'})",
        Vec::new(),
    );
    assert_eq!(unit["output"], json!("active\n"));
}

#[test]
fn a_scene_with_machines_shows_its_script_services_and_members() {
    let lab = LabPage::start();
    lab.open("?scene=certificates");
    a_scenes_long_script_is_folded_and_can_be_read(&lab);
    a_button_starts_a_member_as_its_machine_s_service(&lab);
    a_member_is_drawn_inside_its_machine_and_both_show_details(&lab);
    lab.assert_clean();
}
