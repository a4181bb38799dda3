//! Container images. Each holds a program that the lab implements, a shell, or a stub service that
//! logs a few lines and idles.
//!
//! The lab knows each image's newest major version, so that mistyped tags fail to pull. Left out:
//! layers, digests, signatures, and registry authentication.

use std::fmt;

use proto::Release;

use super::tags;

/// An image and the programs in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Image {
    /// The full name: `docker.io/library/nginx:latest`.
    pub(crate) name: String,
    pub(crate) contents: ImageContents,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ImageContents {
    /// etcd, etcdctl and etcdutl.
    Etcd(Release),
    /// A single Kubernetes component.
    Program(&'static str),
    /// A stub that runs until it is signalled.
    Service(&'static StubService),
    /// A shell, which exits at once without a command or terminal.
    Shell,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct StubService {
    /// The last part of its image's name.
    name: &'static str,
    /// The project's newest major version.
    major: u32,
    pub(crate) command: &'static str,
    pub(crate) log: &'static str,
    pub(crate) has_shell: bool,
}

const fn stub_service(name: &'static str, major: u32, command: &'static str) -> StubService {
    StubService { name, major, command, log: "", has_shell: true }
}

/// The stub services that the lab recognises.
const SERVICES: &[StubService] = &[
    StubService {
        name: "coredns",
        major: 1,
        command: "/coredns",
        log: ".:53\nCoreDNS-1.14.2\nlinux/amd64, go1.26.3, \n",
        has_shell: false,
    },
    StubService {
        name: "kube-proxy",
        major: 1,
        command: "/usr/local/bin/kube-proxy",
        log: "",
        has_shell: false,
    },
    StubService {
        name: "nginx",
        major: 1,
        command: "nginx -g daemon\u{a0}off;",
        log: "/docker-entrypoint.sh: Configuration complete; ready for start up\n",
        has_shell: true,
    },
    StubService { name: "pause", major: 3, command: "/pause", log: "", has_shell: false },
    stub_service("agnhost", 2, "/agnhost pause"),
    stub_service("caddy", 2, "caddy run --config /etc/caddy/Caddyfile --adapter caddyfile"),
    stub_service("cassandra", 5, "cassandra -f"),
    stub_service("elasticsearch", 9, "/usr/local/bin/docker-entrypoint.sh eswrapper"),
    stub_service("flannel", 0, "/opt/bin/flanneld"),
    stub_service("ghost", 6, "node current/index.js"),
    stub_service("grafana", 13, "/run.sh"),
    stub_service("haproxy", 3, "haproxy -W -db -f /usr/local/etc/haproxy/haproxy.cfg"),
    stub_service("hpa-example", 1, "apache2-foreground"),
    stub_service("httpd", 2, "httpd-foreground"),
    stub_service("mariadb", 13, "mariadbd"),
    stub_service("memcached", 1, "memcached"),
    stub_service("mongo", 8, "mongod"),
    stub_service("mysql", 9, "mysqld"),
    stub_service("nginx-slim", 0, "nginx -g daemon\u{a0}off;"),
    stub_service("postgres", 19, "postgres"),
    stub_service("prometheus", 3, "/bin/prometheus"),
    stub_service("rabbitmq", 4, "rabbitmq-server"),
    stub_service("redis", 8, "redis-server"),
    stub_service("registry", 3, "registry serve /etc/distribution/config.yml"),
    stub_service("tomcat", 11, "catalina.sh run"),
    stub_service("traefik", 3, "traefik"),
    stub_service("weave-kube", 2, "/home/weave/launch.sh"),
    stub_service("weave-npc", 2, "/usr/bin/weave-npc"),
    stub_service("wordpress", 7, "apache2-foreground"),
];

/// Images with a shell and no service, each with its newest major version.
const SHELLS: &[(&str, u32)] = &[
    ("alpine", 3),
    ("bash", 5),
    ("busybox", 1),
    ("centos", 8),
    ("curl", 8),
    ("debian", 13),
    ("dnsutils", 1),
    ("fedora", 44),
    ("golang", 1),
    ("node", 26),
    ("openjdk", 26),
    ("perl", 5),
    ("python", 3),
    ("ruby", 4),
    ("rust", 1),
    ("ubuntu", 26),
];

const PROGRAMS: &[&str] = &["kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/// The minor and patch version of the last etcd image with a shell.
const ETCD_WITH_SHELL: (u64, u64) = (5, 21);

/// containerd's pull error, with its gRPC code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PullError {
    code: &'static str,
    text: String,
}

impl fmt::Display for PullError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "rpc error: code = {} desc = {}", self.code, self.text)
    }
}

impl PullError {
    /// The error as the kubelet reports it, which omits the code `Unknown`.
    pub(crate) fn kubelet_message(&self) -> String {
        if self.code == "Unknown" { self.text.clone() } else { self.to_string() }
    }
}

impl Image {
    /// Resolves an image reference.
    pub(crate) fn pull(reference: &str) -> Result<Image, PullError> {
        let name = normalise_reference(reference);
        // With a digest no tag is needed.
        let tagged = name.split('@').next().unwrap_or(&name);
        let tag = tagged.rsplit_once(':').filter(|(_, tag)| !tag.contains('/'));
        let (path, tag) = tag.unwrap_or((tagged, "latest"));
        let last = path.rsplit('/').next().unwrap_or(path);
        let refused = |code, why: &str| {
            let text = format!(
                "failed to pull and unpack image \"{name}\": failed to resolve reference \"{name}\": {why}"
            );
            Err(PullError { code, text })
        };
        let known = if last == "etcd" {
            let version = tag.trim_start_matches('v').split('-').next().unwrap_or_default();
            Some(Release::parse(version).map(ImageContents::Etcd))
        } else if let Some(program) = PROGRAMS.iter().find(|known| **known == last) {
            Some(tags::is_kubernetes_release(tag).then_some(ImageContents::Program(program)))
        } else if let Some((_, major)) = SHELLS.iter().find(|(known, _)| *known == last) {
            Some(tags::exists(tag, *major).then_some(ImageContents::Shell))
        } else {
            let service = SERVICES.iter().find(|known| known.name == last);
            service.map(|it| tags::exists(tag, it.major).then_some(ImageContents::Service(it)))
        };
        match known {
            Some(Some(contents)) => Ok(Image { name, contents }),
            Some(None) => refused("NotFound", &format!("{name}: not found")),
            None if path == format!("registry.k8s.io/{last}") => {
                refused("NotFound", &format!("{name}: not found"))
            }
            None if path == format!("docker.io/library/{last}") => refused(
                "Unknown",
                "pull access denied, repository does not exist or may require authorization: server message: \
                 insufficient_scope: authorization failed",
            ),
            // The image may exist in a real registry.
            None => refused("Unknown", "not in this lab"),
        }
    }

    /// Whether the image is a stub service.
    pub(crate) fn is_stub(&self) -> bool {
        matches!(self.contents, ImageContents::Service(_))
    }

    /// A made-up size in bytes, derived from the name.
    pub(crate) fn size(&self) -> u64 {
        let mark = self
            .name
            .bytes()
            .fold(7_u64, |mark, byte| mark.wrapping_mul(31).wrapping_add(byte.into()));
        18_000_000 + mark % 60_000_000
    }

    /// The default command.
    pub(crate) fn entrypoint(&self) -> Vec<String> {
        match &self.contents {
            ImageContents::Etcd(_) => vec!["/usr/local/bin/etcd".into()],
            ImageContents::Program(name) => vec![format!("/usr/local/bin/{name}")],
            ImageContents::Service(service) => {
                service.command.split(' ').map(|word| word.replace('\u{a0}', " ")).collect()
            }
            ImageContents::Shell => vec!["sh".into()],
        }
    }

    /// Whether the image contains this executable.
    pub(crate) fn has_executable(&self, word: &str) -> bool {
        let base = word.rsplit('/').next().unwrap_or(word);
        match &self.contents {
            ImageContents::Etcd(release) => {
                let version = release.to_string();
                let mut parts =
                    version.split('.').skip(1).filter_map(|part| part.parse::<u64>().ok());
                let place = (parts.next().unwrap_or(0), parts.next().unwrap_or(0));
                ["etcd", "etcdctl", "etcdutl"].contains(&base)
                    || place <= ETCD_WITH_SHELL && ["sh", "bash"].contains(&base)
            }
            ImageContents::Program(name) => base == *name,
            ImageContents::Service(service) => {
                service.has_shell || service.command.split(' ').next() == Some(word)
            }
            ImageContents::Shell => true,
        }
    }
}

/// Normalises a reference as containerd does.
fn normalise_reference(reference: &str) -> String {
    let (first, rest) = reference.split_once('/').unwrap_or(("", reference));
    let is_host = first.contains(['.', ':']) || first == "localhost";
    let path = match (is_host, first) {
        (true, _) => reference.to_string(),
        (false, "") => format!("docker.io/library/{rest}"),
        (false, _) => format!("docker.io/{reference}"),
    };
    let last = path.rsplit('/').next().unwrap_or_default();
    if last.contains([':', '@']) { path } else { format!("{path}:latest") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn references_are_normalised_like_containerd() {
        for (short, full) in [
            ("nginx", "docker.io/library/nginx:latest"),
            ("bitnami/nginx:1.29", "docker.io/bitnami/nginx:1.29"),
            ("registry.k8s.io/etcd:3.7.4-0", "registry.k8s.io/etcd:3.7.4-0"),
            ("localhost:5000/x", "localhost:5000/x:latest"),
        ] {
            assert_eq!(normalise_reference(short), full);
        }
    }

    #[test]
    fn an_old_image_of_etcd_has_a_shell_and_a_new_one_has_none() {
        let has_shell = |tag: &str| {
            Image::pull(&format!("registry.k8s.io/etcd:{tag}"))
                .map(|image| image.has_executable("sh"))
        };
        assert_eq!((has_shell("3.5.1-0"), has_shell("3.7.4-0")), (Ok(true), Ok(false)));
    }

    #[test]
    fn missing_images_fail_with_the_registry_error() {
        let why = |reference: &str| {
            let refusal = Image::pull(reference).expect_err("there is none");
            refusal.kubelet_message().replace(&normalise_reference(reference), "IT")
        };
        let resolve =
            "failed to pull and unpack image \"IT\": failed to resolve reference \"IT\": ";
        for reference in
            ["nginx:1.161", "registry.k8s.io/etcd:9", "registry.k8s.io/kube-shceduler:v1.37.2"]
        {
            let not_found = format!("rpc error: code = NotFound desc = {resolve}IT: not found");
            assert_eq!(why(reference), not_found);
        }
        assert!(why("ngnix").starts_with(&format!("{resolve}pull access denied, ")));
        assert_eq!(why("example.org/shop/web:1"), format!("{resolve}not in this lab"));
    }
}
