//! The treemap of a directory: one tile for each key or directory in it, grouped by category.
//!
//! Areas are true, and tiles keep their places while the store changes. A tile that is too small for
//! its name shows a part of it or none, and the smallest ones are merged into one.

use super::explorer::{Explorer, Metric, Node};
use super::index::{Child, Totals};
use super::resources::{Category, has_subdirectories, kubectl_name};
use super::split::{Area, Split};
use super::{ROOT, format_count};
use crate::wording;
use primitives::{Language, plural};

const TILES_MAX: usize = 36;
/// The least area of a tile of its own, in square pixels.
const AREA_MIN: u64 = 1_800;
/// People look for these resources first, so they are merged later than their size suggests.
const PROMINENT: [&str; 7] =
    ["pods", "deployments", "secrets", "configmaps", "minions", "services/specs", "leases"];
const PROMINENCE: u64 = 12;
/// A word longer than this is broken.
const WORD_CHARS_MAX: usize = 34;

/// Distances in pixels. They match the font sizes in `web/src/views/registry/registry.css`.
const GAP: f64 = 3.0;
pub const PADDING: f64 = 7.0;
pub const LINE_HEIGHT: f64 = 16.0;

/// The content of a tile.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TileContent {
    /// `None` for the merged tile.
    pub node: Option<Node>,
    pub label: String,
    pub category: Category,
    /// The weight, formatted.
    pub amount: String,
    weight: u64,
    priority: u64,
}

/// The children of the zoomed directory, before the layout.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TileCandidates {
    /// The candidates for a tile of their own, most important first.
    first: Vec<TileContent>,
    /// The number and weight of all children, and the largest weight among the other ones.
    children: usize,
    weight: u64,
    largest_other: u64,
    metric: Metric,
    child_kind: ChildKind,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum ChildKind {
    #[default]
    Resources,
    Namespaces,
    /// Directories outside `/registry`, and any keys beside them.
    Prefixes,
    Keys,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Tile {
    pub content: TileContent,
    pub x: f64,
    pub y: f64,
    pub width: f64,
    pub height: f64,
    /// The label, wrapped, or as much of it as fits.
    pub lines: Vec<String>,
    /// The amount follows the label on the same line, because the tile is low.
    pub is_inline: bool,
    pub has_amount: bool,
}

/// The arrangement of a directory's tiles, which is kept from one change of the store to the next.
#[derive(Clone, Debug, Default)]
pub struct Arrangement {
    /// By leaf. `None` is the merged tile.
    nodes: Vec<(Option<Node>, Category)>,
    split: Option<Split>,
}

/// Aggregates the zoomed directory in one pass over its keys. Also returns its totals.
pub fn aggregate_children(explorer: &Explorer) -> (TileCandidates, Totals) {
    let keys = explorer.matching_keys();
    let zoom = explorer.zoomed_dir();
    let metric = explorer.metric;
    let is_root = zoom == ROOT.as_bytes();
    let text = |child: Child| String::from_utf8_lossy(&keys.path(child)[zoom.len()..]);
    let mut children = keys.children(zoom);
    if is_root {
        let resources = |child: Child| {
            if child.is_directory && has_subdirectories(&text(child).replace('/', "")) {
                keys.children(keys.path(child))
            } else {
                vec![child]
            }
        };
        children = children.into_iter().flat_map(resources).collect();
    }
    let node =
        |child: Child| Node { path: keys.path(child).into(), is_directory: child.is_directory };
    let mut totals = keys.totals(keys.directory(zoom));
    for skipped in &explorer.skipped {
        let wanted = (skipped.path.as_slice(), skipped.is_directory);
        if let Ok(at) =
            children.binary_search_by(|it| (keys.path(*it), it.is_directory).cmp(&wanted))
        {
            totals = totals.minus(keys.totals(children.remove(at)));
        }
    }
    // The most important children so far: priority, weight and child.
    let mut first: Vec<(u64, u64, Child)> = Vec::new();
    let mut largest_other = 0;
    let mut threshold = 0;
    for child in &children {
        let weight = match metric {
            Metric::Keys => child.keys as u64,
            _ => metric.value_in(keys.totals(*child)).max(1),
        };
        let is_prominent = is_root && PROMINENT.contains(&text(*child).trim_end_matches('/'));
        let priority = if is_prominent { weight * PROMINENCE } else { weight };
        if priority <= threshold {
            largest_other = largest_other.max(weight);
            continue;
        }
        first.insert(first.partition_point(|it| it.0 >= priority), (priority, weight, *child));
        if first.len() > TILES_MAX {
            largest_other = largest_other.max(first.pop().map_or(0, |it| it.1));
            threshold = first[TILES_MAX - 1].0;
        }
    }
    let share = |(priority, weight, child): (u64, u64, Child)| {
        let node = node(child);
        let path = text(child);
        let name = node.name();
        let label = match kubectl_name(&name).filter(|_| is_root) {
            Some(alias) => format!("{name} ({alias})"),
            None if is_root && path.starts_with("services/") => format!("services/{name}"),
            None if node.parent() == b"/" => format!("/{name}"),
            None => name,
        };
        let amount = match metric {
            // Every key would have the amount 1.
            Metric::Keys if !child.is_directory => wording::format_bytes(keys.totals(child).bytes),
            _ => format_amount(metric, weight),
        };
        let category = Category::for_path(&String::from_utf8_lossy(&node.path));
        TileContent { node: Some(node), label, category, amount, weight, priority }
    };
    let child_kind = match explorer.key_placeholders(zoom).first().copied() {
        Some("resource") => ChildKind::Resources,
        Some("namespace") => ChildKind::Namespaces,
        None if children.iter().any(|child| child.is_directory) => ChildKind::Prefixes,
        _ => ChildKind::Keys,
    };
    let first = first.into_iter().map(share).collect();
    let children = children.len();
    let weight = metric.value_in(totals);
    (TileCandidates { first, children, weight, largest_other, metric, child_kind }, totals)
}

fn format_amount(metric: Metric, weight: u64) -> String {
    if metric == Metric::Bytes { wording::format_bytes(weight) } else { format_count(weight) }
}

impl TileCandidates {
    /// The chosen children, and one share for all others.
    fn merge_rest(
        &self,
        is_chosen: impl Fn(&&TileContent) -> bool,
        language: &Language,
    ) -> Vec<TileContent> {
        let (shown, rest): (Vec<&TileContent>, Vec<_>) = self.first.iter().partition(is_chosen);
        let mut shares: Vec<TileContent> = shown.iter().copied().cloned().collect();
        let others = (self.children - shown.len()) as u64;
        if others > 0 {
            let largest = rest.iter().map(|it| it.weight).fold(self.largest_other, u64::max);
            let are_smaller = shown.iter().all(|it| it.weight >= largest);
            let text = match self.child_kind {
                ChildKind::Resources if are_smaller => {
                    plural(others, "{0} smaller resource", "{0} smaller resources")
                }
                ChildKind::Resources => plural(others, "{0} other resource", "{0} other resources"),
                ChildKind::Namespaces => {
                    plural(others, "{0} more namespace", "{0} more namespaces")
                }
                ChildKind::Prefixes => plural(others, "{0} more prefix", "{0} more prefixes"),
                ChildKind::Keys => plural(others, "{0} more key", "{0} more keys"),
            };
            let weight = self.weight.saturating_sub(shown.iter().map(|it| it.weight).sum()).max(1);
            let label = language.fill(text, &[&format_count(others)]);
            let amount = match (self.metric, self.child_kind) {
                (Metric::Keys, ChildKind::Keys) => String::new(),
                (Metric::Keys, _) => {
                    language.fill(plural(weight, "{0} key", "{0} keys"), &[&format_count(weight)])
                }
                (metric, _) => format_amount(metric, weight),
            };
            shares.push(TileContent {
                node: None,
                label,
                category: Category::Other,
                amount,
                weight,
                priority: 0,
            });
        }
        shares
    }

    /// Lays the tiles out in a pane of that size. `arrangement` must be a new one for another size,
    /// directory, filter or metric.
    pub fn layout_tiles(
        &self,
        arrangement: &mut Arrangement,
        (width, height): (f64, f64),
        language: &Language,
    ) -> Vec<Tile> {
        if self.first.is_empty() || width < 1.0 || height < 1.0 {
            return Vec::new();
        }
        let whole = (0.0, 0.0, width + GAP, height + GAP);
        let Arrangement { nodes, split } = arrangement;
        let is_chosen = |it: &&TileContent| {
            let is_large =
                it.priority as f64 * width * height >= AREA_MIN as f64 * self.weight as f64;
            is_large
                || it.node == self.first[0].node
                || nodes.iter().any(|(node, _)| *node == it.node)
        };
        // Merging a single child would only hide its name.
        let has_room = self.first.iter().filter(is_chosen).count() + 1 >= self.children;
        let mut shares = self.merge_rest(|it| has_room || is_chosen(it), language);
        shares.sort_by_key(|it| (it.category, it.node.is_none(), u64::MAX - it.weight));
        let mut weights = vec![0.0; nodes.len()];
        let mut leaves = Vec::new();
        for share in &shares {
            let leaf =
                nodes.iter().position(|(node, _)| *node == share.node).unwrap_or_else(|| {
                    let neighbour =
                        nodes.iter().rposition(|it| it.1 == share.category).unwrap_or(0);
                    split.iter_mut().for_each(|split| split.insert(nodes.len(), neighbour));
                    nodes.push((share.node.clone(), share.category));
                    weights.push(0.0);
                    nodes.len() - 1
                });
            weights[leaf] = share.weight as f64;
            leaves.push((leaf, share.category as u8));
        }
        let mut areas = vec![Area::default(); nodes.len()];
        split
            .get_or_insert_with(|| Split::new(&leaves, &weights, whole))
            .place(&weights, whole, &mut areas);
        shares
            .iter()
            .zip(leaves)
            .map(|(share, (leaf, _))| Label::measure(share).to_tile(areas[leaf]))
            .collect()
    }
}

/// A tile's text, measured.
struct Label<'s> {
    content: &'s TileContent,
    /// The parts between possible line breaks, with their widths.
    words: Vec<(&'s str, f64)>,
    width: f64,
    amount_width: f64,
}

impl<'s> Label<'s> {
    fn measure(content: &'s TileContent) -> Label<'s> {
        let mut words = Vec::new();
        for mut word in content.label.split_inclusive(|c| "-/. :".contains(c) || c >= '\u{2e80}') {
            while !word.is_empty() {
                let end = word.char_indices().nth(WORD_CHARS_MAX).map_or(word.len(), |it| it.0);
                words.push((&word[..end], text_width(&word[..end])));
                word = &word[end..];
            }
        }
        let width = words.iter().map(|word| word.1).sum();
        Label { content, words, width, amount_width: text_width(&content.amount) }
    }

    /// The number of words on each line.
    fn wrap(&self, width: f64) -> Vec<usize> {
        let mut lines = Vec::new();
        let mut used = 0.0;
        for (_, own) in &self.words {
            match lines.last_mut() {
                Some(words) if used + own <= width => (*words, used) = (*words + 1, used + own),
                _ => {
                    lines.push(1);
                    used = *own;
                }
            }
        }
        lines
    }

    fn fits_stacked(&self, (width, height): (f64, f64)) -> bool {
        self.amount_width <= width
            && self.words.iter().all(|word| word.1 <= width)
            && (self.wrap(width).len() + 1) as f64 * LINE_HEIGHT <= height
    }

    fn to_tile(&self, area: Area) -> Tile {
        let (room, lines_height) = inner_size(area);
        let is_stacked = self.fits_stacked((room, lines_height));
        let mut words = self.words.iter().map(|word| word.0);
        let mut lines: Vec<String> =
            self.wrap(room).into_iter().map(|count| words.by_ref().take(count).collect()).collect();
        if !is_stacked {
            let label = &self.content.label;
            let shortened =
                (4..=label.chars().count()).rev().map(|length| wording::ellipsise(label, length));
            let fits =
                |it: &String| text_width(it) <= room && LINE_HEIGHT <= lines_height + PADDING;
            lines = shortened.filter(fits).take(1).collect();
        }
        let has_amount =
            is_stacked || (!lines.is_empty() && self.width + PADDING + self.amount_width <= room);
        let (x, y, width, height) = area;
        let width = (width - GAP).max(0.0);
        let height = (height - GAP).max(0.0);
        Tile {
            content: self.content.clone(),
            x,
            y,
            width,
            height,
            lines,
            is_inline: !is_stacked,
            has_amount,
        }
    }
}

/// The space for text in a tile. A line's own leading is part of the vertical padding.
fn inner_size((_, _, width, height): Area) -> (f64, f64) {
    (width - GAP - 2.0 * PADDING, height - GAP - 1.5 * PADDING)
}

/// An upper bound on the width of a text in the page's font, semibold at 12.5 pixels.
fn text_width(text: &str) -> f64 {
    let advance = |c: char| match c {
        'i' | 'j' | 'l' | ' ' | '\u{202f}' => 0.28,
        '.' | ',' | ':' => 0.33,
        'f' | 't' | 'r' | '(' | ')' | '/' => 0.41,
        's' | 'a' | 'c' | 'e' | 'k' | 'x' | 'z' | '-' => 0.59,
        'm' | 'w' => 0.91,
        'a'..='z' | '\u{e0}'..='\u{ff}' => 0.63,
        '0'..='9' => 0.67,
        'M' | 'W' | '@' | '%' => 1.05,
        ' '..='~' => 0.78,
        _ => 1.1,
    };
    12.5 * text.chars().map(advance).sum::<f64>()
}

#[cfg(test)]
mod tests {
    use super::super::explorer::Action;
    use super::super::explorer::tests::explorer;
    use super::*;

    fn cluster(events: usize) -> Explorer {
        let resources = [
            ("clusterroles", 75),
            ("clusterrolebindings", 62),
            ("events/default", events),
            ("serviceaccounts/kube-system", 43),
            ("apiregistration.k8s.io/apiservices", 22),
            ("prioritylevelconfigurations", 8),
            ("validatingadmissionpolicybindings", 1),
            ("pods/kube-system", 11),
            ("minions", 3),
            ("services/specs/default", 2),
            ("services/endpoints/default", 2),
            ("secrets/default", 1),
            ("csinodes", 3),
            ("masterleases", 1),
            ("ranges", 2),
        ];
        let keys = |(directory, keys)| {
            (0..keys).map(move |at| format!("{directory}/kube-controller-manager-{at}"))
        };
        explorer(resources.into_iter().flat_map(keys))
    }

    fn tiles(explorer: &Explorer, size: (f64, f64)) -> Vec<Tile> {
        aggregate_children(explorer).0.layout_tiles(
            &mut Arrangement::default(),
            size,
            &Language::ENGLISH,
        )
    }

    #[test]
    fn areas_are_true_labels_fit_and_every_key_is_counted() {
        for events in [56, 50_000] {
            let mut explorer = cluster(events);
            for zoom in ["/registry/", "/registry/events/default/", "/registry/minions/"] {
                explorer.reduce(Action::Zoom(Node::directory(zoom.as_bytes())));
                for size in [
                    (660.0, 320.0),
                    (380.0, 280.0),
                    (340.0, 420.0),
                    (1200.0, 700.0),
                    (300.0, 120.0),
                ] {
                    let tiles = tiles(&explorer, size);
                    for tile in &tiles {
                        let case = format!("{tile:?} in {size:?}");
                        assert!(
                            tile.lines.iter().all(|it| text_width(it) + PADDING < tile.width),
                            "{case}"
                        );
                        let lines = tile.lines.len() + usize::from(!tile.is_inline);
                        assert!(lines as f64 * LINE_HEIGHT <= tile.height, "{case}");
                        assert!(
                            tile.x + tile.width < size.0 + GAP + 0.01
                                && tile.y + tile.height < size.1 + GAP + 0.01
                        );
                    }
                    let keys: u64 = tiles.iter().map(|tile| tile.content.weight).sum();
                    for tile in tiles.iter().filter(|it| it.width * it.height > 0.0) {
                        let part = (tile.width + GAP) * (tile.height + GAP)
                            / ((size.0 + GAP) * (size.1 + GAP));
                        assert!(
                            (part - tile.content.weight as f64 / keys as f64).abs() < 1e-9,
                            "{tile:?}"
                        );
                    }
                    assert_eq!(
                        keys,
                        explorer.matching_keys().entries_with_prefix(zoom.as_bytes()).len() as u64
                    );
                }
            }
        }
    }

    #[test]
    fn no_tile_jumps_while_a_resource_grows() {
        let mut arrangement = Arrangement::default();
        let mut layout = |events| {
            aggregate_children(&cluster(events)).0.layout_tiles(
                &mut arrangement,
                (660.0, 320.0),
                &Language::ENGLISH,
            )
        };
        let mut before = layout(20);
        for events in (25..200).step_by(5) {
            let after = layout(events);
            for old in &before {
                let new =
                    after.iter().find(|it| it.content.node == old.content.node).expect("it stays");
                assert!((new.x - old.x).hypot(new.y - old.y) < 30.0, "{events}: {old:?} {new:?}");
            }
            before = after;
        }
    }

    #[test]
    fn the_merged_tile_zooms_into_the_resources_that_it_holds() {
        let mut explorer = cluster(56);
        let mut labels = Vec::new();
        loop {
            let tiles = tiles(&explorer, (380.0, 200.0));
            let own: Vec<Node> = tiles.iter().filter_map(|it| it.content.node.clone()).collect();
            labels.extend(tiles[..own.len()].iter().map(|tile| tile.content.label.clone()));
            if own.len() == tiles.len() {
                break;
            }
            explorer.reduce(Action::ZoomPast(own));
        }
        assert!(explorer.is_in_merged_tile());
        assert_eq!(labels.len(), 15, "{labels:?}");
        for label in ["minions (nodes)", "services/specs", "apiservices"] {
            assert!(labels.contains(&label.to_string()), "{labels:?}");
        }
    }
}
