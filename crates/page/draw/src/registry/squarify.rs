//! The squarified treemap layout of Bruls, Huizing and van Wijk, which keeps areas close to square.

/// A rectangle: left, top, width, height.
pub(super) type Area = (f64, f64, f64, f64);

/// Lays out areas in proportion to `weights`, which must be in descending order.
pub(super) fn layout(weights: &[f64], mut free: Area) -> Vec<Area> {
    let mut areas = Vec::with_capacity(weights.len());
    let mut rest = weights;
    while !rest.is_empty() {
        let sum: f64 = rest.iter().sum();
        let (x, y, width, height) = free;
        // The area per unit of weight, and the length of the side that the row runs along.
        let scale = width * height / sum;
        let side = width.min(height);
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
            areas.push(if width >= height {
                (x, y + along, deep, long)
            } else {
                (x + along, y, long, deep)
            });
            along += long;
        }
        free = if width >= height {
            (x + deep, y, (width - deep).max(0.0), height)
        } else {
            (x, y + deep, width, (height - deep).max(0.0))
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
}
