//! Machines: drawn as boxes around their members, or in a row below the diagram if they have none.
//!
//! A box shows the machine's name and address and its most notable service. Its tooltip lists all
//! services and listening addresses.

use crate::caption_space::{Beside, LINE, TIMER};
use crate::measure::Style;
use crate::member::initials;
use crate::place::{Cell, Place, Spot, hull, num};
use crate::{Group, Item, Language, Scene, Shape, Sign, View, item, text};
use frame::{Frame, HostView, MemberView, Status};

/// The minimum size of a machine's box, including its name and address.
const WIDTH: f64 = 170.0;
const HEIGHT: f64 = 130.0;
/// The maximum height of a box.
const HEIGHT_MAX: f64 = 190.0;
/// The row of machines without a member is two lines high, but at most `ROW_PART_MAX` of the
/// diagram's height.
const ROW: f64 = 44.0;
const ROW_PART_MAX: f64 = 0.3;

/// From the edge of a member's disc to above its crown.
const CROWN: f64 = 34.0;

/// The machines of a frame. Hosts with a `:` in their name are a machine's additional consoles.
fn machines(frame: &Frame) -> Vec<&HostView> {
    let all = frame.hosts.iter().filter(|host| !host.address.is_empty());
    all.filter(|host| !host.name.contains(':')).collect()
}

/// Whether the frame has machines but no members.
pub(crate) fn are_empty(frame: &Frame) -> bool {
    frame.members.is_empty() && !machines(frame).is_empty()
}

/// The machines without a member, except the first, which is drawn as the client.
fn idle(frame: &Frame) -> Vec<&HostView> {
    let is_home = |host: &HostView| frame.members.iter().any(|m| m.machine == host.name);
    machines(frame).into_iter().skip(1).filter(|host| !is_home(host)).collect()
}

/// Whether the first console is currently logged in to this machine.
fn is_here(host: &HostView, frame: &Frame) -> bool {
    frame.hosts.first().is_some_and(|first| first.at == host.name)
}

pub(crate) fn draw(frame: &Frame, view: &View) -> Scene {
    let all = machines(frame);
    let count = all.len();
    // Choose the grid that gives the boxes the largest scale.
    let stretch = |columns: usize| {
        let rows = count.div_ceil(columns);
        let (wide, high) = (view.width / columns as f64, view.height / rows as f64);
        (wide / WIDTH).min(high / HEIGHT)
    };
    let columns = (1..=count).max_by(|a, b| stretch(*a).total_cmp(&stretch(*b))).unwrap_or(1);
    // If they do not fit, make the diagram larger than its pane.
    let scale = (1.0 / stretch(columns)).max(1.0);
    let (width, height) = (view.width * scale, view.height * scale);
    let rows = count.div_ceil(columns);
    let cell_height = (height / rows as f64).min(HEIGHT_MAX);
    let top = (height - cell_height * rows as f64) / 2.0;
    let cell_width = width / columns as f64;
    let groups = all.iter().enumerate().map(|(at, host)| {
        let cell = Cell {
            x: (at % columns) as f64 * cell_width,
            y: top + (at / columns) as f64 * cell_height,
            width: cell_width,
            height: cell_height,
        };
        let (x, y) = (cell.x + cell.width / 2.0, cell.y + cell.height / 2.0 - 32.0);
        let slot = |y: f64| format!("M{} {}h26", num(x - 18.0), num(y));
        let case = format!("M{} {}h52v34h-52z", num(x - 26.0), num(y - 17.0));
        let mut items = vec![
            item("case", Shape::Path(case)),
            item("slot", Shape::Path(slot(y - 6.0) + &slot(y + 6.0))),
            item("lamp", Shape::Circle { cx: x + 18.0, cy: y - 6.0, r: 2.5 }),
        ];
        let name = std::slice::from_ref(&host.name);
        let room = cell.width - 24.0;
        items.extend(line("name", (x, y + 44.0), room, name));
        let address = std::slice::from_ref(&host.address);
        items.extend(line("client-name", (x, y + 63.0), room, address));
        items.extend(service(host, (x, y + 81.0), room));
        machine(host, cell, is_here(host, frame), items, &view.language)
    });
    Scene { width, height, groups: groups.collect() }
}

/// The pane that is left for members, if some machines have none.
pub(crate) fn above(frame: &Frame, view: &View) -> Option<View> {
    let part = (ROW / view.height.max(1.0)).min(ROW_PART_MAX);
    let height = view.height * (1.0 - part);
    (!idle(frame).is_empty()).then(|| View { height, ..view.clone() })
}

/// Draws the machines without a member side by side at the bottom of the diagram.
pub(crate) fn row(frame: &Frame, row: Cell, language: &Language) -> Vec<Group> {
    let all = idle(frame);
    let width = row.width / all.len().max(1) as f64;
    let place = |(at, host): (usize, &&HostView)| {
        let cell = Cell { x: row.x + at as f64 * width, width, ..row };
        let (x, y) = (cell.x + width / 2.0, cell.y + row.height / 2.0);
        let names = [host.name.clone(), initials(&host.name)];
        let below = service(host, (x, y + 14.0), width - 16.0);
        let up = if below.is_some() { 3.0 } else { -4.0 };
        let name = line("client-name", (x, y - up), width - 16.0, &names);
        let items = name.into_iter().chain(below).collect();
        machine(host, cell, is_here(host, frame), items, language)
    };
    all.iter().enumerate().map(place).collect()
}

/// The machine's box around a member and its captions.
pub(crate) fn home(
    member: &MemberView,
    frame: &Frame,
    place: &Place,
    language: &Language,
) -> Option<Group> {
    let host = machines(frame).into_iter().find(|host| host.name == member.machine)?;
    let Spot { at, captions, .. } = *place.spot(&member.name)?;
    let side = place.radius + TIMER;
    let (half, top, bottom) = match captions.beside {
        // In a crowded layout the box encloses only the disc.
        _ if place.indexes <= 0.0 => (side - 3.0, at.y - side + 3.0, at.y + side - 3.0),
        Beside::Below => {
            // Size for the longest captions, so that the box does not resize.
            let words = Style::of("role").width(&format!("{} \u{b7} follower", member.name));
            let words = words.max(Style::of("indexes").width("3.6.17 \u{b7} commit 1234"));
            let half = side.max(words.min(captions.width) / 2.0 + 8.0);
            (half, at.y - place.radius - CROWN, captions.at.y + LINE + 9.0)
        }
        _ => (side, at.y - place.radius - CROWN, at.y + side),
    };
    let cell = Cell { x: at.x - half, y: top, width: 2.0 * half, height: bottom - top };
    // A stopped member has no crown, so show the service there.
    let is_down = member.status != Status::Running && place.indexes > 0.0;
    let line = (at.x, at.y - place.radius - CROWN / 2.0);
    let service = is_down.then(|| service(host, line, 2.0 * half - 14.0)).flatten();
    let items = service.into_iter().collect();
    Some(machine(host, cell, is_here(host, frame), items, language))
}

/// A machine's box with its contents.
fn machine(
    host: &HostView,
    cell: Cell,
    is_here: bool,
    items: Vec<Item>,
    language: &Language,
) -> Group {
    let ground = item(if is_here { "hull here" } else { "hull" }, Shape::Path(hull(cell)));
    let items = std::iter::once(ground).chain(items).collect();
    let sign = Sign::Machine { name: host.name.clone() };
    Group { sign, title: title(host, language), opacity: 1.0, items }
}

fn line(class: &str, (x, y): (f64, f64), room: f64, texts: &[String]) -> Option<Item> {
    Style::of(class).fit(room, texts).map(|words| text(class, x, y, words))
}

/// The most notable service: one that has failed or is starting, else one that is running.
fn service(host: &HostView, at: (f64, f64), room: f64) -> Option<Item> {
    let rank = |state: &str| {
        ["inactive", "active", "deactivating", "activating", "failed"]
            .iter()
            .position(|word| state.split(' ').next() == Some(word))
    };
    let (name, state) = host.services.iter().max_by_key(|(_, state)| rank(state))?;
    let name = name.trim_end_matches(".service");
    let short = state.split(' ').next().unwrap_or_default();
    let class = if short == "failed" { "service bad" } else { "service" };
    line(class, at, room, &[format!("{name}: {state}"), format!("{name}: {short}"), short.into()])
}

fn title(host: &HostView, language: &Language) -> String {
    let mut title = language.fill("{0} at {1}", &[&host.name, &host.address]);
    for (name, state) in &host.services {
        title += &format!(". {name}: {state}");
    }
    if !host.listens.is_empty() {
        title += ". ";
        title += &language.fill("Listens at {0}", &[&host.listens.join(", ")]);
    }
    title
}

/// The text alternative for the machines.
pub(crate) fn twin(frame: &Frame, language: &Language) -> Vec<String> {
    machines(frame).iter().map(|host| title(host, language)).collect()
}
