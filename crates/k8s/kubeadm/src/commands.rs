//! All commands of kubeadm, as a tree.

use std::rc::Rc;

use crate::certificates::renew::{self, Renewable};
use crate::command::{Action, Command, PhaseRef};
use crate::context::Context;
use crate::flags::{GLOBAL, by_names};
use crate::workflow::Phase;
use crate::{certs, config_commands, init, join, reset, token, upgrade};

const KUBECONFIG: &[&str] = &["kubeconfig"];

pub(crate) fn tree() -> Command {
    let below =
        vec![
        certs_command(),
        Command::new("completion", "Output shell completion code for the specified shell (bash or \
                                    zsh)", Action::Unsupported)
            .with_args("SHELL", 1),
        config_command(),
        Command {
            subcommands: vec![phase_commands(
                "Use this command to invoke single phase of the \"init\" workflow",
                init::PHASES,
                PhaseRef::Init,
            )],
            ..Command::new(
                "init",
                "Run this command in order to set up the Kubernetes control plane",
                Action::Program(|context| Box::pin(init::init(context))),
            )
        }
        .with_flags(by_names(init::FLAGS)),
        Command {
            subcommands: vec![phase_commands(
                "Use this command to invoke single phase of the \"join\" workflow",
                join::PHASES,
                PhaseRef::Join,
            )],
            ..Command::new(
                "join",
                "Run this on any machine you wish to join an existing cluster",
                Action::Program(|context| Box::pin(join::join(context))),
            )
        }
        .with_args("[api-server-endpoint]", 1)
        .with_flags(by_names(join::FLAGS)),
        Command::new("kubeconfig", "Kubeconfig file utilities", Action::Unsupported),
        Command {
            subcommands: vec![reset_phase_commands()],
            ..Command::new(
                "reset",
                "Performs a best effort revert of changes made to this host by 'kubeadm init' or \
                 'kubeadm join'",
                Action::Program(|context| Box::pin(reset::reset(context))),
            )
        }
        .with_flags(by_names(reset::FLAGS)),
        token_command(),
        upgrade_command(),
        Command::new(
            "version",
            "Print the version of kubeadm",
            Action::Program(|context| Box::pin(config_commands::print_version(context))),
        )
        .with_flags(by_names(&["output"])),
    ];
    Command {
        persistent_flags: GLOBAL.iter().collect(),
        ..Command::group("kubeadm", "kubeadm: easily bootstrap a secure Kubernetes cluster", below)
    }
}

fn reset_phase_commands() -> Command {
    let short = "Use this command to invoke single phase of the \"reset\" workflow";
    let mut all = phase_commands(short, reset::PHASES, PhaseRef::Reset);
    for phase in &mut all.subcommands {
        phase.aliases = match phase.name {
            "preflight" => &["pre-flight"],
            "cleanup-node" => &["cleanupnode"],
            _ => &[],
        };
    }
    all
}

/// The phases of a command as subcommands.
fn phase_commands<D>(
    short: &'static str,
    phases: &'static [Phase<D>],
    part: fn(&'static Phase<D>) -> PhaseRef,
) -> Command {
    let shown = phases.iter().filter(|phase| !phase.is_hidden());
    Command::group(
        "phase",
        short,
        shown.map(|phase| self::phase_command(phase, "", part)).collect(),
    )
}

fn phase_command<D>(
    phase: &'static Phase<D>,
    above: &'static str,
    part: fn(&'static Phase<D>) -> PhaseRef,
) -> Command {
    let one = |name, short| {
        let command = Command::new(name, short, Action::Phase(part(phase), above));
        // Phases that do discovery accept the API server's endpoint as an argument.
        let command = if phase.flags.contains(&"discovery-file") {
            command.with_args("[api-server-endpoint]", 1)
        } else {
            command
        };
        command.with_flags(by_names(phase.flags))
    };
    if phase.subphases.is_empty() {
        return one(phase.name, phase.short);
    }
    let mut below: Vec<Command> =
        phase.subphases.iter().map(|inner| self::phase_command(inner, phase.name, part)).collect();
    if !phase.all_description.is_empty() {
        below.insert(0, one("all", phase.all_description));
    }
    Command::group(phase.name, phase.short, below)
}

fn certs_command() -> Command {
    let flags = || by_names(&["cert-dir", "config", "kubeconfig"]);
    let one = |one: Renewable| {
        let short = format!("Renew the {}", one.long_name());
        Command::new(one.name(), short, Action::Renew(one.name())).with_flags(flags())
    };
    let mut renewals: Vec<Command> = renew::all().into_iter().map(one).collect();
    let all = Action::Program(|context| Box::pin(certs::renew_all(context)));
    renewals.push(Command::new("all", "Renew all available certificates", all).with_flags(flags()));
    renewals.sort_by_key(|command| command.name);
    let below = vec![
        Command::new(
            "certificate-key",
            "Generate certificate keys",
            Action::Program(|context| Box::pin(certs::print_certificate_key(context))),
        ),
        Command::new(
            "check-expiration",
            "Check certificates expiration for a Kubernetes cluster",
            Action::Program(|context| Box::pin(certs::check_expiration(context))),
        )
        .with_flags(by_names(&["cert-dir", "config", "experimental-output", "kubeconfig"])),
        Command::new(
            "generate-csr",
            "Generate keys and certificate signing requests",
            Action::Unsupported,
        ),
        Command::group("renew", "Renew certificates for a Kubernetes cluster", renewals),
    ];
    let short = "Commands related to handling Kubernetes certificates";
    Command { aliases: &["certificates"], ..Command::group("certs", short, below) }
}

fn config_command() -> Command {
    let print = vec![
        Command::new(
            "init-defaults",
            "Print default init configuration, that can be used for 'kubeadm init'",
            Action::Program(|context| Box::pin(config_commands::print_init_defaults(context))),
        )
        .with_flags(by_names(&["component-configs"])),
        Command::new(
            "join-defaults",
            "Print default join configuration, that can be used for 'kubeadm join'",
            Action::Program(|context| Box::pin(config_commands::print_join_defaults(context))),
        ),
        Command::new(
            "reset-defaults",
            "Print default reset configuration, that can be used for 'kubeadm reset'",
            Action::Program(|context| Box::pin(config_commands::print_reset_defaults(context))),
        ),
        Command::new(
            "upgrade-defaults",
            "Print default upgrade configuration, that can be used for 'kubeadm upgrade'",
            Action::Program(|context| Box::pin(config_commands::print_upgrade_defaults(context))),
        ),
    ];
    let images = vec![
        Command::new(
            "list",
            "Print a list of images kubeadm will use. The configuration file is used in case any \
             images or image repositories are customized",
            Action::Program(|context| Box::pin(config_commands::list_images(context))),
        )
        .with_flags(by_names(&[
            "config",
            "experimental-output",
            "feature-gates",
            "image-repository",
            "kubernetes-version",
        ])),
        Command::new("pull", "Pull images used by kubeadm", Action::Unsupported),
    ];
    let below = vec![
        Command::group("images", "Interact with container images used by kubeadm", images),
        Command::new(
            "migrate",
            "Read an older version of the kubeadm configuration API types from a file, and output \
             the similar config object for the newer version",
            Action::Unsupported,
        ),
        Command::group("print", "Print configuration", print),
        Command::new(
            "validate",
            "Read a file containing the kubeadm configuration API and report any validation errors",
            Action::Unsupported,
        ),
    ];
    let short =
        "Manage configuration for a kubeadm cluster persisted in a ConfigMap in the cluster";
    Command { persistent_flags: by_names(KUBECONFIG), ..Command::group("config", short, below) }
}

fn token_command() -> Command {
    let below = vec![
        Command::new(
            "create",
            "Create bootstrap tokens on the server",
            Action::Program(|context| Box::pin(token::create(context))),
        )
        .with_args("[token]", usize::MAX)
        .with_flags(by_names(&[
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
            Action::Program(|context| Box::pin(token::delete(context))),
        )
        .with_args("[token-value] ...", usize::MAX),
        Command::new(
            "generate",
            "Generate and print a bootstrap token, but do not create it on the server",
            Action::Program(|context| Box::pin(token::generate(context))),
        ),
        Command::new(
            "list",
            "List bootstrap tokens on the server",
            Action::Program(|context| Box::pin(token::list(context))),
        )
        .with_flags(by_names(&["experimental-output"])),
    ];
    Command {
        persistent_flags: by_names(KUBECONFIG),
        ..Command::group("token", "Manage bootstrap tokens", below)
    }
}

fn upgrade_command() -> Command {
    let below = vec![
        Command::new(
            "apply",
            "Upgrade your Kubernetes cluster to the specified version",
            Action::Program(|context| Box::pin(upgrade::apply(context))),
        )
        .with_args("[version]", usize::MAX)
        .with_flags(by_names(upgrade::APPLY)),
        Command::new(
            "diff",
            "Show what differences would be applied to existing static pod manifests. See also: \
             kubeadm upgrade apply --dry-run",
            Action::Unsupported,
        ),
        Command::new(
            "node",
            "Upgrade commands for a node in the cluster",
            Action::Program(|context| Box::pin(upgrade::upgrade_node(context))),
        )
        .with_flags(by_names(upgrade::NODE)),
        Command::new(
            "plan",
            "Check which versions are available to upgrade to and validate whether your current \
             cluster is upgradeable.",
            Action::Program(|context| Box::pin(upgrade::plan(context))),
        )
        .with_args("[version]", usize::MAX)
        .with_flags(by_names(upgrade::PLAN)),
    ];
    let short = "Upgrade your cluster smoothly to a newer version with this command";
    Command::group("upgrade", short, below)
}

/// Runs a command's action. A group has none.
pub(crate) async fn run(run: Action, context: Rc<Context>) -> crate::failure::Outcome {
    match run {
        Action::Program(program) => program(context).await,
        Action::Phase(part, above) => {
            let above = if above.is_empty() { String::new() } else { format!("{above}/") };
            match part {
                PhaseRef::Init(phase) => init::run_phase(context, phase, &above).await,
                PhaseRef::Join(phase) => join::run_phase(context, phase, &above).await,
                PhaseRef::Reset(phase) => reset::run_phase(context, phase, &above).await,
            }
        }
        Action::Renew(name) => certs::renew_one(context, name).await,
        Action::Group | Action::Unsupported => Ok(()),
    }
}
