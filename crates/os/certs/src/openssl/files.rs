//! Reads and writes files, with openssl's error messages.

use pki::{Certificate, PrivateKey, pem};
use posix::{DENIED, FsError, IS_DIRECTORY, Kind};

use super::Invocation;
use crate::{EarlyExit, Outcome};

impl Invocation<'_> {
    /// A line of the error queue, which begins with the thread's number.
    pub(super) fn error_queue_line(&self, text: &str) -> String {
        format!("40{:010X}:error:{text}\n", 0xb7_0000_0000u64 + u64::from(self.process.proc.pid))
    }

    /// An error queue line for a system error, whose text replaces the `@` in `place`.
    fn system_error(&self, error: FsError, place: &str, call: &str) -> String {
        let number = match error {
            DENIED => "8000000D",
            IS_DIRECTORY => "80000015",
            _ => "80000002",
        };
        let place = place.replace('@', error);
        self.error_queue_line(&format!("{number}:system library:{place}:calling {call}"))
    }

    /// Reads the named file, or standard input if the name is empty.
    pub(super) async fn read_file_or_stdin(&self, name: &str) -> Result<Vec<u8>, FsError> {
        let mut reader = match name {
            "" => self.process.stdin(),
            name => self.process.open(name).await?,
        };
        Ok(reader.read_to_end().await)
    }

    /// Reads a file, with the errors of `BIO_new_file`.
    pub(super) async fn read_file(&self, name: &str) -> Outcome<Vec<u8>> {
        let failed = |error| {
            let opened = self.system_error(
                error,
                "BIO_new_file:@:../crypto/bio/bss_file.c:67",
                &format!("fopen({name}, r)"),
            );
            let after = self.error_queue_line(
                "10000080:BIO routines:BIO_new_file:no such file:../crypto/bio/bss_file.c:75:",
            );
            format!("Can't open \"{name}\" for reading, {error}\n{opened}{after}")
        };
        self.read_file_or_stdin(name).await.map_err(|error| EarlyExit::Message(failed(error)))
    }

    /// Reads a key or certificate file, with the errors of OpenSSL's store loader.
    async fn load_store_file(&self, name: &str, description: &str) -> Outcome<Vec<u8>> {
        self.read_file_or_stdin(name).await.map_err(|error| {
            let scheme = self.error_queue_line(
                "16000069:STORE routines:ossl_store_get0_loader_int:unregistered scheme:../crypto/store/\
                 store_register.c:237:scheme=file",
            );
            let opened = self.system_error(
                error,
                "file_open:@:../providers/implementations/storemgmt/file_store.c:266",
                &format!("stat({name})"),
            );
            let text = format!("Could not open file or uri for loading {description} from {name}\n");
            EarlyExit::Message(text + &scheme + &opened)
        })
    }

    /// The private key of a file.
    pub(super) async fn load_key(&self, name: &str, description: &str) -> Outcome<PrivateKey> {
        let bytes = self.load_store_file(name, description).await?;
        let is_locked = String::from_utf8_lossy(&bytes).contains("ENCRYPTED");
        if is_locked {
            return Err(self.unsupported_error("encrypted keys"));
        }
        PrivateKey::parse_pem(&bytes).map_err(|error| match error {
            pki::Error::Unsupported(description) => self.unsupported_error(description),
            _ => EarlyExit::Message(format!(
                "Could not read {description} from {}\n",
                display_name(name)
            )),
        })
    }

    /// The certificates of a file, one at least.
    pub(super) async fn load_certificates(
        &self,
        name: &str,
        description: &str,
    ) -> Outcome<Vec<Certificate>> {
        let unable = |text: String| format!("{text}Unable to load {description}\n");
        let bytes = match self.load_store_file(name, description).await {
            Ok(bytes) => bytes,
            Err(EarlyExit::Message(text)) => return Err(EarlyExit::Message(unable(text))),
            Err(exit) => return Err(exit),
        };
        let found: Vec<Certificate> = match Certificate::parse(&bytes) {
            // OpenSSL 3 recognises DER whatever `-inform` says.
            Ok(certificate) => vec![certificate],
            Err(_) => {
                let blocks = pem::parse_blocks(&bytes);
                let certificates =
                    blocks.iter().filter(|block| block.label.ends_with("CERTIFICATE"));
                certificates.filter_map(|block| Certificate::parse(&block.bytes).ok()).collect()
            }
        };
        if found.is_empty() {
            Err(EarlyExit::Message(unable(format!(
                "Could not read {description} from {}\n",
                display_name(name)
            ))))
        } else {
            Ok(found)
        }
    }

    /// Writes to the file of `-out`, or to standard output.
    pub(super) async fn write_output(&self, bytes: &[u8]) -> Outcome<()> {
        match self.args.value("out") {
            Some(name) => self.write_file(name, bytes, false).await,
            None => Ok(self.process.print(bytes).await?),
        }
    }

    /// Writes a private key. A new file is readable only by its owner.
    pub(super) async fn write_key(&self, text: String) -> Outcome<()> {
        match self.args.value("out") {
            Some(name) => self.write_file(name, text.as_bytes(), true).await,
            None => Ok(self.process.print(text).await?),
        }
    }

    pub(super) async fn write_file(
        &self,
        name: &str,
        bytes: &[u8],
        is_secret: bool,
    ) -> Outcome<()> {
        let process = self.process;
        let failed = |error| {
            let text = format!("Can't open \"{name}\" for writing, {error}\n");
            EarlyExit::Message(if is_secret { format!("{}: {text}", self.command) } else { text })
        };
        if name == "-" {
            return Ok(process.print(bytes).await?);
        }
        if let Some(fd) = process.open_fd(name.as_bytes()) {
            let fd = fd.map_err(failed)?;
            fd.write(bytes).await.map_err(|_| failed("No space left on device"))?;
            return Ok(());
        }
        let files = process.files();
        let path = process.absolute_path(name);
        let is_new = !files.exists(&path);
        files.write(&path, bytes, process.user).map_err(failed)?;
        if is_secret && is_new && matches!(files.kind(&path), Ok(Kind::File(_))) {
            files.set_mode(&path, 0o600).map_err(failed)?;
        }
        Ok(())
    }
}

fn display_name(name: &str) -> &str {
    if name.is_empty() { "<stdin>" } else { name }
}
