//! The treemap of a directory: one tile for each key or directory in it, grouped by category.
//!
//! Every tile shows its full name. A tile that is too small for its name is enlarged, and so
//! are the tiles with a greater weight, so that areas keep their order. When that would distort the
//! map too much, the least important tiles are merged into one.

use super::explorer::{Explorer, Metric, Node};
use super::index::{Child, Totals};
use super::resources::{Category, has_subdirectories, kubectl_name};
use super::squarify::{Area, layout};
use super::{ROOT, format_count};
use crate::{Language, plural, wording};

/// The maximum number of tiles, and the pane area in square pixels that each one needs.
const TILES_MAX: usize = 36;
const AREA_PER_TILE: f64 = 8_000.0;
/// Enlarging tiles may add this fraction to the sum of the true areas.
const ENLARGEMENT_MAX: f64 = 0.6;
/// The preferred ratios of width to height, in the order they are tried. Names are wide.
const ASPECTS: [f64; 2] = [2.0, 3.2];
/// People look for these resources first, so they are merged later than their size suggests.
const PROMINENT: [&str; 7] =
    ["pods", "deployments", "secrets", "configmaps", "minions", "services/specs", "leases"];
const PROMINENCE: u64 = 12;
/// A word longer than this is broken.
const WORD_CHARS_MAX: usize = 34;

/// Distances in pixels. They match the font sizes in `web/styles/later/registry.css`.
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
    /// The label, wrapped.
    pub lines: Vec<String>,
    /// The amount follows the label on the same line, because the tile is low.
    pub is_inline: bool,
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
        let mut priority = if is_prominent { weight * PROMINENCE } else { weight };
        if is_root {
            // A long name needs more enlargement.
            priority = 1 + priority * 100 / text(*child).len().max(10) as u64;
        }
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
    let share = |(_, weight, child): (u64, u64, Child)| {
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
        TileContent { node: Some(node), label, category, amount, weight }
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
    /// The first `own` children, and one share for all others.
    fn merge_rest(&self, own: usize, language: &Language) -> Vec<TileContent> {
        let (shown, rest) = self.first.split_at(own);
        let mut shares = shown.to_vec();
        let others = (self.children - own) as u64;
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
            });
        }
        shares
    }

    /// Lays the tiles out in a pane of that size.
    pub fn layout_tiles(&self, width: f64, height: f64, language: &Language) -> Vec<Tile> {
        if self.first.is_empty() || width < 1.0 || height < 1.0 {
            return Vec::new();
        }
        let size = (width + GAP, height + GAP);
        let tiles_max = ((width * height / AREA_PER_TILE) as usize).clamp(1, self.first.len());
        // Merging a single child would only hide its name.
        let counts = (1..=tiles_max).rev().filter(|own| own + 1 != self.children);
        for own in counts {
            if let Some(tiles) = fit_labels(&self.merge_rest(own, language), size, ENLARGEMENT_MAX)
            {
                return tiles;
            }
        }
        let shares = self.merge_rest(if self.children == 2 { 2 } else { 1 }, language);
        fit_labels(&shares, size, 4.0).unwrap_or_else(|| {
            let areas = layout(&vec![1.0; shares.len()], (0.0, 0.0, size.0, size.1));
            shares
                .iter()
                .zip(areas)
                .map(|(share, area)| Label::measure(share).to_tile(area))
                .collect()
        })
    }
}

/// Enlarges tiles until every label fits. `None` if that needs more than `enlargement_max`.
fn fit_labels(shares: &[TileContent], size: (f64, f64), enlargement_max: f64) -> Option<Vec<Tile>> {
    let labels: Vec<Label> = shares.iter().map(Label::measure).collect();
    let whole = size.0 * size.1;
    let scale = whole / shares.iter().map(|it| it.weight as f64).sum::<f64>();
    let mut ascending: Vec<(usize, &TileContent)> = shares.iter().enumerate().collect();
    ascending.sort_by_key(|(_, share)| share.weight);
    for aspect in ASPECTS {
        let start = |label: &Label| (label.content.weight as f64 * scale).max(label.area_min());
        let mut weights: Vec<f64> = labels.iter().map(start).collect();
        while preserve_area_order(&mut weights, &ascending) <= whole * (1.0 + enlargement_max) {
            let areas = layout_by_category(shares, &weights, size, aspect);
            let mut all_fit = true;
            for at in (0..labels.len()).filter(|at| !labels[*at].fits(areas[*at])) {
                weights[at] *= 1.2;
                all_fit = false;
            }
            if all_fit {
                return Some(
                    labels.iter().zip(areas).map(|(label, it)| label.to_tile(it)).collect(),
                );
            }
        }
    }
    None
}

/// Raises each area above that of the largest tile with a lower weight, and returns their sum.
///
/// Twice the weight gets at least 9% more area. Equal areas would not do, because the gaps take
/// more from a narrow tile than from a square one.
fn preserve_area_order(areas: &mut [f64], ascending: &[(usize, &TileContent)]) -> f64 {
    let mut largest = 0.0_f64;
    let mut previous_weight = 1.0;
    for equals in ascending.chunk_by(|a, b| a.1.weight == b.1.weight) {
        let weight = equals[0].1.weight as f64;
        // The cap keeps one huge tile from using up the allowed enlargement.
        let floor = largest * (weight / previous_weight).min(4.0).sqrt().sqrt().sqrt();
        previous_weight = weight;
        for (at, _) in equals {
            areas[*at] = areas[*at].max(floor);
            largest = largest.max(areas[*at]);
        }
    }
    areas.iter().sum()
}

/// Lays out the categories, then the tiles in each.
fn layout_by_category(
    shares: &[TileContent],
    weights: &[f64],
    size: (f64, f64),
    aspect: f64,
) -> Vec<Area> {
    let mut order: Vec<usize> = (0..shares.len()).collect();
    order.sort_by(|a, b| {
        shares[*a].category.cmp(&shares[*b].category).then(weights[*b].total_cmp(&weights[*a]))
    });
    let groups = order.chunk_by(|a, b| shares[*a].category == shares[*b].category);
    let mut groups: Vec<(f64, &[usize])> =
        groups.map(|group| (group.iter().map(|at| weights[*at]).sum(), group)).collect();
    groups.sort_by(|a, b| b.0.total_cmp(&a.0));
    let sums: Vec<f64> = groups.iter().map(|group| group.0).collect();
    let mut areas = vec![Area::default(); shares.len()];
    for ((_, group), area) in groups.iter().zip(layout(&sums, (0.0, 0.0, size.0 / aspect, size.1)))
    {
        let own: Vec<f64> = group.iter().map(|at| weights[*at]).collect();
        for (at, (x, y, width, height)) in group.iter().zip(layout(&own, area)) {
            areas[*at] = (x * aspect, y, width * aspect, height);
        }
    }
    areas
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
        for mut word in content.label.split_inclusive(['-', '/', '.', ' ', ':']) {
            while !word.is_empty() {
                let end = word.char_indices().nth(WORD_CHARS_MAX).map_or(word.len(), |it| it.0);
                words.push((&word[..end], text_width(&word[..end])));
                word = &word[end..];
            }
        }
        let width = words.iter().map(|word| word.1).sum();
        Label { content, words, width, amount_width: text_width(&content.amount) }
    }

    /// The least area that the text can fit in.
    fn area_min(&self) -> f64 {
        (self.width + self.amount_width + 3.0 * PADDING + GAP) * (LINE_HEIGHT + 2.0 * PADDING + GAP)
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

    fn fits(&self, area: Area) -> bool {
        let (width, height) = inner_size(area);
        LINE_HEIGHT <= height && self.width + PADDING + self.amount_width <= width
            || self.fits_stacked((width, height))
    }

    fn to_tile(&self, area: Area) -> Tile {
        let mut words = self.words.iter().map(|word| word.0);
        let lines: Vec<String> = self
            .wrap(inner_size(area).0)
            .into_iter()
            .map(|count| words.by_ref().take(count).collect())
            .collect();
        let is_inline = lines.len() == 1 && !self.fits_stacked(inner_size(area));
        let (x, y, width, height) = area;
        let width = (width - GAP).max(0.0);
        let height = (height - GAP).max(0.0);
        Tile { content: self.content.clone(), x, y, width, height, lines, is_inline }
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
        aggregate_children(explorer).0.layout_tiles(size.0, size.1, &Language::ENGLISH)
    }

    #[test]
    fn every_tile_has_its_full_name_and_every_key_is_counted() {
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
                        assert_eq!(tile.lines.concat(), tile.content.label);
                        assert!(
                            tile.lines.iter().all(|it| text_width(it) + PADDING < tile.width),
                            "{case}"
                        );
                        let lines = tile.lines.len() + usize::from(!tile.is_inline);
                        assert!(lines as f64 * LINE_HEIGHT + PADDING <= tile.height, "{case}");
                        assert!(
                            tile.x + tile.width < size.0 + 0.01
                                && tile.y + tile.height < size.1 + 0.01
                        );
                    }
                    let area = |tile: &Tile| (tile.width + GAP) * (tile.height + GAP);
                    for (a, b) in tiles.iter().flat_map(|a| tiles.iter().map(move |b| (a, b))) {
                        assert!(a.content.weight <= b.content.weight || area(a) + 0.01 > area(b));
                        if a.content.weight >= 2 * b.content.weight {
                            assert!(a.width * a.height > b.width * b.height, "{a:?} {b:?}");
                        }
                    }
                    let keys: u64 = tiles.iter().map(|tile| tile.content.weight).sum();
                    assert_eq!(
                        keys,
                        explorer.matching_keys().entries_with_prefix(zoom.as_bytes()).len() as u64
                    );
                }
            }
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
