//! The diagram of a page that is attached to `etcd-lab up`: a column with the terminal and the real
//! clients, their connections, and their requests in flight.

use crate::geometry::{Point, Rect, cross_path, rounded_rect_path};
use crate::layout::Layout;
use crate::{
    Context, Drawing, Entity, Group, Item, View, client, fitted_text, flight, group, path_item,
};
use primitives::MessageKind;
use world_view::OUTSIDE;
use world_view::{Frame, HostView};

/// In a cut link, the name for all real clients.
pub const ALL_CLIENTS: &str = "clients";

const MARGIN: f64 = 8.0;
const GAP: f64 = 8.0;
/// The newest messages of one client that are drawn.
const FLIGHTS_MAX: usize = 4;

/// The real clients of a frame.
pub fn clients(frame: &Frame) -> impl Iterator<Item = &HostView> {
    frame.hosts.iter().filter(|host| host.at == OUTSIDE)
}

/// Whether a blackhole names this client, or [`ALL_CLIENTS`], and this member, in either direction.
pub fn is_cut(frame: &Frame, client: &str, member: &str) -> bool {
    let mut ends = frame.links.iter().filter(|link| link.cut).map(|it| [&it.from, &it.to]);
    ends.any(|ends| ends == [client, member] || ends == [member, client])
}

/// Like [`crate::draw`], with the column of clients.
pub fn draw(frame: &Frame, view: &View) -> Drawing {
    crate::draw_with_extras(frame, view, Some(&draw_column))
}

/// The clients' boxes and lines, and their messages.
fn draw_column(context: &Context) -> (Vec<Group>, Vec<Group>) {
    let Context { frame, layout, .. } = context;
    let all = HostView { name: ALL_CLIENTS.into(), at: OUTSIDE.into(), ..HostView::default() };
    let has_all = frame.members.iter().any(|member| is_cut(frame, ALL_CLIENTS, &member.name));
    let mut hosts: Vec<&HostView> = frame
        .hosts
        .first()
        .into_iter()
        .chain(has_all.then_some(&all))
        .chain(clients(frame))
        .collect();
    let height = if layout.size.is_small() { 36.0 } else { 42.0 };
    let capacity = ((layout.pane.height - 2.0 * MARGIN + GAP) / (height + GAP)).max(1.0) as usize;
    while hosts.len() > capacity {
        // A low pane keeps the clients that are connected, and of those the ones that called last.
        let rank = |host: &HostView| {
            let is_active = !host.listens.is_empty() || host.name == ALL_CLIENTS;
            (is_active, host.last_call.as_ref().map(|call| call.sent_us))
        };
        let lowest_ranked = (0..hosts.len()).min_by_key(|at| rank(hosts[*at]));
        hosts.remove(lowest_ranked.unwrap_or(0));
    }
    let mut boxes = Vec::new();
    let mut flights = Vec::new();
    for (index, host) in hosts.into_iter().enumerate() {
        let y = MARGIN + index as f64 * (height + GAP);
        let cell = Rect { x: MARGIN, y, width: layout.column_width() - 2.0 * MARGIN, height };
        // Lines start at the right edge, so that they do not cross the other boxes.
        let port = Rect::from_centre(Point { x: cell.right(), y: cell.centre().y }, 0.0, 0.0);
        let layout = &Layout { client: Some(port), ..(*layout).clone() };
        boxes.push(draw_client(host, cell, &Context { layout, ..*context }));
        let (dots, pills) =
            flight::draw(&Context { frame: &frame_for_client(host, frame), layout, ..*context });
        flights.extend(dots.into_iter().chain(pills));
    }
    (boxes, flights)
}

/// A frame in which the host is the only client, and only its calls are in flight.
fn frame_for_client(host: &HostView, frame: &Frame) -> Frame {
    let own = frame.flights.iter().filter(|flight| match flight.kind {
        MessageKind::Call => flight.from == host.name,
        MessageKind::Reply => flight.to == host.name,
        _ => false,
    });
    let mut flights: Vec<_> = own.rev().take(FLIGHTS_MAX).cloned().collect();
    flights.reverse();
    let Frame { time_us, held, speed, rate_us, .. } = *frame;
    Frame { time_us, held, speed, rate_us, flights, hosts: vec![host.clone()], ..Frame::default() }
}

fn draw_client(host: &HostView, cell: Rect, context: &Context) -> Group {
    let language = context.language;
    let call = host.last_call.as_ref();
    let mut items = draw_connections(host, context);
    let title = if host.name == ALL_CLIENTS {
        let Point { x, y } = cell.centre();
        let width = cell.width - 6.0;
        items.push(path_item("client-box", rounded_rect_path(cell, 8.0)));
        items.extend(fitted_text("role", x, y - 3.0, width, &[language.say("All clients").into()]));
        items.extend(fitted_text(
            "call bad",
            x,
            y + 12.0,
            width,
            &[language.say("blackhole").into()],
        ));
        language.say("All traffic between real clients and the marked members is dropped").into()
    } else if host.at == OUTSIDE {
        let title = client::draw_box(&host.name, call, cell, language, &mut items);
        format!("{}. {}", host.name, title.unwrap_or_default())
    } else {
        let name = language.say("Terminal");
        let title = client::draw_box(name, call, cell, language, &mut items);
        title
            .unwrap_or_else(|| language.say("The client. Commands in the terminal run here").into())
    };
    group(Entity::Client { name: host.name.clone() }, title, items)
}

/// A line to each member that the client is connected to, has called last, or is cut off from.
fn draw_connections(host: &HostView, context: &Context) -> Vec<Item> {
    let frame = context.frame;
    let mut items = Vec::new();
    for member in &frame.members {
        let Some(route) = context.layout.route(None, Some(&member.name)) else { continue };
        let has_called =
            host.last_call.as_ref().is_some_and(|it| it.endpoint == member.client_endpoint);
        let is_used =
            host.listens.contains(&member.name) || (host.listens.is_empty() && has_called);
        let is_dropped = is_used && host.at == OUTSIDE && is_cut(frame, ALL_CLIENTS, &member.name);
        if is_dropped || is_cut(frame, &host.name, &member.name) {
            items.push(path_item("lane cut", route.svg_path(1.0)));
            items.push(path_item("cut-mark", cross_path(route.point_at(0.35), 5.0)));
        } else if is_used {
            items.push(path_item("connection", route.svg_path(1.0)));
        }
    }
    items
}
