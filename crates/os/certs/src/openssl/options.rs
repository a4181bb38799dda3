//! openssl's options: whole words after one dash, with values in the next argument. Parsing stops
//! at the first operand.

use posix::{ByteString, OptionSupport, to_strings};

use super::sums::Hash;

/// A command's options, as space-separated names.
pub(super) struct OptionTable {
    flags: &'static str,
    values: &'static str,
    /// Options of the real command that are not supported.
    unsupported: &'static str,
    /// Any other word may be the name of a digest, or of a cipher.
    digests: bool,
    ciphers: bool,
    /// The real command also has the chain verification options ([`VERIFY_OPTIONS`]).
    has_verify_options: bool,
}

impl OptionTable {
    fn is_implemented(&self, name: &str) -> bool {
        list_contains(self.flags, name) || list_contains(self.values, name)
    }

    /// Whether the option exists in the real command but is not supported.
    fn is_unsupported(&self, name: &str) -> bool {
        list_contains(self.unsupported, name)
            || list_contains(COMMON_UNSUPPORTED, name)
            || self.has_verify_options && list_contains(VERIFY_OPTIONS, name)
    }

    pub(super) fn effect(&self, name: &str) -> Option<OptionSupport> {
        let effect = if self.is_implemented(name) {
            OptionSupport::Implemented
        } else {
            OptionSupport::Unsupported
        };
        (self.is_implemented(name) || self.is_unsupported(name)).then_some(effect)
    }
}

fn list_contains(list: &str, name: &str) -> bool {
    list.split_whitespace().any(|known| known == name)
}

/// Unsupported options common to all commands.
const COMMON_UNSUPPORTED: &str = "help engine provider provider-path propquery rand writerand";
/// The chain verification options.
const VERIFY_OPTIONS: &str = "policy purpose verify_name verify_depth auth_level attime verify_hostname verify_email \
    verify_ip ignore_critical issuer_checks crl_check crl_check_all policy_check explicit_policy inhibit_any \
    inhibit_map x509_strict extended_crl use_deltas policy_print check_ss_sig trusted_first suiteB_128_only \
    suiteB_128 suiteB_192 partial_chain no_alt_chains no_check_time allow_proxy_certs crl_download CApath CAstore \
    no-CAfile no-CApath no-CAstore";

const fn new_table(
    flags: &'static str,
    values: &'static str,
    unsupported: &'static str,
) -> OptionTable {
    OptionTable {
        flags,
        values,
        unsupported,
        digests: false,
        ciphers: false,
        has_verify_options: false,
    }
}

const fn with_digests(table: OptionTable) -> OptionTable {
    OptionTable { digests: true, ..table }
}

const fn with_ciphers(table: OptionTable) -> OptionTable {
    OptionTable { ciphers: true, ..table }
}

const fn with_verify_options(table: OptionTable) -> OptionTable {
    OptionTable { has_verify_options: true, ..table }
}

pub(super) fn table_for_command(command: &str) -> Option<OptionTable> {
    Some(match command {
        "version" => new_table("v", "", "a b d e f m o p r c"),
        "genrsa" => with_ciphers(new_table(
            "traditional verbose F4 f4",
            "out",
            "3 primes passout aes128 aes192 aes256 des3",
        )),
        "ecparam" => new_table(
            "genkey noout",
            "name out param_enc",
            "in list_curves inform outform text check check_named conv_form no_seed",
        ),
        "genpkey" => with_ciphers(new_table(
            "",
            "algorithm pkeyopt out",
            "outform pass genparam text paramfile config quiet aes256 aes-256-cbc des3",
        )),
        "rsa" | "ec" | "pkey" => with_ciphers(new_table(
            "pubout noout text check modulus traditional pubin",
            "in out inform outform",
            "passin passout conv_form param_enc aes256 des3 RSAPublicKey_in \
             RSAPublicKey_out text_pub pubcheck pvk-strong pvk-weak pvk-none param_out no_public \
             ec_conv_form ec_param_enc",
        )),
        "pkcs8" => new_table(
            "topk8 nocrypt traditional",
            "in out inform outform",
            "passin passout v1 v2 v2prf iter noiter scrypt \
             scrypt_N scrypt_r scrypt_p",
        ),
        "req" => with_digests(new_table(
            "new x509 nodes noenc text noout verify subject pubkey batch utf8 newhdr modulus multivalue-rdn",
            "in out key keyout newkey pkeyopt subj days config extensions reqexts addext set_serial reqopt \
             nameopt section inform outform CA CAkey copy_extensions",
            "verbose keyform passin passout keygen_engine precert sigopt vfyopt not_before not_after",
        )),
        "x509" => with_digests(new_table(
            "text noout subject issuer startdate enddate dates serial modulus pubkey fingerprint nocert req \
             CAcreateserial clrext x509toreq",
            "in out inform outform ext certopt nameopt checkend checkhost checkip CA CAkey CAserial signkey \
             key days set_serial extfile extensions copy_extensions dateopt",
            "purpose next_serial email ocspid ocsp_uri hash subject_hash issuer_hash subject_hash_old issuer_hash_old \
             alias new force_pubkey subj preserve_dates trustout addtrust addreject setalias \
             clrtrust clrreject checkemail passin keyform CAform CAkeyform sigopt vfyopt badsig rand \
             writerand engine provider issuer_hash",
        )),
        "verify" => with_verify_options(new_table(
            "show_chain verbose",
            "CAfile untrusted trusted purpose verify_hostname verify_ip attime",
            "nameopt CRLfile vfyopt",
        )),
        "s_client" => with_verify_options(new_table(
            "showcerts quiet ign_eof verify_return_error tls1 tls1_1 tls1_2 tls1_3",
            "connect CAfile cert key servername verify_hostname cipher",
            "host port alpn starttls brief debug msg prexit reconnect \
             verify state noservername crlf status nameopt proxy unix 4 6 \
             ciphersuites sigalgs curves groups pass cert_chain keylogfile \
             ssl_client_engine ssl_config ct noct ctlogfile bind proxy_user proxy_pass maxfraglen \
             max_send_frag split_send_frag max_pipelines read_buf fallback_scsv certform build_chain keyform \
             requestCAfile dane_tlsa_domain dane_tlsa_rrdata dane_ee_no_namechecks psk_identity psk psk_session \
             name sess_out sess_in no_ign_eof xmpphost msgfile nbio_test keymatexport keymatexportlen \
             security_debug security_debug_verbose trace nocommands tlsextdebug ignore_unexpected_eof serverinfo \
             async nbio dtls timeout mtu dtls1 dtls1_2 nextprotoneg early_data enable_pha use_srtp srpuser \
             srppass srp_lateuser srp_moregroups srp_strength no_ssl3 no_tls1 no_tls1_1 no_tls1_2 no_tls1_3 bugs \
             no_comp comp no_ticket serverpref legacy_renegotiation client_renegotiation no_renegotiation \
             legacy_server_connect no_resumption_on_reneg no_legacy_server_connect allow_no_dhe_kex \
             prioritize_chacha strict client_sigalgs named_curve min_protocol max_protocol record_padding \
             debug_broken_protocol no_middlebox no_etm CRL CRLform verify_quiet chainCAfile chainCApath \
             chainCAstore verifyCAfile verifyCApath verifyCAstore xkey xcert xchain xchain_build xcertform \
             xkeyform",
        )),
        "rand" => new_table("hex base64", "out", ""),
        "base64" | "enc" => new_table(
            "a base64 A d e",
            "in out",
            "list ciphers p P v k kfile K S iv md iter pbkdf2 pass salt nosalt nopad debug bufsize none \
             aes-128-cbc aes-256-cbc aes128 aes256 des3",
        ),
        "dgst" | "md5" | "sha1" | "sha224" | "sha256" | "sha384" | "sha512" => {
            with_digests(new_table(
                "hex r c binary",
                "out",
                "d list engine_impl passin xoflen debug sigopt sign verify prverify signature keyform hmac mac macopt fips-fingerprint",
            ))
        }
        _ => return None,
    })
}

#[derive(Clone, Debug, Default)]
pub(super) struct ParsedArgs {
    /// In the order in which they were given.
    options: Vec<(String, String)>,
    pub(super) digest: Option<Hash>,
    /// An unknown option that is treated as a digest name.
    pub(super) unknown_digest: Option<String>,
    pub(super) operands: Vec<String>,
}

impl ParsedArgs {
    /// The error is a text for standard error.
    pub(super) fn parse(
        command: &str,
        words: &[ByteString],
        table: &OptionTable,
    ) -> Result<ParsedArgs, String> {
        let mut given = ParsedArgs::default();
        let mut words = to_strings(words).into_iter();
        let help = format!("{command}: Use -help for summary.\n");
        while let Some(word) = words.next() {
            let Some(name) = word.strip_prefix('-').filter(|name| !name.is_empty()) else {
                given.operands.push(word);
                given.operands.extend(words);
                break;
            };
            let name = name.strip_prefix('-').unwrap_or(name);
            let (name, attached) = match name.split_once('=') {
                Some((name, value)) => (name, Some(value.to_string())),
                None => (name, None),
            };
            if list_contains(table.values, name) {
                let missing_value_error =
                    || format!("{command}: Option -{name} needs a value\n{help}");
                let value = attached.or_else(|| words.next()).ok_or_else(missing_value_error)?;
                given.options.push((name.into(), value));
            } else if list_contains(table.flags, name) {
                given.options.push((name.into(), String::new()));
            } else if table.is_unsupported(name) {
                return Err(format!("openssl {command}: not in this lab: -{name}\n"));
            } else if let Some(digest) = Hash::from_name(name).filter(|_| table.digests) {
                given.digest = Some(digest);
            } else if table.digests && OTHER_DIGESTS.contains(&name) {
                return Err(format!("openssl {command}: not in this lab: -{name}\n"));
            } else {
                let message = match table {
                    // `x509` looks up the digest only when it signs.
                    OptionTable { digests: true, .. } if command == "x509" => {
                        given.unknown_digest = Some(name.into());
                        continue;
                    }
                    OptionTable { digests: true, .. } => {
                        format!("option or message digest: {name}")
                    }
                    // Only `genrsa` omits the help hint.
                    OptionTable { ciphers: true, .. } if command == "genrsa" => {
                        return Err(format!("{command}: Unknown cipher: {name}\n"));
                    }
                    OptionTable { ciphers: true, .. } => format!("cipher: {name}"),
                    _ => format!("option: -{name}"),
                };
                return Err(format!("{command}: Unknown {message}\n{help}"));
            }
        }
        Ok(given)
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.options.iter().any(|(known, _)| known == name)
    }

    /// The last one counts.
    pub(super) fn value(&self, name: &str) -> Option<&str> {
        self.values(name).last()
    }

    pub(super) fn values<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        let of_name: Vec<_> = self.options.iter().filter(|(known, _)| known == name).collect();
        let of_name = of_name.into_iter();
        of_name.map(|(_, value)| value.as_str())
    }

    /// The names in the order in which each was given last.
    pub(super) fn names(&self) -> Vec<&str> {
        let names: Vec<&str> = self.options.iter().map(|(name, _)| name.as_str()).collect();
        let is_last = |at: &usize| !names[at + 1..].contains(&names[*at]);
        (0..names.len()).filter(is_last).map(|at| names[at]).collect()
    }
}

const OTHER_DIGESTS: [&str; 5] = ["sha3-256", "sha3-512", "sha512-256", "blake2b512", "ripemd160"];
