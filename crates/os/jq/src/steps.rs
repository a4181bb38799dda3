//! Instruments programs to count their steps, so that an endless one cannot freeze the page.
//!
//! jaq has no such limit. Before compilation, calls to [`STEP`] are inserted wherever work can
//! multiply: before the body of each definition, after each value that passes a pipe, and after
//! operators that combine all results of one side with all of the other. Tail calls stay tail
//! calls.

use std::collections::BTreeSet;

use jaq_core::load::lex::StrPart;
use jaq_core::load::parse::{BinaryOp, Def, Pattern, Term};
use jaq_core::ops::Math;
use jaq_core::path::Part;

/// The filter that counts and passes its input on. No program can name it.
pub(crate) const STEP: &str = "!step";

/// Takes the place of `*`.
pub(crate) const MULTIPLY: &str = "!multiply";
/// Passes its input on unless its text would be too large.
pub(crate) const CHECK_SIZE: &str = "!size";

/// The right side of an assignment.
const OPERAND: &str = "$!operand";

type Ast<'s> = Term<&'s str>;

/// Puts steps into a program. `natives` are filters without a body that combine their arguments.
pub(crate) struct Instrumenter {
    pub(crate) natives: BTreeSet<&'static str>,
    /// Assignments call `__update`, which the definitions before it cannot.
    pub(crate) creates_parents: bool,
}

impl Instrumenter {
    pub(crate) fn instrument_definition<'s>(&self, def: Def<&'s str>) -> Def<&'s str> {
        Def { body: prepend_step(self.instrument_term(def.body)), ..def }
    }

    fn instrument_boxed<'s>(&self, term: Ast<'s>) -> Box<Ast<'s>> {
        Box::new(self.instrument_term(term))
    }

    fn instrument_all<'s>(&self, terms: Vec<Ast<'s>>) -> Vec<Ast<'s>> {
        terms.into_iter().map(|term| self.instrument_term(term)).collect()
    }

    fn instrument_term<'s>(&self, term: Ast<'s>) -> Ast<'s> {
        match term {
            Term::Recurse => append_step(term),
            Term::Id | Term::Num(_) | Term::Break(_) | Term::Var(_) => term,
            Term::Str(format, parts) => self.instrument_string(format, parts),
            Term::Arr(inner) => Term::Arr(inner.map(|inner| self.instrument_boxed(*inner))),
            Term::Obj(pairs) => {
                let several = pairs.len() > 1;
                let pair = |(k, v): (_, Option<_>)| {
                    (self.instrument_term(k), v.map(|v| self.instrument_term(v)))
                };
                let object = Term::Obj(pairs.into_iter().map(pair).collect());
                if several { append_step(object) } else { object }
            }
            Term::Neg(inner) => Term::Neg(self.instrument_boxed(*inner)),
            Term::BinOp(left, op, right) => self.instrument_operator(*left, op, *right),
            Term::Label(name, inner) => Term::Label(name, self.instrument_boxed(*inner)),
            Term::Fold(name, values, pattern, arguments) => {
                let values = Box::new(append_step(self.instrument_term(*values)));
                Term::Fold(
                    name,
                    values,
                    self.instrument_pattern(pattern),
                    self.instrument_all(arguments),
                )
            }
            Term::TryCatch(inner, caught) => Term::TryCatch(
                self.instrument_boxed(*inner),
                caught.map(|caught| self.instrument_boxed(*caught)),
            ),
            Term::IfThenElse(cases, otherwise) => {
                let case = |(when, then)| (self.instrument_term(when), self.instrument_term(then));
                let cases = cases.into_iter().map(case).collect();
                Term::IfThenElse(
                    cases,
                    otherwise.map(|otherwise| self.instrument_boxed(*otherwise)),
                )
            }
            Term::Def(defs, inner) => {
                let defs = defs.into_iter().map(|def| self.instrument_definition(def)).collect();
                Term::Def(defs, self.instrument_boxed(*inner))
            }
            Term::Call(name, arguments) => {
                let combines = self.natives.contains(name);
                let call = Term::Call(name, self.instrument_all(arguments));
                if combines { append_step(call) } else { call }
            }
            Term::Path(inner, path) => self.instrument_path(*inner, path),
        }
    }

    fn instrument_string<'s>(
        &self,
        format: Option<&'s str>,
        parts: Vec<StrPart<&'s str, Ast<'s>>>,
    ) -> Ast<'s> {
        let fixed = parts.iter().all(|part| !matches!(part, StrPart::Term(_)));
        let part = |part| match part {
            StrPart::Term(term) => {
                let check = Box::new(Term::Call(CHECK_SIZE, Vec::new()));
                StrPart::Term(Term::BinOp(self.instrument_boxed(term), BinaryOp::Pipe(None), check))
            }
            part => part,
        };
        let text = Term::Str(format, parts.into_iter().map(part).collect());
        if fixed { text } else { append_step(text) }
    }

    fn instrument_operator<'s>(
        &self,
        left: Ast<'s>,
        op: BinaryOp<&'s str>,
        right: Ast<'s>,
    ) -> Ast<'s> {
        let left = self.instrument_term(left);
        let right = self.instrument_term(right);
        let join = |left, op, right| Term::BinOp(Box::new(left), op, Box::new(right));
        match op {
            BinaryOp::Pipe(pattern) => {
                let pattern = pattern.map(|pattern| self.instrument_pattern(pattern));
                join(left, BinaryOp::Pipe(pattern), prepend_step(right))
            }
            BinaryOp::Comma | BinaryOp::Alt => join(left, op, right),
            BinaryOp::Math(Math::Mul) => append_step(Term::Call(MULTIPLY, vec![left, right])),
            BinaryOp::Math(_) | BinaryOp::Cmp(_) | BinaryOp::Or | BinaryOp::And => {
                append_step(join(left, op, right))
            }
            BinaryOp::Update => self.update(left, right),
            BinaryOp::Assign | BinaryOp::UpdateMath(_) | BinaryOp::UpdateAlt => {
                let operand = Term::Var(OPERAND);
                // Each result counts, because each can be a new large value.
                let result = match op {
                    BinaryOp::UpdateMath(math) => {
                        self.instrument_operator(Term::Id, BinaryOp::Math(math), operand)
                    }
                    BinaryOp::UpdateAlt => join(Term::Id, BinaryOp::Alt, operand),
                    _ => operand,
                };
                join(right, BinaryOp::Pipe(Some(Pattern::Var(OPERAND))), self.update(left, result))
            }
        }
    }

    /// `paths |= result`, with a step for each path.
    fn update<'s>(&self, paths: Ast<'s>, result: Ast<'s>) -> Ast<'s> {
        let paths = append_step(paths);
        if self.creates_parents {
            Term::Call("__update", vec![paths, result])
        } else {
            Term::BinOp(Box::new(paths), BinaryOp::Update, Box::new(result))
        }
    }

    fn instrument_pattern<'s>(&self, pattern: Pattern<&'s str>) -> Pattern<&'s str> {
        match pattern {
            Pattern::Var(_) => pattern,
            Pattern::Arr(items) => {
                Pattern::Arr(items.into_iter().map(|item| self.instrument_pattern(item)).collect())
            }
            Pattern::Obj(pairs) => {
                let pair =
                    |(key, value)| (self.instrument_term(key), self.instrument_pattern(value));
                Pattern::Obj(pairs.into_iter().map(pair).collect())
            }
        }
    }

    fn instrument_path<'s>(
        &self,
        inner: Ast<'s>,
        mut path: jaq_core::path::Path<Ast<'s>>,
    ) -> Ast<'s> {
        let fixed = |term: &Ast| matches!(term, Term::Num(_) | Term::Var(_) | Term::Str(..));
        let mut all_fixed = true;
        let mut visit = |term: &mut Ast<'s>| {
            all_fixed &= fixed(term);
            *term = self.instrument_term(std::mem::take(term));
        };
        for (part, _) in &mut path.0 {
            match part {
                Part::Index(index) => visit(index),
                Part::Range(from, to) => from.iter_mut().chain(to).for_each(&mut visit),
            }
        }
        let path = Term::Path(Box::new(self.instrument_term(inner)), path);
        if all_fixed { path } else { append_step(path) }
    }
}

fn step_call<'s>() -> Box<Ast<'s>> {
    Box::new(Term::Call(STEP, Vec::new()))
}

fn prepend_step(term: Ast<'_>) -> Ast<'_> {
    Term::BinOp(step_call(), BinaryOp::Pipe(None), Box::new(term))
}

fn append_step(term: Ast<'_>) -> Ast<'_> {
    Term::BinOp(Box::new(term), BinaryOp::Pipe(None), step_call())
}
