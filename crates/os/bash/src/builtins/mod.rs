//! Commands that the shell runs itself because they access its state.
//!
//! One table lists every builtin with the options it has in bash. Options are parsed only here, so
//! none is silently ignored. Builtins that parse their own arguments have a comment that explains
//! why.

mod basic;
mod calls;
mod dirs;
mod echo;
mod exec;
mod getopts;
mod jobs;
mod limits;
mod mapfile;
mod options;
mod read;
mod recall;
mod test;
mod traps;
mod vars;

use std::future::Future;
use std::pin::Pin;

use posix::{ByteString, Given, Io, Options, Refused, WriteError, carry, flag, uncarry, value};

use crate::shell::{Flow, Run, Shell};

pub(crate) type Running<'a> = Pin<Box<dyn Future<Output = Run> + 'a>>;

/// The arguments of a builtin.
pub(crate) struct Call {
    /// The name that it was invoked with.
    pub(crate) name: String,
    pub(crate) given: Given,
    /// The operands, or all arguments if the builtin has no option table.
    pub(crate) words: Vec<String>,
}

impl Call {
    fn has(&self, letter: char) -> bool {
        self.given.has(letter)
    }

    fn value(&self, letter: char) -> Option<String> {
        self.given.bytes(letter).map(|value| carry(value))
    }
}

pub(crate) struct Builtin {
    pub(crate) name: &'static str,
    /// The usage text after the name.
    usage: &'static str,
    /// `None` if the builtin parses its own arguments.
    pub(crate) options: Option<Options>,
    /// `None` if the builtin is not supported.
    run: Option<for<'a> fn(&'a mut Shell, Call, &'a Io) -> Running<'a>>,
}

/// Whether the shell runs a command of that name itself.
pub fn is_builtin(name: &str) -> bool {
    find(name).is_some()
}

/// How a builtin handles an option such as `-x`. `Some(None)` means that it has no such option;
/// `None` that it has no option table.
pub fn option_of_builtin(name: &str, option: &str) -> Option<Option<posix::Effect>> {
    match find(name)? {
        Builtin { run: None, .. } => Some(Some(posix::Effect::Absent)),
        Builtin { options, .. } => options.as_ref().map(|options| options.effect(option)),
    }
}

/// The builtin of that name.
pub(crate) fn find(name: &str) -> Option<&'static Builtin> {
    BUILTINS.iter().find(|builtin| builtin.name == name)
}

macro_rules! builtin {
    ($name:expr, $usage:expr, $options:expr, $function:path) => {
        Builtin {
            name: $name,
            usage: $usage,
            options: $options,
            run: Some(|shell, call, io| Box::pin($function(shell, call, io))),
        }
    };
}

const fn absent(name: &'static str) -> Builtin {
    Builtin { name, usage: "", options: None, run: None }
}

/// Options that end at the first operand, as those of all builtins do.
const fn some(all: &'static [posix::Opt]) -> Option<Options> {
    Some(Options::new(all).in_front())
}

const NONE: Option<Options> = some(&[]);

const DECLARE: Options = Options::new(&[
    flag('a', ""),
    flag('A', ""),
    flag('f', ""),
    flag('F', ""),
    flag('g', ""),
    flag('i', ""),
    flag('l', ""),
    flag('p', ""),
    flag('r', ""),
    flag('t', "").idle(),
    flag('u', ""),
    flag('x', ""),
])
.without("n I")
.in_front()
.plus();

const MAPFILE: Options = Options::new(&[
    value('d', ""),
    value('n', ""),
    value('O', ""),
    value('s', ""),
    flag('t', ""),
    value('u', ""),
])
.without("C c")
.in_front();

/// All of bash 5.2.
pub(crate) static BUILTINS: &[Builtin] = &[
    builtin!(".", "filename [arguments]", NONE, calls::source),
    builtin!(":", "", None, basic::nothing),
    builtin!("[", "[ arg... ]", None, test::test),
    builtin!("alias", "[-p] [name[=value] ... ]", some(&[flag('p', "")]), recall::alias),
    builtin!("bg", "[job_spec ...]", NONE, jobs::bg),
    absent("bind"),
    // The only operand is a number, which may have a sign.
    builtin!("break", "[n]", None, basic::leave_loop),
    builtin!("builtin", "[shell-builtin [arg ...]]", NONE, calls::builtin),
    absent("caller"),
    builtin!(
        "cd",
        "[-L|[-P [-e]] [-@]] [dir]",
        some(&[flag('L', ""), flag('P', ""), flag('e', "").idle(), flag('@', "").idle(),]),
        basic::cd
    ),
    builtin!(
        "command",
        "[-pVv] command [arg ...]",
        some(&[flag('p', "").idle(), flag('V', ""), flag('v', "")]),
        calls::command
    ),
    absent("compgen"),
    // The console has its own completion and never calls a completion function.
    builtin!(
        "complete",
        "[-abcdefgjksuv] [-pr] [-DEI] [-o option] [-A action] [-G globpat] [-W wordlist] [-F function] [-C command] [-X filterpat] [-P prefix] [-S suffix] [name ...]",
        Some(
            Options::new(&[value('F', "").idle(), value('o', "").idle(), flag('r', "").idle()])
                .in_front()
                .without("a b c d e f g j k s u v p D E I A G W C X P S")
        ),
        basic::nothing
    ),
    absent("compopt"),
    builtin!("continue", "[n]", None, basic::leave_loop),
    builtin!(
        "declare",
        "[-aAfFgiIlnrtux] [name[=value] ...] or declare -p [-aAfFilnrtux] [name ...]",
        Some(DECLARE),
        vars::declare
    ),
    // `+1` and `-1` are stack positions.
    builtin!("dirs", "[-clpv] [+N] [-N]", None, dirs::dirs),
    builtin!(
        "disown",
        "[-h] [-ar] [jobspec ... | pid ...]",
        some(&[flag('a', ""), flag('h', ""), flag('r', "")]),
        jobs::disown
    ),
    // Unknown options are printed as text.
    builtin!("echo", "[-neE] [arg ...]", None, echo::echo),
    absent("enable"),
    builtin!("eval", "[arg ...]", NONE, calls::eval),
    builtin!(
        "exec",
        "[-cl] [-a name] [command [argument ...]] [redirection ...]",
        Some(Options::new(&[]).in_front().without("a c l")),
        exec::exec
    ),
    builtin!("exit", "[n]", None, basic::exit),
    builtin!(
        "export",
        "[-fn] [name[=value] ...] or export -p",
        Some(Options::new(&[flag('n', ""), flag('p', "")]).in_front().without("f")),
        vars::export
    ),
    builtin!("false", "", None, basic::nothing),
    absent("fc"),
    builtin!("fg", "[job_spec]", NONE, jobs::fg),
    builtin!("getopts", "optstring name [arg ...]", NONE, getopts::getopts),
    builtin!(
        "hash",
        "[-lr] [-p pathname] [-dt] [name ...]",
        Some(Options::new(&[flag('r', "").idle(), flag('t', "")]).in_front().without("d l p")),
        calls::hash
    ),
    absent("help"),
    builtin!(
        "history",
        "[-c] [-d offset] [n] or history -anrw [filename] or history -ps arg [arg...]",
        Some(Options::new(&[flag('c', "")]).in_front().without("a d n p r s w")),
        recall::history
    ),
    builtin!(
        "jobs",
        "[-lnprs] [jobspec ...] or jobs -x command [args]",
        Some(
            Options::new(&[flag('l', ""), flag('p', ""), flag('r', ""), flag('s', "")])
                .in_front()
                .without("n x")
        ),
        jobs::jobs
    ),
    // Signals look like options.
    builtin!(
        "kill",
        "[-s sigspec | -n signum | -sigspec] pid | jobspec ... or kill -l [sigspec]",
        None,
        jobs::kill
    ),
    builtin!("let", "arg [arg ...]", None, basic::calculate),
    builtin!("local", "[option] name[=value] ...", Some(DECLARE), vars::declare),
    builtin!("logout", "[n]", None, basic::exit),
    builtin!(
        "mapfile",
        "[-d delim] [-n count] [-O origin] [-s count] [-t] [-u fd] [-C callback] [-c quantum] [array]",
        Some(MAPFILE),
        mapfile::mapfile
    ),
    builtin!("popd", "[-n] [+N | -N]", None, dirs::popd),
    // Its one option comes first, and a format may begin with a dash.
    builtin!("printf", "[-v var] format [arguments]", None, echo::printf),
    builtin!("pushd", "[-n] [+N | -N | dir]", None, dirs::pushd),
    builtin!("pwd", "[-LP]", some(&[flag('L', ""), flag('P', "")]), basic::pwd),
    builtin!(
        "read",
        "[-ers] [-a array] [-d delim] [-i text] [-n nchars] [-N nchars] [-p prompt] [-t timeout] [-u fd] [name ...]",
        Some(
            Options::new(&[
                value('a', ""),
                value('d', ""),
                // Terminal input always has line editing.
                flag('e', "").idle(),
                value('n', ""),
                value('N', ""),
                value('p', ""),
                flag('r', ""),
                // The shell does not echo input.
                flag('s', "").idle(),
                value('t', ""),
                value('u', ""),
            ])
            .in_front()
            .without("i")
        ),
        read::read
    ),
    builtin!(
        "readarray",
        "[-d delim] [-n count] [-O origin] [-s count] [-t] [-u fd] [-C callback] [-c quantum] [array]",
        Some(MAPFILE),
        mapfile::mapfile
    ),
    builtin!(
        "readonly",
        "[-aAf] [name[=value] ...] or readonly -p",
        Some(Options::new(&[flag('a', ""), flag('A', ""), flag('p', "")]).in_front().without("f")),
        vars::readonly
    ),
    builtin!("return", "[n]", None, basic::leave),
    // Options may start with `+`, and the argument of `-o` is optional.
    builtin!(
        "set",
        "[-abefhkmnptuvxBCEHPT] [-o option-name] [--] [-] [arg ...]",
        None,
        options::set
    ),
    builtin!("shift", "[n]", None, vars::shift),
    builtin!(
        "shopt",
        "[-pqsu] [-o] [optname ...]",
        some(&[flag('o', ""), flag('p', ""), flag('q', ""), flag('s', ""), flag('u', "")]),
        options::shopt
    ),
    builtin!("source", "filename [arguments]", NONE, calls::source),
    absent("suspend"),
    builtin!("test", "[expr]", None, test::test),
    builtin!("times", "", NONE, limits::times),
    builtin!(
        "trap",
        "[-lp] [[arg] signal_spec ...]",
        some(&[flag('l', ""), flag('p', "")]),
        traps::trap
    ),
    builtin!("true", "", None, basic::nothing),
    builtin!(
        "type",
        "[-afptP] name [name ...]",
        some(&[flag('a', ""), flag('f', ""), flag('p', ""), flag('P', ""), flag('t', "")]),
        calls::kind
    ),
    builtin!(
        "typeset",
        "[-aAfFgiIlnrtux] name[=value] ... or typeset -p [-aAfFilnrtux] [name ...]",
        Some(DECLARE),
        vars::declare
    ),
    // Each letter selects a limit and may be followed by a number.
    builtin!("ulimit", "[-SHabcdefiklmnpqrstuvxPRT] [limit]", None, limits::ulimit),
    builtin!("umask", "[-p] [-S] [mode]", some(&[flag('p', ""), flag('S', "")]), limits::umask),
    builtin!("unalias", "[-a] name [name ...]", some(&[flag('a', "")]), recall::unalias),
    builtin!(
        "unset",
        "[-f] [-v] [-n] [name ...]",
        Some(Options::new(&[flag('f', ""), flag('v', "")]).in_front().without("n")),
        vars::unset
    ),
    builtin!(
        "wait",
        "[-fn] [-p var] [id ...]",
        some(&[flag('f', "").idle(), flag('n', ""), value('p', "")]),
        jobs::wait
    ),
];

/// Reads the words of a builtin and runs it.
pub(crate) async fn run(
    builtin: &'static Builtin,
    shell: &mut Shell,
    args: Vec<String>,
    io: &Io,
) -> Run {
    let mut words = args.into_iter();
    let name = words.next().unwrap_or_default();
    let Some(run) = builtin.run else {
        shell.complain(io, format!("{name}: not in this lab")).await;
        return Ok(127);
    };
    let mut call = Call { name, given: Given::default(), words: words.collect() };
    if let Some(options) = &builtin.options {
        let words: Vec<ByteString> = call.words.iter().map(|word| uncarry(word).into()).collect();
        match options.read(&words) {
            Ok(given) => call.given = given,
            Err(refused) => return refuse(shell, &call.name, builtin, &refused, io).await,
        }
        let operands = call.given.operands.len();
        call.words.drain(..call.words.len() - operands);
    }
    run(shell, call, io).await
}

async fn refuse(shell: &Shell, name: &str, builtin: &Builtin, refused: &Refused, io: &Io) -> Run {
    let text = match refused {
        Refused::Absent(option) => {
            shell.complain(io, format!("{name}: {option}: not in this lab")).await;
            return Ok(2);
        }
        Refused::Lacking(letter) => format!("-{letter}: option requires an argument"),
        // Builtins have no long names.
        refused if refused.word().starts_with("--") => "--: invalid option".into(),
        refused => format!("{}: invalid option", refused.word()),
    };
    shell.complain(io, format!("{name}: {text}")).await;
    usage(builtin, io).await
}

/// The usage line has no shell name before it.
async fn usage(builtin: &Builtin, io: &Io) -> Run {
    let _ =
        io.write(2, format!("{0}: usage: {0} {1}\n", builtin.name, builtin.usage).as_bytes()).await;
    Ok(2)
}

/// Prints the usage of a builtin that detected the misuse itself.
pub(crate) async fn misused(name: &str, io: &Io) -> Run {
    match find(name) {
        Some(builtin) => usage(builtin, io).await,
        None => Ok(2),
    }
}

/// Writes to standard output; a broken pipe ends the subshell as SIGPIPE would.
pub(crate) async fn out(io: &Io, bytes: &[u8]) -> Result<(), Flow> {
    match io.write(1, bytes).await {
        Err(WriteError::BrokenPipe) => Err(Flow::Exit(141)),
        _ => Ok(()),
    }
}

/// Like [`out`], for a shell string.
pub(crate) async fn say(io: &Io, text: &str) -> Result<(), Flow> {
    out(io, &uncarry(text)).await
}
