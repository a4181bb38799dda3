//! Drawing machines with members, without members, and with failing services.

use draw::{Item, Language, Scene, Sign, View, draw, words};
use expect_test::expect;
use frame::{Frame, HostView, MemberView, Role, Status};

fn host(at: usize, service: &str) -> HostView {
    let name = if at == 0 { "client".into() } else { format!("controller-{}", at - 1) };
    let service = ("etcd.service".to_string(), service.to_string());
    HostView {
        at: name.clone(),
        name,
        address: format!("10.240.0.{}", 9 + at),
        listens: vec!["0.0.0.0:22".into()],
        services: Some(service).filter(|(_, state)| !state.is_empty()).into_iter().collect(),
        ..HostView::default()
    }
}

fn machines(services: [&str; 4]) -> Frame {
    let hosts = services.iter().enumerate().map(|(at, service)| host(at, service)).collect();
    Frame { hosts, ..Frame::default() }
}

/// Adds members on the first `count` machines after the client. The first one leads.
fn with_members(mut frame: Frame, count: usize) -> Frame {
    let member = |host: &HostView| MemberView {
        name: host.name.clone(),
        machine: host.name.clone(),
        version: "3.6.17".into(),
        role: if host.name.ends_with('0') { Role::Leader } else { Role::Follower },
        status: Status::Running,
        term: 2,
        commit: 9,
        applied: 9,
        ..MemberView::default()
    };
    frame.members = frame.hosts.iter().skip(1).take(count).map(member).collect();
    frame
}

fn picture(frame: &Frame, width: f64, height: f64) -> Scene {
    draw(frame, &View { width, height, ..View::default() })
}

/// All text in the machines' boxes.
fn written(scene: &Scene) -> Vec<String> {
    let places = scene.groups.iter().filter(|group| matches!(group.sign, Sign::Machine { .. }));
    let line = |item: &Item| match &item.shape {
        draw::Shape::Text { text, .. } => Some(format!("{}: {text}", item.class)),
        _ => None,
    };
    places.flat_map(|group| group.items.iter().filter_map(line)).collect()
}

#[test]
fn a_failing_service_is_shown_on_its_machine() {
    let frame = machines(["", "failed (failed)", "activating (auto-restart)", "active (running)"]);
    expect![[r#"
        name: client
        client-name: 10.240.0.9
        name: controller-0
        client-name: 10.240.0.10
        service bad: etcd: failed (failed)
        name: controller-1
        client-name: 10.240.0.11
        service: etcd: activating (auto-restart)
        name: controller-2
        client-name: 10.240.0.12
        service: etcd: active (running)"#]]
    .assert_eq(&written(&picture(&frame, 700.0, 460.0)).join("\n"));
    expect![[r#"
        client at 10.240.0.9. Listens at 0.0.0.0:22
        controller-0 at 10.240.0.10. etcd.service: failed (failed). Listens at 0.0.0.0:22
        controller-1 at 10.240.0.11. etcd.service: activating (auto-restart). Listens at 0.0.0.0:22
        controller-2 at 10.240.0.12. etcd.service: active (running). Listens at 0.0.0.0:22"#]]
    .assert_eq(&words::twin(&frame, &Language::ENGLISH).join("\n"));
}

#[test]
fn machines_enclose_their_members_and_empty_ones_are_drawn_below() {
    let frame = with_members(machines(["", "active (running)", "failed (failed)", ""]), 1);
    let mut scene = picture(&frame, 700.0, 460.0);
    scene.groups.retain(|group| {
        let key = group.sign.key();
        key.starts_with("machine-") || key.starts_with("member-")
    });
    expect![[r#"
        639.4 x 420.2
        machine-controller-0 [1] controller-0 at 10.240.0.10. etcd.service: active (running). Listens at 0.0.0.0:22
          hull | M245.3 104h148.7a14 14 0 0 1 14 14v141a14 14 0 0 1 -14 14h-148.7a14 14 0 0 1 -14 -14v-141a14 14 0 0 1 14 -14Z
        machine-controller-1 [1] controller-1 at 10.240.0.11. etcd.service: failed (failed). Listens at 0.0.0.0:22
          hull | M17 383h285.7a14 14 0 0 1 14 14v6.2a14 14 0 0 1 -14 14h-285.7a14 14 0 0 1 -14 -14v-6.2a14 14 0 0 1 14 -14Z
          client-name | "controller-1" 159.9 397.1
          service bad | "etcd: failed (failed)" 159.9 414.1
        machine-controller-2 [1] controller-2 at 10.240.0.12. Listens at 0.0.0.0:22
          hull | M336.7 383h285.7a14 14 0 0 1 14 14v6.2a14 14 0 0 1 -14 14h-285.7a14 14 0 0 1 -14 -14v-6.2a14 14 0 0 1 14 -14Z
          client-name | "controller-2" 479.6 404.1
        member-controller-0 [1] controller-0 leads in term 2; commit 9, applied 9
          focus-mark | o 319.7 181 r60
          disc leader term-now | o 319.7 181 r46
          stripes | stripes 2 319.7 181 r45
          second-outline | o 319.7 181 r51
          crown | M306.7 126L304.7 112L312.7 119L319.7 109L326.7 119L334.7 112L332.7 126Z
          name | "c0" 319.7 180
          in-term | "term 2" 319.7 196
          role | "controller-0 · leader" 319.7 251
          indexes | "3.6.17 · commit 9" 319.7 267
    "#]].assert_eq(&scene.to_string());
}

#[test]
fn a_member_that_is_down_has_its_service_beside_it() {
    let mut frame = with_members(machines(["", "active (running)", "failed (failed)", ""]), 2);
    let down = &mut frame.members[1];
    (down.status, down.reason) = (Status::Stopped, "controller-1 was stopped".into());
    expect![[r#"
        service bad: etcd: failed (failed)
        client-name: controller-2"#]]
    .assert_eq(&written(&picture(&frame, 700.0, 460.0)).join("\n"));
    let said = words::member(&frame.members[1], &frame, &Language::ENGLISH);
    assert_eq!(said, "controller-1 is stopped; last known term 2, commit 9");
}

#[test]
fn machine_and_member_text_never_overlap() {
    let services = ["", "active (running)", "active (running)", "activating (start)"];
    for count in 1..=3 {
        let frame = with_members(machines(services), count);
        for (width, height) in [(320.0, 160.0), (390.0, 260.0), (683.0, 180.0), (766.0, 430.0)] {
            let scene = picture(&frame, width, height);
            let at = format!("{count} members at {width} x {height}");
            let ratio = scene.width / scene.height * height / width;
            assert!((ratio - 1.0).abs() < 0.01, "{at}: {ratio}");
            let boxes: Vec<_> = scene.groups.iter().flat_map(|group| &group.items).collect();
            let boxes: Vec<_> = boxes.iter().filter_map(|item| item.text_box()).collect();
            for (index, one) in boxes.iter().enumerate() {
                assert!(one.bottom <= scene.height + 0.1, "{at}: {one:?} below {}", scene.height);
                for other in &boxes[index + 1..] {
                    assert!(!one.overlaps(other), "{at}: {one:?} and {other:?}");
                }
            }
        }
    }
}
