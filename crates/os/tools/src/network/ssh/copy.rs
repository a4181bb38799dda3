//! `scp`, with the behaviour and messages of OpenSSH 9.

use posix::{
    Kind, NOT_DIRECTORY, Options, ParsedArgs, Process, ToolResult, decode_lossless,
    encode_lossless, flag, value,
};

use super::protocol::{COPY, CopyReply, CopyRequest, Failure, FileTree, Target};
use super::{Destination, call_remote, files, openssh_option_error};

pub(crate) const SCP: Options = Options::new(&[
    flag('r', ""),
    value('P', ""),
    flag('p', ""),
    value('o', ""),
    value('F', ""),
    // Options for output, transport and authentication have no effect here.
    flag('3', "").ignored(),
    flag('4', "").ignored(),
    flag('q', "").ignored(),
    flag('v', "").ignored(),
    flag('C', "").ignored(),
    flag('B', "").ignored(),
    flag('O', "").ignored(),
    value('i', "").ignored(),
    value('l', "").ignored(),
])
.with_unsupported("6 A c D J R S s T X")
.with_error_format(|_, refused| format!("{}{USAGE}", openssh_option_error("scp: ", refused)));

const USAGE: &str = "\
usage: scp [-346ABCOpqRrsTv] [-c cipher] [-D sftp_server_path] [-F ssh_config]
           [-i identity_file] [-J destination] [-l limit] [-o ssh_option]
           [-P port] [-S program] [-X sftp_option] source ... target
";

/// The status after which scp does not go on to the next source.
const FATAL: i32 = 255;

/// Splits `HOST:PATH`. A word is a local path if a slash comes before its colon.
fn split_remote_path(word: &str) -> Option<(&str, &str)> {
    word.split_once(':').filter(|(host, _)| !host.is_empty() && !host.contains('/'))
}

pub(crate) async fn scp(process: Process) -> ToolResult {
    let options = process.parse_options(&SCP).await?;
    let words: Vec<String> = options.operands.iter().map(|word| encode_lossless(word)).collect();
    let Some((target, sources)) = words.split_last().filter(|(_, sources)| !sources.is_empty())
    else {
        return process.eprint(USAGE).await.map(|()| 1);
    };
    if sources.len() > 1 && split_remote_path(target).is_none() {
        let kind = process.files().kind(&process.absolute_path(decode_lossless(target)));
        if !matches!(kind, Ok(Kind::Directory)) {
            let error = kind.err().unwrap_or(NOT_DIRECTORY);
            return process
                .eprint(decode_lossless(&format!("{target}: {error}\n")))
                .await
                .map(|()| 1);
        }
    }
    let run = Scp { process: &process, options: &options };
    let mut status = 0;
    for source in sources {
        let trees = run.read_source(source).await;
        let is_for_several = sources.len() > 1 || trees.len() > 1;
        for tree in trees {
            let copied = match tree {
                Ok(tree) => run.write_target(tree, target, is_for_several).await,
                Err(failure) => Err(failure),
            };
            if let Err((code, text)) = copied {
                process.eprint(decode_lossless(&(text + "\n"))).await?;
                if code == FATAL {
                    return Ok(code);
                }
                status = code;
            }
        }
    }
    Ok(status)
}

struct Scp<'a> {
    process: &'a Process,
    options: &'a ParsedArgs,
}

impl Scp<'_> {
    async fn read_source(&self, source: &str) -> CopyReply {
        let recursive = self.options.has('r');
        if let Some((host, from)) = split_remote_path(source) {
            return self
                .send_request(host, |user| CopyRequest::Get { user, from: from.into(), recursive })
                .await;
        }
        let all = self.process.files();
        let path = self.process.absolute_path(decode_lossless(source));
        vec![match all.kind(&path) {
            Err(error) => Err((FATAL, format!("scp: stat local \"{source}\": {error}"))),
            Ok(Kind::Directory) if !recursive => {
                Err((1, format!("scp: local \"{source}\" is not a regular file")))
            }
            Ok(_) => files::read_tree(all, source, &path)
                .map_err(|error| (1, format!("scp: open local \"{source}\": {error}"))),
        }]
    }

    async fn write_target(
        &self,
        tree: FileTree,
        target: &str,
        is_for_several: bool,
    ) -> Result<(), Failure> {
        let path = split_remote_path(target).map_or(target, |(_, path)| path).to_string();
        let to = Target { path, is_for_several, preserves: self.options.has('p') };
        if let Some((host, _)) = split_remote_path(target) {
            let answer = self.send_request(host, |user| CopyRequest::Put { user, to, tree }).await;
            return answer.into_iter().try_for_each(|result| result.map(drop));
        }
        let process = self.process;
        let full = process.absolute_path(decode_lossless(target));
        if is_for_several && process.files().make_dirs(&full, process.user).is_err() {
            let text = format!("destination \"{target}\" is not a directory");
            return Err((1, format!("scp: Multiple files match pattern, but {text}")));
        }
        files::write_tree(&*process.kernel, &process.cwd, &to, &tree).map_err(|(name, error)| {
            if tree.files.first().is_some_and(|first| first.bytes.is_none()) {
                (1, format!("scp: mkdir {name}: {error}"))
            } else {
                (1, format!("scp: open local \"{name}\": {error}"))
            }
        })
    }

    /// Sends a request, which is made from the remote user's name, to `[USER@]HOST`.
    async fn send_request(
        &self,
        host: &str,
        request: impl FnOnce(String) -> CopyRequest,
    ) -> CopyReply {
        let reply = match Destination::resolve(self.process, host, self.options, 'P') {
            Ok(place) => {
                call_remote(
                    self.process,
                    &place,
                    COPY,
                    primitives::encode(&request(place.user.clone())),
                )
                .await
            }
            Err(text) => Err(text),
        };
        let copied =
            reply.and_then(|reply| primitives::decode(&reply).map_err(|_| "scp: bad reply".into()));
        copied.unwrap_or_else(|text| vec![Err((FATAL, format!("{text}\nscp: Connection closed")))])
    }
}
