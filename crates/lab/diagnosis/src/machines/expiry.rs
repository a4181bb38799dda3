//! Explains a certificate that is outside its validity period, and renews it.

use timeline::facts::FaultKind;
use why_data::inspection::{Certificate, File};

use super::tls::{ADMIN_CONF, API_LISTENER, End, FileTest, KUBEADM_PKI, is_valid_on, leaf};
use super::{API_SERVER, Finding, Fix, KUBELET, Machine, Program};
use crate::{LinkState, code, fill, say};

const KUBECONFIG: &str = "/root/.kube/config";

impl End<'_> {
    /// `judge` is the machine whose clock counts.
    pub(super) fn explain_expiry(self, it: &Certificate, judge: Machine<'_>) -> Finding {
        let program = self.program;
        let [path, name, label] = self.describe(self.flags.cert);
        let text = if judge.clock_s() > it.not_after_s {
            fill(
                "The certificate `{0}`, from `{1}` of {2}, expired on {3}",
                &[&path, &name, &label, &it.end_date],
            )
        } else {
            fill(
                "The certificate `{0}`, from `{1}` of {2}, is not valid yet by the clock of {3}",
                &[&path, &name, &label, &judge.name()],
            )
        };

        let mut finding = self.finding(self.flags.cert, text);
        let is_early = judge.clock_s() < it.not_before_s;
        let is_own =
            |machine| machine == judge.index || is_early && machine == program.machine.index;
        finding.faults = judge
            .all
            .faults(|it| matches!(it.kind, FaultKind::Clock { machine } if is_own(machine)));
        let is_good = |file: &File| {
            leaf(file).is_some_and(|own| {
                is_valid_on(judge, own) && own.issuer == it.issuer && own.name == it.name
            })
        };
        self.blame(&mut finding, self.flags.cert, &is_good);

        // A certificate that its own machine finds valid needs a right clock, and no renewal.
        if judge.clock_s().abs_diff(program.machine.clock_s()) > 60
            && is_valid_on(program.machine, it)
        {
            let mut machines = [judge, program.machine];
            machines.sort_by_key(|it| it.clock_s());
            let [slow, fast] = machines;
            return finding.with_note(fill(
                "The clock of {0} is {1} minutes behind that of {2}, so synchronise the clocks",
                &[&slow.name(), &((fast.clock_s() - slow.clock_s()) / 60), &fast.name()],
            ));
        }

        finding.fix = self.renew(&mut finding, judge, &is_good);
        if finding.fix.is_none() && finding.notes.is_empty() && judge.clock_s() > it.not_after_s {
            finding.notes.push(say(
                "If the clock is right, issue a new one from the same CA, with the same names",
            ));
        }
        finding
    }

    /// Replaces an expired certificate. kubeadm can renew its own, and any other must exist already.
    fn renew(
        self,
        finding: &mut Finding,
        judge: Machine<'_>,
        is_good: FileTest<'_>,
    ) -> Option<Fix> {
        let program = self.program;
        let host_path = program.host_path(program.value(self.flags.cert));
        let renewable = host_path
            .strip_prefix(KUBEADM_PKI)
            .and_then(|it| it.strip_suffix(".crt"))
            .map(|it| it.replace('/', "-"));
        let own =
            program.machine.inspection().files.iter().filter(|it| it.path.starts_with(KUBEADM_PKI));
        let expired = own.filter(|it| leaf(it).is_some_and(|it| judge.clock_s() > it.not_after_s));
        let expired = Vec::from_iter(expired.map(|it| &it.path[KUBEADM_PKI.len()..]));
        let expired_count = expired.len();
        if expired_count > 1 {
            finding.notes.push(fill(
                "On {0}, all these certificates of kubeadm have expired: `{1}`",
                &[&program.machine.name(), &code(&expired.join(", "))],
            ));
        }
        let machine = program.machine;

        let renew = |name: &str| Fix::on(machine, format!("kubeadm certs renew {name}"));
        // Each component has read its certificate or its kubeconfig at its start.
        let components = [super::ETCD, API_SERVER, "kube-controller-manager", "kube-scheduler"];
        let renew_all = || {
            let servers = components.into_iter().filter_map(|it| machine.service(it));
            servers.map(Program::restart).fold(renew("all"), Fix::and)
        };
        let kubeconfig =
            machine.file(KUBECONFIG).and_then(leaf).filter(|it| !is_valid_on(judge, it));
        let copy = Fix::on(machine, format!("cp {ADMIN_CONF} {KUBECONFIG}"));

        // The nodes of one cluster got their certificates at about the same time.
        let has_expired_too = |other: &Machine<'_>| {
            let own = other.file(&host_path).and_then(leaf).filter(|_| renewable.is_some());
            other.index != machine.index && own.is_some_and(|it| other.clock_s() > it.not_after_s)
        };
        let others = Vec::from_iter(machine.all.iter().filter(has_expired_too).map(Machine::name));
        if !others.is_empty() {
            finding.notes.push(fill(
                "It has expired on {0} too. Run `kubeadm certs renew all` on each control plane node, and restart its static pods",
                &[&others.join(", ")],
            ));
            return None;
        }

        match renewable {
            Some(name) if program.is_typed() || expired_count < 2 => {
                Some(renew(&name).and(program.restart()))
            }
            Some(_) => Some(renew_all().and(kubeconfig.map(|_| copy).unwrap_or_default())),
            None if program.name == "kubectl" && machine.file(ADMIN_CONF).is_some() => self
                .use_admin_conf(is_good)
                .inspect(|_| {
                    finding.notes.push(fill(
                        "It is an old copy of `{0}`, which has been renewed",
                        &[&ADMIN_CONF],
                    ))
                })
                .or_else(|| Some(renew_all().and(self.use_admin_conf(&|_| true)?))),
            None => self.use_other_certificate(finding, is_good),
        }
    }
}

/// The API server's certificate is outside its validity period by a client's clock.
pub(super) fn explain_dates(program: Program<'_>, client: Machine<'_>) -> Option<Finding> {
    let own = leaf(program.file(API_LISTENER.cert)?).filter(|it| !is_valid_on(client, it))?;
    Some(End { program, flags: &API_LISTENER }.explain_expiry(own, client))
}

/// A kubelet renews its client certificate only while that is valid, and kubeadm does not renew it.
pub(crate) fn explain_kubelet(kubelet: Program<'_>) -> Option<Finding> {
    let machine = kubelet.machine;
    let paths = ["/etc/kubernetes/kubelet.conf", "/var/lib/kubelet/pki/kubelet-client-current.pem"];
    let mut own = paths
        .into_iter()
        .filter_map(|path| Some((path, leaf(machine.file(path)?).filter(|it| !it.is_ca)?)));
    let (path, it) = own
        .next()
        .filter(|(_, it)| kubelet.name == KUBELET && machine.clock_s() > it.not_after_s)?;
    let text = fill(
        "The client certificate of the kubelet on {0}, in `{1}`, expired on {2}",
        &[&machine.name(), &path, &it.end_date],
    );
    let note = say(
        "`kubeadm certs renew` does not renew a kubelet's certificate. On a control plane node, remove `kubelet.conf`, run `kubeadm init phase kubeconfig kubelet` and restart the kubelet. A worker has to join again",
    );
    let faults = machine.all.faults(|it| it.kind == FaultKind::Clock { machine: machine.index });
    let finding = Finding { faults, ..Finding::new(&kubelet.label(), LinkState::Rejected, text) };
    Some(kubelet.with_log_check(finding).with_note(note))
}
