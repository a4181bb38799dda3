//! Arithmetic on `apimachinery`'s resource quantities. As in Go, an unmodified quantity keeps its
//! cached text.

use std::fmt::{Display, Formatter, Result as Written};

use apimachinery::kinds::quantity;

const NANOS: i128 = 1_000_000_000;

/// A resource quantity. The default is zero.
#[derive(Clone, Debug, Default)]
pub(crate) struct Quantity {
    amount: Option<quantity::Quantity>,
    /// The canonical text of the parsed quantity. `None` after arithmetic.
    text: Option<String>,
}

impl Quantity {
    pub(crate) fn parse(text: &str) -> Result<Quantity, String> {
        let amount = quantity::parse(text)?.ok_or_else(|| format!("{text} is not in this lab"))?;
        Ok(Quantity { amount: Some(amount), text: Some(quantity::canonicalise(text)?) })
    }

    fn nanos(&self) -> i128 {
        self.amount.map_or(0, |amount| amount.nanos)
    }

    /// A zero quantity takes on the units of `other`.
    pub(crate) fn add(&mut self, other: &Quantity) {
        match &mut self.amount {
            Some(amount) if amount.nanos != 0 => {
                amount.nanos = amount.nanos.saturating_add(other.nanos());
            }
            amount => *amount = other.amount,
        }
        self.text = None;
    }

    /// Converts to the units of `other`, rounding up to a whole value if the units differ.
    pub(crate) fn in_units_of(&self, other: &Quantity) -> Quantity {
        let (Some(own), Some(mut amount)) = (self.amount, other.amount) else {
            return self.clone();
        };
        amount.nanos = own.nanos;
        if amount == own {
            return self.clone();
        }
        amount.nanos = self.value().saturating_mul(NANOS);
        Quantity { amount: Some(amount), text: None }
    }

    pub(crate) fn is_more_than(&self, other: &Quantity) -> bool {
        self.nanos() > other.nanos()
    }

    pub(crate) fn is_zero(&self) -> bool {
        self.nanos() == 0
    }

    /// Whole units, rounded up.
    pub(crate) fn value(&self) -> i128 {
        ceil_div(self.nanos(), NANOS)
    }

    /// Thousandths, rounded up.
    pub(crate) fn milli(&self) -> i128 {
        ceil_div(self.nanos(), NANOS / 1_000)
    }
}

fn ceil_div(nanos: i128, unit: i128) -> i128 {
    nanos.div_euclid(unit) + i128::from(nanos.rem_euclid(unit) != 0)
}

impl Display for Quantity {
    fn fmt(&self, f: &mut Formatter<'_>) -> Written {
        match (&self.text, &self.amount) {
            (Some(text), _) => f.write_str(text),
            (None, Some(amount)) => amount.fmt(f),
            (None, None) => f.write_str("0"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sums_keep_units() {
        let mut sum = Quantity::default();
        assert_eq!(sum.to_string(), "0");
        for text in ["64Mi", "960Mi"] {
            sum.add(&Quantity::parse(text).expect("is a quantity"));
        }
        assert_eq!((sum.to_string(), sum.value()), ("1Gi".into(), 1 << 30));
    }
}
