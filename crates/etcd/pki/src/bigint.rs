//! The big-integer arithmetic that RSA needs: Montgomery multiplication and prime search.
//!
//! Crate `rsa` is not used because its bignum library is several times the size of this crate. The
//! operations are not constant-time, which does not matter in a simulation.

use core::cmp::Ordering;

/// 32-bit limbs, least significant first.
pub(crate) type BigUint = Vec<u32>;

/// From big-endian bytes.
pub(crate) fn from_bytes(bytes: &[u8]) -> BigUint {
    let digits = bytes.rchunks(4);
    trim_zeros(digits.map(|part| part.iter().fold(0, |n, b| n << 8 | u32::from(*b))).collect())
}

/// To big-endian bytes, without leading zeros.
pub(crate) fn to_bytes(number: &[u32]) -> Vec<u8> {
    let bytes: Vec<u8> = number.iter().rev().flat_map(|digit| digit.to_be_bytes()).collect();
    let zeros = bytes.iter().take_while(|byte| **byte == 0).count();
    bytes[zeros..].to_vec()
}

fn trim_zeros(mut number: BigUint) -> BigUint {
    while number.last() == Some(&0) {
        number.pop();
    }
    number
}

/// Compares two numbers of equal length.
fn compare(a: &[u32], b: &[u32]) -> Ordering {
    a.iter().rev().cmp(b.iter().rev())
}

/// `a -= b` for numbers of equal length. The final borrow is discarded.
fn subtract(a: &mut [u32], b: &[u32]) {
    let mut borrow = 0;
    for (digit, other) in a.iter_mut().zip(b) {
        let (rest, one) = digit.overflowing_sub(*other);
        let (rest, two) = rest.overflowing_sub(borrow);
        (*digit, borrow) = (rest, u32::from(one || two));
    }
}

pub(crate) fn product(a: &[u32], b: &[u32]) -> BigUint {
    let mut out = vec![0; a.len() + b.len()];
    add_product(&mut out, a, b);
    trim_zeros(out)
}

/// `a * b + c`.
pub(crate) fn multiply_add(a: &[u32], b: &[u32], c: &[u32]) -> BigUint {
    let mut out = c.to_vec();
    out.resize((a.len() + b.len()).max(c.len()) + 1, 0);
    add_product(&mut out, a, b);
    trim_zeros(out)
}

/// `out += a * b`. `out` must be at least as long as `a` and `b` together.
fn add_product(out: &mut [u32], a: &[u32], b: &[u32]) {
    for (at, x) in a.iter().enumerate() {
        let mut carry = 0u64;
        for (digit, y) in out[at..].iter_mut().zip(b.iter().chain(core::iter::repeat(&0))) {
            let sum = u64::from(*digit) + u64::from(*x) * u64::from(*y) + carry;
            (*digit, carry) = (sum as u32, sum >> 32);
        }
    }
}

/// `number - 1`. `number` must not be zero.
pub(crate) fn decremented(number: &[u32]) -> BigUint {
    let mut out = number.to_vec();
    let mut one = vec![0; out.len()];
    one[0] = 1;
    subtract(&mut out, &one);
    trim_zeros(out)
}

fn remainder(number: &[u32], by: u32) -> u32 {
    let by = u64::from(by);
    number.iter().rev().fold(0, |rest, digit| (rest << 32 | u64::from(*digit)) % by) as u32
}

/// The `x` with `by * x = 1` modulo `number`, where `by` is a prime that does not divide it.
pub(crate) fn inverse_of_small(by: u32, number: &[u32]) -> BigUint {
    // number * k + 1 is a multiple of `by` for one k below it.
    let wide = u64::from(by);
    let rest = u64::from(remainder(number, by));
    let factor = (1..wide).find(|k| (rest * k + 1).is_multiple_of(wide)).unwrap_or(0);
    let mut out = product(number, &[factor as u32]);
    out.push(0);
    for digit in &mut out {
        let (sum, carry) = digit.overflowing_add(1);
        *digit = sum;
        if !carry {
            break;
        }
    }
    let mut rest = 0;
    for digit in out.iter_mut().rev() {
        let value = rest << 32 | u64::from(*digit);
        (*digit, rest) = ((value / wide) as u32, value % wide);
    }
    trim_zeros(out)
}

/// An odd modulus. Internally `x` is held in Montgomery form, `x * R`, where `R` is 2 to the power
/// of the modulus's bit length, rounded up to whole limbs.
pub(crate) struct Modulus {
    digits: BigUint,
    /// The negated inverse of the lowest limb modulo 2^32, used to cancel that limb.
    inverse: u32,
    /// `R * R`.
    square: BigUint,
}

impl Modulus {
    /// None for an even number, and for 1.
    pub(crate) fn new(number: &[u32]) -> Option<Modulus> {
        let digits = trim_zeros(number.to_vec());
        let lowest = *digits.first()?;
        if lowest & 1 == 0 || digits == [1] {
            return None;
        }
        // Newton's iteration: each step doubles the number of correct bits, starting from five.
        let mut inverse = lowest.wrapping_mul(3) ^ 2;
        for _ in 0..3 {
            inverse = inverse.wrapping_mul(2u32.wrapping_sub(lowest.wrapping_mul(inverse)));
        }
        let mut modulus = Modulus { inverse: inverse.wrapping_neg(), square: Vec::new(), digits };
        let length = modulus.digits.len();
        let mut square = vec![0; length];
        square[0] = 1;
        for _ in 0..64 * length {
            modulus.double(&mut square);
        }
        modulus.square = square;
        Some(modulus)
    }

    fn double(&self, number: &mut BigUint) {
        let mut carry = 0;
        for digit in number.iter_mut() {
            (*digit, carry) = (*digit << 1 | carry, *digit >> 31);
        }
        if carry > 0 || compare(number, &self.digits) != Ordering::Less {
            subtract(number, &self.digits);
        }
    }

    /// `a * b / R`, where one of them is below the modulus and the other has no more digits.
    fn multiply(&self, a: &[u32], b: &[u32]) -> BigUint {
        let length = self.digits.len();
        let mut out = vec![0u32; length + 2];
        for x in a {
            let mut carry = 0u64;
            for (digit, y) in out.iter_mut().zip(b) {
                let sum = u64::from(*digit) + u64::from(*x) * u64::from(*y) + carry;
                (*digit, carry) = (sum as u32, sum >> 32);
            }
            let top = u64::from(out[length]) + carry;
            (out[length], out[length + 1]) = (top as u32, (top >> 32) as u32);

            let factor = u64::from(out[0].wrapping_mul(self.inverse));
            let mut carry = (u64::from(out[0]) + factor * u64::from(self.digits[0])) >> 32;
            for at in 1..length {
                let sum = u64::from(out[at]) + factor * u64::from(self.digits[at]) + carry;
                (out[at - 1], carry) = (sum as u32, sum >> 32);
            }
            let top = u64::from(out[length]) + carry;
            out[length - 1] = top as u32;
            out[length] = out[length + 1] + (top >> 32) as u32;
        }
        if out[length] > 0 || compare(&out[..length], &self.digits) != Ordering::Less {
            subtract(&mut out[..length], &self.digits);
        }
        out.truncate(length);
        out
    }

    fn one(&self) -> BigUint {
        let mut one = vec![0; self.digits.len()];
        one[0] = 1;
        one
    }

    /// `number * R`, for a number of any length.
    fn to_montgomery(&self, number: &[u32]) -> BigUint {
        let length = self.digits.len();
        let mut sum = vec![0; length];
        for part in number.chunks(length).rev() {
            let mut part = part.to_vec();
            part.resize(length, 0);
            sum = self.multiply(&sum, &self.square);
            self.add(&mut sum, &self.multiply(&part, &self.square));
        }
        sum
    }

    fn montgomery_reduce(&self, number: &[u32]) -> BigUint {
        self.multiply(number, &self.one())
    }

    fn add(&self, sum: &mut [u32], other: &[u32]) {
        let mut carry = 0;
        for (digit, other) in sum.iter_mut().zip(other) {
            let wide = u64::from(*digit) + u64::from(*other) + carry;
            (*digit, carry) = (wide as u32, wide >> 32);
        }
        if carry > 0 || compare(sum, &self.digits) != Ordering::Less {
            subtract(sum, &self.digits);
        }
    }

    fn montgomery_pow(&self, base: &[u32], exponent: &[u32]) -> BigUint {
        let mut power = self.to_montgomery(&[1]);
        for digit in exponent.iter().rev() {
            for bit in (0..32).rev() {
                power = self.multiply(&power, &power);
                if digit >> bit & 1 == 1 {
                    power = self.multiply(&power, base);
                }
            }
        }
        power
    }

    /// Raises 2 to a power, using a shift for each multiplication by the base.
    fn montgomery_pow2(&self, exponent: &[u32]) -> BigUint {
        let mut power = self.to_montgomery(&[1]);
        for digit in exponent.iter().rev() {
            for bit in (0..32).rev() {
                power = self.multiply(&power, &power);
                if digit >> bit & 1 == 1 {
                    self.double(&mut power);
                }
            }
        }
        power
    }

    pub(crate) fn power(&self, base: &[u32], exponent: &[u32]) -> BigUint {
        trim_zeros(
            self.montgomery_reduce(&self.montgomery_pow(&self.to_montgomery(base), exponent)),
        )
    }

    /// `(a - b) * factor`.
    pub(crate) fn scaled_difference(&self, a: &[u32], b: &[u32], factor: &[u32]) -> BigUint {
        let mut negative = self.digits.clone();
        subtract(&mut negative, &self.montgomery_reduce(&self.to_montgomery(b)));
        let mut sum = self.to_montgomery(a);
        self.add(&mut sum, &self.to_montgomery(&negative));
        trim_zeros(self.multiply(&sum, &self.montgomery_reduce(&self.to_montgomery(factor))))
    }

    /// The Miller-Rabin test. A random number that passes is composite with negligible probability.
    fn is_prime(&self) -> bool {
        let less = decremented(&self.digits);
        let twos = less.iter().take_while(|digit| **digit == 0).count() as u32 * 32
            + less.iter().find(|digit| **digit > 0).map_or(0, |digit| digit.trailing_zeros());
        let odd = shifted_right(&less, twos);
        let one = self.to_montgomery(&[1]);
        let mut minus_one = self.digits.clone();
        subtract(&mut minus_one, &one);
        // Nearly all composites fail for the first base.
        [2, 3, 5, 7, 11].into_iter().all(|base| {
            let mut power = match base {
                2 => self.montgomery_pow2(&odd),
                base => self.montgomery_pow(&self.to_montgomery(&[base]), &odd),
            };
            if power == one || power == minus_one {
                return true;
            }
            (1..twos).any(|_| {
                power = self.multiply(&power, &power);
                power == minus_one
            })
        })
    }
}

fn shifted_right(number: &[u32], bits: u32) -> BigUint {
    let digits = (bits / 32) as usize;
    let bits = bits % 32;
    let rest = &number[digits..];
    let above = rest.iter().skip(1).chain([&0]);
    let joined = rest.iter().zip(above);
    let pair = |(low, high): (&u32, &u32)| (u64::from(*high) << 32 | u64::from(*low)) >> bits;
    trim_zeros(joined.map(|digits| pair(digits) as u32).collect())
}

/// Sieving with larger primes costs more than it saves.
const SMALL_PRIME_MAX: u32 = 32_768;

/// Small primes that sort out most candidates at once.
fn small_primes() -> Vec<u32> {
    let is_prime =
        |n: &u32| (3..).step_by(2).take_while(|d| d * d <= *n).all(|d| !n.is_multiple_of(d));
    (3..SMALL_PRIME_MAX).step_by(2).filter(is_prime).collect()
}

/// The first prime `p` from `from` on such that `exponent` does not divide `p - 1`, and the number
/// of candidates that passed the sieve. `from` is random, with its lowest and two highest bits set.
pub(crate) fn next_prime(from: &[u32], exponent: u32) -> (BigUint, u32) {
    let mut number = from.to_vec();
    let primes = small_primes();
    let mut tried = 0;
    loop {
        let rests: Vec<u32> = primes.iter().map(|prime| remainder(&number, *prime)).collect();
        let rest = remainder(&number, exponent);
        // Limit the window so that the lowest limb cannot overflow.
        let window_len = (u32::MAX - number[0]).min(1 << 16);
        for step in (0..=window_len).step_by(2) {
            let divides = |(prime, rest): (&u32, &u32)| (rest + step).is_multiple_of(*prime);
            let exponent_divides = (u64::from(rest) + u64::from(step)) % u64::from(exponent) == 1;
            if exponent_divides || primes.iter().zip(&rests).any(divides) {
                continue;
            }
            tried += 1;
            let mut candidate = number.clone();
            candidate[0] += step;
            if Modulus::new(&candidate).is_some_and(|modulus| modulus.is_prime()) {
                return (candidate, tried);
            }
        }
        number[0] = number[0].wrapping_mul(3) | 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn number(value: u128) -> BigUint {
        from_bytes(&value.to_be_bytes())
    }

    #[test]
    fn the_first_primes_after_a_number_are_found() {
        for (from, expected) in [(0xc000_0001u128, 3_221_225_473), ((1 << 64) + 1, (1 << 64) + 13)]
        {
            let (found, _) = next_prime(&number(from), 65_537);
            assert_eq!(found, number(expected));
        }
    }

    proptest! {
        #[test]
        fn modular_arithmetic_matches_native_integers(
            modulus in 3u64.., base in any::<u128>(), exponent in any::<u32>(), other in any::<u64>(),
        ) {
            let modulus = modulus | 1;
            let wide = u128::from(modulus);
            let mut expected = 1;
            let mut square = base % wide;
            let mut rest = exponent;
            while rest > 0 {
                if rest & 1 == 1 {
                    expected = expected * square % wide;
                }
                (square, rest) = (square * square % wide, rest >> 1);
            }
            let field = Modulus::new(&number(wide)).expect("an odd number");
            prop_assert_eq!(field.power(&number(base), &[exponent]), number(expected));
            let a = base % wide;
            let b = u128::from(other) % wide;
            let scaled = field.scaled_difference(&number(base), &number(other.into()), &[exponent]);
            let expected = (a + wide - b) % wide * (u128::from(exponent) % wide) % wide;
            prop_assert_eq!(scaled, number(expected));
        }

        #[test]
        fn inverses_are_inverses(value in 1_000_000u64..) {
            prop_assume!(value % 65_537 != 0);
            let inverse = to_bytes(&inverse_of_small(65_537, &number(value.into())));
            let inverse = inverse.iter().fold(0u128, |n, b| n << 8 | u128::from(*b));
            prop_assert_eq!(inverse * 65_537 % u128::from(value), 1);
        }

        #[test]
        fn bytes_round_trip(bytes in prop::collection::vec(any::<u8>(), 0..40)) {
            let zeros = bytes.iter().take_while(|byte| **byte == 0).count();
            prop_assert_eq!(to_bytes(&from_bytes(&bytes)), &bytes[zeros..]);
        }
    }
}
