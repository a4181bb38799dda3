//! All commands of kubeadm, as a tree.

use std::rc::Rc;

use crate::certificates::renew::{self, Renewable};
use crate::command::{Command, Part, Run};
use crate::context::Context;
use crate::flags::{GLOBAL, named};
use crate::workflow::Phase;
use crate::{certs, init, join, reset, settings, token, upgrade};

const KUBECONFIG: &[&str] = &["kubeconfig"];

pub(crate) fn tree() -> Command {
    let below =
        vec![
        certificates(),
        Command::new("completion", "Output shell completion code for the specified shell (bash or \
                                    zsh)", Run::Absent)
            .words("SHELL", 1),
        configuration(),
        Command {
            below: vec![phases(
                "Use this command to invoke single phase of the \"init\" workflow",
                init::PHASES,
                Part::Init,
            )],
            ..Command::new(
                "init",
                "Run this command in order to set up the Kubernetes control plane",
                Run::Program(|context| Box::pin(init::init(context))),
            )
        }
        .flags(named(init::FLAGS)),
        Command {
            below: vec![phases(
                "Use this command to invoke single phase of the \"join\" workflow",
                join::PHASES,
                Part::Join,
            )],
            ..Command::new(
                "join",
                "Run this on any machine you wish to join an existing cluster",
                Run::Program(|context| Box::pin(join::join(context))),
            )
        }
        .words("[api-server-endpoint]", 1)
        .flags(named(join::FLAGS)),
        Command::new("kubeconfig", "Kubeconfig file utilities", Run::Absent),
        Command {
            below: vec![phases_of_reset()],
            ..Command::new(
                "reset",
                "Performs a best effort revert of changes made to this host by 'kubeadm init' or \
                 'kubeadm join'",
                Run::Program(|context| Box::pin(reset::reset(context))),
            )
        }
        .flags(named(reset::FLAGS)),
        tokens(),
        upgrades(),
        Command::new(
            "version",
            "Print the version of kubeadm",
            Run::Program(|context| Box::pin(settings::version(context))),
        )
        .flags(named(&["output"])),
    ];
    Command {
        shared: GLOBAL.iter().collect(),
        ..Command::group("kubeadm", "kubeadm: easily bootstrap a secure Kubernetes cluster", below)
    }
}

fn phases_of_reset() -> Command {
    let short = "Use this command to invoke single phase of the \"reset\" workflow";
    let mut all = phases(short, reset::PHASES, Part::Reset);
    for phase in &mut all.below {
        phase.aliases = match phase.name {
            "preflight" => &["pre-flight"],
            "cleanup-node" => &["cleanupnode"],
            _ => &[],
        };
    }
    all
}

/// The phases of a command as subcommands.
fn phases<D>(
    short: &'static str,
    phases: &'static [Phase<D>],
    part: fn(&'static Phase<D>) -> Part,
) -> Command {
    let shown = phases.iter().filter(|phase| !phase.is_hidden());
    Command::group("phase", short, shown.map(|phase| self::phase(phase, "", part)).collect())
}

fn phase<D>(
    phase: &'static Phase<D>,
    above: &'static str,
    part: fn(&'static Phase<D>) -> Part,
) -> Command {
    let one = |name, short| {
        let command = Command::new(name, short, Run::Phase(part(phase), above));
        // Phases that do discovery accept the API server's endpoint as an argument.
        let command = match phase.flags.contains(&"discovery-file") {
            true => command.words("[api-server-endpoint]", 1),
            false => command,
        };
        command.flags(named(phase.flags))
    };
    if phase.below.is_empty() {
        return one(phase.name, phase.short);
    }
    let mut below: Vec<Command> =
        phase.below.iter().map(|inner| self::phase(inner, phase.name, part)).collect();
    if !phase.all.is_empty() {
        below.insert(0, one("all", phase.all));
    }
    Command::group(phase.name, phase.short, below)
}

fn certificates() -> Command {
    let flags = || named(&["cert-dir", "config", "kubeconfig"]);
    let one = |one: Renewable| {
        let short = format!("Renew the {}", one.long_name());
        Command::new(one.name(), short, Run::Renew(one.name())).flags(flags())
    };
    let mut renewals: Vec<Command> = renew::all().into_iter().map(one).collect();
    let all = Run::Program(|context| Box::pin(certs::renew_all(context)));
    renewals.push(Command::new("all", "Renew all available certificates", all).flags(flags()));
    renewals.sort_by_key(|command| command.name);
    let below = vec![
        Command::new(
            "certificate-key",
            "Generate certificate keys",
            Run::Program(|context| Box::pin(certs::certificate_key(context))),
        ),
        Command::new(
            "check-expiration",
            "Check certificates expiration for a Kubernetes cluster",
            Run::Program(|context| Box::pin(certs::check_expiration(context))),
        )
        .flags(named(&["cert-dir", "config", "experimental-output", "kubeconfig"])),
        Command::new("generate-csr", "Generate keys and certificate signing requests", Run::Absent),
        Command::group("renew", "Renew certificates for a Kubernetes cluster", renewals),
    ];
    let short = "Commands related to handling Kubernetes certificates";
    Command { aliases: &["certificates"], ..Command::group("certs", short, below) }
}

fn configuration() -> Command {
    let print = vec![
        Command::new(
            "init-defaults",
            "Print default init configuration, that can be used for 'kubeadm init'",
            Run::Program(|context| Box::pin(settings::print_init(context))),
        )
        .flags(named(&["component-configs"])),
        Command::new(
            "join-defaults",
            "Print default join configuration, that can be used for 'kubeadm join'",
            Run::Program(|context| Box::pin(settings::print_join(context))),
        ),
        Command::new(
            "reset-defaults",
            "Print default reset configuration, that can be used for 'kubeadm reset'",
            Run::Program(|context| Box::pin(settings::print_reset(context))),
        ),
        Command::new(
            "upgrade-defaults",
            "Print default upgrade configuration, that can be used for 'kubeadm upgrade'",
            Run::Program(|context| Box::pin(settings::print_upgrade(context))),
        ),
    ];
    let images = vec![
        Command::new(
            "list",
            "Print a list of images kubeadm will use. The configuration file is used in case any \
             images or image repositories are customized",
            Run::Program(|context| Box::pin(settings::images(context))),
        )
        .flags(named(&[
            "config",
            "experimental-output",
            "feature-gates",
            "image-repository",
            "kubernetes-version",
        ])),
        Command::new("pull", "Pull images used by kubeadm", Run::Absent),
    ];
    let below = vec![
        Command::group("images", "Interact with container images used by kubeadm", images),
        Command::new(
            "migrate",
            "Read an older version of the kubeadm configuration API types from a file, and output \
             the similar config object for the newer version",
            Run::Absent,
        ),
        Command::group("print", "Print configuration", print),
        Command::new(
            "validate",
            "Read a file containing the kubeadm configuration API and report any validation errors",
            Run::Absent,
        ),
    ];
    let short =
        "Manage configuration for a kubeadm cluster persisted in a ConfigMap in the cluster";
    Command { shared: named(KUBECONFIG), ..Command::group("config", short, below) }
}

fn tokens() -> Command {
    let below = vec![
        Command::new(
            "create",
            "Create bootstrap tokens on the server",
            Run::Program(|context| Box::pin(token::create(context))),
        )
        .words("[token]", usize::MAX)
        .flags(named(&[
            "certificate-key",
            "config",
            "description",
            "groups",
            "print-join-command",
            "ttl",
            "usages",
        ])),
        Command::new(
            "delete",
            "Delete bootstrap tokens on the server",
            Run::Program(|context| Box::pin(token::delete(context))),
        )
        .words("[token-value] ...", usize::MAX),
        Command::new(
            "generate",
            "Generate and print a bootstrap token, but do not create it on the server",
            Run::Program(|context| Box::pin(token::generate(context))),
        ),
        Command::new(
            "list",
            "List bootstrap tokens on the server",
            Run::Program(|context| Box::pin(token::list(context))),
        )
        .flags(named(&["experimental-output"])),
    ];
    Command {
        shared: named(KUBECONFIG),
        ..Command::group("token", "Manage bootstrap tokens", below)
    }
}

fn upgrades() -> Command {
    let below = vec![
        Command::new(
            "apply",
            "Upgrade your Kubernetes cluster to the specified version",
            Run::Program(|context| Box::pin(upgrade::apply(context))),
        )
        .words("[version]", usize::MAX)
        .flags(named(upgrade::APPLY)),
        Command::new(
            "diff",
            "Show what differences would be applied to existing static pod manifests. See also: \
             kubeadm upgrade apply --dry-run",
            Run::Absent,
        ),
        Command::new(
            "node",
            "Upgrade commands for a node in the cluster",
            Run::Program(|context| Box::pin(upgrade::node(context))),
        )
        .flags(named(upgrade::NODE)),
        Command::new(
            "plan",
            "Check which versions are available to upgrade to and validate whether your current \
             cluster is upgradeable.",
            Run::Program(|context| Box::pin(upgrade::plan(context))),
        )
        .words("[version]", usize::MAX)
        .flags(named(upgrade::PLAN)),
    ];
    let short = "Upgrade your cluster smoothly to a newer version with this command";
    Command::group("upgrade", short, below)
}

/// Runs a command's action. A group has none.
pub(crate) async fn run(run: Run, context: Rc<Context>) -> crate::failure::Outcome {
    match run {
        Run::Program(program) => program(context).await,
        Run::Phase(part, above) => {
            let above = if above.is_empty() { String::new() } else { format!("{above}/") };
            match part {
                Part::Init(phase) => init::phase(context, phase, &above).await,
                Part::Join(phase) => join::phase(context, phase, &above).await,
                Part::Reset(phase) => reset::phase(context, phase, &above).await,
            }
        }
        Run::Renew(name) => certs::renew_one(context, name).await,
        Run::Group | Run::Absent => Ok(()),
    }
}
