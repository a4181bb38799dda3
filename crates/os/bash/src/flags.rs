//! The shell options of `set` and `shopt`.

use posix::OptionSupport;

/// An option of `set` or `shopt`, by its place in [`SHELL_OPTIONS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ShellOption(usize);

/// The definition of an option.
pub(crate) struct OptionDef {
    pub(crate) name: &'static str,
    /// The short form, such as `x` for `set -x`.
    pub(crate) letter: Option<char>,
    /// The default value.
    pub(crate) is_on: bool,
    pub(crate) support: OptionSupport,
}

const fn short_option(name: &'static str, letter: char, support: OptionSupport) -> OptionDef {
    OptionDef { name, letter: Some(letter), is_on: false, support }
}

const fn long_option(name: &'static str, is_on: bool, support: OptionSupport) -> OptionDef {
    OptionDef { name, letter: None, is_on, support }
}

const fn option_index(name: &str) -> ShellOption {
    let mut at = 0;
    while at < SHELL_OPTIONS.len() {
        let row = SHELL_OPTIONS[at].name.as_bytes();
        let name = name.as_bytes();
        let mut same = 0;
        while same < row.len() && same < name.len() && row[same] == name[same] {
            same += 1;
        }
        if same == row.len() && same == name.len() {
            return ShellOption(at);
        }
        at += 1;
    }
    panic!("no such option");
}

pub(crate) const ALLEXPORT: ShellOption = option_index("allexport");
pub(crate) const BRACEEXPAND: ShellOption = option_index("braceexpand");
pub(crate) const ERREXIT: ShellOption = option_index("errexit");
pub(crate) const ERRTRACE: ShellOption = option_index("errtrace");
pub(crate) const FUNCTRACE: ShellOption = option_index("functrace");
pub(crate) const HISTEXPAND: ShellOption = option_index("histexpand");
pub(crate) const NOCLOBBER: ShellOption = option_index("noclobber");
pub(crate) const NOEXEC: ShellOption = option_index("noexec");
pub(crate) const NOGLOB: ShellOption = option_index("noglob");
pub(crate) const NOUNSET: ShellOption = option_index("nounset");
pub(crate) const PHYSICAL: ShellOption = option_index("physical");
pub(crate) const PIPEFAIL: ShellOption = option_index("pipefail");
pub(crate) const VERBOSE: ShellOption = option_index("verbose");
pub(crate) const XTRACE: ShellOption = option_index("xtrace");

pub(crate) const DOTGLOB: ShellOption = option_index("dotglob");
pub(crate) const EXPAND_ALIASES: ShellOption = option_index("expand_aliases");
pub(crate) const FAILGLOB: ShellOption = option_index("failglob");
pub(crate) const INHERIT_ERREXIT: ShellOption = option_index("inherit_errexit");
pub(crate) const NOCASEGLOB: ShellOption = option_index("nocaseglob");
pub(crate) const NOCASEMATCH: ShellOption = option_index("nocasematch");
pub(crate) const NULLGLOB: ShellOption = option_index("nullglob");

/// The number of `set` options at the start of the table. The `shopt` options follow.
const SET_COUNT: usize = 27;

/// All options, in the order that `set -o` and `shopt` list them.
const SHELL_OPTIONS: &[OptionDef] = &[
    short_option("allexport", 'a', OptionSupport::Implemented),
    OptionDef { is_on: true, ..short_option("braceexpand", 'B', OptionSupport::Implemented) },
    // The console provides line editing.
    long_option("emacs", false, OptionSupport::Ignored),
    short_option("errexit", 'e', OptionSupport::Implemented),
    short_option("errtrace", 'E', OptionSupport::Implemented),
    short_option("functrace", 'T', OptionSupport::Implemented),
    // Command locations are never cached.
    OptionDef { is_on: true, ..short_option("hashall", 'h', OptionSupport::Ignored) },
    short_option("histexpand", 'H', OptionSupport::Implemented),
    long_option("history", false, OptionSupport::Ignored),
    long_option("ignoreeof", false, OptionSupport::Ignored),
    long_option("interactive-comments", true, OptionSupport::Unsupported),
    short_option("keyword", 'k', OptionSupport::Unsupported),
    // Every background job always gets its own process group.
    short_option("monitor", 'm', OptionSupport::Ignored),
    short_option("noclobber", 'C', OptionSupport::Implemented),
    short_option("noexec", 'n', OptionSupport::Implemented),
    short_option("noglob", 'f', OptionSupport::Implemented),
    // bash also accepts and ignores it.
    long_option("nolog", false, OptionSupport::Ignored),
    short_option("notify", 'b', OptionSupport::Ignored),
    short_option("nounset", 'u', OptionSupport::Implemented),
    short_option("onecmd", 't', OptionSupport::Unsupported),
    short_option("physical", 'P', OptionSupport::Implemented),
    long_option("pipefail", false, OptionSupport::Implemented),
    long_option("posix", false, OptionSupport::Unsupported),
    short_option("privileged", 'p', OptionSupport::Unsupported),
    short_option("verbose", 'v', OptionSupport::Implemented),
    long_option("vi", false, OptionSupport::Ignored),
    short_option("xtrace", 'x', OptionSupport::Implemented),
    // `shopt` options. Those that affect only line editing, completion or history are ignored.
    long_option("autocd", false, OptionSupport::Unsupported),
    long_option("assoc_expand_once", false, OptionSupport::Unsupported),
    long_option("cdable_vars", false, OptionSupport::Unsupported),
    long_option("cdspell", false, OptionSupport::Unsupported),
    long_option("checkhash", false, OptionSupport::Ignored),
    long_option("checkjobs", false, OptionSupport::Unsupported),
    long_option("checkwinsize", true, OptionSupport::Ignored),
    long_option("cmdhist", true, OptionSupport::Ignored),
    long_option("compat31", false, OptionSupport::Unsupported),
    long_option("compat32", false, OptionSupport::Unsupported),
    long_option("compat40", false, OptionSupport::Unsupported),
    long_option("compat41", false, OptionSupport::Unsupported),
    long_option("compat42", false, OptionSupport::Unsupported),
    long_option("compat43", false, OptionSupport::Unsupported),
    long_option("compat44", false, OptionSupport::Unsupported),
    long_option("complete_fullquote", true, OptionSupport::Ignored),
    long_option("direxpand", false, OptionSupport::Ignored),
    long_option("dirspell", false, OptionSupport::Ignored),
    long_option("dotglob", false, OptionSupport::Implemented),
    long_option("execfail", false, OptionSupport::Unsupported),
    long_option("expand_aliases", false, OptionSupport::Implemented),
    long_option("extdebug", false, OptionSupport::Unsupported),
    long_option("extglob", false, OptionSupport::Unsupported),
    long_option("extquote", true, OptionSupport::Unsupported),
    long_option("failglob", false, OptionSupport::Implemented),
    long_option("force_fignore", true, OptionSupport::Ignored),
    long_option("globasciiranges", true, OptionSupport::Unsupported),
    long_option("globskipdots", true, OptionSupport::Unsupported),
    long_option("globstar", false, OptionSupport::Unsupported),
    long_option("gnu_errfmt", false, OptionSupport::Unsupported),
    long_option("histappend", false, OptionSupport::Ignored),
    long_option("histreedit", false, OptionSupport::Ignored),
    long_option("histverify", false, OptionSupport::Ignored),
    long_option("hostcomplete", true, OptionSupport::Ignored),
    long_option("huponexit", false, OptionSupport::Ignored),
    long_option("inherit_errexit", false, OptionSupport::Implemented),
    long_option("interactive_comments", true, OptionSupport::Unsupported),
    long_option("lastpipe", false, OptionSupport::Unsupported),
    long_option("lithist", false, OptionSupport::Ignored),
    long_option("localvar_inherit", false, OptionSupport::Unsupported),
    long_option("localvar_unset", false, OptionSupport::Unsupported),
    long_option("login_shell", false, OptionSupport::Unsupported),
    long_option("mailwarn", false, OptionSupport::Ignored),
    long_option("no_empty_cmd_completion", false, OptionSupport::Ignored),
    long_option("nocaseglob", false, OptionSupport::Implemented),
    long_option("nocasematch", false, OptionSupport::Implemented),
    long_option("noexpand_translation", false, OptionSupport::Unsupported),
    long_option("nullglob", false, OptionSupport::Implemented),
    long_option("patsub_replacement", true, OptionSupport::Unsupported),
    long_option("progcomp", true, OptionSupport::Ignored),
    long_option("progcomp_alias", false, OptionSupport::Ignored),
    long_option("promptvars", true, OptionSupport::Ignored),
    long_option("restricted_shell", false, OptionSupport::Unsupported),
    long_option("shift_verbose", false, OptionSupport::Unsupported),
    long_option("sourcepath", true, OptionSupport::Unsupported),
    long_option("varredir_close", false, OptionSupport::Unsupported),
    long_option("xpg_echo", false, OptionSupport::Unsupported),
];

/// The set of enabled options.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ShellOptions(u128);

impl Default for ShellOptions {
    fn default() -> Self {
        let on = SHELL_OPTIONS.iter().enumerate().filter(|(_, row)| row.is_on);
        ShellOptions(on.fold(0, |bits, (at, _)| bits | 1 << at))
    }
}

impl ShellOptions {
    pub(crate) fn has(self, switch: ShellOption) -> bool {
        self.0 >> switch.0 & 1 == 1
    }

    pub(crate) fn set(&mut self, switch: ShellOption, on: bool) {
        self.0 = self.0 & !(1 << switch.0) | u128::from(on) << switch.0;
    }

    /// `$-` of a shell that reads no terminal.
    pub(crate) fn letters(self) -> String {
        let on =
            |letter: &char| find_by_letter(*letter).is_some_and(|(switch, _)| self.has(switch));
        "abefhkmnptuvxBCEHPT".chars().filter(on).collect()
    }
}

/// An option of `set` by its letter.
pub(crate) fn find_by_letter(letter: char) -> Option<(ShellOption, &'static OptionDef)> {
    all_options(true).find(|(_, row)| row.letter == Some(letter))
}

/// An option by its name: of `set`, or else of `shopt`.
pub(crate) fn find_by_name(name: &str, of_set: bool) -> Option<(ShellOption, &'static OptionDef)> {
    all_options(of_set).find(|(_, row)| row.name == name)
}

/// The options of `set`, or else those of `shopt`.
pub(crate) fn all_options(of_set: bool) -> impl Iterator<Item = (ShellOption, &'static OptionDef)> {
    let rows = SHELL_OPTIONS.iter().enumerate().map(|(at, row)| (ShellOption(at), row));
    rows.filter(move |(switch, _)| (switch.0 < SET_COUNT) == of_set)
}
