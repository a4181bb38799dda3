//! Binds a port for the page and opens the browser.

use std::io::{self, ErrorKind, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Result, bail};

use crate::server::SERVER_NAME;

/// The port when none is named.
pub const DEFAULT_PORT: u16 = 8080;
/// How long the program that has a port may take to identify itself.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);
const PROBE_BYTES_MAX: u64 = 4096;

/// A port on which the page can be served, or is being served.
pub enum Port {
    Bound(TcpListener),
    /// Another process serves the lab there, at this address with a trailing slash.
    Lab(String),
}

/// Listens on 127.0.0.1 at `port`; 0 takes any free one. It never falls back to another port,
/// because browsers store data per port, so the user's work would be missing there.
///
/// # Errors
/// When the port cannot be bound and no lab has it. The message suggests a fix.
pub fn listen(port: u16) -> Result<Port> {
    let address = SocketAddr::from(([127, 0, 0, 1], port));
    match TcpListener::bind(address) {
        Ok(listener) => Ok(Port::Bound(listener)),
        Err(error) if error.kind() != ErrorKind::AddrInUse => {
            bail!("cannot listen on {address}: {error}; --port N chooses another port")
        }
        Err(_) if is_lab(address).unwrap_or(false) => Ok(Port::Lab(format!("http://{address}/"))),
        Err(_) => bail!(
            "port {port} on 127.0.0.1 is taken by another program; stop that program, or choose \
             another port with --port N (browsers keep your work separately for each port)"
        ),
    }
}

fn is_lab(address: SocketAddr) -> io::Result<bool> {
    let mut stream = TcpStream::connect_timeout(&address, PROBE_TIMEOUT)?;
    stream.set_read_timeout(Some(PROBE_TIMEOUT))?;
    // Unlike a file, the answer to this method never waits for a build.
    stream.write_all(b"OPTIONS / HTTP/1.0\r\n\r\n")?;
    let mut response = String::new();
    stream.take(PROBE_BYTES_MAX).read_to_string(&mut response)?;
    Ok(response.lines().any(|line| line.strip_prefix("Server: ") == Some(SERVER_NAME)))
}

/// Opens the page in the browser if there is a desktop, and prints a note if that fails.
pub fn open_browser(url: &str) {
    let desktop =
        ["DISPLAY", "WAYLAND_DISPLAY"].iter().any(|name| std::env::var_os(name).is_some());
    let (program, handler) = match () {
        () if cfg!(target_os = "macos") => ("open", None),
        // Explorer would take an address with a query for the name of a directory.
        () if cfg!(windows) => ("rundll32", Some("url.dll,FileProtocolHandler")),
        () if desktop => ("xdg-open", None),
        // Without a desktop there is no browser to open, and nothing is wrong.
        () => return,
    };
    let started = Command::new(program)
        .args(handler)
        .arg(url)
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn();
    let Ok(mut child) = started else {
        println!("No browser could be opened ({program} is missing): please open the address.");
        return;
    };
    // `xdg-open` ends at once where it finds no browser.
    std::thread::spawn(move || {
        if child.wait().is_ok_and(|status| !status.success()) {
            println!("No browser could be opened ({program} failed): please open the address.");
        }
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_port_that_a_lab_has_gives_its_address() {
        let first = crate::Server::ephemeral("no-such-page".into()).unwrap();
        assert!(matches!(listen(first.addr().port()), Ok(Port::Lab(url)) if url == first.url()));
    }

    #[test]
    fn a_port_that_another_program_has_is_an_error() {
        let holder = TcpListener::bind(("127.0.0.1", 0)).unwrap();
        let port = holder.local_addr().unwrap().port();
        let other = std::thread::spawn(move || {
            let (mut stream, _) = holder.accept().unwrap();
            assert!(stream.read(&mut [0; 100]).unwrap() > 0);
            stream.write_all(b"HTTP/1.0 200 OK\r\nServer: other\r\n\r\n").unwrap();
        });
        let error = listen(port).err().unwrap().to_string();
        assert!(error.contains("another program") && error.contains("--port"), "{error}");
        other.join().unwrap();
    }
}
