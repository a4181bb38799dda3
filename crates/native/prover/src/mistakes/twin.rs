//! The twin of a mistake: the same mistake in another spelling, on a cluster with unrelated oddities.
//! Its answer must have the same causes.

/// Each line that sets up an oddity has this word, and no answer may blame one.
pub(super) const MARK: &str = "oddity";

const COPY_DATABASE: &str = "sleep 1; cp $(find /var/lib -path \"*/member/snap/db\" | head -1) /tmp/oddity.db \
    && ETCDCTL_API=3 $(command -v etcdutl || echo etcdctl) snapshot restore /tmp/oddity.db --skip-hash-check \
    --data-dir /tmp/oddity";

/// A name, and a script that fails without any effect on a machine which cannot have this oddity.
const ODDITIES: [(&str, &[&str]); 7] = [
    ("an unused restore", &[COPY_DATABASE]),
    (
        "a stopped kubelet",
        &[
            "[ -e /etc/kubernetes/kubelet.conf -a ! -e /etc/kubernetes/pki/ca.key ] && systemctl stop kubelet",
        ],
    ),
    (
        "a stale cache",
        &[
            "grep -q \"path: /var/lib/etcd$\" /etc/kubernetes/manifests/etcd.yaml && [ -d /var/lib/etcd/member ] \
             && [ $(kubectl get pods -A -l component=etcd -o name | wc -l) = 1 ] && { ",
            COPY_DATABASE,
            "; } && sleep 60 && rm -r /var/lib/etcd/member && mv /tmp/oddity/member /var/lib/etcd \
             && crictl stop $(crictl ps -q --name etcd) && sleep 30",
        ],
    ),
    (
        "an edit that is not in effect",
        &[
            "unit=/etc/systemd/system/etcd.service; [ -e $unit ] && sed -i \"/^.Service.$/a LimitNPROC=4096\" $unit",
        ],
    ),
    ("a closed port", &["iptables -A INPUT -p tcp --dport 8081 -j DROP"]),
    (
        "a failing job",
        &[
            "echo \"* * * * * root etcdctl --endpoints 127.0.0.1:1 get a\" > /etc/cron.d/oddity && sleep 70",
        ],
    ),
    ("a failed command", &["! cp /etc/oddity/notes.txt /root/"]),
];

/// These have their usual result in spite of every oddity.
pub(super) const HEALTHY_COMMANDS: [&str; 5] = [
    "kubectl get pods -n kube-public --request-timeout=2s",
    "etcdctl get /no-such-key --command-timeout=1s",
    "kubectl get namespaces --request-timeout=2s",
    "etcdctl member list --command-timeout=1s",
    "etcdctl endpoint health --command-timeout=1s",
];

#[derive(Clone, Copy, Debug)]
pub(super) enum Spelling {
    /// After `&&`, behind words that would mislead a search of the line.
    Joined,
    Script,
    Variable,
    Substitution,
    Ssh,
}

#[derive(Clone, Copy)]
pub(super) struct Twin {
    pub(super) number: usize,
    pub(super) oddities: usize,
}

impl Twin {
    /// Enters the lines of the first oddities that this cluster can have, and returns their names.
    pub(super) fn add_oddities(
        self,
        machines: &[&str],
        mut enter: impl FnMut(&str) -> bool,
    ) -> String {
        let all = ODDITIES.iter().cycle().skip(self.number % ODDITIES.len()).take(ODDITIES.len());
        let added = all.filter(|(_, script)| {
            let mut hosts =
                machines.iter().cycle().skip(self.number % machines.len()).take(machines.len());
            hosts.any(|host| enter(&format!("ssh {host} '{}' # {MARK}", script.concat())))
        });
        Vec::from_iter(added.take(self.oddities).map(|(name, _)| *name)).join(", ")
    }

    pub(super) fn spelling(self) -> Spelling {
        use Spelling::*;
        [Joined, Script, Variable, Substitution, Ssh][self.number % 5]
    }

    /// The lines that do the same as an entry. The last one has its effect, and differs for each `position`.
    pub(super) fn respell(self, entry: &str, position: usize) -> Vec<String> {
        let (program, rest) = entry.split_once(' ').unwrap_or((entry, ""));
        let is_program = program.chars().all(|c| c.is_ascii_lowercase())
            && !["for", "until", "while", "if", "time", "export"].contains(&program);
        let changes_console = program == "exit" || program == "ssh" && !rest.contains(' ');
        let needs_console = program == "cd"
            || ["$", "'", "ctl ", "cd ", "; cd", "export ", "&", "\n", "kubeadm"]
                .iter()
                .any(|it| entry.replace("systemctl", "").contains(it));

        match self.spelling() {
            _ if changes_console || program == "lab" => vec![entry.into()],
            Spelling::Script => vec![
                format!("cat > /opt/step{position} <<'STEP'\n{entry}\nSTEP"),
                format!("source /opt/step{position}"),
            ],
            Spelling::Variable if is_program => {
                vec![format!("name={program}; $name {rest}")]
            }
            Spelling::Substitution if is_program => vec![format!("$(echo {program}) {rest}")],
            Spelling::Ssh if !needs_console => {
                vec![format!("ssh $(hostname) \"cd $PWD; \"'{entry}'")]
            }
            _ => vec![format!(": 'sudo sed etcd chown cp db -P $(a | b)' && {entry}")],
        }
    }
}
