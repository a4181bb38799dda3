//! Pure drawing: turns a [`Frame`] into shapes with CSS classes, and into an equivalent text
//! description.
//!
//! Nothing here depends on a browser. [`draw`] is a function of the frame and the [`View`] (pane
//! size, selection, language), and the page renders each [`Group`] as one SVG group. [`legend()`]
//! lists every symbol. [`wording`] is the diagram's text alternative, for screen readers and users
//! who prefer text.
//!
//! Coordinates are pane pixels. They are `f64` because they are only displayed and never affect the
//! simulation. Left out: zoom, and any state that a frame does not carry.

pub mod board;
pub mod byte_text;
pub mod classics;
mod client;
mod cluster;
pub mod connections;
pub mod data;
mod details;

pub mod external_clients;
mod flight;
mod geometry;
mod headline;
pub mod history;
pub mod inside;
pub mod kubernetes;
mod layout;
mod legend;
mod link;
pub mod log;
mod machines;
mod measure;
mod member;
pub mod members;
mod membership;
pub mod metrics;
pub mod offered;
mod print;
mod quorum;
mod region;
pub mod registry;
mod replay;
mod ring;
pub mod sequence;
pub mod snapshot;
mod step;
pub mod story;
pub mod timeline;
mod votes;
pub mod whiteboard;
pub mod wording;

pub use cluster::{Cluster, ConfigRole, PartitionSide, cluster_of, clusters};
pub use flight::describe_message;
pub use geometry::format_coordinate;
pub use headline::{Headline, headline};
pub use layout::Places;
pub use legend::{LegendEntry, legend};

pub use measure::TextBox;
pub use member::initials;
pub use membership::MembershipChange;
pub use quorum::{Gauge, gauge};
pub use replay::{Highlights, Replay};
pub use step::{Caption, Step};

use geometry::Point;
use measure::Style;
use primitives::Language;
use primitives::{MessageKind, Role, Status};
use world_view::{Frame, MemberView};

/// The display options set by the page.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct View {
    /// Size of the pane in pixels.
    pub width: f64,
    pub height: f64,
    /// Name of the selected member.
    pub selected: Option<String>,
    /// Draws rafthttp's keep-alives too.
    pub keepalives: bool,
    /// Leaves raft's heartbeats out.
    pub hides_heartbeats: bool,
    /// At real speed, draws a quiet cluster the same in every frame: heartbeats do not move.
    pub still: bool,
    /// The frame belongs to a replay, in which every message has a label.
    pub replaying: bool,
    pub highlights: std::rc::Rc<Highlights>,
    /// Leaves out terms, logs and pre-votes, which the stories have not introduced.
    pub is_plain: bool,
    /// Shows each member's newest value in place of its log and its term, for a first lesson.
    pub shows_values: bool,
    /// Leaves the members' logs out.
    pub hides_logs: bool,
    /// The places that the members are leaving, and the part of their way that they have covered.
    pub glide: Option<(Places, f64)>,
    /// Kubernetes calls etcd too, so a call need not come from etcdctl.
    pub kubernetes: bool,
    /// No frame has arrived yet, so members are drawn as placeholders.
    pub starting: bool,
    /// The language of the diagram's text.
    pub language: Language,
}

/// The groups to draw, back to front. `width` and `height` are the diagram's own size, with the
/// pane's aspect ratio. They are smaller than the pane if the diagram can be scaled up, and larger
/// if it must be scaled down.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Drawing {
    pub width: f64,
    pub height: f64,
    pub groups: Vec<Group>,
    /// The logs, if there is room for them beside the members.
    pub logs: Option<log::Placed>,
    pub places: Places,
}

/// Shapes that belong together and have one name.
#[derive(Clone, Debug, PartialEq)]
pub struct Group {
    pub entity: Entity,
    /// The accessible name and tooltip.
    pub title: String,
    /// 0 to 1.
    pub opacity: f64,
    pub items: Vec<Item>,
    /// The circle that a click hits and a menu points at: its centre and its radius.
    pub target: Option<(f64, f64, f64)>,
}

/// The entity that a group represents.
#[derive(Clone, Debug, PartialEq)]
pub enum Entity {
    /// One of several clusters, or one side of a partition, with its captions. Its first member
    /// identifies it.
    Region {
        first: String,
    },
    /// In a replay, the captions of all regions.
    Captions,
    /// The log tail and the notes beside a member.
    Details {
        name: String,
    },
    /// All heartbeats.
    Heartbeats,
    /// The placeholder for a member that was added but never started.
    Unstarted {
        id: u64,
    },
    Link {
        from: String,
        to: String,
        cut: bool,
    },
    /// The button that opens the menu of a link.
    LinkHandle {
        from: String,
        to: String,
    },
    Client {
        name: String,
    },
    /// A machine, with the members on it or without any.
    Machine {
        name: String,
    },
    Member {
        name: String,
        role: Role,
        status: Status,
        term: u64,
        selected: bool,
    },
    Flight {
        id: u64,
        kind: MessageKind,
    },
}

impl Entity {
    /// A key that is stable from frame to frame.
    pub fn key(&self) -> String {
        match self {
            Entity::Region { first } => format!("region-{first}"),
            Entity::Details { name } => format!("details-{name}"),
            Entity::Captions => "captions".into(),
            Entity::Heartbeats => "heartbeats".into(),
            Entity::Unstarted { id } => format!("absent-{id:x}"),
            Entity::Link { from, to, .. } => format!("link-{from}-{to}"),
            Entity::LinkHandle { from, to } => format!("handle-{from}-{to}"),
            Entity::Client { name } => format!("client-{name}"),
            Entity::Machine { name } => format!("machine-{name}"),
            Entity::Member { name, .. } => format!("member-{name}"),
            Entity::Flight { id, .. } => format!("flight-{id}"),
        }
    }
}

/// One shape. Colours, widths and dashes belong to the classes.
#[derive(Clone, Debug, PartialEq)]
pub struct Item {
    pub class: String,
    pub shape: Shape,
}

impl Item {
    /// Whether the text is data that is not translated, such as a name or an etcd method.
    pub fn is_data(&self) -> bool {
        [
            "name",
            "short-name",
            "client-name",
            "address",
            "service",
            "payload",
            "voter",
            "cell-term",
            "cell-content",
        ]
        .contains(&self.class.split(' ').next().unwrap_or_default())
            || self.class.contains(" member-name ")
    }
}

#[derive(Clone, Debug, PartialEq)]
pub enum Shape {
    Circle { cx: f64, cy: f64, r: f64 },
    Path(String),
    Text { x: f64, y: f64, text: String },
}

/// The data that every part of the diagram is drawn from.
struct Context<'a> {
    frame: &'a Frame,
    view: &'a View,
    language: &'a Language,
    clusters: &'a [Cluster<'a>],
    layout: &'a layout::Layout,
    /// The ends of the red lines between the sides of a partition.
    walls: &'a [[Point; 2]],
}

/// Draws one frame.
pub fn draw(frame: &Frame, view: &View) -> Drawing {
    draw_with_extras(frame, view, None)
}

/// Draws the real clients, or a story's own parts: the groups behind the members, and those in front of them.
type DrawExtras<'a> = &'a dyn Fn(&Context) -> (Vec<Group>, Vec<Group>);

/// `extras` is a parameter so that its code stays out of the page's first download.
fn draw_with_extras(frame: &Frame, view: &View, extras: Option<DrawExtras>) -> Drawing {
    let clusters = &clusters(frame);
    let language = &view.language;
    let regions = region::regions(clusters, language);
    let machines = machines::machines(frame, clusters);
    let has_logs = !(view.hides_logs || view.shows_values || view.is_plain);
    let only_cluster = clusters.first().filter(|_| clusters.len() == 1 && machines.is_empty());
    let room = only_cluster
        .filter(|_| has_logs && extras.is_none())
        .and_then(|it| log::Room::find(it, view));
    let size = room.as_ref().map_or((view.width, view.height), |it| it.members_size);
    let has_tails = room.is_none() && (view.shows_values || !view.hides_logs);
    let mut layout =
        layout::Layout::new(&regions, &machines, view, size, has_tails, extras.is_some());
    let places = layout.glide(&regions, view.glide.as_ref());
    let layout = &layout;
    let areas = region::areas(&regions, &machines, layout);
    let walls = &region::walls(&areas);
    let context = &Context { frame, view, language, clusters, layout, walls };

    let mut groups = machines::draw(&machines, &regions, context);
    let mut sides = region::draw(&areas, !machines.is_empty(), context);
    // In a replay, lost messages cross the captions on their way to the partition.
    let captions = sides.iter_mut().filter(|_| view.replaying && machines.is_empty());
    let captions = Vec::from_iter(
        captions.flat_map(|it| it.items.extract_if(.., |it| it.text_box().is_some())),
    );
    groups.extend(sides);
    let (boxes, calls) = extras.map(|draw| draw(context)).unwrap_or_default();
    groups.extend(boxes);
    groups.extend(client::draw(context));
    groups.extend(frame.links.iter().filter_map(|link| link::draw(link, context)));
    groups.extend(flight::draw_heartbeats(context));
    let (dots, pills) = flight::draw(context);
    groups.extend(dots);
    groups.extend((!captions.is_empty()).then(|| group(Entity::Captions, String::new(), captions)));
    groups.extend(frame.links.iter().filter_map(|link| link::draw_handle(link, context)));
    details::draw(context, &mut groups);
    for cluster in clusters {
        groups.extend(
            cluster.unstarted_peers().filter_map(|peer| member::draw_unstarted(peer, context)),
        );
        groups.extend(cluster.members.iter().filter_map(|m| member::draw(m, cluster, context)));
    }
    groups.extend(pills);
    groups.extend(calls);

    let Some((room, cluster)) = room.zip(only_cluster) else {
        return Drawing {
            width: layout.pane.width,
            height: layout.pane.height,
            groups,
            logs: None,
            places,
        };
    };
    let scale = layout.pane.width / size.0;
    let grid = log::LogGrid::beside_members(cluster, &view.highlights, room.columns, language);
    let logs = Some(log::Placed { grid, area: room.area.map(|it| it * scale) });
    Drawing { width: view.width * scale, height: view.height * scale, groups, logs, places }
}

/// Whether time passes slowly enough to read a text about a state that lasts milliseconds.
fn is_slow_motion(frame: &Frame) -> bool {
    frame.held || frame.rate_us < 1_000_000
}

/// A frame to show before the first one arrives: the right number of members, with unknown state.
pub fn placeholder_frame(members: u32) -> Frame {
    let names: Vec<String> = (1..=members).map(|n| format!("m{n}")).collect();
    let links = names.iter().flat_map(|from| {
        names.iter().filter(move |to| *to != from).map(move |to| world_view::LinkView {
            from: from.clone(),
            to: to.clone(),
            cut: false,
            ..Default::default()
        })
    });
    Frame {
        links: links.collect(),
        members: names
            .iter()
            .map(|name| MemberView { name: name.clone(), ..MemberView::default() })
            .collect(),
        hosts: vec![world_view::HostView {
            name: "client".into(),
            ..world_view::HostView::default()
        }],
        ..Frame::default()
    }
}

/// Formats an ID as in etcd's log.
fn format_id(id: u64) -> String {
    format!("{id:x}")
}

fn item(class: impl Into<String>, shape: Shape) -> Item {
    Item { class: class.into(), shape }
}

fn text_item(class: &str, x: f64, y: f64, text: impl Into<String>) -> Item {
    item(class, Shape::Text { x, y, text: text.into() })
}

fn path_item(class: impl Into<String>, path: String) -> Item {
    item(class, Shape::Path(path))
}

fn circle(class: impl Into<String>, at: Point, r: f64) -> Item {
    item(class, Shape::Circle { cx: at.x, cy: at.y, r })
}

/// The first of `texts` that fits into `width`, or else the last one truncated.
fn fitted_text(class: &str, x: f64, y: f64, width: f64, texts: &[String]) -> Option<Item> {
    Style::for_class(class)
        .fit_or_truncate(width, texts)
        .map(|fitting| text_item(class, x, y, fitting))
}

fn group(entity: Entity, title: String, items: Vec<Item>) -> Group {
    Group { entity, title, opacity: 1.0, items, target: None }
}
