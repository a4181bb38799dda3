//! A treemap's arrangement as a tree of cuts. The cuts are chosen once and only slide as the weights
//! change, so a tile keeps its neighbours and its area stays true.

/// A rectangle: left, top, width, height.
pub(super) type Area = (f64, f64, f64, f64);

/// The preferred ratio of a tile's width to its height. Names are wide.
const ASPECT: f64 = 2.2;

/// A leaf is the index of a weight.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Split {
    Leaf(usize),
    Pair { is_row: bool, parts: Box<[Split; 2]> },
}

fn cut((x, y, width, height): Area, is_row: bool, [first, second]: [f64; 2]) -> [Area; 2] {
    let part = first / (first + second).max(f64::MIN_POSITIVE);
    if is_row {
        [(x, y, width * part, height), (x + width * part, y, width * (1.0 - part), height)]
    } else {
        [(x, y, width, height * part), (x, y + height * part, width, height * (1.0 - part))]
    }
}

impl Split {
    /// Halves the weight of the leaves again and again, between groups before within one. Each leaf
    /// comes with its group, and those of a group must be adjacent.
    pub(super) fn new(leaves: &[(usize, u8)], weights: &[f64], area: Area) -> Split {
        let sum = |part: &[(usize, u8)]| part.iter().map(|it| weights[it.0]).sum::<f64>();
        let imbalance = |at: &usize| (sum(&leaves[..*at]) - sum(&leaves[*at..])).abs();
        let is_one_group = leaves.iter().all(|it| it.1 == leaves[0].1);
        let cuts = (1..leaves.len()).filter(|at| is_one_group || leaves[at - 1].1 != leaves[*at].1);
        let Some(at) = cuts.min_by(|a, b| imbalance(a).total_cmp(&imbalance(b))) else {
            return Split::Leaf(leaves[0].0);
        };
        let (first, second) = leaves.split_at(at);
        let is_row = area.2 > ASPECT * area.3;
        let [near, far] = cut(area, is_row, [sum(first), sum(second)]);
        Split::Pair {
            is_row,
            parts: Box::new([Split::new(first, weights, near), Split::new(second, weights, far)]),
        }
    }

    /// Adds a leaf below another.
    pub(super) fn insert(&mut self, new: usize, neighbour: usize) {
        match self {
            Split::Leaf(own) if *own == neighbour => {
                *self = Split::Pair {
                    is_row: false,
                    parts: Box::new([Split::Leaf(neighbour), Split::Leaf(new)]),
                };
            }
            Split::Leaf(_) => {}
            Split::Pair { parts, .. } => {
                parts.iter_mut().for_each(|part| part.insert(new, neighbour))
            }
        }
    }

    fn weight(&self, weights: &[f64]) -> f64 {
        match self {
            Split::Leaf(at) => weights[*at],
            Split::Pair { parts, .. } => parts.iter().map(|part| part.weight(weights)).sum(),
        }
    }

    /// Sets the area of each leaf.
    pub(super) fn place(&self, weights: &[f64], area: Area, areas: &mut [Area]) {
        match self {
            Split::Leaf(at) => areas[*at] = area,
            Split::Pair { is_row, parts } => {
                let shares = [parts[0].weight(weights), parts[1].weight(weights)];
                for (part, area) in parts.iter().zip(cut(area, *is_row, shares)) {
                    part.place(weights, area, areas);
                }
            }
        }
    }
}
