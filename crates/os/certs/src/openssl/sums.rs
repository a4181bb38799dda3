//! `openssl rand` and `openssl dgst`.

use pki::Digest;
use proto::base64::encode_padded;

use super::Run;
use super::options::digest;
use crate::{Outcome, random};

impl Run<'_> {
    pub(super) async fn rand(&self) -> Outcome {
        let Some(text) = self.given.operands.first() else { return Ok(0) };
        let help = "rand: Use -help for summary.";
        let wrong = || self.refusal(&format!("Can't parse \"{text}\" as a number\n{help}"));
        let length: usize = text.parse().map_err(|_| wrong())?;
        let bytes = random(self.process, length.min(1 << 20));
        let text = if self.given.has("hex") {
            bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>() + "\n"
        } else if self.given.has("base64") {
            bytes.chunks(48).map(|line| encode_padded(line) + "\n").collect()
        } else {
            self.write(&bytes).await?;
            return Ok(0);
        };
        self.write(text.as_bytes()).await?;
        Ok(0)
    }

    pub(super) async fn dgst(&self) -> Outcome {
        let kind = self.given.digest.or(digest(self.command)).unwrap_or(Digest::Sha256);
        let name = kind.name().replace("SHA", "SHA2-");
        let files = match self.given.operands.is_empty() {
            true => vec![String::new()],
            false => self.given.operands.clone(),
        };
        let mut text = String::new();
        for file in files {
            let sum = kind.of(&self.read(&file).await?);
            let sum: String = sum.iter().map(|byte| format!("{byte:02x}")).collect();
            let shown = if file.is_empty() { "stdin" } else { &file };
            text += &match self.given.has("r") {
                true => format!("{sum} *{shown}\n"),
                false => format!("{name}({shown})= {sum}\n"),
            };
        }
        self.write(text.as_bytes()).await?;
        Ok(0)
    }
}
