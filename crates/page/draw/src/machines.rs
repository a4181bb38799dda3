//! Machines: one box each, with its members inside and its name and service state at the bottom.
//!
//! The tooltip lists all of a machine's services and listening addresses.

use crate::cluster::{Cluster, ConfigRole};
use crate::geometry::{Point, Rect, dot_path, relative_path, rounded_rect_path};
use crate::layout::FOOTER_LINE;
use crate::measure::Style;
use crate::member::initials;
use crate::region::Region;
use crate::{Context, Entity, Group, Item, fitted_text, format_id, group, path_item, text_item};
use primitives::Language;
use world_view::{Frame, HostView};

pub(crate) struct Machine<'a> {
    pub(crate) host: &'a HostView,
    /// The names of the members in its box, including those that were added but never started.
    pub(crate) members: Vec<String>,
    /// How many of them have been started.
    started: usize,
}

impl Machine<'_> {
    /// Whether this machine is only there to run the client.
    pub(crate) fn is_client(&self) -> bool {
        self.host.name == "client" && self.members.is_empty()
    }

    /// The relative width of its box.
    pub(crate) fn relative_width(&self) -> f64 {
        if self.is_client() { 0.66 } else { self.started.max(1) as f64 }
    }

    /// The region of its first member.
    pub(crate) fn region<'r>(&self, regions: &'r [Region]) -> Option<&'r Region> {
        let member = self.members.first().filter(|_| self.started > 0)?;
        regions.iter().find(|region| region.names.contains(member))
    }
}

/// The hosts that are machines. Those with a `:` in their name are additional terminals.
fn hosts(frame: &Frame) -> impl Iterator<Item = &HostView> {
    frame.hosts.iter().filter(|host| !host.address.is_empty() && !host.name.contains(':'))
}

/// Whether the frame has machines but no members.
pub(crate) fn have_no_members(frame: &Frame) -> bool {
    frame.members.is_empty() && hosts(frame).next().is_some()
}

pub(crate) fn machines<'a>(frame: &'a Frame, clusters: &[Cluster]) -> Vec<Machine<'a>> {
    let machine = |host: &'a HostView| {
        let own = frame.members.iter().filter(|member| member.machine == host.name);
        let members: Vec<String> = own.map(|member| member.name.clone()).collect();
        Machine { host, started: members.len(), members }
    };
    let mut all: Vec<Machine> = hosts(frame).map(machine).collect();
    // A frame does not say where an unstarted member will run. It is drawn on the machine with its
    // name, or on the only machine that could take it. Otherwise only the gauge shows it.
    for cluster in clusters {
        let is_vacant = |machine: &Machine| {
            let mut own = cluster.members.iter().filter(|m| m.machine == machine.host.name);
            !machine.is_client() && own.all(|m| cluster.config_role(m) == ConfigRole::Removed)
        };
        for peer in cluster.unstarted_peers() {
            let named = all.iter().position(|machine| machine.host.name == peer.name);
            let is_clear = all.iter().filter(|machine| is_vacant(machine)).count() == 1;
            let vacant = all.iter().position(is_vacant).filter(|_| is_clear);
            if let Some(index) = named.or(vacant).or((all.len() == 1).then_some(0)) {
                all[index].members.push(format_id(peer.id));
            }
        }
    }
    all
}

pub(crate) fn draw(machines: &[Machine], regions: &[Region], context: &Context) -> Vec<Group> {
    let layout = context.layout;
    let one = |(machine, cell): (&Machine, &Rect)| {
        let name = &machine.host.name;
        let writes = machine.region(regions).is_some_and(|region| region.can_write == Some(true));
        let is_current = context.frame.hosts.first().is_some_and(|first| first.at == *name);
        let class = format!(
            "hull{}{}",
            if writes { " writes" } else { "" },
            if is_current { " current" } else { "" }
        );
        let mut items = vec![path_item(class, rounded_rect_path(*cell, 10.0))];
        let x = cell.centre().x;
        let top = cell.bottom() - layout.footer_height();
        if machine.members.is_empty() && !machine.is_client() {
            items.extend(draw_server_icon(Point { x, y: (cell.y + top) / 2.0 }));
        }
        items.extend(draw_footer(
            machine.host,
            Rect { y: top, height: layout.footer_height(), ..*cell },
        ));
        group(Entity::Machine { name: name.clone() }, title(machine.host, context.language), items)
    };
    machines.iter().zip(&layout.cells).map(one).collect()
}

/// The machine's name, and its address and service state as far as they fit, on one or two lines.
fn draw_footer(host: &HostView, cell: Rect) -> Vec<Item> {
    let HostView { name, address, .. } = host;
    let (class, mut states) = service_status(host).unwrap_or(("address", Vec::new()));
    let both = states.first().map(|state| format!("{address} \u{b7} {state}"));
    states.insert(0, both.unwrap_or_else(|| address.clone()));
    let style = Style::for_class(class);
    let names = [name.clone(), initials(name)];
    let y = cell.y + 12.0;
    let x = cell.centre().x;
    let width = cell.width - 6.0;
    let inline_state = style
        .first_fitting(cell.width - 30.0 - Style::for_class("client-name").width(name), &states);
    let lines = match inline_state.filter(|_| cell.height < 2.0 * FOOTER_LINE) {
        Some(state) => [
            Some(text_item("client-name east", cell.x + 10.0, y, name)),
            Some(text_item(&format!("{class} west"), cell.right() - 10.0, y, state)),
        ],
        None => {
            let state =
                style.first_fitting(width, &states).filter(|_| cell.height >= 2.0 * FOOTER_LINE);
            [
                fitted_text("client-name", x, y, width, &names),
                state.map(|state| text_item(class, x, y + 15.0, state)),
            ]
        }
    };
    lines.into_iter().flatten().collect()
}

/// The icon of a machine without a member.
fn draw_server_icon(at: Point) -> [Item; 2] {
    let unit = |dy: f64| Point { x: at.x, y: at.y + dy };
    let case = |dy| rounded_rect_path(Rect::from_centre(unit(dy), 44.0, 16.0), 4.0);
    let front = |dy| {
        relative_path(unit(dy), 1.0, &[(-14, 0), (2, 0)])
            + &dot_path(unit(dy).offset_polar(0.0, 13.0))
    };
    [path_item("case", case(-10.0) + &case(10.0)), path_item("front", front(-10.0) + &front(10.0))]
}

/// The class and texts for the most notable service: a failed one, else etcd, else a starting one.
fn service_status(host: &HostView) -> Option<(&'static str, Vec<String>)> {
    let rank = |(name, state): &&(String, String)| {
        let is = |word| state.starts_with(word);
        (is("failed"), name.starts_with("etcd"), is("activating"), is("active"))
    };
    let (name, state) = host.services.iter().max_by_key(rank)?;
    let name = name.trim_end_matches(".service");
    let short = state.split(' ').next().unwrap_or_default();
    let class = match short {
        "failed" => "service bad",
        "active" => "service good",
        "inactive" => "service",
        _ => "service warn",
    };
    // Without its name, the idle service of a timer would read as the machine's own state.
    let alone = (name == "etcd" || short != "inactive").then(|| short.into());
    Some((class, [format!("{name}: {short}")].into_iter().chain(alone).collect()))
}

fn title(host: &HostView, language: &Language) -> String {
    let mut title = language.fill("{0} at {1}", &[&host.name, &host.address]);
    for (name, state) in &host.services {
        title += &format!(". {name}: {state}");
    }
    if !host.listens.is_empty() {
        title += ". ";
        title += &language.fill("Listens on {0}", &[&host.listens.join(", ")]);
    }
    title
}

/// The text alternative for the machines.
pub(crate) fn describe(frame: &Frame, language: &Language) -> Vec<String> {
    hosts(frame).map(|host| title(host, language)).collect()
}
