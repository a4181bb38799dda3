//! Unit names, such as `etcd@a.service`, and the `%` specifiers that expand to their parts.

use posix::Kernel;

use crate::is_listed;

const TYPES: &str = "service timer target socket mount automount swap path slice scope device";
const LENGTH_MAX: usize = 255;

/// The prefix, the instance and the type. A template's instance is empty.
pub(crate) fn split_name(name: &str) -> (&str, Option<&str>, &str) {
    let (stem, kind) = name.rsplit_once('.').unwrap_or((name, ""));
    match stem.split_once('@') {
        Some((prefix, instance)) => (prefix, Some(instance), kind),
        None => (stem, None, kind),
    }
}

/// The unit type: `service`, `timer` and so on.
pub(crate) fn unit_type(name: &str) -> &str {
    split_name(name).2
}

pub(crate) fn is_valid(name: &str) -> bool {
    let (prefix, _, kind) = split_name(name);
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || ":-_.\\@".contains(c);
    let has_shape = !prefix.is_empty() && is_listed(TYPES, kind);
    has_shape && name.len() <= LENGTH_MAX && name.chars().all(is_allowed)
}

pub(crate) fn is_template(name: &str) -> bool {
    split_name(name).1 == Some("")
}

/// The name with another instance. An empty one gives the template.
pub(crate) fn with_instance(name: &str, instance: &str) -> String {
    let (prefix, _, kind) = split_name(name);
    format!("{prefix}@{instance}.{kind}")
}

/// Appends `.service` to a name that has no unit type and is not a pattern.
pub(crate) fn with_default_suffix(name: &str) -> String {
    let name = name.rsplit('/').next().unwrap_or(name);
    let is_complete = is_listed(TYPES, unit_type(name)) || is_pattern(name);
    if is_complete { name.into() } else { format!("{name}.service") }
}

pub(crate) fn is_pattern(name: &str) -> bool {
    name.contains(['*', '?', '['])
}

/// A number that depends only on the seed, the machine and `purpose`. It takes nothing from the
/// machine's random numbers, so asking for it does not change a run.
pub(crate) fn machine_hash(kernel: &dyn Kernel, purpose: &str) -> u64 {
    let bytes = purpose.bytes().chain(kernel.name().bytes());
    bytes.fold(kernel.seed(), |sum, byte| {
        (sum ^ u64::from(byte)).wrapping_mul(0x9e37_79b9_7f4a_7c15).rotate_left(29)
    })
}

/// A 128-bit ID in hexadecimal, such as a machine ID or a boot ID.
pub(crate) fn derive_id128(kernel: &dyn Kernel, purpose: &str) -> String {
    format!(
        "{:016x}{:016x}",
        machine_hash(kernel, purpose),
        machine_hash(kernel, &format!("{purpose} low"))
    )
}

/// The values of specifiers that depend on more than the unit's name.
#[derive(Default)]
pub(crate) struct Specifiers {
    pub(crate) unit: String,
    pub(crate) fragment: String,
    pub(crate) host: String,
    pub(crate) machine_id: String,
    pub(crate) boot_id: String,
}

impl Specifiers {
    /// Expands specifiers such as `%n`. Returns `None` if one is unknown.
    pub(crate) fn expand(&self, text: &str) -> Option<String> {
        let (prefix, instance, _) = split_name(&self.unit);
        let last = prefix.rsplit('-').next().unwrap_or(prefix);
        let unescaped = |part: &str| part.replace('-', "/").replace("\\x2d", "-");
        let unescaped_parts = [prefix, instance.unwrap_or(""), last].map(unescaped);
        let as_path = format!("/{}", unescaped(instance.unwrap_or(prefix)));
        let credentials = format!("/run/credentials/{}", self.unit);
        let mut out = String::new();
        let mut chars = text.chars();
        while let Some(c) = chars.next() {
            if c != '%' {
                out.push(c);
                continue;
            }
            let value = match chars.next().unwrap_or('%') {
                'n' => &self.unit,
                'N' => self.unit.rsplit_once('.').unwrap_or_default().0,
                'p' => prefix,
                'i' => instance.unwrap_or(""),
                'j' => last,
                'P' => &unescaped_parts[0],
                'I' => &unescaped_parts[1],
                'J' => &unescaped_parts[2],
                'f' => &as_path,
                'd' => &credentials,
                'y' => &self.fragment,
                'Y' => self.fragment.rsplit_once('/').unwrap_or_default().0,
                'H' => &self.host,
                'l' | 'q' => self.host.split('.').next().unwrap_or_default(),
                'm' => &self.machine_id,
                'b' => &self.boot_id,
                // These describe the service manager's user, whatever `User=` is.
                'u' | 'g' => "root",
                'U' | 'G' => "0",
                'h' => "/root",
                's' => "/bin/sh",
                't' => "/run",
                'S' => "/var/lib",
                'C' => "/var/cache",
                'L' => "/var/log",
                'E' => "/etc",
                'T' => "/tmp",
                'V' => "/var/tmp",
                'a' => "x86-64",
                'o' => "debian",
                'w' => "12",
                'v' => "6.1.0",
                'A' | 'B' | 'M' | 'W' => "",
                '%' => "%",
                other if other.is_ascii_alphanumeric() => return None,
                other => {
                    out.extend(['%', other]);
                    continue;
                }
            };
            out += value;
        }
        Some(out)
    }
}
