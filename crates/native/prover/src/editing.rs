//! Makes the edits of a solution in the page's `vi` or `nano`, instead of with `sed -i`.

use editor::{Editor, Effect, Key};
use host_query::command_line::split_sequence;
use lab::{InProcess, LabEvent, Micros, SessionInput};
use session_input::editor::Event;

use crate::fork;
use crate::session::CONSOLE;

/// Each editor, and its keys that save and quit.
pub(crate) const EDITORS: [(&str, &str); 2] = [("vi", ":wq<CR>"), ("nano", "<C-o><CR><C-x>")];
/// Separates the line that opens an editor from the command that prints the edited text.
const TEXT_FROM: &str = " # with the text of: ";

/// The lines with each `sed -i` as a visit to the editor, also on another machine. `None` if they
/// edit nothing.
pub(crate) fn rewrite(lines: &[String], editor: &str) -> Option<Vec<String>> {
    let rewritten =
        lines.iter().flat_map(|line| rewrite_line(line, editor).unwrap_or(vec![line.clone()]));
    Some(Vec::from_iter(rewritten)).filter(|it| it != lines)
}

fn rewrite_line(line: &str, editor: &str) -> Option<Vec<String>> {
    let parts = split_sequence(line);
    let is_compound = |words: &[String]| words.first().is_some_and(|it| it == "do" || it == "then");
    if !line.contains("sed -i ") || parts.iter().any(|(_, words)| is_compound(words)) {
        return None;
    }
    let mut lines = Vec::new();
    for (part, words) in parts {
        match &Vec::from_iter(words.iter().map(String::as_str))[..] {
            ["ssh", host, script] if !part.contains('$') => match rewrite_line(script, editor) {
                Some(remote) => lines
                    .extend([vec![format!("ssh {host}")], remote, vec!["exit".into()]].concat()),
                None => lines.push(part.into()),
            },
            ["sed", "-i", _, file]
            | ["sed", "-i", "-E", _, file]
            | ["sed", "-i", "-e", .., "-e", _, file]
                if part.ends_with(file) && !file.contains('*') =>
            {
                lines.push(format!("{editor} {file}{TEXT_FROM}{}", part.replacen(" -i", "", 1)));
            }
            _ => lines.push(part.into()),
        }
    }
    lines.iter().any(|it| it.contains(TEXT_FROM)).then_some(lines)
}

type Observer<'o> = dyn FnMut(&mut InProcess, Option<&[LabEvent]>) -> Result<(), String> + 'o;

/// Like [`InProcess::enter_observed`], also for the lines of [`rewrite`].
pub(crate) fn enter(
    session: &mut InProcess,
    mut lines: &[String],
    timeout_us: Micros,
    observe: &mut Observer<'_>,
) -> Result<i32, String> {
    while let Some((at, (line, printer))) =
        lines.iter().enumerate().find_map(|(at, it)| Some((at, it.split_once(TEXT_FROM)?)))
    {
        session.enter_observed(&lines[..at], timeout_us, observe)?;
        let until_us = session.lab().now() + timeout_us;
        let printed = fork::run_in_child(|| session.exec(printer, until_us));
        let printed = printed.unwrap_or_else(|| session.exec(printer, until_us));
        let (_, text) =
            printed.filter(|it| it.0 == 0).ok_or_else(|| format!("fails: {printer}"))?;
        edit(session, line, &text, until_us)?;
        observe(session, None)?;
        lines = &lines[at + 1..];
    }
    session.enter_observed(lines, timeout_us, observe)
}

/// Opens the editor with `line`, replaces its text, saves and quits.
fn edit(session: &mut InProcess, line: &str, text: &str, until_us: Micros) -> Result<(), String> {
    let exec = session.lab_mut().try_exec(CONSOLE, line)?;
    let mut launch = None;
    let mut open = None;
    while session.run_window(until_us) {
        for event in session.take_events() {
            match (event, &launch, &mut open) {
                (LabEvent::Editor { event: Event::Launched(it), .. }, ..) => launch = Some(it),
                (LabEvent::Edit { edit, text: old, .. }, Some(launch), _) => {
                    let mut editor = Editor::new(launch, &old);
                    editor.set_text(text);
                    let keys =
                        EDITORS.iter().find(|it| it.0 == launch.program).map_or("", |it| it.1);
                    Key::parse_all(keys).into_iter().for_each(|key| editor.press(key));
                    open = Some((edit, editor));
                }
                (LabEvent::Editor { event: Event::Replied(reply), .. }, _, Some((_, editor))) => {
                    editor.handle_reply(reply);
                }
                (LabEvent::Done { exec: ended, .. }, ..) if ended == exec => return Ok(()),
                _ => {}
            }
        }

        let Some((edit, editor)) = &mut open else { continue };
        for effect in editor.take_effects() {
            let host = CONSOLE.into();
            let edit = *edit;
            session.lab_mut().try_apply(match effect {
                Effect::Request(request) => SessionInput::Editor { host, edit, request },
                Effect::Close => SessionInput::Edited { host, edit, text: None },
            })?;
        }
    }
    Err(format!("does not end: {line}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_edit_on_another_machine_is_made_after_a_login() {
        let line = r#"ssh m2 "sed -i 's/a;b/c/' /etc/f; systemctl restart etcd"; sleep 3"#;
        let edit = format!("vi /etc/f{TEXT_FROM}sed 's/a;b/c/' /etc/f");
        let expected = ["ssh m2", &edit, "systemctl restart etcd", "exit", "sleep 3"];
        assert_eq!(rewrite(&[line.into()], "vi").unwrap(), expected);
        assert_eq!(rewrite(&["sed -i s/a/b/ f g".into()], "vi"), None);
    }
}
