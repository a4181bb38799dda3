//! `printf` conversions, shared by the shell and awk. `%a` is not supported.

/// Flags, width and precision of one conversion.
#[derive(Clone, Default)]
pub struct Spec {
    left: bool,
    zero: bool,
    plus: bool,
    blank: bool,
    /// `#`: print the base prefix.
    alternate: bool,
    width: usize,
    pub precision: Option<usize>,
}

/// Just above the limit on strings, so that callers report a wider field as an error.
const WIDTH_MAX: usize = crate::limits::STRING.max + 1;
/// Maximum number of digits after the decimal point.
const DIGITS_MAX: usize = 1_000;

impl Spec {
    /// Reads the specification after `%` and returns the rest of the format.
    pub fn parse<'a>(&mut self, mut text: &'a str, args: &mut &[String]) -> &'a str {
        while let Some(c) = text.chars().next().filter(|c| "-0+ #'".contains(*c)) {
            self.left |= c == '-';
            self.zero |= c == '0';
            self.plus |= c == '+';
            self.blank |= c == ' ';
            self.alternate |= c == '#';
            text = &text[1..];
        }
        let (width, rest) = Self::parse_number(text, args);
        let width = width.unwrap_or(0);
        self.left |= width < 0;
        self.width = usize::try_from(width.unsigned_abs()).map_or(WIDTH_MAX, |w| w.min(WIDTH_MAX));
        text = rest;
        if let Some(rest) = text.strip_prefix('.') {
            let (precision, rest) = Self::parse_number(rest, args);
            let precision = usize::try_from(precision.unwrap_or(0)).ok();
            self.precision = precision.map(|precision| precision.min(WIDTH_MAX));
            text = rest;
        }
        text.trim_start_matches(['l', 'h', 'j', 'z', 't', 'L'])
    }

    fn parse_number<'a>(text: &'a str, args: &mut &[String]) -> (Option<i64>, &'a str) {
        if let Some(rest) = text.strip_prefix('*') {
            let value = args.split_first().and_then(|(first, others)| {
                *args = others;
                first.parse().ok()
            });
            return (value, rest);
        }
        let end = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
        (text[..end].parse().ok(), &text[end..])
    }

    /// A text, cut to the precision and padded to the width.
    pub fn write_text(&self, text: &[u8], out: &mut Vec<u8>) {
        let text = &text[..self.precision.unwrap_or(text.len()).min(text.len())];
        let fill = self.width.saturating_sub(text.len());
        if !self.left {
            out.extend(std::iter::repeat_n(b' ', fill));
        }
        out.extend(text);
        if self.left {
            out.extend(std::iter::repeat_n(b' ', fill));
        }
    }

    /// Writes the sign and digits, padded to the width, with leading zeros if `zeros` is set.
    fn write_padded_number(&self, sign: &str, digits: &str, zeros: bool, out: &mut Vec<u8>) {
        let digits_min =
            if zeros && !self.left { self.width.saturating_sub(sign.len()) } else { 0 };
        let spec = Spec { precision: None, ..self.clone() };
        spec.write_text(format!("{sign}{}", pad_with_zeros(digits, digits_min)).as_bytes(), out);
    }

    fn sign(&self, is_negative: bool) -> &'static str {
        match (is_negative, self.plus, self.blank) {
            (true, ..) => "-",
            (_, true, _) => "+",
            (_, _, true) => " ",
            _ => "",
        }
    }

    pub fn write_integer(&self, conversion: char, value: i64, out: &mut Vec<u8>) {
        let prefix = |text| if self.alternate && value != 0 { text } else { "" };
        let (sign, digits) = match conversion {
            'x' => (prefix("0x"), format!("{value:x}")),
            'X' => (prefix("0X"), format!("{value:X}")),
            'o' => (prefix("0"), format!("{value:o}")),
            'u' => ("", (value as u64).to_string()),
            _ => (self.sign(value < 0), value.unsigned_abs().to_string()),
        };
        let digits_min = self.precision.unwrap_or(0);
        let digits = if value == 0 && self.precision == Some(0) { String::new() } else { digits };
        self.write_padded_number(
            sign,
            &pad_with_zeros(&digits, digits_min),
            self.zero && self.precision.is_none(),
            out,
        );
    }

    /// `f` for an integer that a double would round, and that bash's long double holds.
    pub fn write_exact_float(&self, value: u64, out: &mut Vec<u8>) {
        let zeros = "0".repeat(self.precision.unwrap_or(6).min(DIGITS_MAX));
        let text = format!("{value}.{zeros}");
        self.write_padded_number(self.sign(false), text.trim_end_matches('.'), self.zero, out);
    }

    /// `f`, `e` and `g`, in both cases.
    pub fn write_float(&self, conversion: char, value: f64, out: &mut Vec<u8>) {
        let digits = self.precision.unwrap_or(6).min(DIGITS_MAX);
        let sign = self.sign(value.is_sign_negative() && !value.is_nan());
        let size = value.abs();
        let text = if !size.is_finite() {
            if size.is_nan() { "nan".into() } else { "inf".into() }
        } else {
            match conversion.to_ascii_lowercase() {
                'f' => format!("{size:.digits$}"),
                'e' => format_scientific(size, digits),
                _ => self.format_general(size, digits.max(1)),
            }
        };
        let text = if conversion.is_ascii_uppercase() { text.to_uppercase() } else { text };
        self.write_padded_number(sign, &text, self.zero && size.is_finite(), out);
    }

    /// `%g`: `digits` significant digits in fixed or scientific notation, without trailing zeros.
    fn format_general(&self, size: f64, digits: usize) -> String {
        let exponent: i32 = match format_scientific(size, digits - 1).rsplit_once('e') {
            Some((_, exponent)) => exponent.parse().unwrap_or(0),
            None => 0,
        };
        let trimmed = |text: String| {
            if text.contains('.') && !self.alternate {
                text.trim_end_matches('0').trim_end_matches('.').to_string()
            } else {
                text
            }
        };
        if exponent < -4 || exponent >= digits as i32 {
            let text = format_scientific(size, digits - 1);
            let (number, exponent) = text.split_once('e').unwrap_or((&text, "+00"));
            return format!("{}e{exponent}", trimmed(number.into()));
        }
        let behind = usize::try_from(digits as i32 - 1 - exponent).unwrap_or(0);
        trimmed(format!("{size:.behind$}"))
    }
}

/// `1.500000e+00`.
fn format_scientific(size: f64, digits: usize) -> String {
    let text = format!("{size:.digits$e}");
    let (number, exponent) = text.split_once('e').unwrap_or((&text, "0"));
    let (sign, exponent) = exponent.strip_prefix('-').map_or(('+', exponent), |rest| ('-', rest));
    format!("{number}e{sign}{exponent:0>2}")
}

/// Rust's own padding panics beyond 65,535 characters.
fn pad_with_zeros(digits: &str, digits_min: usize) -> String {
    "0".repeat(digits_min.saturating_sub(digits.len())) + digits
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_look_as_in_c() {
        for (format, value, expected) in [
            ("g", 1.5, "1.5"),
            ("e", 12345.678, "1.234568e+04"),
            ("G", 1e20, "1E+20"),
            (".3g", 0.0001234, "0.000123"),
            ("g", 0.00001234, "1.234e-05"),
            ("g", 1_000_000.0, "1e+06"),
            ("g", 100_000.0, "100000"),
            ("10.2f", 2.71999, "      2.72"),
            ("-8.1f|", -2.25, "-2.2    "),
            ("08.2f", -1.5, "-0001.50"),
            ("+g", 0.0, "+0"),
            ("#.3g", 1.0, "1.00"),
        ] {
            let mut spec = Spec::default();
            let mut out = Vec::new();
            let rest = spec.parse(format, &mut &[][..]);
            spec.write_float(rest.chars().next().unwrap_or('f'), value, &mut out);
            assert_eq!(String::from_utf8_lossy(&out), expected, "{format} {value}");
        }
        for (format, value, expected) in [
            ("#x", 255, "0xff"),
            ("#o", 8, "010"),
            ("+d", 7, "+7"),
            (" d", 6, " 6"),
            (".3d", 5, "005"),
            ("05d", -42, "-0042"),
        ] {
            let mut spec = Spec::default();
            let mut out = Vec::new();
            let rest = spec.parse(format, &mut &[][..]);
            spec.write_integer(rest.chars().next().unwrap_or('d'), value, &mut out);
            assert_eq!(String::from_utf8_lossy(&out), expected, "{format} {value}");
        }
    }
}
