//! The placeholder values of a drill. Every value is generated for every drill, in a fixed order,
//! from ChaCha8 keyed by (seed, drill, counter). A text uses those that it needs.
//! `docs/drills.md` lists them.

use primitives::Sentence;
use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{RngCore, SeedableRng};

const PREFIXES: [&str; 10] = [
    "/app/orders/",
    "/app/users/",
    "/app/carts/",
    "/shop/items/",
    "/shop/prices/",
    "/jobs/queue/",
    "/fleet/trucks/",
    "/config/web/",
    "/config/mail/",
    "/metrics/hosts/",
];
const WORDS: [&str; 16] = [
    "open", "paid", "amber", "lemon", "north", "quick", "silver", "ready", "maple", "green",
    "delta", "winter", "orbit", "violet", "harbor", "cedar",
];
const USERS: [&str; 8] = ["ann", "ben", "carla", "deniz", "emma", "farid", "greta", "hugo"];
const ROLES: [&str; 6] = ["reader", "auditor", "billing", "support", "deployer", "backup"];
const DIRS: [&str; 6] = ["/services", "/hosts", "/queues", "/sites", "/teams", "/devices"];
const NODES: [&str; 8] = ["web", "db", "cache", "mail", "search", "login", "proxy", "logs"];
const LOCKS: [&str; 4] = ["deploy", "backup-lock", "migrate", "nightly"];
const PORTS: [u16; 3] = [2379, 22379, 32379];

pub struct Values {
    named: Vec<(&'static str, String)>,
}

struct DrillRng {
    seed: u64,
    drill: u64,
    number: u64,
}

impl DrillRng {
    /// A random number below `count`, which must not be 0.
    fn below(&mut self, count: usize) -> usize {
        let mut key = [0_u8; 32];
        key[..8].copy_from_slice(&self.seed.to_le_bytes());
        key[8..16].copy_from_slice(&self.drill.to_le_bytes());
        key[16..24].copy_from_slice(&self.number.to_le_bytes());
        self.number += 1;
        let word = ChaCha8Rng::from_seed(key).next_u64();
        ((u128::from(word) * count as u128) >> 64) as usize
    }

    /// Picks `N` distinct items at random.
    fn pick<T: Copy, const N: usize>(&mut self, from: &[T]) -> [T; N] {
        let mut left = from.to_vec();
        std::array::from_fn(|_| left.remove(self.below(left.len())))
    }
}

impl Values {
    pub(crate) fn new(id: &str, seed: u64) -> Values {
        let mut draw = DrillRng { seed, drill: hash_id(id), number: 0 };
        let [p, q] = draw.pick(&PREFIXES);
        // Two digits each, so that byte order equals numeric order.
        let k = 10 + draw.below(30);
        let k2 = k + 1 + draw.below(20);
        let k3 = k2 + 1 + draw.below(20);
        let [v, v2, v3] = draw.pick(&WORDS);
        let n = 3 + draw.below(4);
        let ttl = 60 * (5 + draw.below(11));
        let [user, user2] = draw.pick(&USERS);
        let [role] = draw.pick(&ROLES);
        let pass = format!("{}-{}", WORDS[draw.below(WORDS.len())], 100 + draw.below(900));
        let [m, o] = draw.pick(&[1, 2, 3]);
        let [d] = draw.pick(&DIRS);
        let [x, y] = draw.pick(&NODES);
        let [lock] = draw.pick(&LOCKS);
        let port = |member: usize| PORTS[member - 1].to_string();
        let named = vec![
            ("p", p.to_string()),
            ("q", q.to_string()),
            ("k", format!("{p}{k}")),
            ("k2", format!("{p}{k2}")),
            ("k3", format!("{p}{k3}")),
            ("v", v.to_string()),
            ("v2", v2.to_string()),
            ("v3", v3.to_string()),
            ("n", n.to_string()),
            ("ttl", ttl.to_string()),
            ("least", (ttl - 60).to_string()),
            ("user", user.to_string()),
            ("user2", user2.to_string()),
            ("role", role.to_string()),
            ("pass", pass),
            ("m", format!("m{m}")),
            ("o", format!("m{o}")),
            ("mp", port(m)),
            ("op", port(o)),
            ("all", PORTS.map(|port| format!("127.0.0.1:{port}")).join(",")),
            ("d", d.to_string()),
            ("x", format!("{d}/{x}")),
            ("y", format!("{d}/{y}")),
            ("lock", lock.to_string()),
        ];
        Values { named }
    }

    /// Substitutes the placeholders. Other braces, such as awk's, are kept.
    pub fn fill_placeholders(&self, text: &str) -> String {
        self.sentence(text).to_string()
    }

    /// The same as a template with its values, which the page translates.
    pub fn sentence(&self, template: &str) -> Sentence {
        let used = self.named.iter().filter(|(name, _)| template.contains(&format!("{{{name}}}")));
        used.fold(template.into(), |sentence, (name, value)| {
            sentence.with(name, Sentence::verbatim(value))
        })
    }
}

/// FNV-1a of the ID, so that a drill keeps its values when other drills are added.
pub(crate) fn hash_id(id: &str) -> u64 {
    primitives::fnv1a_64(id.as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_seed_gives_the_same_values_and_another_gives_others() {
        let text = "{p}{q}{k}{k2}{k3}{v}{v2}{v3}{n}{ttl}{user}{pass}{m}{x}";
        let filled = |id, seed| Values::new(id, seed).fill_placeholders(text);
        assert_eq!(filled("put", 1), filled("put", 1));
        assert_ne!(filled("put", 1), filled("put", 2));
        assert_ne!(filled("put", 1), filled("get", 1));
        assert!(!filled("put", 1).contains('{'));
    }

    #[test]
    fn paired_values_are_distinct() {
        for seed in 0..200 {
            let values = Values::new("x", seed);
            for (a, b) in [
                ("p", "q"),
                ("v", "v2"),
                ("v2", "v3"),
                ("v", "v3"),
                ("user", "user2"),
                ("m", "o"),
                ("x", "y"),
            ] {
                let fill = |name: &str| values.fill_placeholders(&format!("{{{name}}}"));
                assert_ne!(fill(a), fill(b), "{a} and {b} of seed {seed}");
            }
            let keys = ["{k}", "{k2}", "{k3}"].map(|name| values.fill_placeholders(name));
            assert!(keys.is_sorted() && keys[0] != keys[1] && keys[1] != keys[2]);
        }
    }

    #[test]
    fn other_braces_stay() {
        let values = Values::new("x", 1);
        assert_eq!(values.fill_placeholders("awk '{print $3}' {"), "awk '{print $3}' {");
    }
}
