//! `basename` and `dirname`.

use posix::{Options, Process, ToolResult, flag, value};

use crate::operands::report_missing_operand;

pub(super) const BASENAME: Options =
    Options::new(&[flag('a', "multiple"), value('s', "suffix"), flag('z', "zero")])
        .stop_at_operand();

pub(super) const DIRNAME: Options = Options::new(&[flag('z', "zero")]).stop_at_operand();

pub(super) async fn basename(process: Process) -> ToolResult {
    let is_dirname = process.name().ends_with("dirname");
    let options = process.parse_options(if is_dirname { &DIRNAME } else { &BASENAME }).await?;
    let mut names = posix::to_strings(&options.operands);
    if names.is_empty() {
        return report_missing_operand(&process, "operand").await;
    }
    let mut suffix = options.value('s').unwrap_or_default();
    let is_one = !is_dirname && !options.has('a') && !options.has('s');
    if is_one && names.len() > 1 {
        suffix = names.remove(1);
        if let Some(extra) = names.get(1) {
            let hint = "Try 'basename --help' for more information.";
            process.eprint(format!("basename: extra operand '{extra}'\n{hint}\n")).await?;
            return Ok(1);
        }
    }
    let end = if options.has('z') { '\0' } else { '\n' };
    for path in &names {
        let trimmed = path.trim_end_matches('/');
        let (dir, base) = match trimmed.rsplit_once('/') {
            Some(("", base)) => ("/", base),
            Some((dir, base)) => (dir.trim_end_matches('/'), base),
            None if trimmed.is_empty() && !path.is_empty() => ("/", "/"),
            None => (".", trimmed),
        };
        let text = match is_dirname {
            true if dir.is_empty() => "/",
            true => dir,
            false => base.strip_suffix(&*suffix).filter(|text| !text.is_empty()).unwrap_or(base),
        };
        process.print(format!("{text}{end}")).await?;
    }
    Ok(0)
}
