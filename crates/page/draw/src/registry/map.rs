//! A treemap of `/registry`: one area per resource, proportional to its key count or size in bytes.
//!
//! Uses the squarified layout of Bruls, Huizing and van Wijk, which keeps areas close to square.

use frame::PairView;

use super::{Part, ROOT};
use crate::measure::Style;
use crate::place::num;
use crate::{Language, Shape, item, plural, text, words};

/// A resource's share of the keys.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Share {
    /// Its directory: `pods`, `services/specs`.
    pub name: String,
    pub keys: u64,
    /// The total size of keys and values.
    pub bytes: u64,
}

/// A rectangle: left, top, width, height.
type Area = (f64, f64, f64, f64);

/// The key count and size of each resource, in key order.
pub fn shares(pairs: &[PairView]) -> Vec<Share> {
    let mut shares: Vec<Share> = Vec::new();
    for pair in pairs {
        let key = String::from_utf8_lossy(&pair.key);
        let name = directory(key.strip_prefix(ROOT).unwrap_or(&key));
        let bytes = pair.key.len() as u64 + pair.value_bytes;
        // A resource's keys are contiguous.
        match shares.last_mut().filter(|last| last.name == name) {
            Some(share) => (share.keys, share.bytes) = (share.keys + 1, share.bytes + bytes),
            None => shares.push(Share { name: name.into(), keys: 1, bytes }),
        }
    }
    shares
}

/// A key's resource prefix. It has two segments for services, and for custom resources, whose group
/// name contains a dot.
fn directory(path: &str) -> &str {
    let end = |from: usize| path[from..].find('/').map(|at| from + at);
    match end(0) {
        Some(first) if path[..first].contains('.') || &path[..first] == "services" => {
            &path[..end(first + 1).unwrap_or(first)]
        }
        Some(first) => &path[..first],
        None => path,
    }
}

/// Draws them into a pane of that size.
pub fn draw(
    shares: &[Share],
    by_bytes: bool,
    (width, height): (f64, f64),
    language: &Language,
) -> Vec<Part> {
    let weight = |share: &Share| if by_bytes { share.bytes } else { share.keys };
    let mut shares: Vec<&Share> = shares.iter().filter(|share| weight(share) > 0).collect();
    shares.sort_by(|a, b| weight(b).cmp(&weight(a)).then_with(|| a.name.cmp(&b.name)));
    let weights: Vec<f64> = shares.iter().map(|share| weight(share) as f64).collect();
    let areas = layout(&weights, (0.0, 0.0, width, height));
    let part = |(share, (x, y, width, height)): (&&Share, Area)| {
        let amount = match by_bytes {
            true => words::bytes(share.bytes),
            false => share.keys.to_string(),
        };
        let ground = format!("M{} {}h{}v{}h-{2}z", num(x), num(y), num(width), num(height));
        let mut items = vec![item("tile", Shape::Path(ground))];
        let (middle, room) = (x + width / 2.0, width - 8.0);
        let name = Style::of("tile-name").fit(room, std::slice::from_ref(&share.name));
        if let Some(name) = name.filter(|_| height >= 18.0) {
            let is_high = height >= 36.0;
            let up = if is_high { 3.0 } else { -4.0 };
            items.push(text("tile-name", middle, y + height / 2.0 - up, name));
            let amount = Style::of("detail").choose(room, std::slice::from_ref(&amount));
            let amount = amount.filter(|_| is_high);
            items.extend(amount.map(|it| text("detail", middle, y + height / 2.0 + 14.0, it)));
        }
        let title = language.fill(
            plural(share.keys, "{0}: {1} key, {2}", "{0}: {1} keys, {2}"),
            &[&share.name, &share.keys, &words::bytes(share.bytes)],
        );
        Part { name: share.name.clone(), title, items }
    };
    shares.iter().zip(areas).map(part).collect()
}

/// Lays out areas in proportion to `weights`, which must be in descending order.
fn layout(weights: &[f64], mut free: Area) -> Vec<Area> {
    let mut areas = Vec::with_capacity(weights.len());
    let mut rest = weights;
    while !rest.is_empty() {
        let sum: f64 = rest.iter().sum();
        let (x, y, width, height) = free;
        // The area per unit of weight, and the length of the side that the row runs along.
        let (scale, side) = (width * height / sum, width.min(height));
        // The worst aspect ratio in a row.
        let worst = |row: &[f64]| {
            let deep = row.iter().sum::<f64>() * scale / side;
            let worst = |weight: &f64| {
                let long = weight * scale / deep;
                (long / deep).max(deep / long)
            };
            row.iter().map(worst).fold(0.0, f64::max)
        };
        let mut count = 1;
        while count < rest.len() && worst(&rest[..=count]) <= worst(&rest[..count]) {
            count += 1;
        }
        let (row, next) = rest.split_at(count);
        let deep = row.iter().sum::<f64>() * scale / side;
        let mut along = 0.0;
        for weight in row {
            let long = weight * scale / deep;
            areas.push(match width >= height {
                true => (x, y + along, deep, long),
                false => (x + along, y, long, deep),
            });
            along += long;
        }
        free = match width >= height {
            true => (x + deep, y, (width - deep).max(0.0), height),
            false => (x, y + deep, width, (height - deep).max(0.0)),
        };
        rest = next;
    }
    areas
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn areas_fill_the_pane_in_proportion_and_do_not_overlap() {
        for weights in
            [&[6.0, 6.0, 4.0, 3.0, 2.0, 2.0, 1.0][..], &[5.0], &[900.0, 1.0, 1.0], &[1.0; 40]]
        {
            let areas = layout(weights, (0.0, 0.0, 600.0, 400.0));
            let sum: f64 = weights.iter().sum();
            for ((x, y, width, height), weight) in areas.iter().zip(weights) {
                let part = width * height / 240_000.0;
                assert!((part - weight / sum).abs() < 1e-9, "{weight} of {sum} has {part}");
                assert!(*x >= 0.0 && *y >= 0.0 && x + width < 600.001 && y + height < 400.001);
            }
            for (at, a) in areas.iter().enumerate() {
                for b in &areas[at + 1..] {
                    let apart = a.0 + a.2 <= b.0 + 1e-6
                        || b.0 + b.2 <= a.0 + 1e-6
                        || a.1 + a.3 <= b.1 + 1e-6
                        || b.1 + b.3 <= a.1 + 1e-6;
                    assert!(apart, "{a:?} {b:?}");
                }
            }
        }
    }

    #[test]
    fn keys_belong_to_their_resource() {
        let keys = [
            "/registry/configmaps/default/a",
            "/registry/configmaps/kube-system/b",
            "/registry/minions/node01",
            "/registry/services/endpoints/default/a",
            "/registry/services/specs/default/a",
            "/registry/stable.example.com/crontabs/default/c",
            "compact_rev_key",
        ];
        let pair = |key: &&str| PairView {
            key: key.as_bytes().into(),
            value_bytes: 10,
            ..PairView::default()
        };
        let shares = shares(&keys.iter().map(pair).collect::<Vec<_>>());
        let told: Vec<(&str, u64)> = shares.iter().map(|it| (it.name.as_str(), it.keys)).collect();
        assert_eq!(
            told,
            [
                ("configmaps", 2),
                ("minions", 1),
                ("services/endpoints", 1),
                ("services/specs", 1),
                ("stable.example.com/crontabs", 1),
                ("compact_rev_key", 1),
            ]
        );
        assert_eq!(shares[1].bytes, 24 + 10);
    }
}
