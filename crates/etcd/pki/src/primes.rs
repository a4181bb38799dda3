//! Finds the primes of an RSA key.
//!
//! A seed must keep giving the same key, and `openssl genrsa` prints a dot for each candidate, so the
//! order of the search is fixed here and not left to a library.

use num_bigint::BigUint;

/// Sieving with larger primes costs more than it saves.
const SMALL_PRIME_MAX: u32 = 32_768;
const WINDOW_MAX: u32 = 1 << 16;

/// The first prime `p` from `from` on such that `exponent` does not divide `p - 1`, and the number
/// of candidates that passed the sieve. `from` is random, with its lowest and two highest bits set.
pub(crate) fn next_prime(mut from: BigUint, exponent: u32) -> (BigUint, u32) {
    let primes = small_primes();
    let mut tried = 0;
    loop {
        let rests = Vec::from_iter(primes.iter().map(|prime| lowest_word(&(&from % prime))));
        let rest = lowest_word(&(&from % exponent));
        let lowest = lowest_word(&from);

        // Only the lowest word changes, so that the prime keeps its length.
        for step in (0..=(u32::MAX - lowest).min(WINDOW_MAX)).step_by(2) {
            let divides = |(prime, rest): (&u32, &u32)| (rest + step).is_multiple_of(*prime);
            if (rest + step) % exponent == 1 || primes.iter().zip(&rests).any(divides) {
                continue;
            }
            tried += 1;
            let candidate = &from + step;
            if is_prime(&candidate) {
                return (candidate, tried);
            }
        }
        from = from - lowest + (lowest.wrapping_mul(3) | 1);
    }
}

fn lowest_word(number: &BigUint) -> u32 {
    number.iter_u32_digits().next().unwrap_or(0)
}

/// Small primes that sort out most candidates at once.
fn small_primes() -> Vec<u32> {
    let is_prime =
        |n: &u32| (3..).step_by(2).take_while(|d| d * d <= *n).all(|d| !n.is_multiple_of(d));
    (3..SMALL_PRIME_MAX).step_by(2).filter(is_prime).collect()
}

/// The Miller-Rabin test. A random number that passes is composite with negligible probability.
fn is_prime(number: &BigUint) -> bool {
    let minus_one = number - 1_u32;
    let twos = minus_one.trailing_zeros().unwrap_or(0);
    let odd = &minus_one >> twos;

    [2_u32, 3, 5, 7, 11].into_iter().all(|base| {
        let mut power = BigUint::from(base).modpow(&odd, number);
        if power == 1_u32.into() || power == minus_one {
            return true;
        }
        (1..twos).any(|_| {
            power = &power * &power % number;
            power == minus_one
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_primes_after_a_number_are_found() {
        for (from, expected) in
            [(0xc000_0001_u128, 3_221_225_473_u128), ((1 << 64) + 1, (1 << 64) + 13)]
        {
            assert_eq!(next_prime(from.into(), 65_537).0, expected.into());
        }
    }
}
