//! `which`.

use posix::{Options, Process, ToolResult, flag};

pub(super) const WHICH: Options = Options::new(&[flag('a', ""), flag('s', "")]);

pub(super) async fn which(process: Process) -> ToolResult {
    let options = process.parse_options(&WHICH).await?;
    let mut status = i32::from(options.operands.is_empty());
    for name in &options.operands {
        let programs = process.kernel.programs();
        let path = process.search_path();
        let found = programs.locate(&*process.kernel, &path, &name.text());
        match found {
            Some(_) if options.has('s') => {}
            Some(path) => process.print(path + "\n").await?,
            None => status = 1,
        }
    }
    Ok(status)
}
