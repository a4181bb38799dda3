//! `openssl s_client`: connects to a server and shows its certificates and TLS parameters.
//!
//! The lab's connections have no ciphers, but it prints the suite that the server selects.

use pki::handshake::ClientConfig;
use pki::{Certificate, KeyPair, PublicKey, pem};
use proto::tls::{Offer, TLS_1_2};

use super::Invocation;
use super::text::{format_date, format_name_default, modulus_bits};
use super::verify::{VerifyError, VerifyParams, verify_chain};
use crate::ciphers::{openssl_name, parse_cipher_list};
use crate::{
    ConnectError, EarlyExit, Outcome, PendingHandshake, now_s, openssl_alert, start_handshake_with,
};

impl Invocation<'_> {
    pub(super) async fn s_client(&self) -> Outcome {
        let given = &self.args;
        let process = self.process;
        let target = given.value("connect").or(given.operands.first().map(String::as_str));
        let target = target.unwrap_or("localhost:4433");
        let Some((name, port)) = target.rsplit_once(':') else {
            return Err(
                self.command_error("-connect argument or target parameter malformed or ambiguous")
            );
        };
        let Some(number) = process.kernel.resolve(name) else {
            let line = "10080002:BIO routines:BIO_lookup_ex:system lib:../crypto/bio/bio_addr.c:746:Name or \
                        service not known";
            return Err(EarlyExit::Message(self.error_queue_line(line) + "connect:errno=22\n"));
        };
        let trusted = match given.value("CAfile") {
            Some(name) => pki::parse_cert_pool(&self.read_file(name).await?).unwrap_or_default(),
            None => Vec::new(),
        };
        let config = ClientConfig {
            key_pair: self.load_client_key_pair().await?,
            ..ClientConfig::default()
        };
        let server = match start_handshake_with(
            process,
            &format!("{number}:{port}"),
            &self.tls_offer()?,
        )
        .await
        {
            Ok(server) => server,
            Err(ConnectError::Refused | ConnectError::Lost) => {
                let lines = [
                    "8000006F:system library:BIO_connect:Connection refused:../crypto/bio/bio_sock2.c:117:\
                     calling connect()",
                    "10000067:BIO routines:BIO_connect:connect error:../crypto/bio/bio_sock2.c:119:",
                ];
                let queue = lines.map(|line| self.error_queue_line(line)).concat();
                return Err(EarlyExit::Message(queue + "connect:errno=111\n"));
            }
            Err(ConnectError::Alert(alert)) => {
                process.print(NO_CERTIFICATE).await?;
                return Err(self.alert_error(&alert));
            }
            Err(ConnectError::NoTls) => {
                let line = "0A00010B:SSL routines:ssl3_get_record:wrong version number:../ssl/record/\
                            ssl3_record.c:350:";
                process.print(NO_CERTIFICATE).await?;
                return Err(EarlyExit::Message(self.error_queue_line(line)));
            }
        };
        let Some((leaf, others)) = server.chain.split_first() else { return Ok(1) };
        let wanted = VerifyParams {
            trusted: &trusted,
            untrusted: others,
            now_s: now_s(process),
            host: given.value("verify_hostname"),
            ..VerifyParams::default()
        };
        let (chain, mut faults) = verify_chain(leaf, &wanted);
        // Without an issuer, the leaf's signature cannot be verified either.
        if faults.first().is_some_and(|fault| fault.number == 20 && fault.depth == 0) {
            let text = "unable to verify the first certificate";
            faults.push(VerifyError { number: 21, text, depth: 0 });
        }
        self.print_verify_results(&chain, &faults).await?;
        let verdict = faults.last().map_or((0, "ok"), |fault| (fault.number, fault.text));
        if given.has("verify_return_error") && !faults.is_empty() {
            let line = "0A000086:SSL routines:tls_post_process_server_certificate:certificate verify \
                        failed:../ssl/statem/statem_clnt.c:1889:";
            return Err(EarlyExit::Message(self.error_queue_line(line)));
        }
        if !given.has("quiet") {
            process.print(self.format_session(&server, verdict)).await?;
        }
        if let Err(ConnectError::Alert(alert)) = server.finish(process, &config).await {
            return Err(self.alert_error(&alert));
        }
        // Stay connected until the input ends. Blank lines, as from `echo |`, get no answer.
        let input = process.stdin().read_to_end().await;
        let waits = given.has("quiet") || given.has("ign_eof");
        if waits && !input.trim_ascii().is_empty() {
            return Err(self.unsupported_error("sending data; use curl"));
        }
        if waits {
            std::future::pending::<()>().await;
        }
        process.eprint("DONE\n").await?;
        Ok(0)
    }

    fn tls_offer(&self) -> Outcome<Offer> {
        let versions = ["tls1", "tls1_1", "tls1_2", "tls1_3"].into_iter().zip(TLS_1_2 - 2..);
        let version =
            versions.filter(|(name, _)| self.args.has(name)).map(|(_, it)| it).max().unwrap_or(0);
        let cipher_suites = match self.args.value("cipher") {
            Some(list) => parse_cipher_list(list)
                .ok_or_else(|| self.unsupported_error(&format!("-cipher {list}")))?,
            None => Vec::new(),
        };
        Ok(Offer { min_version: version, max_version: version, cipher_suites })
    }

    fn alert_error(&self, alert: &str) -> EarlyExit {
        let (code, text, number) = openssl_alert(alert);
        EarlyExit::Message(self.error_queue_line(&format!(
            "{code}:SSL routines:ssl3_read_bytes:{text}:../ssl/record/rec_layer_s3.c:1601:\
             SSL alert number {number}"
        )))
    }

    async fn load_client_key_pair(&self) -> Outcome<Option<KeyPair>> {
        let Some(cert) = self.args.value("cert") else { return Ok(None) };
        let key = self.args.value("key").unwrap_or(cert);
        let cert = self.read_file(cert).await?;
        let key = self.read_file(key).await?;
        let pair = KeyPair::parse(&cert, &key);
        pair.map(Some)
            .map_err(|error| EarlyExit::Message(format!("error setting certificate: {error}\n")))
    }

    async fn print_verify_results(
        &self,
        chain: &[&Certificate],
        faults: &[VerifyError],
    ) -> Outcome<()> {
        let name = |depth: usize| format_name_default(&chain[depth].subject_name());
        let mut text = String::new();
        if self.args.value("servername").is_none() {
            text += "Can't use SSL_get_servername\n";
        }
        for VerifyError { number, text: why, depth } in faults {
            text += &format!(
                "depth={depth} {}\nverify error:num={number}:{why}\nverify return:1\n",
                name(*depth)
            );
        }
        let reached = if faults.is_empty() { chain.len() } else { 1 };
        for depth in (0..reached).rev() {
            text += &format!("depth={depth} {}\nverify return:1\n", name(depth));
        }
        Ok(self.process.eprint(text).await?)
    }

    fn format_session(&self, server: &PendingHandshake, verdict: (u32, &str)) -> String {
        let PendingHandshake { chain, negotiated, .. } = server;
        let minor = negotiated.version.saturating_sub(TLS_1_2 - 2);
        let cipher = openssl_name(&negotiated.cipher_suite);
        let not = if negotiated.version == TLS_1_2 { "" } else { " NOT" };
        let leaf = &chain[0];
        let mut text = "CONNECTED(00000003)\n---\nCertificate chain\n".to_string();
        for (depth, certificate) in chain.iter().enumerate() {
            let from = format_date(certificate.not_before_s);
            let to = format_date(certificate.not_after_s);
            text += &format!(
                "{depth:>2} s:{}\n   i:{}\n   a:PKEY: {}; sigalg: {}\n   v:NotBefore: {from}; NotAfter: {to}\n",
                format_name_default(&certificate.subject_name()),
                format_name_default(&certificate.issuer_name()),
                match &certificate.public_key {
                    PublicKey::Rsa(key) =>
                        format!("rsaEncryption, {} (bit)", modulus_bits(&key.modulus)),
                    _ => "id-ecPublicKey, 256 (bit)".to_string(),
                },
                certificate.algorithm.map_or(String::new(), |algorithm| {
                    let kind = if algorithm.is_rsa { "RSA" } else { "ecdsa-with" };
                    format!("{kind}-{}", algorithm.digest.name())
                }),
            );
            if self.args.has("showcerts") {
                text += &pem::encode("CERTIFICATE", &certificate.der);
            }
        }
        text += "---\nServer certificate\n";
        if !self.args.has("showcerts") {
            text += &pem::encode("CERTIFICATE", &leaf.der);
        }
        let names =
            [leaf.subject_name(), leaf.issuer_name()].map(|name| format_name_default(&name));
        text += &format!("subject={}\nissuer={}\n---\n", names[0], names[1]);
        let (number, why) = verdict;
        let verified = match number {
            0 => "Verification: OK".to_string(),
            _ => format!("Verification error: {why}"),
        };
        let length = match &leaf.public_key {
            PublicKey::Rsa(key) => modulus_bits(&key.modulus),
            _ => 256,
        };
        text + &format!(
            "{verified}\n---\nNew, TLSv1.{minor}, Cipher is {cipher}\nServer public key is {length} \
             bit\nSecure Renegotiation IS{not} supported\nCompression: NONE\nExpansion: NONE\nNo ALPN \
             negotiated\nEarly data was not sent\nVerify return code: {number} ({why})\n---\n"
        )
    }
}

const NO_CERTIFICATE: &str = "\
CONNECTED(00000003)
---
no peer certificate available
---
No client certificate CA names sent
---
SSL handshake has read 5 bytes and written 293 bytes
Verification: OK
---
New, (NONE), Cipher is (NONE)
Secure Renegotiation IS NOT supported
Compression: NONE
Expansion: NONE
No ALPN negotiated
Early data was not sent
Verify return code: 0 (ok)
---
";
