//! Tips for errors before any program runs: pasted prompts, typographic quotes, unknown commands
//! and shell syntax.

use bash::scan::SimpleCommand;
use etcdctl::outline::{self, Api};
use primitives::Sentence;

use super::finished_line::FinishedLine;
use super::spelling::closest_name;
use super::{Rule, fill, say};
use crate::complete::command_names;

pub(super) const RULES: &[Rule] = &[
    pasted_prompt_tip,
    root_prompt_tip,
    typographic_quotes_tip,
    typographic_dash_tip,
    non_breaking_space_tip,
    full_width_tip,
    pasted_unit_file_tip,
    broken_line_tip,
    pasted_output_tip,
    local_script_tip,
    bare_subcommand_tip,
    newer_tool_tip,
    misspelt_command_tip,
    no_kubernetes_tip,
    unsupported_program_tip,
    sudo_env_tip,
    curl_redirect_tip,
    release_archive_tip,
    missing_unit_tip,
    unclosed_quote_tip,
    placeholder_tip,
    compare_as_command_tip,
];

/// The name of a command of this line that bash did not find.
fn unknown_command_name<'a>(case: &FinishedLine<'a>) -> Option<&'a str> {
    let name = case.output_between("bash: ", ": command not found")?;
    let called = |simple: &SimpleCommand| {
        simple.words.first().is_some_and(|word| word.as_deref() == Some(name))
    };
    case.commands.iter().any(called).then_some(name)
}

/// `$ etcdctl get x`
fn pasted_prompt_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let name = unknown_command_name(case)?;
    let is_prompt = name.ends_with(['$', '#', '➜', '%']) && case.first_word() == name;
    let rest = case.line.trim_start().strip_prefix(name)?.trim();
    let rest = rest.lines().next().unwrap_or_default();
    is_prompt.then(|| {
        fill(
            "{0} is a copied shell prompt, not part of the command. Type only: {1}",
            &[&name, &rest],
        )
    })
}

/// `# etcdctl get x`
fn root_prompt_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let rest = case.line.trim().strip_prefix("# ")?.trim_start();
    let name = rest.split_whitespace().next()?;
    let known = ["etcdctl", "etcd", "etcdutl"].contains(&name) || name.starts_with("ETCDCTL_");
    (known && !rest.contains('\n')).then(|| {
        fill(
            "The shell treats everything after # as a comment, so nothing ran. If # is a copied \
             prompt, type only: {0}",
            &[&rest],
        )
    })
}

const CURLY_QUOTES: &[char] = &['“', '”', '„', '‘', '’', '«', '»'];

/// Typographic quotes around words.
fn typographic_quotes_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let is_curly = |word: &String| word.starts_with(CURLY_QUOTES) || word.ends_with(CURLY_QUOTES);
    let mut words = case.commands.iter().flat_map(|simple| simple.words.iter().flatten());
    let assigned = case.commands.iter().flat_map(|simple| &simple.assigns);
    let mut values = assigned.filter_map(|(_, value)| value.as_ref());
    let found = words.any(is_curly) || values.any(is_curly);
    // Inside straight quotes they are intentional.
    let inside =
        ["\"“", "'“", "\"„", "'„", "'«", "\"«", "\"‘"].iter().any(|pair| case.line.contains(pair));
    (found && !inside).then(|| {
        say("The shell treats curly quotes as ordinary characters. Use straight quotes: ' or \".")
    })
}

/// Typographic dashes before flags.
fn typographic_dash_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let dashed = |word: &&String| {
        word.starts_with(['–', '—', '−']) && word.chars().any(|c| c.is_ascii_alphabetic())
    };
    let mut words = case.commands.iter().flat_map(|simple| simple.words.iter().flatten());
    let word = words.find(dashed)?;
    let name = word.trim_start_matches(['–', '—', '−', '-']);
    Some(fill(
        "{0} starts with a typographic dash, but flags need plain hyphens. Type --{1}",
        &[&word, &name],
    ))
}

/// A non-breaking space.
fn non_breaking_space_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    (case.code != 0 && case.line.contains('\u{a0}')).then(|| {
        say("This line contains a non-breaking space, which does not separate arguments. Replace \
             it with an ordinary space.")
    })
}

/// A space, quote or dash from an input method, outside quotes. Other full-width characters are
/// ordinary in a Chinese value, so they count only if the command failed.
fn full_width_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let unquoted = case.line.split(['"', '\'']).step_by(2).flat_map(str::chars);
    let mut suspects = unquoted.filter(|c| case.code != 0 || "\u{3000}＂＇「」－".contains(*c));
    let (found, plain) = suspects.find_map(|c| match c {
        '\u{3000}' => Some((c, ' ')),
        '「' | '」' => Some((c, '"')),
        '，' | '！' | '？' | '（' | '）' => None,
        '！'..='～' => Some((c, char::from_u32(u32::from(c) - 0xfee0)?)),
        _ => None,
    })?;
    Some(if plain == ' ' {
        say(
            "This line contains a full-width space, which does not separate arguments. Switch your \
             input method to half-width characters.",
        )
    } else {
        fill(
            "{0} is a full-width character, which is not read as {1} here. Switch your input method \
             to half-width characters.",
            &[&found, &plain],
        )
    })
}

/// `ExecStart=/usr/local/bin/etcd --name ...`
fn pasted_unit_file_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let assigned = case.commands.iter().flat_map(|simple| &simple.assigns);
    let mut settings = assigned.filter(|(name, _)| name.starts_with("ExecSta"));
    unknown_command_name(case).and(settings.next())?;
    Some(say("ExecStart= belongs in a systemd unit file. In the terminal, type only the command: \
              etcd --name ..."))
}

/// `--prefix: command not found`
fn broken_line_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let name = unknown_command_name(case)?;
    name.starts_with("--").then(|| {
        fill(
            "The shell ran {0} as a separate command. A line that continues on the next needs a \\ \
             as its last character.",
            &[&name],
        )
    })
}

/// Output that was copied together with a command.
fn pasted_output_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let name = unknown_command_name(case)?;
    let known = ["OK", "Error:", "NAME", "NAMESPACE", "cluster_id"].contains(&name);
    let shaped = name.starts_with(['{', '|', '+']) || name.ends_with(':') || name.ends_with(',');
    (known || shaped).then(|| {
        fill(
            "{0} looks like output from a command. Paste only the command that follows the prompt.",
            &[&name],
        )
    })
}

/// `join.sh m2`, or `./join.sh m2` without the permission to execute it.
fn local_script_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let name = case.first_word();
    let is_local = case.scripts.iter().any(|it| it == name.trim_start_matches("./"));
    let line = case.line.trim();
    match case.code {
        _ if !is_local || case.commands.len() != 1 => None,
        126 if case.output_contains(&format!("{name}: Permission denied")) => {
            Some(fill("{0} is not executable. Let bash read it: bash {1}", &[&name, &line]))
        }
        _ => (unknown_command_name(case)? == name).then(|| {
            fill(
                "The shell does not look for commands in the current directory. Type: bash {0}",
                &[&line],
            )
        }),
    }
}

/// `put a b` without the tool's name.
fn bare_subcommand_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let name = unknown_command_name(case)?;
    let exists_in = |api| {
        let place = outline::completion_context(case.profile, api, &[]).unwrap_or_default();
        place.commands.iter().any(|command| command.name == name)
    };
    let rest = case.line.trim();
    let whole = case.commands.len() == 1 && case.first_word() == name;
    (whole && (exists_in(Api::V3) || exists_in(Api::V2)))
        .then(|| fill("{0} is an etcdctl subcommand. Type: etcdctl {1}", &[&name, &rest]))
}

fn newer_tool_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let name = unknown_command_name(case).or_else(|| unsupported_program_name(case))?;
    (name == "etcdutl" && case.profile < proto::Profile::V3_5).then(|| {
        say("etcdutl was added in etcd 3.5. In this release, use etcdctl instead, for example \
             etcdctl snapshot restore.")
    })
}

fn misspelt_command_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let name = unknown_command_name(case)?;
    let mut names: Vec<&str> = command_names(case.profile).collect();
    names.extend(case.names.functions.iter().map(String::as_str));
    let near = closest_name(name, names)?;
    Some(fill("There is no command {0}. Did you mean {1}?", &[&name, &near]))
}

fn unsupported_program_name<'a>(case: &FinishedLine<'a>) -> Option<&'a str> {
    let line = case.output.lines().find_map(|line| line.strip_suffix(": not in this lab"))?;
    (!line.contains(' ')).then_some(line)
}

fn no_kubernetes_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let name = unsupported_program_name(case)?;
    if !["kubectl", "kubeadm", "kubelet", "crictl", "helm"].contains(&name) {
        return None;
    }
    let inner = case.line.find("etcdctl").filter(|at| *at > 0);
    Some(match inner {
        Some(_) => say("There is no Kubernetes in this session. Run only the etcdctl part of the \
                        command."),
        None => say("There is no Kubernetes in this session. To use kubectl, open a Kubernetes \
                     scene such as ?scene=api-server."),
    })
}

/// Alternatives to programs that the lab does not have.
fn unsupported_program_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let name = unsupported_program_name(case)?;
    Some(match name {
        "yum" | "dnf" | "git" => {
            say("If etcd is not installed yet, install etcd-server and etcd-client with apt, or \
                 download a release with wget.")
        }
        "docker" | "podman" | "ctr" => {
            say("There are no containers here. etcd and etcdctl run directly on this machine.")
        }
        "curl" => {
            say("The members' HTTP API is not available here. Use etcdctl endpoint health or \
                 etcdctl endpoint status.")
        }
        _ => return None,
    })
}

/// `ETCDCTL_API=2 sudo etcdctl ls`
fn sudo_env_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let (before, after) = case.line.split_once(" sudo ")?;
    let is_assignment = |word: &str| word.starts_with("ETCDCTL_") && word.contains('=');
    (case.code != 0 && before.split_whitespace().all(is_assignment)).then(|| {
        fill(
            "sudo resets the environment, so the variable is lost. Set it after sudo: sudo {0} {1}",
            &[&before.trim(), &after],
        )
    })
}

/// A downloaded etcd release archive.
fn release_archive_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let (_, rest) = case.line.split_once("/etcd-v")?;
    let (version, rest) = rest.split_once("-linux-")?;
    let fetches = ["wget", "curl"].iter().any(|tool| case.line.contains(tool));
    (case.code == 0 && fetches && rest.contains(".tar.gz")).then(|| {
        fill(
            "This archive contains the lab's own etcd and etcdctl. They report version {0} and \
             behave like the lab's implementation of that minor release.",
            &[&version],
        )
    })
}

/// `curl` without `-L`, which saves the redirect instead of the archive.
fn curl_redirect_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let is_download = case.line.contains("curl") && case.line.contains("releases/download");
    let follows = case.line.split_whitespace().any(|word| {
        word == "--location"
            || word.starts_with('-') && !word.starts_with("--") && word.contains('L')
    });
    (is_download && !follows && case.code == 0).then(|| {
        say("GitHub redirects this download, so the saved file is empty. Add -L to make curl \
             follow the redirect.")
    })
}

/// `systemctl start etcd` where the lab's own members run.
fn missing_unit_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let is_unit_missing = case.output_contains("Unit etcd.service not found")
        || case.output_contains("Unit etcd.service could not be found");
    (is_unit_missing && !case.members.is_empty()).then(|| {
        say("These members are not systemd services. Use lab start m1, lab stop m1, lab kill m1 \
             and lab status. To install etcd as a service, open the scene scratch.")
    })
}

fn unclosed_quote_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let quote = case.output_between("unexpected EOF while looking for matching `", "'")?;
    Some(match quote {
        "" => {
            say("The closing ' is missing. If the text contains an apostrophe, put it in double \
                 quotes.")
        }
        _ => fill("The closing {0} is missing.", &[&quote]),
    })
}

/// `etcdctl get <key>`
fn placeholder_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let failed = case.output_contains("syntax error near unexpected token")
        || case.output_contains(": No such file or directory");
    let (_, rest) = case.line.split_once('<')?;
    let (name, _) = rest.split_once('>')?;
    let word = |c: char| c.is_ascii_alphanumeric() || "_- ".contains(c);
    let is_name = !name.is_empty() && name.len() <= 30 && name.chars().all(word);
    (failed && case.code != 0 && is_name && !name.starts_with(' ')).then(|| {
        fill(
            "<{0}> is a placeholder. Replace it with your own value, without < and >, which the \
             shell treats as redirections.",
            &[&name],
        )
    })
}

/// `mod("key") > "0"` at the prompt.
fn compare_as_command_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let first = case.line.trim_start();
    let targets = ["mod(", "value(", "version(", "create(", "ver(", "val(", "lease("];
    let compares = targets.iter().any(|target| first.starts_with(target));
    (compares && case.output_contains("syntax error")).then(|| {
        say(
            "A comparison is part of a transaction, not a shell command. Run etcdctl txn -i, which \
             prompts for comparisons.",
        )
    })
}
