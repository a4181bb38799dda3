//! RSA signatures with PKCS #1 v1.5 padding, as used in certificates.
//!
//! Left out: more than two primes, other paddings, and encryption. Nothing is constant-time, which
//! does not matter in a simulation.

use num_bigint::BigUint;
use sha2::{Digest as _, Sha256};

use crate::der::{self, InvalidDer, Reader};
use crate::digest::Digest;
use crate::primes::next_prime;

/// Go rejects larger keys.
const BITS_MAX: usize = 8_192;
const EXPONENT: u32 = 65_537;

/// Modulus and exponent, the highest byte first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RsaPublicKey {
    pub modulus: Vec<u8>,
    pub exponent: Vec<u8>,
}

impl RsaPublicKey {
    /// Parses an RSAPublicKey. Keys of unsupported size are rejected.
    pub(crate) fn parse(bytes: &[u8]) -> Result<RsaPublicKey, InvalidDer> {
        let mut reader = Reader::new(bytes);
        let mut key = reader.read_nested(der::SEQUENCE)?;
        reader.expect_end()?;
        let modulus = der::parse_unsigned(key.read_contents(der::INTEGER)?)?.to_vec();
        let exponent = der::parse_unsigned(key.read_contents(der::INTEGER)?)?.to_vec();
        key.expect_end()?;
        let fits =
            (64..=BITS_MAX / 8).contains(&modulus.len()) && (1..=4).contains(&exponent.len());
        if fits { Ok(RsaPublicKey { modulus, exponent }) } else { Err(InvalidDer) }
    }

    pub(crate) fn to_der(&self) -> Vec<u8> {
        let parts = [&self.modulus, &self.exponent].map(|digits| der::write_unsigned(digits));
        der::write_constructed(der::SEQUENCE, &parts)
    }

    pub(crate) fn verify(&self, digest: Digest, message: &[u8], signature: &[u8]) -> bool {
        let length = self.modulus.len();
        let [modulus, exponent] =
            [&self.modulus, &self.exponent].map(|it| BigUint::from_bytes_be(it));
        if !is_modulus(&modulus) || signature.len() != length {
            return false;
        }

        let opened = BigUint::from_bytes_be(signature).modpow(&exponent, &modulus).to_bytes_be();
        // The first byte is a zero.
        padded_digest(digest, message, length).is_some_and(|expected| opened == expected[1..])
    }
}

/// Whether the number is odd and more than 1.
fn is_modulus(number: &BigUint) -> bool {
    number.bit(0) && number.bits() > 1
}

/// The padded digest that is signed; `None` if the key is too short for it.
fn padded_digest(digest: Digest, message: &[u8], length: usize) -> Option<Vec<u8>> {
    let algorithm = [der::write(der::OID, digest.oid()), der::write(der::NULL, &[])];
    let info = [
        der::write_constructed(der::SEQUENCE, &algorithm),
        der::write(der::OCTET_STRING, &digest.compute(message)),
    ];
    let info = der::write_constructed(der::SEQUENCE, &info);
    let fill = length.checked_sub(info.len() + 3).filter(|fill| *fill >= 8)?;
    Some([&[0, 1], &vec![0xff; fill][..], &[0], &info].concat())
}

/// A key that signs.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct RsaPrivateKey {
    pub(crate) public: RsaPublicKey,
    exponent: BigUint,
    primes: [BigUint; 2],
    /// The exponent modulo one less than each prime.
    exponents: [BigUint; 2],
    /// The inverse of the second prime modulo the first.
    coefficient: BigUint,
}

impl RsaPrivateKey {
    /// Derives a key from a seed. Also returns the number of candidates tried for each prime.
    pub(crate) fn generate(bits: usize, seed: &[u8]) -> (RsaPrivateKey, [u32; 2]) {
        let mut drawn = 0u32;
        let mut prime = |bits: usize| {
            let mut bytes = Vec::new();
            while bytes.len() < bits.div_ceil(8) {
                bytes.extend(Sha256::digest([seed, &drawn.to_be_bytes()].concat()));
                drawn += 1;
            }
            bytes.truncate(bits.div_ceil(8));
            // With the two highest bits set, the product has all the bits that were asked for.
            let spare = bytes.len() * 8 - bits;
            bytes[0] = bytes[0] & (0xff >> spare) | (0xc0 >> spare);
            if spare == 7 {
                bytes[1] |= 0x80;
            }
            if let Some(last) = bytes.last_mut() {
                *last |= 1;
            }
            next_prime(BigUint::from_bytes_be(&bytes), EXPONENT)
        };
        let (p, first) = prime(bits.div_ceil(2));
        let (mut q, mut second) = prime(bits / 2);
        while p == q {
            (q, second) = prime(bits / 2);
        }

        // By convention the larger prime comes first.
        let primes = if p >= q { [p, q] } else { [q, p] };
        let invert = |number: &BigUint, modulus: &BigUint| {
            number.modinv(modulus).expect("the search for primes leaves no common factor")
        };
        let public_exponent = BigUint::from(EXPONENT);
        let less = primes.each_ref().map(|prime| prime - 1_u32);
        let exponent = invert(&public_exponent, &(&less[0] * &less[1]));
        let exponents = less.each_ref().map(|less| &exponent % less);
        let coefficient = invert(&primes[1], &primes[0]);
        let public = RsaPublicKey {
            modulus: (&primes[0] * &primes[1]).to_bytes_be(),
            exponent: public_exponent.to_bytes_be(),
        };
        (RsaPrivateKey { public, exponent, primes, exponents, coefficient }, [first, second])
    }

    /// RSAPrivateKey, the format of PKCS #1.
    pub(crate) fn parse(bytes: &[u8]) -> Result<RsaPrivateKey, InvalidDer> {
        let mut outer = Reader::new(bytes);
        let mut reader = outer.read_nested(der::SEQUENCE)?;
        outer.expect_end()?;
        // Other versions are multi-prime keys.
        if reader.read_u32()? != 0 {
            return Err(InvalidDer);
        }
        let mut next =
            || der::parse_unsigned(reader.read_contents(der::INTEGER)?).map(<[u8]>::to_vec);
        let parts = [next()?, next()?];
        let public = RsaPublicKey::parse(&der::write_constructed(
            der::SEQUENCE,
            &parts.map(|digits| der::write_unsigned(&digits)),
        ))?;
        let mut next = || next().map(|digits| BigUint::from_bytes_be(&digits));
        let exponent = next()?;
        let primes = [next()?, next()?];
        let exponents = [next()?, next()?];
        let coefficient = next()?;
        reader.expect_end()?;
        let is_whole = primes.iter().all(is_modulus)
            && &primes[0] * &primes[1] == BigUint::from_bytes_be(&public.modulus);
        let key = RsaPrivateKey { public, exponent, primes, exponents, coefficient };
        if is_whole { Ok(key) } else { Err(InvalidDer) }
    }

    /// The private components, in PKCS #1 order.
    pub(crate) fn private_components(&self) -> impl Iterator<Item = Vec<u8>> {
        let numbers = [&self.exponent].into_iter().chain(&self.primes).chain(&self.exponents);
        numbers.chain([&self.coefficient]).map(BigUint::to_bytes_be)
    }

    pub(crate) fn to_der(&self) -> Vec<u8> {
        let mut parts = vec![
            der::write_unsigned(&[]),
            der::write_unsigned(&self.public.modulus),
            der::write_unsigned(&self.public.exponent),
        ];
        parts.extend(self.private_components().map(|number| der::write_unsigned(&number)));
        der::write_constructed(der::SEQUENCE, &parts)
    }

    pub(crate) fn sign(&self, digest: Digest, message: &[u8]) -> Vec<u8> {
        let length = self.public.modulus.len();
        let Some(padded) = padded_digest(digest, message, length) else { return Vec::new() };
        let message = BigUint::from_bytes_be(&padded);

        // The Chinese remainder theorem makes this four times as fast.
        let [p, q] = &self.primes;
        let modulo_p = message.modpow(&self.exponents[0], p);
        let modulo_q = message.modpow(&self.exponents[1], q);
        let times = (modulo_p + p - &modulo_q % p) * &self.coefficient % p;
        let bytes = (times * q + modulo_q).to_bytes_be();
        [vec![0; length.saturating_sub(bytes.len())], bytes].concat()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_generated_key_makes_signatures_that_verify() {
        for bits in [1_024, 1_023] {
            let (key, tried) = RsaPrivateKey::generate(bits, b"a");
            assert_eq!(key.public.modulus.len(), 128);
            assert!(tried.iter().all(|tried| *tried > 0));
            assert!(key == RsaPrivateKey::generate(bits, b"a").0, "one seed, one key");
            assert!(key == RsaPrivateKey::parse(&key.to_der()).expect("its own format"));
            for digest in Digest::ALL {
                let signature = key.sign(digest, b"message");
                assert!(key.public.verify(digest, b"message", &signature));
                assert!(!key.public.verify(digest, b"massage", &signature));
                assert!(!key.public.verify(digest, b"message", &signature[1..]));
            }
        }
    }

    #[test]
    fn primes_that_do_not_match_the_modulus_are_rejected() {
        let (mut key, _) = RsaPrivateKey::generate(1_024, b"b");
        key.primes.swap(0, 1);
        assert!(RsaPrivateKey::parse(&key.to_der()).is_ok());
        key.primes[0] = key.primes[1].clone();
        assert!(RsaPrivateKey::parse(&key.to_der()).is_err());
    }
}
