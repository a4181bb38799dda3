//! The files of a fresh machine, which imitate Debian 12: accounts, `/etc/os-release`, and a stub
//! executable for each installed program.

use posix::programs::{IN_THIS_LAB, ON_EVERY_MACHINE};
use posix::{Kernel, PreinstalledPrograms, ProgramFile, User};

const FILES: [(&str, &str); 4] = [
    (
        posix::PASSWD,
        "root:x:0:0:root:/root:/bin/bash\n\
         daemon:x:1:1:daemon:/usr/sbin:/usr/sbin/nologin\n\
         nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n",
    ),
    (
        posix::GROUP,
        "root:x:0:\ndaemon:x:1:\nadm:x:4:\nsudo:x:27:\nusers:x:100:\nnogroup:x:65534:\n",
    ),
    (
        "/etc/os-release",
        "PRETTY_NAME=\"Debian GNU/Linux 12 (bookworm)\"\nNAME=\"Debian GNU/Linux\"\n\
         VERSION_ID=\"12\"\nVERSION=\"12 (bookworm)\"\nVERSION_CODENAME=bookworm\nID=debian\n",
    ),
    ("/etc/debian_version", "12.12\n"),
];

/// The programs that Debian puts in `/usr/sbin`, which is not on cron's `PATH`.
const SYSTEM_PROGRAMS: &str = "addgroup adduser groupadd groupdel iptables iptables-restore \
    iptables-save reboot runuser service shutdown useradd userdel usermod";

/// Writes the files to an empty machine.
pub fn install(kernel: &dyn Kernel) {
    // Nothing can be in the way on an empty machine, so the writes cannot fail.
    for (path, text) in FILES {
        let _ = kernel.write(path.as_bytes(), text.as_bytes(), User::ROOT);
    }
    let _ = kernel.make_dirs(b"/etc/ssl/certs", User::ROOT);
    let _ = kernel.write(b"/etc/ssl/openssl.cnf", certs::DEFAULT_CONFIG.as_bytes(), User::ROOT);
    let names = IN_THIS_LAB.iter().chain(ON_EVERY_MACHINE).copied();
    let installed: Vec<&str> =
        names.filter(|name| kernel.programs().locate(kernel, "", name).is_some()).collect();
    for name in &installed {
        let is_system = SYSTEM_PROGRAMS.split_whitespace().any(|other| other == *name);
        let path = format!("/usr/{}/{name}", if is_system { "sbin" } else { "bin" });
        let stub = ProgramFile { name: name.to_string(), release: kernel.release() };
        let _ = kernel.write(path.as_bytes(), &stub.to_bytes(), User::ROOT);
        let _ = kernel.set_mode(path.as_bytes(), 0o755);
    }
    kernel.extensions().add(std::rc::Rc::new(PreinstalledPrograms(installed)));
}
