//! Drawing machines with members, without members, and with failing services.

use crate::layout::{SIZES, check_drawing};
use draw::{Drawing, Entity, Item, Shape, View, draw, wording};
use expect_test::expect;
use primitives::{Language, Role, Status};
use world_view::{Frame, HostView, LinkView, MemberView};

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

fn frame_with_services(services: [&str; 4]) -> Frame {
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

fn render(frame: &Frame, width: f64, height: f64) -> Drawing {
    draw(frame, &View { width, height, ..View::default() })
}

/// All text in the machines' boxes.
fn machine_texts(scene: &Drawing) -> Vec<String> {
    let places = scene.groups.iter().filter(|group| matches!(group.entity, Entity::Machine { .. }));
    let line = |item: &Item| match &item.shape {
        Shape::Text { text, .. } => Some(format!("{}: {text}", item.class)),
        _ => None,
    };
    places.flat_map(|group| group.items.iter().filter_map(line)).collect()
}

#[test]
fn a_failing_service_is_shown_on_its_machine() {
    let frame = frame_with_services([
        "",
        "failed (failed)",
        "activating (auto-restart)",
        "active (running)",
    ]);
    expect![[r#"
        client-name: client
        address: 10.240.0.9
        client-name: controller-0
        service bad: etcd: failed
        client-name: controller-1
        service warn: etcd: activating
        client-name: controller-2
        service good: etcd: active"#]]
    .assert_eq(&machine_texts(&render(&frame, 700.0, 460.0)).join("\n"));
    expect![[r#"
        client at 10.240.0.9. Listens on 0.0.0.0:22
        controller-0 at 10.240.0.10. etcd.service: failed (failed). Listens on 0.0.0.0:22
        controller-1 at 10.240.0.11. etcd.service: activating (auto-restart). Listens on 0.0.0.0:22
        controller-2 at 10.240.0.12. etcd.service: active (running). Listens on 0.0.0.0:22"#]]
    .assert_eq(&wording::describe(&frame, &Language::ENGLISH).join("\n"));
}

/// The outline of each machine's box, and the centre of each member's disc.
fn outlines_and_centres(scene: &Drawing) -> (Vec<String>, Vec<f64>) {
    let items = || scene.groups.iter().flat_map(|group| &group.items);
    let boxes = items().filter(|item| item.class.starts_with("hull"));
    let centre = |item: &Item| match item.shape {
        Shape::Circle { cx, .. } if item.class.starts_with("disc") => Some(cx),
        _ => None,
    };
    (boxes.map(|item| item.shape.to_string()).collect(), items().filter_map(centre).collect())
}

/// Separates controller-1 from the two machines beside it.
fn partitioned(mut frame: Frame) -> Frame {
    let link = |(from, to)| LinkView {
        from: format!("controller-{from}"),
        to: format!("controller-{to}"),
        cut: true,
        ..LinkView::default()
    };
    frame.links = [(0, 1), (1, 0), (1, 2), (2, 1)].map(link).into();
    frame
}

#[test]
fn a_machine_keeps_its_place_with_its_member_inside() {
    let empty = frame_with_services(["", "active (running)", "failed (failed)", ""]);
    // The members are listed in the order in which they started.
    let mut full = with_members(empty.clone(), 3);
    full.members.reverse();
    for (width, height) in SIZES {
        let (boxes, _) = outlines_and_centres(&render(&empty, width, height));
        let left = |at: usize| boxes[at][1..].split(' ').next()?.parse::<f64>().ok();
        for frame in [&full, &partitioned(full.clone())] {
            let (now, centres) = outlines_and_centres(&render(frame, width, height));
            assert_eq!(now, boxes, "{width} x {height}");
            let order =
                [left(1), Some(centres[2]), left(2), Some(centres[1]), left(3), Some(centres[0])];
            assert!(order.is_sorted(), "{width} x {height}: {order:?}");
        }
    }
    let drawn = render(&partitioned(full), 960.0, 190.0).to_string();
    assert_eq!(drawn.matches("partition |").count(), 2, "{drawn}");
    assert!(drawn.contains("\"1 of 3: no writes\""), "{drawn}");
}

#[test]
fn a_member_that_is_down_has_its_service_below_it() {
    let mut frame =
        with_members(frame_with_services(["", "active (running)", "failed (failed)", ""]), 2);
    let down = &mut frame.members[1];
    (down.status, down.reason) = (Status::Stopped, "controller-1 was stopped".into());
    expect![[r#"
        client-name: client
        address: 10.240.0.9
        client-name: controller-0
        service good: etcd: active
        client-name: controller-1
        service bad: etcd: failed
        client-name: controller-2
        address: 10.240.0.12"#]]
    .assert_eq(&machine_texts(&render(&frame, 700.0, 460.0)).join("\n"));
    let description = wording::describe_member(&frame.members[1], &frame, &Language::ENGLISH);
    assert_eq!(description, "controller-1 is stopped. Last known term 2, commit index 9");
}

#[test]
fn machine_and_member_text_never_overlap() {
    let services = ["", "active (running)", "active (running)", "activating (start)"];
    let whole = |count| with_members(frame_with_services(services), count);
    for (index, frame) in (0..=3).map(whole).chain([partitioned(whole(3))]).enumerate() {
        for (width, height) in SIZES {
            let scene = render(&frame, width, height);
            let ratio = scene.width / scene.height * height / width;
            assert!((ratio - 1.0).abs() < 0.01, "{index} at {width} x {height}: {ratio}");
            check_drawing(&scene, (width, height), &format!("machines {index}"));
        }
    }
}

#[test]
fn etcdctl_is_drawn_on_the_client_only_for_its_own_calls_from_there() {
    let mut frame = with_members(frame_with_services([""; 4]), 3);
    for (at, method, is_drawn) in
        [("client", "Put", true), ("client", "login", false), ("controller-1", "Put", false)]
    {
        frame.hosts[0].at = at.into();
        frame.hosts[0].last_call =
            Some(world_view::CallView { method: method.into(), ..Default::default() });
        let drawing = render(&frame, 900.0, 300.0);
        let mut items = drawing.groups.iter().flat_map(|group| &group.items);
        let is_label =
            |it: &Item| matches!(&it.shape, Shape::Text { text, .. } if text == "etcdctl");
        assert_eq!(items.any(is_label), is_drawn, "{method} on {at}");
    }
}
