//! `$((...))`: bash's 64-bit integer arithmetic over already expanded text.

/// Reads and writes variables. Errors are bash's messages.
pub(crate) trait Variables {
    fn get(&mut self, name: &str, index: Option<&str>) -> Result<String, String>;
    fn set(&mut self, name: &str, index: Option<&str>, value: i64) -> Result<(), String>;
}

/// The phrase in each of bash's arithmetic errors that introduces the position.
pub(crate) const ERROR_TOKEN: &str = "error token is";

/// Prefixes the command's name to an error, if the error is in the expression itself.
pub(crate) fn with_command_prefix(command: &str, error: String) -> String {
    if error.contains(ERROR_TOKEN) { format!("{command}: {error}") } else { error }
}

const BINARY_OPERATORS: [(&str, u8); 19] = [
    ("||", 1),
    ("&&", 2),
    ("==", 6),
    ("!=", 6),
    ("<=", 7),
    (">=", 7),
    ("<<", 8),
    (">>", 8),
    ("**", 11),
    ("|", 3),
    ("^", 4),
    ("&", 5),
    ("<", 7),
    (">", 7),
    ("+", 9),
    ("-", 9),
    ("*", 10),
    ("/", 10),
    ("%", 10),
];

const ASSIGN_OPERATORS: [&str; 11] =
    ["<<=", ">>=", "+=", "-=", "*=", "/=", "%=", "&=", "^=", "|=", "="];

/// Maximum nesting depth, including variables that refer to other variables.
const DEPTH_MAX: u32 = posix::limits::ARITHMETIC_NESTING.max as u32;

/// Evaluates; the error is bash's text.
pub(crate) fn evaluate(text: &str, variables: &mut dyn Variables) -> Result<i64, String> {
    evaluate_at_depth(text, variables, 0)
}

fn evaluate_at_depth(text: &str, variables: &mut dyn Variables, depth: u32) -> Result<i64, String> {
    let mut parser = Evaluator { text, at: 0, depth, operator_at: 0, skipped: 0, variables };
    parser.skip_blanks();
    if parser.rest().is_empty() {
        return Ok(0);
    }
    let value = parser.eval_comma().and_then(|value| match parser.rest() {
        "" => Ok(value),
        _ => Err(parser.unexpected_token_error()),
    });
    value.map_err(|error| match error {
        ArithError::AtToken(why, token) => {
            format!("{}: {why} ({ERROR_TOKEN} \"{token}\")", text.trim_start())
        }
        ArithError::Message(why) => why,
    })
}

/// An error: a reason with the offending token, or a complete message.
enum ArithError {
    AtToken(String, String),
    Message(String),
}

type EvalResult = Result<i64, ArithError>;

struct Evaluator<'a> {
    text: &'a str,
    at: usize,
    depth: u32,
    /// Position of the last operator.
    operator_at: usize,
    /// Above zero while parsing a short-circuited operand of `&&`, `||` or `?`, which assigns
    /// nothing.
    skipped: u32,
    variables: &'a mut dyn Variables,
}

/// An assignment target.
struct Lvalue {
    name: String,
    index: Option<String>,
}

fn is_word_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

impl<'a> Evaluator<'a> {
    fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    fn skip_blanks(&mut self) {
        self.at += self.rest().len() - self.rest().trim_start().len();
    }

    fn eat(&mut self, token: &str) -> bool {
        self.skip_blanks();
        let found = self.rest().starts_with(token);
        if found {
            self.at += token.len();
            self.skip_blanks();
        }
        found
    }

    fn token_error(&self, why: &str, at: usize) -> ArithError {
        ArithError::AtToken(why.into(), self.text[at..].into())
    }

    fn missing_operand_error(&self) -> ArithError {
        // At the end bash points at the operator that lacks its right side.
        let at = if self.rest().is_empty() { self.operator_at } else { self.at };
        self.token_error("syntax error: operand expected", at)
    }

    fn unexpected_token_error(&self) -> ArithError {
        match self.rest().starts_with(|c: char| is_word_char(c) || "()+-*/%<>=!&|^~?:,".contains(c))
        {
            true if self.rest().starts_with('=') => {
                self.token_error("attempted assignment to non-variable", self.at)
            }
            true => self.token_error("syntax error in expression", self.at),
            false => self.token_error("syntax error: invalid arithmetic operator", self.at),
        }
    }

    fn eval_nested(&mut self, read: impl FnOnce(&mut Self) -> EvalResult) -> EvalResult {
        if self.depth > DEPTH_MAX {
            return Err(self.token_error("expression recursion level exceeded", self.at));
        }
        self.depth += 1;
        let value = read(self);
        self.depth -= 1;
        value
    }

    fn eval_comma(&mut self) -> EvalResult {
        let mut value = self.eval_nested(Self::eval_ternary)?;
        while self.rest().starts_with(',') {
            self.operator_at = self.at;
            self.eat(",");
            value = self.eval_nested(Self::eval_ternary)?;
        }
        Ok(value)
    }

    /// Parses an operand, suppressing its assignments unless `counts` is set.
    fn eval_branch(
        &mut self,
        counts: bool,
        read: impl FnOnce(&mut Self) -> EvalResult,
    ) -> EvalResult {
        self.skipped += u32::from(!counts);
        let value = read(self);
        self.skipped -= u32::from(!counts);
        value
    }

    fn eval_ternary(&mut self) -> EvalResult {
        let condition = self.eval_binary(1)?;
        if !self.rest().starts_with('?') {
            return Ok(condition);
        }
        self.eat("?");
        let yes =
            self.eval_branch(condition != 0, |parser| parser.eval_nested(Self::eval_comma))?;
        if !self.rest().starts_with(':') {
            let why = "`:' expected for conditional expression";
            let at = if self.rest().is_empty() { last_word_start(self.text) } else { self.at };
            return Err(self.token_error(why, at));
        }
        let colon = self.at;
        self.eat(":");
        if self.rest().is_empty() {
            return Err(self.token_error("expression expected", colon));
        }
        let no =
            self.eval_branch(condition == 0, |parser| parser.eval_nested(Self::eval_ternary))?;
        Ok(if condition != 0 { yes } else { no })
    }

    fn peek_operator(&mut self) -> Option<(&'static str, u8)> {
        self.skip_blanks();
        let found = BINARY_OPERATORS.into_iter().find(|(op, _)| self.rest().starts_with(op));
        // Compound assignments such as `+=` are parsed with their variable.
        found.filter(|_| !ASSIGN_OPERATORS[..10].iter().any(|op| self.rest().starts_with(op)))
    }

    /// Precedence climbing.
    fn eval_binary(&mut self, precedence_min: u8) -> EvalResult {
        let mut left = self.eval_unary()?;
        while let Some((op, level)) = self.peek_operator() {
            if level < precedence_min {
                break;
            }
            self.operator_at = self.at;
            self.at += op.len();
            self.skip_blanks();
            let from = self.at;
            let counts = match op {
                "&&" => left != 0,
                "||" => left == 0,
                _ => true,
            };
            let next = if op == "**" { level } else { level + 1 };
            let right = self.eval_branch(counts, |parser| {
                parser.eval_nested(|parser| parser.eval_binary(next))
            })?;
            left = self.apply_operator(op, left, right, from)?;
        }
        Ok(left)
    }

    /// `from` is where the right side begins.
    fn apply_operator(&self, op: &str, left: i64, right: i64, from: usize) -> EvalResult {
        let bool_to_int = i64::from;
        let live = self.skipped == 0;
        Ok(match op {
            "+" => left.wrapping_add(right),
            "-" => left.wrapping_sub(right),
            "*" => left.wrapping_mul(right),
            "/" | "%" if right == 0 && live => return Err(self.token_error("division by 0", from)),
            "/" => left.checked_div(right).unwrap_or(if right == 0 { 0 } else { left }),
            "%" => left.checked_rem(right).unwrap_or(0),
            "**" if right < 0 && live => return Err(self.token_error("exponent less than 0", from)),
            "**" => power(left, right),
            "<<" => left.wrapping_shl(right as u32),
            ">>" => left.wrapping_shr(right as u32),
            "&" => left & right,
            "|" => left | right,
            "^" => left ^ right,
            "&&" => bool_to_int(left != 0 && right != 0),
            "||" => bool_to_int(left != 0 || right != 0),
            "==" => bool_to_int(left == right),
            "!=" => bool_to_int(left != right),
            "<" => bool_to_int(left < right),
            ">" => bool_to_int(left > right),
            "<=" => bool_to_int(left <= right),
            _ => bool_to_int(left >= right),
        })
    }

    fn eval_unary(&mut self) -> EvalResult {
        self.skip_blanks();
        for (sign, by) in [("++", 1), ("--", -1)] {
            let named = self.rest().strip_prefix(sign).map(str::trim_start);
            if named.is_some_and(|n| n.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_')) {
                self.eat(sign);
                let place = self.parse_lvalue()?;
                let value = self.load_variable(&place)?.wrapping_add(by);
                self.store_variable(&place, value)?;
                return Ok(value);
            }
        }
        for sign in ["-", "+", "!", "~"] {
            if self.rest().starts_with(sign) {
                self.operator_at = self.at;
                self.eat(sign);
                let value = self.eval_nested(Self::eval_unary)?;
                return Ok(match sign {
                    "-" => value.wrapping_neg(),
                    "!" => i64::from(value == 0),
                    "~" => !value,
                    _ => value,
                });
            }
        }
        if self.rest().starts_with('(') {
            self.operator_at = self.at;
            self.eat("(");
            let value = self.eval_nested(Self::eval_comma)?;
            if self.eat(")") {
                return Ok(value);
            }
            let at = if self.rest().is_empty() { last_word_start(self.text) } else { self.at };
            return Err(self.token_error("missing `)'", at));
        }
        let rest = self.rest();
        match rest.chars().next() {
            Some(c) if c.is_ascii_digit() => {
                let end =
                    rest.find(|c| !(is_word_char(c) || c == '#' || c == '@')).unwrap_or(rest.len());
                self.at += end;
                self.skip_blanks();
                parse_number(&rest[..end])
                    .map_err(|why| ArithError::AtToken(why.into(), rest[..end].into()))
            }
            Some(c) if is_word_char(c) => {
                let place = self.parse_lvalue()?;
                self.eval_variable(&place)
            }
            _ => Err(self.missing_operand_error()),
        }
    }

    /// Parses a variable name and its optional subscript.
    fn parse_lvalue(&mut self) -> Result<Lvalue, ArithError> {
        let rest = self.rest();
        let end = rest.find(|c| !is_word_char(c)).unwrap_or(rest.len());
        let mut place = Lvalue { name: rest[..end].into(), index: None };
        self.at += end;
        if rest[end..].starts_with('[') {
            let mut depth = 0;
            let mut close = None;
            for (at, c) in rest[end..].char_indices() {
                depth += i32::from(c == '[') - i32::from(c == ']');
                if depth == 0 {
                    close = Some(at);
                    break;
                }
            }
            let Some(close) = close else {
                return Err(self.token_error("bad array subscript", self.at));
            };
            place.index = Some(rest[end + 1..end + close].into());
            self.at += close + 1;
        }
        self.skip_blanks();
        Ok(place)
    }

    fn store_variable(&mut self, place: &Lvalue, value: i64) -> Result<(), ArithError> {
        if self.skipped > 0 {
            return Ok(());
        }
        self.variables.set(&place.name, place.index.as_deref(), value).map_err(ArithError::Message)
    }

    /// The value of a variable, whose text is an expression itself.
    fn load_variable(&mut self, place: &Lvalue) -> EvalResult {
        if self.skipped > 0 {
            return Ok(0);
        }
        let text =
            self.variables.get(&place.name, place.index.as_deref()).map_err(ArithError::Message)?;
        if let Ok(value) = parse_number(text.trim()) {
            return Ok(value);
        }
        if self.depth > DEPTH_MAX {
            let why = "expression recursion level exceeded";
            return Err(ArithError::Message(format!("{text}: {why} ({ERROR_TOKEN} \"{text}\")")));
        }
        evaluate_at_depth(&text, self.variables, self.depth + 10).map_err(ArithError::Message)
    }

    fn eval_variable(&mut self, place: &Lvalue) -> EvalResult {
        let is_equal = self.rest().starts_with("==");
        let assign =
            ASSIGN_OPERATORS.into_iter().find(|op| !is_equal && self.rest().starts_with(op));
        if let Some(op) = assign {
            self.operator_at = self.at;
            self.eat(op);
            let from = self.at;
            let right = self.eval_nested(Self::eval_ternary)?;
            let value = match op {
                "=" => right,
                _ => {
                    let old = self.load_variable(place)?;
                    self.apply_operator(&op[..op.len() - 1], old, right, from)?
                }
            };
            self.store_variable(place, value)?;
            return Ok(value);
        }
        let old = self.load_variable(place)?;
        for (sign, by) in [("++", 1), ("--", -1)] {
            if self.rest().starts_with(sign) {
                self.eat(sign);
                self.store_variable(place, old.wrapping_add(by))?;
                break;
            }
        }
        Ok(old)
    }
}

fn last_word_start(text: &str) -> usize {
    text.trim_end().rfind(' ').map_or(0, |at| at + 1)
}

fn power(mut base: i64, mut exponent: i64) -> i64 {
    let mut value = 1i64;
    while exponent > 0 {
        if exponent & 1 == 1 {
            value = value.wrapping_mul(base);
        }
        base = base.wrapping_mul(base);
        exponent >>= 1;
    }
    value
}

/// `10`, `0x1f`, `017` and `2#101`.
fn parse_number(text: &str) -> Result<i64, &'static str> {
    let (digits, radix) = match text.split_once('#') {
        Some((radix, digits)) => {
            let radix = radix.parse().ok().filter(|radix| (2..=64).contains(radix));
            (digits, radix.ok_or("invalid arithmetic base")?)
        }
        None => match text.strip_prefix("0x").or(text.strip_prefix("0X")) {
            Some(hex) => (hex, 16),
            None if text.len() > 1 && text.starts_with('0') => (&text[1..], 8),
            None if text.is_empty() => return Err("syntax error: operand expected"),
            None => (text, 10),
        },
    };
    let digit = |c: char| {
        let digit = match c {
            '0'..='9' => u32::from(c) - 48,
            'a'..='z' => u32::from(c) - 87,
            'A'..='Z' if radix <= 36 => u32::from(c) - 55,
            'A'..='Z' => u32::from(c) - 29,
            '@' => 62,
            '_' => 63,
            _ => return None,
        };
        (digit < radix).then_some(i64::from(digit))
    };
    digits.chars().try_fold(0i64, |value, c| {
        let digit = digit(c).ok_or("value too great for base")?;
        Ok(value.wrapping_mul(i64::from(radix)).wrapping_add(digit))
    })
}
