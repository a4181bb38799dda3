//! Tips for errors before any program runs: pasted prompts, typographic quotes, unknown commands
//! and shell syntax.

use bash::scan::Simple;
use etcdctl::outline::{self, Api};

use super::Rule;
use super::case::Case;
use super::near::nearest;
use crate::complete::names_of_commands;

pub(super) const RULES: &[Rule] = &[
    prompt,
    commented_prompt,
    typographic_quotes,
    typographic_dash,
    hard_space,
    unit_file,
    broken_line,
    pasted_output,
    command_of_etcdctl,
    tool_of_later_releases,
    misspelt,
    kubernetes,
    not_here,
    lost_variable,
    moved,
    release,
    no_unit,
    open_quote,
    placeholder,
    compare_as_command,
];

/// The name of a command of this line that bash did not find.
fn not_found<'a>(case: &Case<'a>) -> Option<&'a str> {
    let name = case.between("bash: ", ": command not found")?;
    let called =
        |simple: &Simple| simple.words.first().is_some_and(|word| word.as_deref() == Some(name));
    case.commands.iter().any(called).then_some(name)
}

/// `$ etcdctl get x`
fn prompt(case: &Case<'_>) -> Option<String> {
    let name = not_found(case)?;
    let is_prompt = name.ends_with(['$', '#', '➜', '%']) && case.first_word() == name;
    let rest = case.line.trim_start().strip_prefix(name)?.trim();
    let rest = rest.lines().next().unwrap_or_default();
    is_prompt.then(|| {
        format!("{name} is a copied shell prompt, not part of the command. Type only: {rest}")
    })
}

/// `# etcdctl get x`
fn commented_prompt(case: &Case<'_>) -> Option<String> {
    let rest = case.line.trim().strip_prefix("# ")?.trim_start();
    let name = rest.split_whitespace().next()?;
    let known = ["etcdctl", "etcd", "etcdutl"].contains(&name) || name.starts_with("ETCDCTL_");
    (known && !rest.contains('\n')).then(|| {
        format!(
            "The shell treats everything after # as a comment, so nothing ran. If # is a copied \
             prompt, type only: {rest}"
        )
    })
}

const CURLY: &[char] = &['“', '”', '„', '‘', '’', '«', '»'];

/// Typographic quotes around words.
fn typographic_quotes(case: &Case<'_>) -> Option<String> {
    let is_curly = |word: &String| word.starts_with(CURLY) || word.ends_with(CURLY);
    let mut words = case.commands.iter().flat_map(|simple| simple.words.iter().flatten());
    let assigned = case.commands.iter().flat_map(|simple| &simple.assigns);
    let mut values = assigned.filter_map(|(_, value)| value.as_ref());
    let found = words.any(is_curly) || values.any(is_curly);
    // Inside straight quotes they are intentional.
    let inside =
        ["\"“", "'“", "\"„", "'„", "'«", "\"«", "\"‘"].iter().any(|pair| case.line.contains(pair));
    (found && !inside).then(|| {
        "The shell treats curly quotes as ordinary characters. Use straight quotes: ' or \".".into()
    })
}

/// Typographic dashes before flags.
fn typographic_dash(case: &Case<'_>) -> Option<String> {
    let dashed = |word: &&String| {
        word.starts_with(['–', '—', '−']) && word.chars().any(|c| c.is_ascii_alphabetic())
    };
    let mut words = case.commands.iter().flat_map(|simple| simple.words.iter().flatten());
    let word = words.find(dashed)?;
    let name = word.trim_start_matches(['–', '—', '−', '-']);
    Some(format!(
        "{word} starts with a typographic dash, but flags need plain hyphens. Type --{name}"
    ))
}

/// A non-breaking space.
fn hard_space(case: &Case<'_>) -> Option<String> {
    (case.code != 0 && case.line.contains('\u{a0}')).then(|| {
        "This line contains a non-breaking space, which does not separate arguments. Replace it \
         with an ordinary space."
            .into()
    })
}

/// `ExecStart=/usr/local/bin/etcd --name ...`
fn unit_file(case: &Case<'_>) -> Option<String> {
    let assigned = case.commands.iter().flat_map(|simple| &simple.assigns);
    let mut settings = assigned.filter(|(name, _)| name.starts_with("ExecSta"));
    not_found(case).and(settings.next())?;
    Some(
        "ExecStart= belongs in a systemd unit file. In the terminal, type only the command: etcd \
         --name ..."
            .into(),
    )
}

/// `--prefix: command not found`
fn broken_line(case: &Case<'_>) -> Option<String> {
    let name = not_found(case)?;
    name.starts_with("--").then(|| {
        format!(
            "The shell ran {name} as a separate command. A line that continues on the next needs a \
             \\ as its last character."
        )
    })
}

/// Output that was copied together with a command.
fn pasted_output(case: &Case<'_>) -> Option<String> {
    let name = not_found(case)?;
    let known = ["OK", "Error:", "NAME", "NAMESPACE", "cluster_id"].contains(&name);
    let shaped = name.starts_with(['{', '|', '+']) || name.ends_with(':') || name.ends_with(',');
    (known || shaped).then(|| {
        format!(
            "{name} looks like output from a command. Paste only the command that follows the \
             prompt."
        )
    })
}

/// `put a b` without the tool's name.
fn command_of_etcdctl(case: &Case<'_>) -> Option<String> {
    let name = not_found(case)?;
    let there = |api| {
        let place = outline::place(case.profile, api, &[]).unwrap_or_default();
        place.commands.iter().any(|command| command.name == name)
    };
    let rest = case.line.trim();
    let whole = case.commands.len() == 1 && case.first_word() == name;
    (whole && (there(Api::V3) || there(Api::V2)))
        .then(|| format!("{name} is an etcdctl subcommand. Type: etcdctl {rest}"))
}

fn tool_of_later_releases(case: &Case<'_>) -> Option<String> {
    let name = not_found(case).or_else(|| absent(case))?;
    (name == "etcdutl" && case.profile < proto::Profile::V3_5).then(|| {
        "etcdutl was added in etcd 3.5. In this release, use etcdctl instead, for example etcdctl \
         snapshot restore."
            .into()
    })
}

fn misspelt(case: &Case<'_>) -> Option<String> {
    let name = not_found(case)?;
    let mut names: Vec<&str> = names_of_commands(case.profile).collect();
    names.extend(case.names.functions.iter().map(String::as_str));
    let near = nearest(name, names)?;
    Some(format!("There is no command {name}. Did you mean {near}?"))
}

fn absent<'a>(case: &Case<'a>) -> Option<&'a str> {
    let line = case.output.lines().find_map(|line| line.strip_suffix(": not in this lab"))?;
    (!line.contains(' ')).then_some(line)
}

fn kubernetes(case: &Case<'_>) -> Option<String> {
    let name = absent(case)?;
    if !["kubectl", "kubeadm", "kubelet", "crictl", "helm"].contains(&name) {
        return None;
    }
    let inner = case.line.find("etcdctl").filter(|at| *at > 0);
    Some(match inner {
        Some(_) => "There is no Kubernetes in this session. Run only the etcdctl part of the \
                    command."
            .into(),
        None => "There is no Kubernetes in this session. To use kubectl, open a Kubernetes scene \
                 such as ?scene=api-server."
            .into(),
    })
}

/// Alternatives to programs that the lab does not have.
fn not_here(case: &Case<'_>) -> Option<String> {
    let name = absent(case)?;
    let text = match name {
        "yum" | "dnf" | "git" => {
            "If etcd is not installed yet, install etcd-server and etcd-client with apt, or \
             download a release with wget."
        }
        "docker" | "podman" | "ctr" => {
            "There are no containers here. etcd and etcdctl run directly on this machine."
        }
        "curl" => {
            "The members' HTTP API is not available here. Use etcdctl endpoint health or etcdctl \
             endpoint status."
        }
        _ => return None,
    };
    Some(text.into())
}

/// `ETCDCTL_API=2 sudo etcdctl ls`
fn lost_variable(case: &Case<'_>) -> Option<String> {
    let (before, after) = case.line.split_once(" sudo ")?;
    let is_assignment = |word: &str| word.starts_with("ETCDCTL_") && word.contains('=');
    (case.code != 0 && before.split_whitespace().all(is_assignment)).then(|| {
        format!(
            "sudo resets the environment, so the variable is lost. Set it after sudo: sudo {} \
             {after}",
            before.trim()
        )
    })
}

/// A downloaded etcd release archive.
fn release(case: &Case<'_>) -> Option<String> {
    let (_, rest) = case.line.split_once("/etcd-v")?;
    let (version, rest) = rest.split_once("-linux-")?;
    let fetches = ["wget", "curl"].iter().any(|tool| case.line.contains(tool));
    (case.code == 0 && fetches && rest.contains(".tar.gz")).then(|| {
        format!(
            "This archive contains the lab's own etcd and etcdctl. They report version {version} \
             and behave like the lab's implementation of that minor release."
        )
    })
}

/// `curl` without `-L`, which saves the redirect instead of the archive.
fn moved(case: &Case<'_>) -> Option<String> {
    let asks = case.line.contains("curl") && case.line.contains("releases/download");
    let follows = case.line.split_whitespace().any(|word| {
        word == "--location"
            || word.starts_with('-') && !word.starts_with("--") && word.contains('L')
    });
    (asks && !follows && case.code == 0).then(|| {
        "GitHub redirects this download, so the saved file is empty. Add -L to make curl follow \
         the redirect."
            .into()
    })
}

/// `systemctl start etcd` where the lab's own members run.
fn no_unit(case: &Case<'_>) -> Option<String> {
    let asks = case.says("Unit etcd.service not found")
        || case.says("Unit etcd.service could not be found");
    (asks && !case.members.is_empty()).then(|| {
        "These members are not systemd services. Use lab start m1, lab stop m1, lab kill m1 and \
         lab status. To install etcd as a service, open the scene scratch."
            .into()
    })
}

fn open_quote(case: &Case<'_>) -> Option<String> {
    let quote = case.between("unexpected EOF while looking for matching `", "'")?;
    Some(match quote {
        ")" | "}" | "`" => format!("The closing {quote} is missing."),
        "" => {
            "The closing ' is missing. If the text contains an apostrophe, put it in double quotes."
                .into()
        }
        _ => format!("The closing {quote} is missing."),
    })
}

/// `etcdctl get <key>`
fn placeholder(case: &Case<'_>) -> Option<String> {
    let failed =
        case.says("syntax error near unexpected token") || case.says(": No such file or directory");
    let (_, rest) = case.line.split_once('<')?;
    let (name, _) = rest.split_once('>')?;
    let word = |c: char| c.is_ascii_alphanumeric() || "_- ".contains(c);
    let is_name = !name.is_empty() && name.len() <= 30 && name.chars().all(word);
    (failed && case.code != 0 && is_name && !name.starts_with(' ')).then(|| {
        format!(
            "<{name}> is a placeholder. Replace it with your own value, without < and >, which the \
             shell treats as redirections."
        )
    })
}

/// `mod("key") > "0"` at the prompt.
fn compare_as_command(case: &Case<'_>) -> Option<String> {
    let first = case.line.trim_start();
    let targets = ["mod(", "value(", "version(", "create(", "ver(", "val(", "lease("];
    let compares = targets.iter().any(|target| first.starts_with(target));
    (compares && case.says("syntax error")).then(|| {
        "A comparison is part of a transaction, not a shell command. Run etcdctl txn -i, which \
         prompts for comparisons."
            .into()
    })
}
