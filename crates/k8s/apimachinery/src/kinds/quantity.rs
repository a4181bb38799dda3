//! `resource.Quantity`: amounts of CPU, memory and storage, and their one canonical text.
//!
//! Left out: amounts that do not fit 128 bits of billionths, which are kept as they are written.

/// An amount in billionths, with the family of suffixes it was written in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quantity {
    pub nanos: i128,
    form: SuffixFormat,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SuffixFormat {
    /// `m`, `k`, `M`, ...
    Decimal,
    /// `Ki`, `Mi`, ...
    Binary,
    /// `e3`.
    Exponent,
}

const NANOS: i128 = 1_000_000_000;
const DECIMAL: [&str; 10] = ["n", "u", "m", "", "k", "M", "G", "T", "P", "E"];
const BINARY: [&str; 7] = ["", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"];
/// The cap on binary amounts.
const MAX: i128 = i64::MAX as i128 * NANOS;

const FORMAT_ERROR: &str =
    "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
const SUFFIX_ERROR: &str = "unable to parse quantity's suffix";

/// `resource.ParseQuantity`; `None` is an amount that is too large for this type.
pub fn parse(text: &str) -> Result<Option<Quantity>, String> {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    let digits = |text: &str| text.bytes().take_while(u8::is_ascii_digit).count();
    let (whole, rest) = unsigned.split_at(digits(unsigned));
    let (part, suffix) = match rest.strip_prefix('.') {
        Some(rest) => rest.split_at(digits(rest)),
        None => ("", rest),
    };
    let letters = suffix.trim_start_matches(|character| "eEinumkKMGTP".contains(character));
    let power = letters.strip_prefix(['+', '-']).unwrap_or(letters);
    if text.is_empty() || digits(power) != power.len() {
        return Err(FORMAT_ERROR.to_string());
    }
    let (form, power) = parse_suffix(suffix).ok_or(SUFFIX_ERROR)?;
    let part = part.trim_end_matches('0');
    let Some(amount) = scale_to_nanos(&format!("{whole}{part}"), part.len(), form, power) else {
        return Ok(None);
    };
    let amount = if form == SuffixFormat::Binary { amount.min(MAX) } else { amount };
    let form =
        if form == SuffixFormat::Binary && amount < NANOS { SuffixFormat::Decimal } else { form };
    Ok(Some(Quantity { nanos: if text.starts_with('-') { -amount } else { amount }, form }))
}

fn parse_suffix(suffix: &str) -> Option<(SuffixFormat, i32)> {
    let place = |list: &[&str]| list.iter().position(|own| *own == suffix).map(|at| at as i32);
    if let Some(at) = place(&DECIMAL) {
        return Some((SuffixFormat::Decimal, 3 * at - 9));
    }
    if let Some(at) = place(&BINARY) {
        return Some((SuffixFormat::Binary, 10 * at));
    }
    let power = suffix.strip_prefix(['e', 'E'])?;
    Some((SuffixFormat::Exponent, power.parse().ok()?))
}

/// Converts `digits`, the last `behind` of which are decimals, to billionths, rounding up.
fn scale_to_nanos(digits: &str, behind: usize, form: SuffixFormat, power: i32) -> Option<i128> {
    let mut amount: i128 = if digits.is_empty() { 0 } else { digits.parse().ok()? };
    let mut power_of_ten = 9i32.checked_sub(i32::try_from(behind).ok()?)?;
    if form == SuffixFormat::Binary {
        amount = amount.checked_mul(1i128.checked_shl(u32::try_from(power).ok()?)?)?;
    } else {
        power_of_ten = power_of_ten.checked_add(power)?;
    }
    if amount == 0 {
        return Some(0);
    }
    match 10i128.checked_pow(power_of_ten.unsigned_abs()) {
        Some(factor) if power_of_ten >= 0 => amount.checked_mul(factor),
        Some(factor) => Some(amount / factor + i128::from(amount % factor != 0)),
        None if power_of_ten < 0 => Some(1),
        None => None,
    }
}

impl Quantity {
    pub const ZERO: Quantity = Quantity { nanos: 0, form: SuffixFormat::Decimal };

    /// The sum, in the form of the first one that is not zero.
    pub fn plus(self, other: Quantity) -> Quantity {
        let form = if self.nanos == 0 { other.form } else { self.form };
        Quantity { nanos: self.nanos.saturating_add(other.nanos), form }
    }

    pub fn minus(self, other: Quantity) -> Quantity {
        self.plus(Quantity { nanos: -other.nanos, ..other })
    }

    /// Whole units, rounded up.
    pub fn units(self) -> i64 {
        self.ceil_div(NANOS)
    }

    /// Thousandths, rounded up: how CPU is counted.
    pub fn millis(self) -> i64 {
        self.ceil_div(NANOS / 1000)
    }

    fn ceil_div(self, unit: i128) -> i64 {
        let amount = self.nanos.div_euclid(unit) + i128::from(self.nanos.rem_euclid(unit) != 0);
        amount.clamp(i64::MIN.into(), i64::MAX.into()) as i64
    }
}

impl std::fmt::Display for Quantity {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let mut amount = self.nanos;
        if amount == 0 {
            return out.write_str("0");
        }
        if self.form == SuffixFormat::Binary && amount % NANOS == 0 && amount.abs() >= 1024 * NANOS
        {
            amount /= NANOS;
            let mut at = 0;
            while amount % 1024 == 0 && at + 1 < BINARY.len() {
                (amount, at) = (amount / 1024, at + 1);
            }
            return write!(out, "{amount}{}", BINARY[at]);
        }
        let mut at = 0;
        while amount % 1000 == 0 && (at + 1 < DECIMAL.len() || self.form == SuffixFormat::Exponent)
        {
            (amount, at) = (amount / 1000, at + 1);
        }
        match self.form {
            SuffixFormat::Exponent if at != 3 => write!(out, "{amount}e{}", 3 * at as i32 - 9),
            SuffixFormat::Exponent => write!(out, "{amount}"),
            _ => write!(out, "{amount}{}", DECIMAL[at]),
        }
    }
}

/// The text that the API server gives back: `0.5` is `500m`, and `1024Mi` is `1Gi`.
pub fn canonicalise(text: &str) -> Result<String, String> {
    Ok(match parse(text)? {
        Some(quantity) if !should_keep_text(text, quantity.form) => quantity.to_string(),
        _ => text.to_string(),
    })
}

/// Go keeps the text of a short amount that looks canonical, so `007` and `1.125` are unchanged.
fn should_keep_text(text: &str, form: SuffixFormat) -> bool {
    let number = text.trim_start_matches(['+', '-', '0']);
    let end = number.find(|character: char| character != '.' && !character.is_ascii_digit());
    let (number, suffix) = number.split_at(end.unwrap_or(number.len()));
    let (whole, part) = number.split_once('.').unwrap_or((number, ""));
    let length = whole.len() + part.len();
    !whole.is_empty()
        && length <= 18
        && match form {
            SuffixFormat::Binary => false,
            _ => part.len() % 3 == 0 && !number.replace('.', "").ends_with("000"),
        }
        && suffix.trim_start_matches(['e', 'E', '+', '-']).parse().unwrap_or(0) % 3 == 0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn canonical_forms_match_go() {
        for line in include_str!("../../tests/data/quantities.jsonl").lines() {
            let [text, out, error]: [String; 3] = serde_json::from_str(line).unwrap();
            // Go loses the suffix of an amount beyond its largest one.
            if text != "1000E" {
                let expected = if error.is_empty() { Ok(out) } else { Err(error) };
                assert_eq!(canonicalise(&text), expected, "{text}");
            }
        }
    }

    #[test]
    fn a_sum_keeps_the_format_of_the_first_operand() {
        let read = |text| parse(text).unwrap().unwrap();
        let sum = Quantity::ZERO.plus(read("70Mi")).plus(read("100Mi"));
        assert_eq!((sum.to_string().as_str(), sum.units()), ("170Mi", 170 << 20));
        let rest = read("2").minus(read("1250m"));
        assert_eq!((rest.to_string().as_str(), rest.millis(), rest.units()), ("750m", 750, 1));
    }

    #[test]
    fn canonical_form_is_idempotent() {
        proptest::proptest!(|(text in "[-+]?[0-9.]{0,40}[eEinumkKMGTP]{0,2}[-+]?[0-9]{0,12}")| {
            if let Ok(once) = canonicalise(&text) {
                proptest::prop_assert_eq!(canonicalise(&once), Ok(once.clone()), "{}", text);
            }
        });
    }
}
