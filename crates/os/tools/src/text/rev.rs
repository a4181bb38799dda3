//! `rev`.

use posix::{Options, Process, ToolResult};

use super::input::Input;

pub(super) const REV: Options = Options::new(&[]).with_unsupported("h V");

pub(super) async fn rev(process: Process) -> ToolResult {
    let options = process.parse_options(&REV).await?;
    let mut input = Input::new(&process, options.input_files());
    while let Some((line, is_ended)) = input.read_record(b'\n').await? {
        let text: String =
            posix::encode_lossless(&line).chars().rev().chain(is_ended.then_some('\n')).collect();
        process.print(posix::decode_lossless(&text)).await?;
    }
    Ok(input.status)
}
