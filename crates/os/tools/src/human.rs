//! Human-readable sizes and version ordering.

use std::cmp::Ordering;

/// `4.0K`, `12M`: rounded up.
pub(crate) fn format_size(bytes: usize) -> String {
    let mut tenths = bytes as u64 * 10;
    let mut unit = 0;
    while tenths >= 10_240 && unit < 4 {
        tenths = tenths.div_ceil(1024);
        unit += 1;
    }
    let letter = ["", "K", "M", "G", "T"][unit];
    if unit > 0 && tenths < 100 {
        return format!("{}.{}{letter}", tenths / 10, tenths % 10);
    }
    format!("{}{letter}", tenths.div_ceil(10))
}

/// `1.9` before `1.10`: runs of digits are numbers.
pub(crate) fn compare_versions(a: &[u8], b: &[u8]) -> Ordering {
    let mut a = a;
    let mut b = b;
    loop {
        let split = |text: &[u8], digits: bool| {
            text.iter().position(|byte| byte.is_ascii_digit() != digits).unwrap_or(text.len())
        };
        let text_a = split(a, false);
        let text_b = split(b, false);
        let order = a[..text_a].cmp(&b[..text_b]);
        if order.is_ne() || a.len() == text_a || b.len() == text_b {
            return order.then(a.len().cmp(&b.len()));
        }
        (a, b) = (&a[text_a..], &b[text_b..]);
        let end_a = split(a, true);
        let end_b = split(b, true);
        let number = |digits: &[u8]| {
            let zeros = digits.iter().take_while(|byte| **byte == b'0').count();
            (digits.len() - zeros, digits[zeros..].to_vec())
        };
        let order = number(&a[..end_a]).cmp(&number(&b[..end_b]));
        if order.is_ne() {
            return order;
        }
        (a, b) = (&a[end_a..], &b[end_b..]);
    }
}
