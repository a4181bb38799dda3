//! Encrypts a value with one key (`storage/value/encrypt`). The nonce comes first, then the
//! ciphertext.

use aes::cipher::array::{Array, ArraySize};
use aes::cipher::block_padding::Pkcs7;
use aes::cipher::{
    BlockCipherDecrypt, BlockCipherEncrypt, BlockModeDecrypt, BlockModeEncrypt, BlockSizeUser,
    KeyInit, KeyIvInit, StreamCipher,
};
use aes::{Aes128, Aes192, Aes256};
use aes_gcm::AesGcm;
use aes_gcm::aead::consts::{U12, U16};
use aes_gcm::aead::{Aead, Payload};
use poly1305::Poly1305;
use salsa20::XSalsa20;

/// A way to encrypt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cipher {
    Cbc,
    /// Authenticates the etcd key as additional data, so a value cannot be moved.
    Gcm,
    /// NaCl's: XSalsa20 and Poly1305.
    Secretbox,
}

const TOO_SHORT_ERROR: &str = "the stored data was shorter than the required size";
const AES_BLOCK: usize = 16;
const TAG: usize = 16;

impl Cipher {
    /// The length of the nonce or IV.
    pub(super) fn nonce_len(self) -> usize {
        match self {
            Cipher::Cbc => AES_BLOCK,
            Cipher::Gcm => 12,
            Cipher::Secretbox => 24,
        }
    }

    /// Encrypts a value. The key and nonce must have valid lengths.
    pub(super) fn encrypt(self, key: &[u8], nonce: &[u8], of: &[u8], value: &[u8]) -> Vec<u8> {
        let sealed = match (self, key.len()) {
            (Cipher::Cbc, 16) => cbc_encrypt::<Aes128>(key, nonce, value),
            (Cipher::Cbc, 24) => cbc_encrypt::<Aes192>(key, nonce, value),
            (Cipher::Cbc, _) => cbc_encrypt::<Aes256>(key, nonce, value),
            (Cipher::Gcm, 16) => gcm_transform::<Aes128>(key, nonce, of, value, true),
            (Cipher::Gcm, 24) => gcm_transform::<Aes192>(key, nonce, of, value, true),
            (Cipher::Gcm, _) => gcm_transform::<Aes256>(key, nonce, of, value, true),
            (Cipher::Secretbox, _) => secretbox_seal(key, nonce, value),
        };
        let sealed = sealed.expect("the configuration was checked");
        [nonce, &sealed].concat()
    }

    /// The error is Go's.
    pub(super) fn decrypt(self, key: &[u8], of: &[u8], stored: &[u8]) -> Result<Vec<u8>, String> {
        let (nonce, data) = stored.split_at_checked(self.nonce_len()).ok_or(TOO_SHORT_ERROR)?;
        match (self, key.len()) {
            (Cipher::Cbc, 16) => cbc_decrypt::<Aes128>(key, nonce, data),
            (Cipher::Cbc, 24) => cbc_decrypt::<Aes192>(key, nonce, data),
            (Cipher::Cbc, _) => cbc_decrypt::<Aes256>(key, nonce, data),
            (Cipher::Gcm, length) => {
                let opened = match length {
                    16 => gcm_transform::<Aes128>(key, nonce, of, data, false),
                    24 => gcm_transform::<Aes192>(key, nonce, of, data, false),
                    _ => gcm_transform::<Aes256>(key, nonce, of, data, false),
                };
                opened.ok_or_else(|| "cipher: message authentication failed".into())
            }
            (Cipher::Secretbox, _) if data.len() < TAG => Err(TOO_SHORT_ERROR.into()),
            (Cipher::Secretbox, _) => secretbox_open(key, nonce, data)
                .ok_or_else(|| "output array was not large enough for encryption".into()),
        }
    }
}

fn cbc_encrypt<A>(key: &[u8], iv: &[u8], value: &[u8]) -> Option<Vec<u8>>
where
    A: BlockCipherEncrypt + KeyInit,
{
    let cipher = cbc::Encryptor::<A>::new_from_slices(key, iv).ok()?;
    Some(cipher.encrypt_padded_vec::<Pkcs7>(value))
}

fn cbc_decrypt<A>(key: &[u8], iv: &[u8], data: &[u8]) -> Result<Vec<u8>, String>
where
    A: BlockCipherDecrypt + KeyInit,
{
    if !data.len().is_multiple_of(AES_BLOCK) {
        return Err("the stored data is not a multiple of the block size".into());
    }
    let cipher =
        cbc::Decryptor::<A>::new_from_slices(key, iv).map_err(|error| error.to_string())?;
    cipher.decrypt_padded_vec::<Pkcs7>(data).map_err(|_| "invalid padding on input".into())
}

fn gcm_transform<A>(
    key: &[u8],
    nonce: &[u8],
    aad: &[u8],
    msg: &[u8],
    seals: bool,
) -> Option<Vec<u8>>
where
    A: BlockCipherEncrypt + BlockSizeUser<BlockSize = U16> + KeyInit,
{
    let cipher = AesGcm::<A, U12>::new_from_slice(key).ok()?;
    let nonce = as_array(nonce)?;
    let payload = Payload { msg, aad };
    if seals { cipher.encrypt(nonce, payload).ok() } else { cipher.decrypt(nonce, payload).ok() }
}

fn as_array<N: ArraySize>(bytes: &[u8]) -> Option<&Array<u8, N>> {
    bytes.try_into().ok()
}

/// The first 32 bytes of the keystream are the Poly1305 key. The tag precedes the ciphertext.
fn secretbox_seal(key: &[u8], nonce: &[u8], value: &[u8]) -> Option<Vec<u8>> {
    let (mut stream, tag_key) = secretbox_stream(key, nonce)?;
    let mut data = value.to_vec();
    stream.apply_keystream(&mut data);
    let tag = Poly1305::new_from_slice(&tag_key).ok()?.compute_unpadded(&data);
    Some([tag.as_slice(), &data].concat())
}

fn secretbox_open(key: &[u8], nonce: &[u8], data: &[u8]) -> Option<Vec<u8>> {
    let (mut stream, tag_key) = secretbox_stream(key, nonce)?;
    let (tag, data) = data.split_at_checked(TAG)?;
    let own = Poly1305::new_from_slice(&tag_key).ok()?.compute_unpadded(data);
    if own.as_slice() != tag {
        return None;
    }
    let mut value = data.to_vec();
    stream.apply_keystream(&mut value);
    Some(value)
}

fn secretbox_stream(key: &[u8], nonce: &[u8]) -> Option<(XSalsa20, [u8; 32])> {
    let mut stream = XSalsa20::new_from_slices(key, nonce).ok()?;
    let mut tag_key = [0; 32];
    stream.apply_keystream(&mut tag_key);
    Some((stream, tag_key))
}
