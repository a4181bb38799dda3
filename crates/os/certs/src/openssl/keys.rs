//! Key commands: `genrsa`, `ecparam` and `genpkey`, and those that print or convert keys.

use pki::{PrivateKey, PublicKey, pem};

use super::Invocation;
use super::text::{format_hex, format_private_key};
use crate::{EarlyExit, Outcome, random_bytes};

/// Names of the supported curve, and of common unsupported ones.
const P256: [&str; 3] = ["prime256v1", "P-256", "secp256r1"];
const OTHER_CURVES: [&str; 8] = [
    "secp224r1",
    "secp256k1",
    "secp384r1",
    "secp521r1",
    "P-384",
    "P-521",
    "P-224",
    "brainpoolP256r1",
];
/// The largest RSA key that can be generated without a long wait.
const RSA_BITS_MAX: usize = 4_096;
pub(super) const EC_PARAMETERS: &str =
    "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n";

impl Invocation<'_> {
    /// Generates an RSA key. With `shows_progress`, prints the progress of the prime search.
    pub(super) async fn generate_rsa_key(
        &self,
        bits: usize,
        shows_progress: bool,
    ) -> Outcome<PrivateKey> {
        if bits < 512 {
            return Err("Error setting RSA length\n".to_string().into());
        }
        if bits > RSA_BITS_MAX {
            return Err(self.unsupported_error(&format!("keys of more than {RSA_BITS_MAX} bits")));
        }
        let seed = random_bytes(self.process, 32);
        let (key, tried) = PrivateKey::rsa_from_seed(bits, &seed);
        if shows_progress {
            let line = |tried: u32| format!("{}{}\n", ".".repeat(tried as usize), "+".repeat(65));
            self.process.eprint(tried.map(line).concat()).await?;
        }
        Ok(key)
    }

    /// A new key on the curve of that name.
    pub(super) fn generate_ec_key(&self, curve: &str) -> Outcome<PrivateKey> {
        if OTHER_CURVES.contains(&curve) {
            return Err(self.unsupported_error(&format!("the curve {curve}")));
        }
        if P256.contains(&curve) {
            Ok(PrivateKey::from_seed(&random_bytes(self.process, 32)))
        } else {
            Err(EarlyExit::Message("unable to generate key\n".into()))
        }
    }

    pub(super) async fn genrsa(&self) -> Outcome {
        let bits = match &self.args.operands[..] {
            [] => 2_048,
            [text] => text.parse().map_err(|_| {
                let help = "genrsa: Use -help for summary.";
                self.command_error(&format!("Can't parse \"{text}\" as a number\n{help}"))
            })?,
            _ => {
                let text = "Extra arguments given.\ngenrsa: Use -help for summary.\n";
                return Err(text.to_string().into());
            }
        };
        let key = self.generate_rsa_key(bits, self.args.has("verbose")).await?;
        let is_old = self.args.has("traditional");
        self.write_key(if is_old { key.to_pem() } else { key.to_pkcs8_pem() }).await?;
        Ok(0)
    }

    pub(super) async fn ecparam(&self) -> Outcome {
        let Some(curve) = self.args.value("name") else {
            return Err(self.unsupported_error("parameters from a file"));
        };
        if let Some(form) = self.args.value("param_enc").filter(|form| *form != "named_curve") {
            return Err(self.unsupported_error(&format!("-param_enc {form}")));
        }
        if curve == "secp256r1" {
            self.process.eprint("using curve name prime256v1 instead of secp256r1\n").await?;
        }
        let key = self.generate_ec_key(curve)?;
        let parameters = if self.args.has("noout") { "" } else { EC_PARAMETERS };
        if self.args.has("genkey") {
            self.write_key(parameters.to_string() + &key.to_pem()).await?
        } else {
            self.write_output(parameters.as_bytes()).await?
        }
        Ok(0)
    }

    pub(super) async fn genpkey(&self) -> Outcome {
        let Some(algorithm) = self.args.value("algorithm") else {
            return Err(self.command_error("Use -help for summary."));
        };
        let options: Vec<&str> = self.args.values("pkeyopt").collect();
        let key = self.new_key(algorithm, &options, true).await?;
        self.write_key(key.to_pkcs8_pem()).await?;
        Ok(0)
    }

    /// A new key of an algorithm, with options such as `rsa_keygen_bits:2048`.
    pub(super) async fn new_key(
        &self,
        algorithm: &str,
        options: &[&str],
        shows_progress: bool,
    ) -> Outcome<PrivateKey> {
        let mut bits = 2_048;
        let mut curve = None;
        for option in options {
            match option.split_once(':') {
                Some(("rsa_keygen_bits", value)) if value.parse::<usize>().is_ok() => {
                    bits = value.parse().unwrap_or(bits);
                }
                Some(("ec_paramgen_curve", value)) => curve = Some(value),
                Some(("ec_param_enc", "named_curve")) => {}
                _ => return Err(self.command_error(&format!("Error setting {option} parameter:"))),
            }
        }
        match algorithm.to_ascii_uppercase().as_str() {
            "RSA" => self.generate_rsa_key(bits, shows_progress).await,
            "EC" => match curve {
                Some(curve) => self.generate_ec_key(curve),
                None => Err(self.command_error("Error generating EC key")),
            },
            "ED25519" | "ED448" | "X25519" | "RSA-PSS" | "DSA" | "DH" => {
                Err(self.unsupported_error(&format!("{algorithm} keys")))
            }
            _ => Err(EarlyExit::Message(format!("Error initializing {algorithm} context\n"))),
        }
    }

    /// `rsa`, `ec`, `pkey` and `pkcs8`: a key as text, its public half, or another format.
    pub(super) async fn convert_key(&self) -> Outcome {
        if self.is_der("inform")? {
            return Err(self.unsupported_error("reading keys in DER"));
        }
        if self.command == "pkcs8" && !self.args.has("nocrypt") {
            return Err(self.unsupported_error("encrypted keys; add -nocrypt"));
        }
        if self.command == "ec" {
            self.process.eprint("read EC key\n").await?;
        }
        let name = self.args.value("in").unwrap_or_default();
        let (key, public) = if self.args.has("pubin") {
            (None, self.load_public_key(name).await?)
        } else {
            let key = self.load_key(name, "private key").await?;
            let public = key.public_key();
            (Some(key), public)
        };
        let is_rsa = matches!(public, PublicKey::Rsa(_));
        if self.command == "rsa" && !is_rsa {
            return Err("Not an RSA key\n".to_string().into());
        }
        let mut text = String::new();
        if self.args.has("text") {
            text += &format_private_key(
                key.as_ref().ok_or_else(|| self.unsupported_error("-pubin with -text"))?,
            );
        }
        if self.args.has("check") {
            text += if self.command == "rsa" { "RSA key ok\n" } else { "Key is valid\n" };
        }
        if let PublicKey::Rsa(rsa) = &public
            && self.args.has("modulus")
        {
            text += &format!("Modulus={}\n", format_hex(&rsa.modulus));
        }
        if self.args.has("noout") {
            self.write_output(text.as_bytes()).await?;
            return Ok(0);
        }
        let writes = match self.command {
            "rsa" => "writing RSA key\n",
            "ec" => "writing EC key\n",
            _ => "",
        };
        self.process.eprint(writes).await?;
        let Some(key) = key.filter(|_| !self.args.has("pubout")) else {
            let encoded = self.encode_output("PUBLIC KEY", &public.to_der())?;
            self.write_output(&[text.as_bytes(), &encoded].concat()).await?;
            return Ok(0);
        };
        if self.is_der("outform")? {
            return Err(self.unsupported_error("private keys in DER"));
        }
        let is_old = match self.command {
            "ec" => true,
            "pkcs8" => !self.args.has("topk8"),
            _ => self.args.has("traditional"),
        };
        text += &if is_old { key.to_pem() } else { key.to_pkcs8_pem() };
        self.write_key(text).await?;
        Ok(0)
    }

    async fn load_public_key(&self, name: &str) -> Outcome<PublicKey> {
        let blocks = pem::parse_blocks(&self.read_file(name).await?);
        let block = blocks.iter().find(|block| block.label == "PUBLIC KEY");
        let shown = if name.is_empty() { "<stdin>" } else { name };
        let key = block.and_then(|block| PublicKey::from_der(&block.bytes));
        key.ok_or_else(|| EarlyExit::Message(format!("Could not read public key from {shown}\n")))
    }
}
