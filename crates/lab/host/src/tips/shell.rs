//! Tips for errors before any program runs: pasted prompts, typographic quotes, unknown commands
//! and shell syntax.

use etcdctl::outline::{self, Api};
use host_query::Tip;
use host_query::command_line::{Change, join, quote, quote_text, unquoted_chars};
use posix::Outcome;

use super::finished_line::FinishedLine;
use super::spelling::closest_name;
use super::{Rule, fill, manual, say};
use crate::complete::command_names;

pub(super) const RULES: &[Rule] = &[
    pasted_prompt_tip,
    root_prompt_tip,
    typographic_quotes_tip,
    typographic_dash_tip,
    non_breaking_space_tip,
    full_width_tip,
    broken_line_tip,
    pasted_output_tip,
    local_script_tip,
    local_tool_tip,
    bare_subcommand_tip,
    fault_verb_tip,
    key_verb_tip,
    misspelt_command_tip,
    unsupported_program_tip,
    sudo_env_tip,
    curl_redirect_tip,
    old_port_tip,
    release_archive_tip,
    unclosed_quote_tip,
    placeholder_tip,
    compare_as_command_tip,
];

/// The name of a command of this line that bash did not find.
fn unknown_command_name<'a>(case: &FinishedLine<'a>) -> Option<&'a str> {
    case.command_name().filter(|_| case.outcome() == Some(&Outcome::CommandNotFound))
}

fn is_syntax_error(case: &FinishedLine<'_>) -> bool {
    matches!(case.outcome(), Some(Outcome::Syntax { .. }))
}

/// `$ etcdctl get x`, or `[root@etcd1 ~]# etcdctl get x`
fn pasted_prompt_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let word = unknown_command_name(case)?;
    let line = case.line.trim_start();
    let name = if word.starts_with('[') {
        line.split_inclusive(['$', '#']).next().filter(|it| it.contains(']'))?
    } else {
        word
    };
    let is_prompt = name.ends_with(['$', '#', '➜', '%']) && case.first_word() == word;
    let rest = line.strip_prefix(name)?.trim();
    let first = rest.lines().next().unwrap_or_default();
    is_prompt.then(|| {
        fill(
            "{0} is a copied shell prompt, not part of the command. Type only: {1}",
            &[&name, &first],
        )
        .offer((!rest.is_empty()).then(|| rest.into()))
    })
}

/// `# etcdctl get x`
fn root_prompt_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let rest = case.line.trim().strip_prefix("# ")?.trim_start();
    let name = rest.split_whitespace().next()?;
    // A sentence may begin with "etcd" too.
    let known = ["etcdctl", "etcdutl", "kubectl"].contains(&name)
        || name.starts_with("ETCDCTL_")
        || rest.starts_with("etcd -");
    (known && !rest.contains('\n')).then(|| {
        fill(
            "The shell treats everything after # as a comment, so nothing ran. If # is a copied \
             prompt, type only: {0}",
            &[&rest],
        )
        .offer(rest.to_string())
    })
}

const CURLY_QUOTES: &[char] = &['“', '”', '„', '‘', '’', '«', '»'];

/// Typographic quotes around words.
fn typographic_quotes_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let is_curly = |word: &String| word.starts_with(CURLY_QUOTES) || word.ends_with(CURLY_QUOTES);
    let mut words = case.commands.iter().flat_map(|simple| simple.words.iter().flatten());
    let assigned = case.commands.iter().flat_map(|simple| &simple.assigns);
    let mut values = assigned.filter_map(|(_, value)| value.as_ref());
    // A word with an expansion has no known value.
    let opens_word =
        |(at, c): &(usize, char)| CURLY_QUOTES.contains(c) && case.line[..*at].ends_with(' ');
    let is_expanded = case.commands.iter().flat_map(|simple| &simple.words).any(Option::is_none)
        && !case.line.contains("<<")
        && unquoted_chars(case.line).iter().any(opens_word);
    let found = words.any(is_curly) || values.any(is_curly) || is_expanded;
    // Inside straight quotes they are intentional.
    let inside =
        ["\"“", "'“", "\"„", "'„", "'«", "\"«", "\"‘"].iter().any(|pair| case.line.contains(pair));
    (found && !inside).then(|| {
        say("The shell treats curly quotes as ordinary characters. Use straight quotes: ' or \".")
            .offer(straighten_quotes(case))
    })
}

/// The line with the shell's quotes in place of each pair of curly ones. `None` if one has no partner.
fn straighten_quotes(case: &FinishedLine<'_>) -> Option<String> {
    let is_single = |c: char| "‘’".contains(c);
    let mut line = String::new();
    let mut rest = case.line;
    loop {
        // Inside a word, it is an apostrophe.
        let is_opening = |(at, c): &(usize, char)| {
            let is_inside = rest[..*at].ends_with(char::is_alphanumeric)
                && rest[at + c.len_utf8()..].starts_with(char::is_alphanumeric);
            CURLY_QUOTES.contains(c) && !(is_single(*c) && is_inside)
        };
        let Some((start, open)) = unquoted_chars(rest).into_iter().find(is_opening) else {
            return Some(line + rest);
        };

        let inner = &rest[start + open.len_utf8()..];
        let (end, close) = inner.char_indices().find(|(at, c)| {
            let next = inner[at + c.len_utf8()..].chars().next();
            CURLY_QUOTES.contains(c)
                && is_single(*c) == is_single(open)
                && next.is_none_or(|next| next.is_whitespace() || ";|&),".contains(next))
        })?;
        line += &rest[..start];
        line += &requote(case, &inner[..end], is_single(open));
        rest = &inner[end + close.len_utf8()..];
    }
}

/// Quotes the text between two curly quotes. Only variables that exist, and commands, are expanded.
fn requote(case: &FinishedLine<'_>, text: &str, is_single: bool) -> String {
    let expands = |after: &str| {
        let mut names =
            after.trim_start_matches('{').split(|c: char| !c.is_alphanumeric() && c != '_');
        after.starts_with('(') || names.next().and_then(|it| case.names.variable(it)).is_some()
    };
    let is_json = text.starts_with(['{', '[']);
    let text = if is_json { text.replace(['“', '”'], "\"") } else { text.into() };

    let is_simple = !text.contains(['"', '`', '\\', '!']) && text.split('$').skip(1).all(expands);
    match is_single {
        true if !text.contains('\'') => format!("'{text}'"),
        true => quote_text(&text),
        false if is_simple => format!("\"{text}\""),
        false => quote(&text),
    }
}

/// Typographic dashes before flags.
fn typographic_dash_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let is_dashed = |word: &&String| {
        word.starts_with(['–', '—', '−'])
            && word.contains(|c: char| c.is_ascii_alphabetic())
            && !word.split('=').next().unwrap_or_default().contains(' ')
    };
    let words = case.commands.iter().flat_map(|simple| simple.words.iter().flatten());
    let dashed = Vec::from_iter(words.filter(is_dashed));
    let word = dashed.first()?;
    let name = word.trim_start_matches(['–', '—', '−', '-']);
    let straight = dashed.iter().try_fold(case.line.to_string(), |line, word| {
        let flag = word.split('=').next()?;
        let name = flag.trim_start_matches(['–', '—', '−', '-']);
        let dashes = if name.len() == 1 { "-" } else { "--" };
        Change::value(flag, &format!("{dashes}{name}")).candidates(&line).into_iter().next()
    });
    let tip = fill(
        "{0} starts with a typographic dash, but flags need plain hyphens. Type --{1}",
        &[&word, &name],
    );
    // A delete has taken the word as the end of its range, so repeating it would repair nothing.
    let has_deleted = case.code == 0 && case.line.split(' ').any(|word| word == "del");
    Some(if has_deleted { tip } else { tip.offer(straight) })
}

/// A non-breaking space.
fn non_breaking_space_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let mut line = case.line.to_string();
    for (at, c) in unquoted_chars(case.line).into_iter().rev().filter(|it| it.1 == '\u{a0}') {
        line.replace_range(at..at + c.len_utf8(), " ");
    }
    (case.code != 0 && line != case.line).then(|| {
        say("This line contains a non-breaking space, which does not separate arguments. Replace \
             it with an ordinary space.")
        .offer(line)
    })
}

/// A space, quote or dash from an input method, outside quotes. Other full-width characters are
/// ordinary in a Chinese value, so they count only if the command failed.
fn full_width_tip(case: &FinishedLine<'_>) -> Option<Tip> {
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

/// `--prefix: command not found`
fn broken_line_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let name = unknown_command_name(case)?;
    let is_unit = case.line.contains("ExecStart=");
    (name.starts_with("--") && !is_unit).then(|| {
        fill(
            "{0} is a flag, and belongs to a command such as etcdctl. A line that continues on the next \
             needs a \\ as its last character.",
            &[&name],
        )
    })
}

/// Output that was copied together with a command.
fn pasted_output_tip(case: &FinishedLine<'_>) -> Option<Tip> {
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
fn local_script_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let name = case.first_word();
    let is_local = case.scripts.iter().any(|it| it == name.trim_start_matches("./"));
    let line = case.line.trim();
    let tip = match case.outcome()? {
        _ if !is_local || case.commands.len() != 1 || case.command_name()? != name => return None,
        Outcome::NotExecutable => {
            fill("{0} is not executable. Let bash read it: bash {1}", &[&name, &line])
        }
        Outcome::CommandNotFound => fill(
            "The shell does not look for commands in the current directory. Type: bash {0}",
            &[&line],
        ),
        _ => return None,
    };
    Some(tip.offer(format!("bash {line}")))
}

/// `put a b` without the tool's name.
fn bare_subcommand_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let name = unknown_command_name(case)?;
    let exists_in = |api| {
        let place = outline::completion_context(case.profile, api, &[]).unwrap_or_default();
        place.commands.iter().any(|command| command.name == name)
    };
    let rest = case.line.trim();
    let whole = case.commands.len() == 1 && case.first_word() == name;
    (whole && (exists_in(Api::V3) || exists_in(Api::V2))).then(|| {
        fill("{0} is an etcdctl subcommand. Type: etcdctl {1}", &[&name, &rest])
            .offer(format!("etcdctl {rest}"))
    })
}

/// `./etcdctl get x`, from a guide that runs it in the directory of an extracted release.
fn local_tool_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let typed = case.first_word();
    let name = typed.strip_prefix("./")?.rsplit('/').next()?;
    let is_tool = ["etcd", "etcdctl", "etcdutl"].contains(&name);
    let is_installed = ["/usr/bin", "/usr/local/bin"].iter().any(|dir| {
        case.machine.is_some_and(|it| it.files().node(format!("{dir}/{name}").as_bytes()).is_ok())
    });
    (case.code == 127 && case.commands.len() == 1 && is_tool && is_installed).then(|| {
        manual::link(
            fill(
                "There is no file {0}, but {1} is installed. Type only its name.",
                &[&typed, &name],
            )
            .offer(case.with_replaced(typed, name)),
            Some(manual::NO_SUCH_FILE),
        )
    })
}

/// The words of a line that is one command without expansions.
fn only_command<'c>(case: &'c FinishedLine<'_>) -> Option<Vec<&'c str>> {
    let [command] = &case.commands[..] else { return None };
    command.words.iter().map(Option::as_deref).collect()
}

/// `kill m3`, where a task says "Kill m3".
fn fault_verb_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let is_member = |name: &str| {
        name == "leader"
            || case.members.iter().any(|it| it == name)
            || name.starts_with(char::is_alphabetic)
                && case.machine.is_some_and(|it| it.resolve(name).is_some())
    };
    let line = match only_command(case).filter(|_| case.code != 0)?[..] {
        [verb @ ("kill" | "stop" | "start" | "pause" | "resume" | "wipe"), name]
        | [verb @ ("kill" | "stop" | "pause"), "the", name]
            if is_member(name) =>
        {
            format!("lab {verb} {name}")
        }
        ["heal"] => "lab heal".into(),
        _ => return None,
    };
    Some(manual::link(
        fill("The lab command controls the members. Type: {0}", &[&line]).offer(line),
        Some("command not found"),
    ))
}

/// `store name Alice` or `etcdctl read name`, where a task says "Store" or "Read". bash has its own
/// `set` and `read`, which report no error.
fn key_verb_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let words = only_command(case)?;
    let is_v2 = case.names.exported_variable("ETCDCTL_API");
    let is_v2 = outline::select_api(case.profile, is_v2) == Some(Api::V2);
    let (put, del) = if is_v2 { ("set", "rm") } else { ("put", "del") };
    let has_failed = case.code != 0;
    let (verb, rest) = match &words[..] {
        ["set", rest @ ..] if rest.len() == 2 => ("store", rest),
        ["etcdctl", verb @ ("store" | "write" | "read"), rest @ ..] if has_failed => (*verb, rest),
        [verb, rest @ ..] if has_failed => (*verb, rest),
        _ => return None,
    };
    let command = match (verb, rest) {
        _ if rest.iter().any(|word| word.starts_with(['-', '+'])) => return None,
        ("store" | "write", [_, _]) => put,
        ("read", [_]) => "get",
        ("delete" | "remove", [_]) => del,
        _ => return None,
    };
    let line = format!("etcdctl {command} {}", join(rest));
    Some(fill("In etcd, the command for that is: {0}", &[&line]).offer(line))
}

fn misspelt_command_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let name =
        unknown_command_name(case).filter(|name| *name != "etcdutl" && !name.starts_with('-'))?;
    let mut names: Vec<&str> = command_names(case.profile).collect();
    names.extend(case.names.functions.iter().map(String::as_str));
    let near = closest_name(name, names)?;
    Some(
        fill("There is no command {0}. Did you mean {1}?", &[&name, &near])
            .offer(case.with_replaced(name, near)),
    )
}

/// Alternatives to programs that the lab does not have.
fn unsupported_program_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let name = case.command_name().filter(|_| case.outcome() == Some(&Outcome::NotInLab))?;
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
fn sudo_env_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let (before, after) = case.line.split_once(" sudo ")?;
    let is_assignment = |word: &str| word.starts_with("ETCDCTL_") && word.contains('=');
    (case.code != 0 && before.split_whitespace().all(is_assignment)).then(|| {
        fill(
            "sudo resets the environment, so the variable is lost. Set it after sudo: sudo {0} {1}",
            &[&before.trim(), &after],
        )
        .offer(format!("sudo {} {after}", before.trim()))
    })
}

/// A downloaded etcd release archive.
fn release_archive_tip(case: &FinishedLine<'_>) -> Option<Tip> {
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
fn curl_redirect_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let is_download = case.line.contains("curl") && case.line.contains("releases/download");
    let follows = case.line.split_whitespace().any(|word| {
        word == "--location"
            || word.starts_with('-') && !word.starts_with("--") && word.contains('L')
    });
    (is_download && !follows && case.code == 0).then(|| {
        say("GitHub redirects this download, so the saved file is empty. Add -L to make curl \
             follow the redirect.")
        .offer(case.with_words(&["curl"], &["curl", "-L"]))
    })
}

/// `curl http://127.0.0.1:4001/v2/keys/a`
fn old_port_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    const CANNOT_CONNECT: i32 = 7;
    let is_refused = case.first_word() == "curl" && case.code == CANNOT_CONNECT;
    (is_refused && case.line.contains(":4001")).then(|| {
        manual::link(
            say("4001 was the client port of etcd's first releases. Use 2379 instead."),
            Some("connection refused"),
        )
    })
}

fn unclosed_quote_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let Outcome::Syntax { unclosed_quote: Some(quote) } = case.outcome()? else { return None };
    Some(match quote {
        '\'' => {
            say("The closing ' is missing. If the text contains an apostrophe, put it in double \
                 quotes.")
        }
        _ => fill("The closing {0} is missing.", &[&quote]),
    })
}

/// `etcdctl get <key>`
fn placeholder_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    // With a placeholder, bash cannot parse the line or open the redirection, so nothing runs.
    let failed = is_syntax_error(case) || case.report.is_none();
    let mut unquoted = case.line.split(['"', '\'']).step_by(2);
    let (_, rest) = unquoted.find_map(|text| text.split_once('<'))?;
    let (name, _) = rest.split_once('>')?;
    let word = |c: char| c.is_ascii_alphanumeric() || "_- ".contains(c);
    let is_name = !name.is_empty() && name.len() <= 30 && name.chars().all(word);
    (failed && case.code != 0 && is_name && !name.starts_with(' ') && !name.ends_with(' ')).then(|| {
        let tip = fill(
            "<{0}> is a placeholder. Replace it with your own value, without < and >, which the \
             shell treats as redirections.",
            &[&name],
        );
manual::link(tip, Some(manual::SYNTAX_ERROR))
    })
}

/// `mod("key") > "0"` at the prompt.
fn compare_as_command_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let first = case.line.trim_start();
    let targets = ["mod(", "value(", "version(", "create(", "ver(", "val(", "lease("];
    let compares = targets.iter().any(|target| first.starts_with(target));
    (compares && is_syntax_error(case)).then(|| {
        say(
            "A comparison is part of a transaction, not a shell command. Run etcdctl txn -i, which \
             prompts for comparisons.",
        )
        .offer("etcdctl txn -i".to_string())
    })
}
