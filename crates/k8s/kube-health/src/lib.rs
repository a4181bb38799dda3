//! Checks the parts of a Kubernetes cluster, and finds its most important [`Problem`].
//!
//! The diagram shows each part's [`Condition`], the headline shows the problem, and Why? looks for the
//! problem's cause. It reads no files and no history, so the page can run it for every frame.

mod conditions;
pub mod etcd;
mod problem;
mod reports;

use timeline::facts::HostId;
use world_view::kubernetes::control_plane::{
    Component, ComponentReport, DataDirReport, KubeletReport, MachineReport,
};
use world_view::{Frame, HostView, MACHINE_LOST_REASON, MemberView};

pub use conditions::{Condition, Tone, count_keys, describe_pod};
pub use problem::{Problem, Subject};
pub use reports::Reports;

/// The components of a control plane, apart from etcd.
pub const KUBERNETES: [Component; 3] =
    [Component::ApiServer, Component::Scheduler, Component::ControllerManager];

/// The cluster at one moment.
#[derive(Clone, Copy)]
pub struct Health<'a> {
    pub reports: &'a Reports,
    /// Only its hosts, members and links count.
    pub frame: &'a Frame,
}

/// A machine and its roles.
pub struct Host<'a> {
    pub id: HostId,
    pub view: &'a HostView,
    pub report: &'a MachineReport,
    pub member: Option<&'a MemberView>,
    /// The directory that its member uses, or used last.
    pub data_dir: Option<&'a DataDirReport>,
    /// It was replaced by an empty machine.
    pub is_lost: bool,
    pub is_control_plane: bool,
    /// False where the lab runs the members itself.
    pub has_etcd: bool,
}

impl<'a> Host<'a> {
    pub fn component(&self, component: Component) -> Option<&'a ComponentReport> {
        self.report.components.iter().find(|it| it.component == component)
    }
}

fn has_broken_connection(report: &ComponentReport) -> bool {
    report.connection.as_ref().is_some_and(|connection| connection.is_broken)
}

impl<'a> Health<'a> {
    pub fn hosts(self) -> impl Iterator<Item = Host<'a>> {
        // A machine's further terminals are named `machine:1` and so on.
        let views = self.frame.hosts.iter().filter(|host| !host.name.contains(':'));
        let all = HostId::all().zip(views).zip(&self.reports.machines);
        all.map(move |((id, view), report)| self.host(id, view, report))
    }

    fn host(self, id: HostId, view: &'a HostView, report: &'a MachineReport) -> Host<'a> {
        let has = |component| report.components.iter().any(|it| it.component == component);
        let members = self.frame.members.iter().filter(|member| member.machine == view.name);
        let member = members.max_by_key(|member| etcd::is_running(member));
        let mut dirs = self.reports.data_dirs.iter().filter(|dir| dir.machine == id.0);
        let data_dir = member.and_then(|member| dirs.find(|dir| dir.member == member.name));

        let is_only_host = view.address.is_empty();
        let is_lost = report.components.is_empty()
            && report.kubelets.is_empty()
            && member.is_some_and(|member| member.reason == MACHINE_LOST_REASON);
        let is_control_plane = KUBERNETES.into_iter().any(has)
            || is_only_host
            || is_lost && (self.is_node_ready(&view.name).is_some() || id == HostId::FIRST);
        let has_etcd = !is_only_host && (has(Component::Etcd) || is_lost);
        Host { id, view, report, member, data_dir, is_lost, is_control_plane, has_etcd }
    }

    /// `None` if no API server knows the node.
    pub fn is_node_ready(self, node: &str) -> Option<bool> {
        self.reports.nodes()?.iter().find(|(name, _)| name == node).map(|(_, is_ready)| *is_ready)
    }

    /// The reports that registered nodes without a kubelet would give.
    pub fn missing_kubelets(self) -> Vec<KubeletReport> {
        let nodes = self.reports.nodes().unwrap_or_default().iter().map(|(name, _)| name);
        nodes
            .filter(|name| self.kubelets().all(|it| it.node != **name))
            .map(|name| KubeletReport { node: name.clone(), ..KubeletReport::default() })
            .collect()
    }

    fn kubelets(self) -> impl Iterator<Item = &'a KubeletReport> {
        self.reports.machines.iter().flat_map(|machine| &machine.kubelets)
    }
}
