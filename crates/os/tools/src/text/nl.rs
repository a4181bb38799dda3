//! `nl`. Left out: logical pages.

use posix::{Options, Process, ToolResult, value};

use super::input::Input;

pub(super) const NL: Options = Options::new(&[
    value('b', "body-numbering"),
    value('i', "line-increment"),
    value('n', "number-format"),
    value('s', "number-separator"),
    value('v', "starting-line-number"),
    value('w', "number-width"),
])
.with_unsupported(
    "d --section-delimiter f --footer-numbering h --header-numbering l --join-blank-lines p --no-renumber",
);

pub(super) async fn nl(process: Process) -> ToolResult {
    let options = process.parse_options(&NL).await?;
    let mut numbers = [1i64, 1, 6];
    for (number, letter) in numbers.iter_mut().zip("viw".chars()) {
        if let Some(text) = options.value(letter) {
            match text.parse() {
                Ok(value) => *number = value,
                Err(_) => return process.fail(1, format!("invalid number: ‘{text}’")).await,
            }
        }
    }
    let [mut number, step, width] = numbers;
    let width = usize::try_from(width.clamp(1, 1000)).unwrap_or(6);
    let which = options.value('b').unwrap_or("t".into());
    if !["a", "t", "n"].contains(&&*which) {
        return process.fail(1, format!("-b {which}: not in this lab")).await;
    }
    let format = options.value('n').unwrap_or("rn".into());
    let gap = options.value('s').unwrap_or("\t".into());
    let mut input = Input::new(&process, options.input_files());
    while let Some((line, _)) = input.read_record(b'\n').await? {
        let prefix = if which == "a" || which == "t" && !line.is_empty() {
            let shown = match &*format {
                "ln" => format!("{number:<width$}"),
                "rz" => format!("{number:0>width$}"),
                "rn" => format!("{number:>width$}"),
                _ => {
                    return process
                        .fail(1, format!("invalid line numbering format: ‘{format}’"))
                        .await;
                }
            };
            number = number.saturating_add(step);
            shown + &gap
        } else {
            " ".repeat(width + gap.len())
        };
        process.print([prefix.as_bytes(), &line, b"\n"].concat()).await?;
    }
    Ok(input.status)
}
