//! `scp`, with the behaviour and messages of OpenSSH 9.

use posix::{
    Given, Kind, NOT_DIRECTORY, Options, Process, ToolResult, carry, flag, uncarry, value,
};

use super::protocol::{COPY, Copied, Copy, Failure, Target, Tree};
use super::{Place, ask, files, openssh_refusal};

pub(crate) const SCP: Options = Options::new(&[
    flag('r', ""),
    value('P', ""),
    flag('p', ""),
    value('o', ""),
    value('F', ""),
    // Options for output, transport and authentication have no effect here.
    flag('3', "").idle(),
    flag('4', "").idle(),
    flag('q', "").idle(),
    flag('v', "").idle(),
    flag('C', "").idle(),
    flag('B', "").idle(),
    flag('O', "").idle(),
    value('i', "").idle(),
    value('l', "").idle(),
])
.without("6 A c D J R S s T X")
.refusing(|_, refused| format!("{}{USAGE}", openssh_refusal("scp: ", refused)));

const USAGE: &str = "\
usage: scp [-346ABCOpqRrsTv] [-c cipher] [-D sftp_server_path] [-F ssh_config]
           [-i identity_file] [-J destination] [-l limit] [-o ssh_option]
           [-P port] [-S program] [-X sftp_option] source ... target
";

/// The status after which scp does not go on to the next source.
const FATAL: i32 = 255;

/// Splits `HOST:PATH`. A word is a local path if a slash comes before its colon.
fn remote(word: &str) -> Option<(&str, &str)> {
    word.split_once(':').filter(|(host, _)| !host.is_empty() && !host.contains('/'))
}

pub(crate) async fn scp(process: Process) -> ToolResult {
    let options = process.options(&SCP).await?;
    let words: Vec<String> = options.operands.iter().map(|word| carry(word)).collect();
    let Some((target, sources)) = words.split_last().filter(|(_, sources)| !sources.is_empty())
    else {
        return process.err(USAGE).await.map(|()| 1);
    };
    if sources.len() > 1 && remote(target).is_none() {
        let kind = process.files().kind(&process.path(uncarry(target)));
        if !matches!(kind, Ok(Kind::Directory)) {
            let error = kind.err().unwrap_or(NOT_DIRECTORY);
            return process.err(uncarry(&format!("{target}: {error}\n"))).await.map(|()| 1);
        }
    }
    let run = Scp { process: &process, options: &options };
    let mut status = 0;
    for source in sources {
        let trees = run.read(source).await;
        let is_for_several = sources.len() > 1 || trees.len() > 1;
        for tree in trees {
            let copied = match tree {
                Ok(tree) => run.write(tree, target, is_for_several).await,
                Err(failure) => Err(failure),
            };
            if let Err((code, text)) = copied {
                process.err(uncarry(&(text + "\n"))).await?;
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
    options: &'a Given,
}

impl Scp<'_> {
    async fn read(&self, source: &str) -> Copied {
        let recursive = self.options.has('r');
        if let Some((host, from)) = remote(source) {
            return self.ask(host, |user| Copy::Get { user, from: from.into(), recursive }).await;
        }
        let (all, path) = (self.process.files(), self.process.path(uncarry(source)));
        vec![match all.kind(&path) {
            Err(error) => Err((FATAL, format!("scp: stat local \"{source}\": {error}"))),
            Ok(Kind::Directory) if !recursive => {
                Err((1, format!("scp: local \"{source}\" is not a regular file")))
            }
            Ok(_) => files::read(all, source, &path)
                .map_err(|error| (1, format!("scp: open local \"{source}\": {error}"))),
        }]
    }

    async fn write(&self, tree: Tree, target: &str, is_for_several: bool) -> Result<(), Failure> {
        let path = remote(target).map_or(target, |(_, path)| path).to_string();
        let to = Target { path, is_for_several, preserves: self.options.has('p') };
        if let Some((host, _)) = remote(target) {
            let answer = self.ask(host, |user| Copy::Put { user, to, tree }).await;
            return answer.into_iter().try_for_each(|result| result.map(drop));
        }
        let process = self.process;
        let full = process.path(uncarry(target));
        if is_for_several && process.files().make_dirs(&full, process.user).is_err() {
            let text = format!("destination \"{target}\" is not a directory");
            return Err((1, format!("scp: Multiple files match pattern, but {text}")));
        }
        files::write(&*process.kernel, &process.cwd, &to, &tree).map_err(|(name, error)| match tree
            .files
            .first()
            .is_some_and(|first| first.bytes.is_none())
        {
            true => (1, format!("scp: mkdir {name}: {error}")),
            false => (1, format!("scp: open local \"{name}\": {error}")),
        })
    }

    /// Sends a request, which is made from the remote user's name, to `[USER@]HOST`.
    async fn ask(&self, host: &str, request: impl FnOnce(String) -> Copy) -> Copied {
        let reply = match Place::find(self.process, host, self.options, 'P') {
            Ok(place) => {
                ask(self.process, &place, COPY, primitives::encode(&request(place.user.clone())))
                    .await
            }
            Err(text) => Err(text),
        };
        let copied =
            reply.and_then(|reply| primitives::decode(&reply).map_err(|_| "scp: bad reply".into()));
        copied.unwrap_or_else(|text| vec![Err((FATAL, format!("{text}\nscp: Connection closed")))])
    }
}
