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
mod history_alias;
mod jobs;
mod limits;
mod mapfile;
mod options;
mod read;
mod test;
mod traps;
mod vars;

use std::future::Future;
use std::pin::Pin;

use posix::{
    ByteString, Io, OptionError, Options, ParsedArgs, WriteError, decode_lossless, encode_lossless,
    flag, value,
};

use crate::shell::{Flow, RunResult, Shell};

pub(crate) type BuiltinFuture<'a> = Pin<Box<dyn Future<Output = RunResult> + 'a>>;

/// The arguments of a builtin.
pub(crate) struct Invocation {
    /// The name that it was invoked with.
    pub(crate) name: String,
    pub(crate) options: ParsedArgs,
    /// The operands, or all arguments if the builtin has no option table.
    pub(crate) words: Vec<String>,
}

impl Invocation {
    fn has_flag(&self, letter: char) -> bool {
        self.options.has(letter)
    }

    fn option_value(&self, letter: char) -> Option<String> {
        self.options.value_bytes(letter).map(|value| encode_lossless(value))
    }
}

pub(crate) struct Builtin {
    pub(crate) name: &'static str,
    /// The usage text after the name.
    usage: &'static str,
    /// `None` if the builtin parses its own arguments.
    pub(crate) options: Option<Options>,
    /// `None` if the builtin is not supported.
    run: Option<for<'a> fn(&'a mut Shell, Invocation, &'a Io) -> BuiltinFuture<'a>>,
}

/// Whether the shell runs a command of that name itself.
pub fn is_builtin(name: &str) -> bool {
    find(name).is_some()
}

pub fn builtin_names() -> impl Iterator<Item = &'static str> {
    BUILTINS.iter().map(|builtin| builtin.name)
}

/// How a builtin handles an option such as `-x`. `Some(None)` means that it has no such option;
/// `None` that it has no option table.
pub fn builtin_option_support(name: &str, option: &str) -> Option<Option<posix::OptionSupport>> {
    match find(name)? {
        Builtin { run: None, .. } => Some(Some(posix::OptionSupport::Unsupported)),
        Builtin { options, .. } => options.as_ref().map(|options| options.support_for(option)),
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

const fn unsupported(name: &'static str) -> Builtin {
    Builtin { name, usage: "", options: None, run: None }
}

/// Options that end at the first operand, as those of all builtins do.
const fn option_table(all: &'static [posix::Opt]) -> Option<Options> {
    Some(Options::new(all).stop_at_operand())
}

const NO_OPTIONS: Option<Options> = option_table(&[]);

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
    flag('t', "").ignored(),
    flag('u', ""),
    flag('x', ""),
])
.with_unsupported("n I")
.stop_at_operand()
.allow_plus_flags();

const MAPFILE: Options = Options::new(&[
    value('d', ""),
    value('n', ""),
    value('O', ""),
    value('s', ""),
    flag('t', ""),
    value('u', ""),
])
.with_unsupported("C c")
.stop_at_operand();

/// All of bash 5.2.
pub(crate) static BUILTINS: &[Builtin] = &[
    builtin!(".", "filename [arguments]", NO_OPTIONS, calls::source),
    builtin!(":", "", None, basic::true_or_false),
    builtin!("[", "[ arg... ]", None, test::test),
    builtin!(
        "alias",
        "[-p] [name[=value] ... ]",
        option_table(&[flag('p', "")]),
        history_alias::alias
    ),
    builtin!("bg", "[job_spec ...]", NO_OPTIONS, jobs::bg),
    unsupported("bind"),
    // The only operand is a number, which may have a sign.
    builtin!("break", "[n]", None, basic::break_or_continue),
    builtin!("builtin", "[shell-builtin [arg ...]]", NO_OPTIONS, calls::builtin),
    unsupported("caller"),
    builtin!(
        "cd",
        "[-L|[-P [-e]] [-@]] [dir]",
        option_table(&[
            flag('L', ""),
            flag('P', ""),
            flag('e', "").ignored(),
            flag('@', "").ignored(),
        ]),
        basic::cd
    ),
    builtin!(
        "command",
        "[-pVv] command [arg ...]",
        option_table(&[flag('p', "").ignored(), flag('V', ""), flag('v', "")]),
        calls::command
    ),
    unsupported("compgen"),
    // The console has its own completion and never calls a completion function.
    builtin!(
        "complete",
        "[-abcdefgjksuv] [-pr] [-DEI] [-o option] [-A action] [-G globpat] [-W wordlist] [-F function] [-C command] [-X filterpat] [-P prefix] [-S suffix] [name ...]",
        Some(
            Options::new(&[
                value('F', "").ignored(),
                value('o', "").ignored(),
                flag('r', "").ignored()
            ])
            .stop_at_operand()
            .with_unsupported("a b c d e f g j k s u v p D E I A G W C X P S")
        ),
        basic::true_or_false
    ),
    unsupported("compopt"),
    builtin!("continue", "[n]", None, basic::break_or_continue),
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
        option_table(&[flag('a', ""), flag('h', ""), flag('r', "")]),
        jobs::disown
    ),
    // Unknown options are printed as text.
    builtin!("echo", "[-neE] [arg ...]", None, echo::echo),
    unsupported("enable"),
    builtin!("eval", "[arg ...]", NO_OPTIONS, calls::eval),
    builtin!(
        "exec",
        "[-cl] [-a name] [command [argument ...]] [redirection ...]",
        Some(Options::new(&[]).stop_at_operand().with_unsupported("a c l")),
        exec::exec
    ),
    builtin!("exit", "[n]", None, basic::exit),
    builtin!(
        "export",
        "[-fn] [name[=value] ...] or export -p",
        Some(Options::new(&[flag('f', ""), flag('n', ""), flag('p', "")]).stop_at_operand()),
        vars::export
    ),
    builtin!("false", "", None, basic::true_or_false),
    unsupported("fc"),
    builtin!("fg", "[job_spec]", NO_OPTIONS, jobs::fg),
    builtin!("getopts", "optstring name [arg ...]", NO_OPTIONS, getopts::getopts),
    builtin!(
        "hash",
        "[-lr] [-p pathname] [-dt] [name ...]",
        Some(
            Options::new(&[flag('r', "").ignored(), flag('t', "")])
                .stop_at_operand()
                .with_unsupported("d l p")
        ),
        calls::hash
    ),
    unsupported("help"),
    builtin!(
        "history",
        "[-c] [-d offset] [n] or history -anrw [filename] or history -ps arg [arg...]",
        Some(Options::new(&[flag('c', "")]).stop_at_operand().with_unsupported("a d n p r s w")),
        history_alias::history
    ),
    builtin!(
        "jobs",
        "[-lnprs] [jobspec ...] or jobs -x command [args]",
        Some(
            Options::new(&[flag('l', ""), flag('p', ""), flag('r', ""), flag('s', "")])
                .stop_at_operand()
                .with_unsupported("n x")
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
    builtin!("let", "arg [arg ...]", None, basic::let_builtin),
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
    builtin!("pwd", "[-LP]", option_table(&[flag('L', ""), flag('P', "")]), basic::pwd),
    builtin!(
        "read",
        "[-ers] [-a array] [-d delim] [-i text] [-n nchars] [-N nchars] [-p prompt] [-t timeout] [-u fd] [name ...]",
        Some(
            Options::new(&[
                value('a', ""),
                value('d', ""),
                // Terminal input always has line editing.
                flag('e', "").ignored(),
                value('n', ""),
                value('N', ""),
                value('p', ""),
                flag('r', ""),
                flag('s', ""),
                value('t', ""),
                value('u', ""),
            ])
            .stop_at_operand()
            .with_unsupported("i")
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
        Some(
            Options::new(&[flag('a', ""), flag('A', ""), flag('p', "")])
                .stop_at_operand()
                .with_unsupported("f")
        ),
        vars::readonly
    ),
    builtin!("return", "[n]", None, basic::return_builtin),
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
        option_table(&[flag('o', ""), flag('p', ""), flag('q', ""), flag('s', ""), flag('u', "")]),
        options::shopt
    ),
    builtin!("source", "filename [arguments]", NO_OPTIONS, calls::source),
    unsupported("suspend"),
    builtin!("test", "[expr]", None, test::test),
    builtin!("times", "", NO_OPTIONS, limits::times),
    builtin!(
        "trap",
        "[-lp] [[arg] signal_spec ...]",
        option_table(&[flag('l', ""), flag('p', "")]),
        traps::trap
    ),
    builtin!("true", "", None, basic::true_or_false),
    builtin!(
        "type",
        "[-afptP] name [name ...]",
        option_table(&[flag('a', ""), flag('f', ""), flag('p', ""), flag('P', ""), flag('t', "")]),
        calls::type_builtin
    ),
    builtin!(
        "typeset",
        "[-aAfFgiIlnrtux] name[=value] ... or typeset -p [-aAfFilnrtux] [name ...]",
        Some(DECLARE),
        vars::declare
    ),
    // Each letter selects a limit and may be followed by a number.
    builtin!("ulimit", "[-SHabcdefiklmnpqrstuvxPRT] [limit]", None, limits::ulimit),
    builtin!(
        "umask",
        "[-p] [-S] [mode]",
        option_table(&[flag('p', ""), flag('S', "")]),
        limits::umask
    ),
    builtin!(
        "unalias",
        "[-a] name [name ...]",
        option_table(&[flag('a', "")]),
        history_alias::unalias
    ),
    builtin!(
        "unset",
        "[-f] [-v] [-n] [name ...]",
        Some(Options::new(&[flag('f', ""), flag('v', "")]).stop_at_operand().with_unsupported("n")),
        vars::unset
    ),
    builtin!(
        "wait",
        "[-fn] [-p var] [id ...]",
        option_table(&[flag('f', "").ignored(), flag('n', ""), value('p', "")]),
        jobs::wait
    ),
];

/// Reads the words of a builtin and runs it.
pub(crate) async fn run(
    builtin: &'static Builtin,
    shell: &mut Shell,
    args: Vec<String>,
    io: &Io,
) -> RunResult {
    let mut words = args.into_iter();
    let name = words.next().unwrap_or_default();
    let Some(run) = builtin.run else {
        shell.print_error(io, format!("{name}: not in this lab")).await;
        return Ok(127);
    };
    let mut call = Invocation { name, options: ParsedArgs::default(), words: words.collect() };
    if let Some(options) = &builtin.options {
        let words: Vec<ByteString> =
            call.words.iter().map(|word| decode_lossless(word).into()).collect();
        match options.parse(&words) {
            Ok(given) => call.options = given,
            Err(refused) => {
                return report_option_error(shell, &call.name, builtin, &refused, io).await;
            }
        }
        let operands = call.options.operands.len();
        call.words.drain(..call.words.len() - operands);
    }
    run(shell, call, io).await
}

async fn report_option_error(
    shell: &Shell,
    name: &str,
    builtin: &Builtin,
    refused: &OptionError,
    io: &Io,
) -> RunResult {
    let text = match refused {
        OptionError::Unsupported(option) => {
            shell.print_error(io, format!("{name}: {option}: not in this lab")).await;
            return Ok(2);
        }
        OptionError::MissingValue(letter) => format!("-{letter}: option requires an argument"),
        // Builtins have no long names.
        refused if refused.option_text().starts_with("--") => "--: invalid option".into(),
        refused => format!("{}: invalid option", refused.option_text()),
    };
    shell.print_error(io, format!("{name}: {text}")).await;
    print_usage(builtin, io).await
}

/// The usage line has no shell name before it.
async fn print_usage(builtin: &Builtin, io: &Io) -> RunResult {
    let _ =
        io.write(2, format!("{0}: usage: {0} {1}\n", builtin.name, builtin.usage).as_bytes()).await;
    Ok(2)
}

/// Prints the usage of a builtin that detected the misuse itself.
pub(crate) async fn print_usage_by_name(name: &str, io: &Io) -> RunResult {
    match find(name) {
        Some(builtin) => print_usage(builtin, io).await,
        None => Ok(2),
    }
}

/// Writes to standard output; a broken pipe ends the subshell as SIGPIPE would.
pub(crate) async fn write_stdout(io: &Io, bytes: &[u8]) -> Result<(), Flow> {
    match io.write(1, bytes).await {
        Err(WriteError::BrokenPipe) => Err(Flow::Exit(141)),
        _ => Ok(()),
    }
}

/// Like [`write_stdout`], for a shell string.
pub(crate) async fn print_text(io: &Io, text: &str) -> Result<(), Flow> {
    write_stdout(io, &decode_lossless(text)).await
}
