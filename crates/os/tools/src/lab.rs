//! `lab`: the page's actions as commands. `lab profile`, `answer`, `download` and `disable-auth` are
//! handled locally.

use posix::{Process, ToolResult};
use proto::Profile;

pub(super) async fn lab(process: Process) -> ToolResult {
    let words = process.text_arguments();
    if words.is_empty() || ["help", "--help", "-h"].contains(&words[0].as_str()) {
        process.print(session_input::LAB_USAGE).await?;
        return Ok(0);
    }
    if words[0] == "profile" {
        return show_or_switch_profile(&process).await;
    }
    if words[0] == "answer" {
        return print_answer(&process).await;
    }
    if words[0] == "disable-auth" {
        return disable_auth(&process).await;
    }
    if words[0] == "download" {
        return crate::download::download(&process).await;
    }
    let result = match session_input::parse_lab_words(&words) {
        Ok(action) => process.kernel.run_action(action).await,
        Err(_)
            if session_input::MANUAL_VERBS.contains(&words[0].as_str())
                || session_input::is_live_command(&words)
                || session_input::is_question(&words) =>
        {
            process.kernel.run_manual_command(words).await
        }
        Err(error) => Err(error),
    };
    match result {
        Ok(mut text) => {
            if !text.is_empty() && !text.ends_with('\n') {
                text.push('\n');
            }
            process.print(text).await?;
            Ok(0)
        }
        Err(error) => process.fail(1, error).await,
    }
}

/// Prints a typed answer, which the check `answer(NAME)` then finds in the command's output.
async fn print_answer(process: &Process) -> ToolResult {
    let words = process.text_arguments();
    let [_, name, _, ..] = &words[..] else {
        return process.fail(1, "answer takes a name and a value".to_string()).await;
    };
    let value: Vec<&str> = words[2..].iter().flat_map(|word| word.split_whitespace()).collect();
    process.print(format!("answer {name}: {}\n", value.join(" "))).await?;
    Ok(0)
}

/// Makes a real cluster's snapshot usable without one of its passwords.
async fn disable_auth(process: &Process) -> ToolResult {
    let [_, name] = &process.text_arguments()[..] else {
        return process.fail(1, "disable-auth takes one file".to_string()).await;
    };
    let path = posix::path::normalise(&process.cwd, name);
    process.kernel.fetch_data_dirs(std::slice::from_ref(&path)).await;
    let change = || {
        let changed = member::disable_auth(&process.kernel.read(&path)?.into())?;
        Ok::<(), String>(process.kernel.write(&path, &changed, process.user)?)
    };
    if let Err(error) = change() {
        return process.fail(1, format!("disable-auth: {name}: {error}")).await;
    }
    process.print(format!("Authentication is disabled in {name}\n")).await?;
    Ok(0)
}

/// Prints the current release or requests a session with another. A running cluster cannot switch,
/// so a terminal user gets a new session and a script gets instructions.
async fn show_or_switch_profile(process: &Process) -> ToolResult {
    let present = process.kernel.profile();
    let name = present.minor_version();
    let version = present.version();
    let wanted = match &process.text_arguments()[1..] {
        [] => {
            let compared = if present.is_compared() {
                "compared with a real binary"
            } else {
                "made after etcd's source, not compared with a real binary"
            };
            let all = Profile::names();
            let text = format!("profile {name} (etcd {version}, {compared})\nthere are: {all}\n");
            process.print(text).await?;
            return Ok(0);
        }
        [wanted] => Profile::parse(wanted),
        _ => return process.fail(1, "profile takes one argument".to_string()).await,
    };
    match wanted {
        None => process.fail(1, format!("no such profile; there are {}", Profile::names())).await,
        Some(wanted) if wanted == present => {
            process.print(format!("this is profile {name}\n")).await?;
            Ok(0)
        }
        Some(wanted) if process.kernel.is_terminal() => {
            let name = wanted.minor_version();
            let text = format!("profile {name}: a new cluster starts, and this one ends\n");
            process.print(text).await?;
            process.kernel.request_profile(wanted);
            Ok(0)
        }
        Some(wanted) => {
            let wanted = wanted.minor_version();
            let message = format!("profile {wanted}: reload with ?profile={wanted}");
            process.fail(1, format!("{message}, or start etcd-lab sh --profile {wanted}")).await
        }
    }
}
