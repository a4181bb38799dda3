//! `:set`.

use super::{Outcome, Vim, unsupported_error};
use crate::syntax::Syntax;

/// Options that vim has and the lab does not.
const UNSUPPORTED: &str = "background bg backspace bs backup bk binary bin clipboard cb colorcolumn cc \
    compatible cp cursorcolumn cuc cursorline cul encoding enc fileformat ff filetype ft foldmethod \
    fdm history hi laststatus ls linebreak lbr listchars lcs mouse ruler ru shiftround sr showcmd sc \
    showmatch sm showmode smd smartindent si smarttab sta spell swapfile swf syntax syn textwidth tw \
    visualbell vb wildmenu wmnu wrap wrapscan ws all";

/// Settings that change nothing, because the editor always works that way.
const FIXED: &str = "nocompatible nocp ruler ru showcmd sc showmode smd wrap wrapscan ws nobackup \
    noswapfile backspace=indent,eol,start backspace=2 bs=2 encoding=utf-8 background=dark bg=dark \
    ff=unix fileformat=unix";

/// The options that are not part of the window.
pub(super) struct Options {
    autoindent: bool,
    expandtab: bool,
    pub(super) paste: bool,
    pub(super) ignorecase: bool,
    pub(super) smartcase: bool,
    pub(super) hlsearch: bool,
    pub(super) incsearch: bool,
    shiftwidth: usize,
    softtabstop: usize,
}

impl Default for Options {
    fn default() -> Options {
        Options {
            autoindent: false,
            expandtab: false,
            paste: false,
            ignorecase: false,
            smartcase: false,
            hlsearch: true,
            incsearch: true,
            shiftwidth: 8,
            softtabstop: 0,
        }
    }
}

enum Value<'a> {
    Flag(&'a mut bool),
    Number(&'a mut usize),
}

impl Vim {
    pub(super) fn should_auto_indent(&self) -> bool {
        self.options.autoindent && !self.options.paste
    }

    pub(super) fn should_expand_tabs(&self) -> bool {
        self.options.expandtab && !self.options.paste
    }

    pub(super) fn softtabstop(&self) -> Option<usize> {
        Some(self.options.softtabstop).filter(|step| *step > 0 && !self.options.paste)
    }

    pub(super) fn shiftwidth(&self) -> usize {
        if self.options.shiftwidth == 0 { self.window.tabstop } else { self.options.shiftwidth }
    }

    /// The defaults of `defaults.vim` and, for YAML, of its file type plugin.
    pub(super) fn set_defaults(&mut self) {
        self.window.scrolloff = 5;
        if Syntax::detect(&self.file.name, "") == Syntax::Yaml {
            let options = &mut self.options;
            (options.autoindent, options.expandtab) = (true, true);
            (options.shiftwidth, options.softtabstop) = (2, 2);
        }
    }

    /// An option's full name and its value.
    fn find_option(&mut self, name: &str) -> Option<(&'static str, Value<'_>)> {
        use Value::{Flag, Number};
        let options = &mut self.options;
        let window = &mut self.window;
        let all = [
            ("autoindent", "ai", Flag(&mut options.autoindent)),
            ("expandtab", "et", Flag(&mut options.expandtab)),
            ("hlsearch", "hls", Flag(&mut options.hlsearch)),
            ("ignorecase", "ic", Flag(&mut options.ignorecase)),
            ("incsearch", "is", Flag(&mut options.incsearch)),
            ("list", "list", Flag(&mut window.list)),
            ("number", "nu", Flag(&mut window.number)),
            ("paste", "paste", Flag(&mut options.paste)),
            ("readonly", "ro", Flag(&mut self.file.is_read_only)),
            ("relativenumber", "rnu", Flag(&mut window.relative_number)),
            ("scrolloff", "so", Number(&mut window.scrolloff)),
            ("shiftwidth", "sw", Number(&mut options.shiftwidth)),
            ("smartcase", "scs", Flag(&mut options.smartcase)),
            ("softtabstop", "sts", Number(&mut options.softtabstop)),
            ("tabstop", "ts", Number(&mut window.tabstop)),
        ];
        let found = all.into_iter().find(|(long, short, _)| name == *long || name == *short);
        found.map(|(long, _, value)| (long, value))
    }

    /// Applies one argument of `:set`, such as `nonu`, `ts=2` or `et?`.
    pub(super) fn set_option(&mut self, item: &str) -> Outcome {
        if FIXED.split_whitespace().any(|fixed| fixed == item) {
            return Ok(());
        }
        let (word, suffix) = item.split_at(item.bytes().take_while(u8::is_ascii_lowercase).count());
        let prefix =
            ["no", "inv"].into_iter().find(|prefix| word.starts_with(prefix)).unwrap_or("");
        let name = &word[prefix.len()..];
        let Some((long, value)) = self.find_option(name) else {
            return Err(if UNSUPPORTED.split_whitespace().any(|missing| missing == name) {
                unsupported_error(format!(":set {item}"))
            } else {
                format!("E518: Unknown option: {item}").into()
            });
        };
        let mut shown = None;
        match (value, prefix, suffix) {
            (Value::Flag(flag), _, "?") => {
                shown = Some(format!("{}{long}", if *flag { "  " } else { "no" }))
            }
            (Value::Flag(flag), "inv", "") | (Value::Flag(flag), _, "!") => *flag ^= true,
            (Value::Flag(flag), _, "") => *flag = prefix.is_empty(),
            (Value::Number(number), "", "" | "?") => shown = Some(format!("  {long}={number}")),
            (Value::Number(number), "", _) if suffix.starts_with(['=', ':']) => {
                *number = match suffix[1..].parse() {
                    Ok(0) if long == "tabstop" => {
                        return Err(format!("E487: Argument must be positive: {item}").into());
                    }
                    Ok(new @ 0..=999) => new,
                    Ok(_) => return Err(format!("E474: Invalid argument: {item}").into()),
                    Err(_) => return Err(format!("E521: Number required after =: {item}").into()),
                };
            }
            _ => return Err(format!("E474: Invalid argument: {item}").into()),
        }
        self.search.is_highlighted |= long == "hlsearch";
        if let Some(shown) = shown {
            self.show_message(shown);
        }
        Ok(())
    }
}
