//! `tac`: lines from the last to the first.

use posix::{Options, Process, ToolResult};

pub(super) const TAC: Options =
    Options::new(&[]).with_unsupported("b --before r --regex s --separator");

pub(super) async fn tac(process: Process) -> ToolResult {
    let options = process.parse_options(&TAC).await?;
    let mut status = 0;
    for name in options.input_files() {
        let (all, fine) = process.read_files(std::slice::from_ref(&name)).await?;
        status |= i32::from(!fine);
        super::input::enforce_line_limit(&process, &all, b'\n').await?;
        let lines: Vec<&[u8]> = all.split_inclusive(|byte| *byte == b'\n').collect();
        process.print(lines.into_iter().rev().flatten().copied().collect::<Vec<u8>>()).await?;
    }
    Ok(status)
}
