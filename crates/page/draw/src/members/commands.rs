//! The commands behind the membership view's buttons: in the playground, under systemd and with
//! kubeadm.
//!
//! Left out: members that were started by hand on a machine, and new members under systemd whose
//! peers use TLS, because those need certificates first.

use primitives::Status;
use world_view::{Frame, HostView, MemberView, PeerView};

use super::forecasts::Change;
use super::{Context, is_wiped};

const DEFAULT_ENDPOINT: &str = "127.0.0.1:2379";
/// The certificates with which kubeadm's etcd accepts a client.
const KUBEADM_FLAGS: &str = " --cacert=/etc/kubernetes/pki/etcd/ca.crt \
    --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key";
const UNIT: &str = "/etc/systemd/system/etcd.service";
const MANIFEST: &str = "/etc/kubernetes/manifests/etcd.yaml";
/// The playground's ports begin with the member's number.
const NUMBERED_PORTS_MAX: usize = 6;

/// How the cluster's members are run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Site {
    Playground,
    Systemd,
    Kubeadm,
    ByHand,
}

/// Whether systemd can start etcd on a machine. The kubelet restarts a static pod by itself.
pub fn has_etcd_service(machine: &str, frame: &Frame) -> bool {
    let hosts = frame.hosts.iter().filter(|host| host.name == machine);
    hosts.flat_map(|host| &host.services).any(|(unit, _)| unit == "etcd.service")
}

/// Whether a command without `--endpoints` may go elsewhere than to the default endpoint.
pub fn exports_endpoints(frame: &Frame) -> bool {
    frame.hosts.iter().flat_map(|host| &host.etcdctl_env).any(|it| it.0 == "ETCDCTL_ENDPOINTS")
}

/// The line that runs etcdctl against one member, with the flags that its site needs.
pub fn etcdctl_for(
    frame: &Frame,
    has_kubeadm: bool,
    name: &str,
    arguments: &str,
) -> Option<String> {
    let member = frame.members.iter().find(|it| it.name == name)?;
    let clusters = crate::clusters(frame);
    let cluster = clusters.iter().find(|it| it.has(member))?;
    let report = &Default::default();
    let facts = &Default::default();
    let context = Context {
        frame,
        report,
        facts,
        cluster,
        has_kubeadm,
        language: &primitives::Language::ENGLISH,
    };
    Some(context.etcdctl_at(arguments, Some(member)))
}

/// `host:port` of a URL.
fn authority(url: &str) -> &str {
    url.rsplit('/').next().unwrap_or(url)
}

impl Context<'_> {
    pub(super) fn site(&self) -> Site {
        let mut machines = self.cluster.members.iter().map(|member| &member.machine);
        if machines.clone().all(String::is_empty) {
            Site::Playground
        } else if machines.any(|machine| has_etcd_service(machine, self.frame)) {
            Site::Systemd
        } else if self.has_kubeadm {
            Site::Kubeadm
        } else {
            Site::ByHand
        }
    }

    /// A connected voter other than `avoided`.
    fn healthy_member(&self, avoided: u64) -> Option<&MemberView> {
        let can_answer =
            |peer: &&PeerView| !peer.learner && peer.id != avoided && self.is_connected(peer);
        self.peers_in_order()
            .into_iter()
            .filter(can_answer)
            .find_map(|peer| self.cluster.member(peer.id))
    }

    pub(super) fn etcdctl(&self, arguments: &str, avoided: u64) -> String {
        self.etcdctl_at(arguments, self.healthy_member(avoided).or(self.healthy_member(0)))
    }

    fn etcdctl_at(&self, arguments: &str, member: Option<&MemberView>) -> String {
        let api = if self.frame.profile == "3.3" { "ETCDCTL_API=3 " } else { "" };
        let command = format!("{api}etcdctl {arguments}");
        let Some(MemberView { client_endpoint: endpoint, client_urls, .. }) = member else {
            return command;
        };
        match self.site() {
            Site::Playground if endpoint == DEFAULT_ENDPOINT && !exports_endpoints(self.frame) => {
                command
            }
            Site::Playground => format!("{command} --endpoints={endpoint}"),
            Site::Kubeadm => format!("{command} --endpoints=https://{endpoint}{KUBEADM_FLAGS}"),
            // A flag would conflict with the variable that scenes export.
            _ => format!("ETCDCTL_ENDPOINTS={} {command}", client_urls.first().unwrap_or(endpoint)),
        }
    }

    /// The machines without a member. The first has the terminal, and is usually a workstation.
    pub(super) fn free_machines(&self) -> impl Iterator<Item = &HostView> {
        let is_used = |host: &HostView| {
            let is_listed =
                |it: &MemberView| self.cluster.peers.iter().any(|peer| peer.id == it.id);
            let is_own = |it: &MemberView| {
                is_listed(it) || (it.status == Status::Running && !self.cluster.has(it))
            };
            let address = format!("/{}:", host.address);
            self.frame.members.iter().any(|it| it.machine == host.name && is_own(it))
                || self.report.added.iter().any(|it| it.peer_url.contains(&address))
        };
        self.frame
            .hosts
            .iter()
            .skip(1)
            .filter(move |host| !host.name.contains(':') && !is_used(host))
    }

    /// The name and the peer URL of a member that the view could also start.
    pub(super) fn next_member(&self, leader: &MemberView) -> Option<(String, String)> {
        match self.site() {
            Site::Playground => {
                let is_free = |name: &String| {
                    let members = self.frame.members.iter().map(|it| &it.name);
                    !members.chain(self.report.added.iter().map(|it| &it.name)).any(|it| it == name)
                };
                let urls = self.frame.members.iter().map(|it| &it.peer_url);
                let urls = urls.chain(self.report.added.iter().map(|it| &it.peer_url));
                let candidate = |number: usize| {
                    let port =
                        number * if number <= NUMBERED_PORTS_MAX { 10_000 } else { 100 } + 2380;
                    (format!("m{number}"), format!("http://127.0.0.1:{port}"))
                };
                (2..100)
                    .map(candidate)
                    .find(|(name, url)| is_free(name) && urls.clone().all(|it| it != url))
            }
            Site::Systemd if leader.peer_url.starts_with("http:") && !self.has_kubeadm => {
                let host = self.free_machines().next()?;
                Some((host.name.clone(), format!("http://{}:2380", host.address)))
            }
            _ => None,
        }
    }

    pub(super) fn start_command(&self, member: &MemberView) -> Option<String> {
        match member.machine.as_str() {
            "" => Some(format!("lab start {}", member.name)),
            machine => has_etcd_service(machine, self.frame)
                .then(|| format!("ssh {machine} systemctl start --no-block etcd")),
        }
    }

    /// Under systemd, the new member gets a copy of a healthy member's unit.
    pub(super) fn first_start_command(&self, peer: &PeerView) -> Option<String> {
        let added = self.report.added.iter().find(|it| it.id == peer.id)?;
        let name = &added.name;
        let model = self.healthy_member(0)?;
        if self.site() == Site::Playground {
            return added
                .peer_url
                .starts_with("http://127.0.0.1:")
                .then(|| format!("lab start {name}"));
        }
        let host_of = |name: &str| self.frame.hosts.iter().find(|it| it.name == name);
        let is_target = |it: &&HostView| added.peer_url == format!("http://{}:2380", it.address);
        let target =
            self.frame.hosts.iter().find(is_target).filter(|_| self.site() == Site::Systemd)?;
        let entry = |peer: &&PeerView| {
            let added = self.report.added.iter().find(|it| it.id == peer.id).map(|it| &it.peer_url);
            let url = self.cluster.member(peer.id).map(|it| &it.peer_url).or(added)?;
            Some(format!("{}={url}", self.name(peer)))
        };
        let list = self.peers_in_order().iter().map(entry).collect::<Option<Vec<_>>>()?.join(",");
        // The list becomes part of a command, and a user may have chosen its names and URLs.
        let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_.:/=,".contains(c);
        list.chars().all(is_plain).then_some(())?;
        Some(format!(
            "ssh {} cat {UNIT} | sed -e 's/--name[ =][^ ]*/--name {name}/' -e 's/{}:/{}:/g' \
             -e 's|--initial-cluster[ =][^ ]*|--initial-cluster {list}|' -e 's/state[ =]new/state existing/' \
             | ssh {} 'cat > {UNIT} && systemctl daemon-reload && systemctl stop etcd && rm -rf /var/lib/etcd/member \
             && systemctl start --no-block etcd'",
            model.machine,
            host_of(&model.machine)?.address,
            target.address,
            target.name,
        ))
    }

    /// A machine counts as a control plane if it is named after the first one.
    pub(super) fn join_command(&self) -> Option<(String, String)> {
        let first = &self.frame.hosts.first().filter(|_| self.site() == Site::Kubeadm)?.name;
        let name = &self.free_machines().find(|host| host.name.starts_with(first))?.name;
        let key = "$(kubeadm init phase upload-certs --upload-certs | tail -1)";
        let command = format!(
            "kubectl delete node {name} --ignore-not-found && scp -q /etc/hosts {name}:/etc/ \
             && ssh {name} 'systemctl enable --now containerd kubelet; kubeadm reset -f; mkdir -p /etc/cni/net.d' > /dev/null 2>&1 \
             && scp -q /etc/cni/net.d/* {name}:/etc/cni/net.d/ \
             && ssh {name} \"$(kubeadm token create --print-join-command --certificate-key {key})\" | grep etcd"
        );
        Some((name.clone(), command))
    }

    /// The flag must be gone at the next start, or the member would drop its peers again.
    pub(super) fn recover_command(&self, member: &MemberView) -> Option<String> {
        let MemberView { name, machine, peer_url, .. } = member;
        Some(match self.site() {
            Site::Playground => {
                let at = self.frame.members.iter().position(|it| it.name == *name)?;
                let data_dir = self.report.data_dirs.get(at)?;
                let url = member.client_urls.first().filter(|it| it.starts_with("http:"))?;
                let flags = format!(
                    "--name {name} --data-dir {data_dir} --listen-peer-urls {peer_url} --initial-advertise-peer-urls {peer_url} \
                     --listen-client-urls {url} --advertise-client-urls {url}"
                );
                flags
                    .chars()
                    .all(|c| c.is_ascii_alphanumeric() || "-_.:/ ".contains(c))
                    .then_some(())?;
                format!(
                    "lab kill {name}; flags='{flags}'; timeout 3 etcd $flags --force-new-cluster 2> {name}.log; \
                     etcd $flags 2>> {name}.log & lab wait {}",
                    authority(url)
                )
            }
            Site::Systemd => format!(
                "ssh {machine} \"sed -i 's|^ExecStart=[^ ]*|& --force-new-cluster|' {UNIT} && systemctl daemon-reload \
                 && systemctl restart etcd; sed -i 's| --force-new-cluster||' {UNIT} && systemctl daemon-reload\""
            ),
            Site::Kubeadm => {
                let health = self.etcdctl_at("endpoint health", Some(member));
                format!(
                    "ssh {machine} \"sed -i '/^    - etcd$/a\\    - --force-new-cluster' {MANIFEST}\"; \
                     until {health} 2> /dev/null; do sleep 2; done; ssh {machine} sed -i /force-new-cluster/d {MANIFEST}"
                )
            }
            Site::ByHand => return None,
        })
    }

    /// With kubeadm, the terminal's kubectl and kubeadm depend on the member of their own machine, so
    /// nothing could be joined without it.
    pub(super) fn serves_terminal(&self, member: &MemberView) -> bool {
        self.site() == Site::Kubeadm
            && self.frame.hosts.first().is_some_and(|it| it.name == member.machine)
    }

    /// A failure that lasts. systemd and the kubelet would restart a member that was only killed.
    pub(super) fn fault_command(&self, member: &MemberView) -> Option<(Change, String)> {
        let MemberView { name, machine, status, .. } = member;
        Some(match (self.site(), status) {
            (Site::Playground | Site::ByHand, Status::Running) => {
                (Change::Kill, format!("lab kill {name}"))
            }
            (Site::Playground, _) if member.can_start() && !is_wiped(member) => {
                (Change::Wipe, format!("lab wipe {name}"))
            }
            (Site::Systemd, Status::Running) => {
                (Change::Stop, format!("ssh {machine} systemctl stop etcd"))
            }
            (Site::Kubeadm, Status::Running) if !self.serves_terminal(member) => {
                (Change::Destroy, format!("lab lose {machine}"))
            }
            _ => return None,
        })
    }
}
