//! `tee`.

use posix::{
    Disposition, Fd, Kind, NO_SPACE, Options, Process, SIGINT, ToolResult, WriteError, flag,
};

pub(super) const TEE: Options =
    Options::new(&[flag('a', "append"), flag('i', "ignore-interrupts")])
        .with_unsupported("p --output-error");

pub(super) async fn tee(process: Process) -> ToolResult {
    let options = process.parse_options(&TEE).await?;
    let mut files = Vec::new();
    let mut status = 0;
    if options.has('i') {
        process.proc.set_disposition(SIGINT, Some(Disposition::Ignored));
    }
    for name in &options.operands {
        if let Some(fd) = process.open_fd(name) {
            files.extend(fd.map(|fd| (name, fd)));
            continue;
        }
        let created = process.files().create(&process.absolute_path(name), process.user);
        match created {
            Ok(Kind::File(file)) => {
                if !options.has('a') {
                    file.borrow_mut().bytes.clear();
                }
                files.push((name, Fd::file(&process.kernel, file, options.has('a'))));
            }
            Ok(Kind::Device(device)) => files.push((name, Fd::device(&process.kernel, device))),
            Ok(Kind::Link(_)) => {}
            Ok(Kind::Directory) => {}
            Err(error) => {
                process.fail(1, format!("{name}: {error}")).await?;
                status = 1;
            }
        }
    }
    let mut stdin = process.stdin();
    loop {
        let bytes = stdin.read_some().await;
        if bytes.is_empty() {
            return Ok(status);
        }
        process.print(&bytes).await?;
        for (name, file) in &files {
            match file.write(&bytes).await {
                Err(WriteError::NoSpace) => {
                    return process.fail(1, format!("{name}: {NO_SPACE}")).await;
                }
                written => written?,
            }
        }
    }
}
