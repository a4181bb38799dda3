//! A recursive descent parser for checks. Any input yields a check or an error with a column.

use host_query::Value;
use regex_lite::Regex;

use crate::Error;
use crate::clients::Condition;
use crate::eval::{Check, Op};
use crate::terms::{Call, Function, Pattern, Term};

/// Deepest nesting of parentheses and `!`.
const DEPTH_MAX: u32 = 32;
/// Longest check, in characters.
const LENGTH_MAX: usize = 4096;

/// Reads one check.
pub(crate) fn parse(text: &str) -> Result<Check, Error> {
    parse_with(text, |source| Regex::new(source).map_err(|error| error.to_string()))
}

/// The caller supplies this, so that `lab.wasm` does not link the regex compiler.
type CompileRegex = fn(&str) -> Result<Regex, String>;

pub(crate) fn parse_with(text: &str, compile_regex: CompileRegex) -> Result<Check, Error> {
    let chars: Vec<char> = text.chars().take(LENGTH_MAX + 1).collect();
    let mut parser = Parser { chars, at: 0, depth: 0, compile_regex };
    if parser.chars.len() > LENGTH_MAX {
        return Err(Error { column: LENGTH_MAX, text: "the check is too long".into() });
    }
    let check = parser.parse_or()?;
    parser.skip_spaces();
    if parser.at < parser.chars.len() {
        return parser.fail("unexpected text; join checks with && or ||");
    }
    Ok(check)
}

struct Parser {
    chars: Vec<char>,
    at: usize,
    depth: u32,
    compile_regex: CompileRegex,
}

impl Parser {
    fn parse_or(&mut self) -> Result<Check, Error> {
        let mut checks = vec![self.parse_and()?];
        while self.eat("||") {
            checks.push(self.parse_and()?);
        }
        Ok(if checks.len() == 1 { checks.remove(0) } else { Check::Any(checks) })
    }

    fn parse_and(&mut self) -> Result<Check, Error> {
        let mut checks = vec![self.parse_not()?];
        while self.eat("&&") {
            checks.push(self.parse_not()?);
        }
        Ok(if checks.len() == 1 { checks.remove(0) } else { Check::All(checks) })
    }

    fn parse_not(&mut self) -> Result<Check, Error> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return self.fail("the check is nested too deeply");
        }
        self.skip_spaces();
        let check = if self.eat("!") {
            Check::Not(Box::new(self.parse_not()?))
        } else if self.eat("(") {
            let inner = self.parse_or()?;
            self.expect(")")?;
            inner
        } else {
            self.parse_comparison()?
        };
        self.depth -= 1;
        Ok(check)
    }

    fn parse_comparison(&mut self) -> Result<Check, Error> {
        let left = self.parse_sum()?;
        for (sign, op) in [
            ("==", Op::Equal),
            ("!=", Op::NotEqual),
            ("<=", Op::AtMost),
            (">=", Op::AtLeast),
            ("<", Op::Less),
            (">", Op::Greater),
            ("contains", Op::Contains),
            ("matches", Op::Matches),
        ] {
            if !self.eat(sign) {
                continue;
            }
            self.skip_spaces();
            let start = self.at;
            let right = self.parse_sum()?;
            if matches!(right, Term::Pattern(_)) != (op == Op::Matches) {
                self.at = start;
                return self.fail("matches needs a /pattern/, and no other operator takes one");
            }
            return Ok(Check::Compare(left, op, right));
        }
        match left {
            Term::Pattern(_) => self.fail("a /pattern/ on its own is not a check"),
            Term::Call(call) if call.function == Function::Given => {
                self.fail("given() must be the left side of a comparison")
            }
            left => Ok(Check::Truthy(left)),
        }
    }

    fn parse_sum(&mut self) -> Result<Term, Error> {
        let term = self.parse_term()?;
        let factor = self.parse_operand("*")?;
        let offset = match self.parse_operand("-")? {
            Some(number) => Some(-number),
            None => self.parse_operand("+")?,
        };
        if factor.is_none() && offset.is_none() {
            return Ok(term);
        }
        let term = Box::new(term);
        Ok(Term::Linear { term, factor: factor.unwrap_or(1), offset: offset.unwrap_or(0) })
    }

    /// The number after `sign`, if that comes next.
    fn parse_operand(&mut self, sign: &str) -> Result<Option<i64>, Error> {
        if !self.eat(sign) {
            return Ok(None);
        }
        self.skip_spaces();
        self.parse_number().map(Some)
    }

    fn parse_term(&mut self) -> Result<Term, Error> {
        self.skip_spaces();
        match self.chars.get(self.at) {
            None => self.fail("a term is missing"),
            Some('"') => Ok(Term::Value(Value::Text(self.parse_quoted()?))),
            Some('/') => Ok(Term::Pattern(self.parse_pattern()?)),
            Some('-') => {
                self.at += 1;
                Ok(Term::Value(Value::Number(-self.parse_number()?)))
            }
            Some(c) if c.is_ascii_digit() => Ok(Term::Value(Value::Number(self.parse_number()?))),
            Some(c) if c.is_ascii_alphabetic() => self.parse_named_term(),
            Some(_) => self.fail("expected a term"),
        }
    }

    fn parse_named_term(&mut self) -> Result<Term, Error> {
        let start = self.at;
        let name = self.parse_word();
        match name.as_str() {
            "true" => return Ok(Term::Value(Value::Flag(true))),
            "false" => return Ok(Term::Value(Value::Flag(false))),
            _ => {}
        }
        let Some(function) = Function::from_name(&name) else {
            self.at = start;
            return self.fail(&format!("there is no function {name}; put strings in \"quotes\""));
        };
        let mut call = Call {
            function,
            args: Vec::new(),
            pattern: None,
            output_pattern: None,
            field: "",
            machine: String::new(),
        };
        if function != Function::Auth {
            self.parse_arguments(&mut call)?;
        }
        // `scp` syntax: `controller-0:/etc/hosts`.
        if let Some((machine, _)) = call.arg(0).split_once(":/").filter(|_| function.takes_path()) {
            call.machine = machine.to_string();
        }
        if self.chars.get(self.at) == Some(&'.') {
            self.at += 1;
            let start = self.at;
            let field = self.parse_word();
            match function.fields().iter().find(|known| **known == field) {
                Some(known) => call.field = known,
                None => {
                    self.at = start;
                    return self.fail(&format!("{name} has no .{field}"));
                }
            }
        } else if matches!(
            function,
            Function::Auth | Function::Tls | Function::Unit | Function::Encryption
        ) {
            return self
                .fail(&format!("{name} needs the field .{}", function.fields().join(" or .")));
        }
        Ok(Term::Call(call))
    }

    fn parse_arguments(&mut self, call: &mut Call) -> Result<(), Error> {
        self.expect("(")?;
        let start = self.at;
        if call.function.takes_pattern() {
            self.skip_spaces();
            call.pattern = Some(self.parse_pattern()?);
            if call.function == Function::Quote {
                self.expect(",")?;
                self.skip_spaces();
                call.output_pattern = Some(Box::new(self.parse_pattern()?));
                return self.expect(")");
            }
            if call.function.arity() == 1 {
                self.expect(",")?;
                call.args.push(self.parse_argument()?);
                return self.expect(")");
            }
            let more = self.eat(",");
            if more && call.function.takes_machine() {
                call.machine = self.parse_argument()?;
                if call.machine.is_empty() {
                    return self.fail("expected the name of a machine");
                }
                return self.expect(")");
            }
            if more {
                call.args.push(self.parse_argument()?.split_whitespace().collect());
            }
            let known = |arg: &String| arg == "rc==0" || arg == "rc!=0";
            if more && (call.function != Function::Ran || !call.args.iter().all(known)) {
                self.at = start;
                return self.fail("only rc==0 or rc!=0 may follow the pattern of ran");
            }
            return self.expect(")");
        }
        if !self.eat(")") {
            loop {
                call.args.push(self.parse_argument()?);
                if self.eat(")") {
                    break;
                }
                self.expect(",")?;
            }
        }
        if call.is_about_clients() && !call.args.is_empty() {
            let Some(bad) = call.args[1..].iter().find(|it| Condition::parse(it).is_none()) else {
                return Ok(());
            };
            self.at = start;
            return self.fail(&format!("{bad} is not a condition, such as key=/a or !prev_kv"));
        }
        let arity = call.function.arity();
        let name = call.function.name();
        // The empty prefix is all keys.
        let prefixes = matches!(call.function, Function::Count | Function::Events);
        if arity == 1 && call.args.is_empty() && prefixes {
            call.args.push(String::new());
        }
        if call.function.takes_machine() && call.args.len() == arity + 1 {
            call.machine = call.args.remove(arity);
        }
        let modes = matches!(call.function, Function::May | Function::MayAll | Function::MayOnly);
        if call.args.len() != arity {
            self.at = start;
            return self.fail(&format!("{name} takes {arity}, not {}", call.args.len()));
        }
        if modes && !matches!(call.arg(1), "read" | "write") {
            self.at = start;
            return self.fail(&format!("{name} takes a role, read or write, and a key"));
        }
        Ok(())
    }

    /// A quoted string, or literal text up to a comma or parenthesis.
    fn parse_argument(&mut self) -> Result<String, Error> {
        self.skip_spaces();
        if self.chars.get(self.at) == Some(&'"') {
            return self.parse_quoted();
        }
        let start = self.at;
        while self.chars.get(self.at).is_some_and(|c| !matches!(c, ',' | ')')) {
            self.at += 1;
        }
        let text: String = self.chars[start..self.at].iter().collect();
        Ok(text.trim().to_string())
    }

    fn parse_quoted(&mut self) -> Result<String, Error> {
        let start = self.at;
        self.at += 1;
        let mut text = String::new();
        while let Some(c) = self.chars.get(self.at) {
            self.at += 1;
            match c {
                '"' => return Ok(text),
                '\\' => {
                    let escaped = self.chars.get(self.at).copied();
                    self.at += 1;
                    match escaped {
                        Some('n') => text.push('\n'),
                        Some(other) => text.push(other),
                        None => break,
                    }
                }
                c => text.push(*c),
            }
        }
        self.at = start;
        self.fail("this quote is never closed")
    }

    /// Between slashes; a slash inside is written `\/`.
    fn parse_pattern(&mut self) -> Result<Pattern, Error> {
        let start = self.at;
        if self.chars.get(self.at) != Some(&'/') {
            return self.fail("expected a /pattern/");
        }
        self.at += 1;
        let mut source = String::new();
        loop {
            match (self.chars.get(self.at), self.chars.get(self.at + 1)) {
                (Some('\\'), Some('/')) => {
                    source.push('/');
                    self.at += 2;
                }
                (Some('\\'), Some(next)) => {
                    source.extend(['\\', *next]);
                    self.at += 2;
                }
                (Some('/'), _) => break,
                (Some(c), _) => {
                    source.push(*c);
                    self.at += 1;
                }
                (None, _) => {
                    self.at = start;
                    return self.fail("this pattern is never closed");
                }
            }
        }
        self.at += 1;
        match (self.compile_regex)(&source) {
            Ok(regex) => Ok(Pattern { source, regex }),
            Err(error) => {
                self.at = start;
                self.fail(&format!("the pattern cannot be read: {error}"))
            }
        }
    }

    fn parse_number(&mut self) -> Result<i64, Error> {
        let start = self.at;
        while self.chars.get(self.at).is_some_and(char::is_ascii_digit) {
            self.at += 1;
        }
        let text: String = self.chars[start..self.at].iter().collect();
        text.parse().or_else(|_| {
            self.at = start;
            self.fail("expected a number")
        })
    }

    fn parse_word(&mut self) -> String {
        let start = self.at;
        while self.chars.get(self.at).is_some_and(char::is_ascii_alphanumeric) {
            self.at += 1;
        }
        self.chars[start..self.at].iter().collect()
    }

    fn skip_spaces(&mut self) {
        while self.chars.get(self.at).is_some_and(|c| c.is_whitespace()) {
            self.at += 1;
        }
    }

    /// Consumes `sign` if it comes next. A keyword must end at a word boundary.
    fn eat(&mut self, sign: &str) -> bool {
        self.skip_spaces();
        let mut end = self.at;
        for c in sign.chars() {
            if self.chars.get(end) != Some(&c) {
                return false;
            }
            end += 1;
        }
        let next = self.chars.get(end);
        let is_word = sign.starts_with(|c: char| c.is_ascii_alphabetic());
        if is_word && next.is_some_and(char::is_ascii_alphanumeric) {
            return false;
        }
        self.at = end;
        true
    }

    fn expect(&mut self, sign: &str) -> Result<(), Error> {
        if self.eat(sign) { Ok(()) } else { self.fail(&format!("expected `{sign}`")) }
    }

    fn fail<T>(&self, text: &str) -> Result<T, Error> {
        Err(Error { column: self.at + 1, text: text.to_string() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_error(text: &str) -> (usize, String) {
        match parse(text) {
            Ok(_) => (0, String::new()),
            Err(error) => (error.column, error.text),
        }
    }

    #[test]
    fn checks_from_the_curriculum_parse() {
        for text in [
            "key(name)==\"Bob\" && ver(name)>=2",
            "count(/fruit/)==2&&key(/veg/kale)!=\"\"",
            "count()==0",
            "leader()!=saved(L0) && term()>saved(T0)",
            "ran(/get \\/ --prefix -keys-/, rc!=0) || out(/unknown shorthand flag: 'k'/)",
            "ran(/get \\/ --prefix/,rc==0)",
            "!auth.enabled",
            "user(alice).roles contains \"ro\"",
            "member(m2).state==\"down\"",
            "file(/root/x).type==\"snapshot\" && file(/root/x).revision>=saved(r)",
            "( key(a) || !(absent(b) && rev()>3) )",
            "modrev(a)==saved(r) + 1",
            "cut(m1, m2) && mayall(r,read,/app/)",
            "key(\"with, comma\") matches /^a+$/",
            "env(ETCDCTL_API)==3",
            "watchers(/orders/1)>0 && events(/orders/)>=2 && told(/DELETE/) && !running(/etcdctl watch/)",
            "file(m1:/etc/hosts).exists && told(/a \\/ b/, m1) && !running(/x/, \"m-2\")",
            "lag(m2)==0 && committed()>saved(c) && member(m2).commit==committed()",
        ] {
            assert_eq!(parse_error(text), (0, String::new()), "{text}");
        }
    }

    #[test]
    fn errors_name_the_column() {
        for (text, at, words) in [
            ("", 1, "missing"),
            ("key(a", 6, "`,`"),
            ("kee(a)", 1, "no function kee"),
            ("key(a)=", 7, "unexpected text"),
            ("key(a)==Bob", 9, "no function Bob"),
            ("key(a,b)", 5, "takes 1, not 2"),
            ("user(a).name", 9, "has no .name"),
            ("rev() > \"a", 9, "never closed"),
            ("out(/[/)", 5, "cannot be read"),
            ("key(a)==/x/", 9, "matches needs a /pattern/"),
            ("key(a) matches \"x\"", 16, "matches needs a /pattern/"),
            ("may(r,do,k)", 5, "read or write"),
            ("ran(/x/, rc==7)", 5, "rc==0 or rc!=0"),
            ("out(/x/, rc==0)", 5, "rc==0 or rc!=0"),
            ("told(/x/, )", 11, "machine"),
            ("watchers()", 10, "takes 1, not 0"),
            ("rev()==99999999999999999999", 8, "number"),
            ("auth", 5, ".enabled"),
            ("unit(a, m1)", 12, ".active or .boots"),
            ("etcd(m1, m2)", 6, "takes 0, not 2"),
            ("grep(/x/)", 9, "`,`"),
            ("rev() * x", 9, "number"),
            ("(rev()", 7, "`)`"),
            ("received()", 10, "takes 1, not 0"),
            ("received(Put, key /a)", 10, "not a condition"),
            ("given()", 8, "left side"),
        ] {
            let (column, error) = parse_error(text);
            assert_eq!(column, at, "{text}: {error}");
            assert!(error.contains(words), "{text}: {error}");
        }
        assert!(parse_error(&"!".repeat(100)).1.contains("nested"));
        assert!(parse_error(&"x".repeat(5000)).1.contains("too long"));
    }

    proptest::proptest! {
        /// Arbitrary text, and text built from the language's tokens.
        #[test]
        fn it_never_panics(
            text in "\\PC{0,60}",
            pieces in proptest::collection::vec(
                proptest::sample::select(vec![
                    "key(", "ran(/", "count", ")", "(", "!", "&&", "||", "==", "contains ", "matches ",
                    "/", "\\", "\"", ".", "roles", "auth", "7", "-", "+", " ", ",", "rc==0", "é", "rev()",
                ]),
                0..20,
            ),
        ) {
            for text in [text, pieces.concat()] {
                if let Err(error) = parse(&text) {
                    assert!((1..=text.chars().count() + 1).contains(&error.column), "{error:?}");
                }
            }
        }
    }
}
