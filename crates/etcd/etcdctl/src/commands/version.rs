//! `etcdctl version` and `etcdutl version`; neither format nor arguments matter.

use crate::exit::Exit;
use crate::process::Invocation;

pub(super) fn run(invocation: &Invocation<'_>) -> Result<(), Exit> {
    let version = invocation.system.release();
    let api = invocation.profile().minor_version();
    let tool = invocation.tool;
    invocation.print(format!("{tool} version: {version}\nAPI version: {api}\n"));
    Ok(())
}
