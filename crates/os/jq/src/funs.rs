//! Native filters that jaq lacks, and replacements for those that access the host or are unbounded.

use std::cell::{Cell, RefCell};
use std::cmp::Ordering;
use std::collections::VecDeque;

use jaq_core::box_iter::{BoxIter, box_once};
use jaq_core::data::HasLut;
use jaq_core::native::{Fun, bome, run, v};
use jaq_core::{Ctx, Cv, DataT, Error, Exn, Lut, Native, RunPtr, ValX};
use jaq_json::{Num, Rc, Val};

use crate::steps::{CHECK_SIZE, MULTIPLY, STEP};
use crate::{OUT_BYTES_MAX, STEPS_MAX, VALUE_BYTES_MAX, read};

/// The data available to a running program.
pub(crate) struct Jq;

impl DataT for Jq {
    type V<'a> = Val;
    type Data<'a> = Data<'a>;
}

#[derive(Clone, Copy)]
pub(crate) struct Data<'a> {
    pub(crate) lut: &'a Lut<Jq>,
    pub(crate) run: &'a RunState,
}

impl<'a> HasLut<'a, Jq> for Data<'a> {
    fn lut(&self) -> &'a Lut<Jq> {
        self.lut
    }
}

/// The limit that a program exceeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LimitExceeded {
    Steps,
    Depth,
    Size,
}

/// One run of a program.
pub(crate) struct RunState {
    steps: Cell<u32>,
    stack: usize,
    pub(crate) exceeded_limit: Cell<Option<LimitExceeded>>,
    pub(crate) err: RefCell<String>,
    pub(crate) now_s: f64,
    pub(crate) env: Val,
    /// `$ENV`, `$ARGS` and the named arguments.
    pub(crate) vars: Vec<Val>,
    /// The remaining values for `input`.
    pub(crate) inputs: RefCell<VecDeque<Result<Val, String>>>,
}

/// The stack budget of a program. A native thread has 2 MB of stack, the WebAssembly module 1 MB.
const STACK_BYTES_MAX: usize = if cfg!(target_arch = "wasm32") { 512 << 10 } else { 1200 << 10 };

impl RunState {
    pub(crate) fn new(now_us: u64, env: Val) -> RunState {
        RunState {
            steps: Cell::new(0),
            stack: stack_pointer(),
            exceeded_limit: Cell::new(None),
            err: RefCell::default(),
            now_s: now_us as f64 / 1e6,
            env,
            vars: Vec::new(),
            inputs: RefCell::default(),
        }
    }

    /// Counts a step with this value. The exception is one that no program can catch.
    fn count_step<'a>(&self, value: &Val) -> Result<(), Exn<'a, Val>> {
        self.steps.set(self.steps.get().saturating_add(1).saturating_add(step_cost(value)));
        let spent = if own_bytes(value) > VALUE_BYTES_MAX {
            LimitExceeded::Size
        } else if self.steps.get() >= STEPS_MAX {
            LimitExceeded::Steps
        } else if self.stack.abs_diff(stack_pointer()) > STACK_BYTES_MAX {
            LimitExceeded::Depth
        } else {
            return Ok(());
        };
        Err(self.exceed(spent))
    }

    fn exceed<'a>(&self, limit: LimitExceeded) -> Exn<'a, Val> {
        self.exceeded_limit.set(Some(limit));
        Exn::halt(5)
    }

    /// Lets a value pass if it can be turned into text.
    fn check_size<'a>(&self, value: Val) -> ValX<'a, Val> {
        if is_too_large(&value) { Err(self.exceed(LimitExceeded::Size)) } else { Ok(value) }
    }

    /// Appends to standard error, up to the output limit.
    pub(crate) fn write_stderr(&self, text: &str) {
        let mut err = self.err.borrow_mut();
        if err.len() + text.len() <= OUT_BYTES_MAX {
            err.push_str(text);
        }
    }
}

/// Extra steps charged for a value's size, since a filter may copy all of it.
fn step_cost(value: &Val) -> u32 {
    let size = match value {
        Val::Arr(items) => items.len() >> 5,
        Val::Obj(pairs) => pairs.len() >> 4,
        Val::TStr(text) | Val::BStr(text) => text.len() >> 8,
        // Products take more than linear time.
        Val::Num(Num::BigInt(number)) => (number.bits() >> 2) as usize,
        _ => 0,
    };
    u32::try_from(size).unwrap_or(u32::MAX)
}

/// A lower bound for the length of a value's text, without that of its elements.
fn own_bytes(value: &Val) -> usize {
    match value {
        Val::Arr(items) => 2 * items.len(),
        Val::Obj(pairs) => 4 * pairs.len(),
        Val::TStr(text) | Val::BStr(text) => text.len(),
        _ => 0,
    }
}

/// Whether a value's text would exceed the limit. Values share their elements, so a few steps can
/// make one of any size.
pub(crate) fn is_too_large(value: &Val) -> bool {
    let mut bytes = 0;
    let mut left = vec![value];
    while let Some(value) = left.pop().filter(|_| bytes <= VALUE_BYTES_MAX) {
        bytes += own_bytes(value);
        match value {
            Val::Arr(items) => left.extend(items.iter()),
            Val::Obj(pairs) => left.extend(pairs.iter().flat_map(|(key, value)| [key, value])),
            _ => {}
        }
    }
    bytes > VALUE_BYTES_MAX
}

/// `*`, which repeats a string only after checking the result's size.
fn multiply(mut cv: Cv<'_, Jq>) -> BoxIter<'_, ValX<'_, Val>> {
    let right = cv.0.pop_var();
    let left = cv.0.pop_var();
    let is_huge = |text: &Val, count: &Val| {
        let repeats_max = VALUE_BYTES_MAX / own_bytes(text).max(1);
        matches!((text, count), (Val::TStr(_) | Val::BStr(_), Val::Num(_)))
            && *count > Val::from(repeats_max)
    };
    if is_huge(&left, &right) || is_huge(&right, &left) {
        return box_once(Err(cv.0.data().run.exceed(LimitExceeded::Size)));
    }
    bome(left * right)
}

/// The approximate stack pointer. Used only to stop unbounded recursion.
#[inline(never)]
fn stack_pointer() -> usize {
    let here = 0u8;
    std::ptr::from_ref(std::hint::black_box(&here)).addr()
}

/// jaq's filters that are replaced because they use the host's clock, environment, time zone or
/// log, or are unbounded.
const REPLACED: [&str; 11] = [
    "tojson",
    "input",
    "inputs",
    "now",
    "env",
    "localtime",
    "strflocaltime",
    "debug_empty",
    "stderr_empty",
    "range",
    "fromjson",
];

/// All native filters.
pub(crate) fn native_filters() -> impl Iterator<Item = Fun<Jq>> {
    let theirs = jaq_core::funs().chain(jaq_std::funs()).chain(jaq_json::funs());
    let ours: [(&'static str, usize, RunPtr<Jq>); 12] = [
        (MULTIPLY, 2, multiply),
        (CHECK_SIZE, 0, |cv| box_once(cv.0.data().run.check_size(cv.1))),
        ("tojson", 0, |cv| {
            box_once(cv.0.data().run.check_size(cv.1).map(|value| Val::utf8_str(value.to_string())))
        }),
        ("input", 0, |cv| {
            let next = cv.0.data().run.inputs.borrow_mut().pop_front();
            bome(next.unwrap_or(Err("No more inputs".into())).map_err(Error::str))
        }),
        ("now", 0, |cv| bome(Ok(Val::from(cv.0.data().run.now_s)))),
        ("env", 0, |cv| bome(Ok(cv.0.data().run.env.clone()))),
        ("debug_empty", 0, |cv| {
            if is_too_large(&cv.1) {
                return box_once(cv.0.data().run.check_size(cv.1));
            }
            cv.0.data().run.write_stderr(&format!("[\"DEBUG:\",{}]\n", cv.1));
            Box::new(std::iter::empty())
        }),
        ("stderr_empty", 0, |cv| {
            if is_too_large(&cv.1) {
                return box_once(cv.0.data().run.check_size(cv.1));
            }
            cv.0.data().run.write_stderr(&cv.1.to_string());
            Box::new(std::iter::empty())
        }),
        ("range", 3, range),
        ("__with_parents", 1, with_parents),
        ("__without", 1, remove_key),
        ("fromjson", 0, |cv| match &cv.1 {
            Val::TStr(text) => bome(read::parse_value(text).map_err(Error::str)),
            _ => bome(Err(Error::typ(cv.1, "string"))),
        }),
    ];
    let step =
        Native::new(|cv: Cv<'_, Jq>| box_once(cv.0.data().run.count_step(&cv.1).map(|()| cv.1)))
            .with_paths(|cv| box_once(cv.0.data().run.count_step(&cv.1.0).map(|()| cv.1)))
            .with_update(|cv, update| match cv.0.data().run.count_step(&cv.1) {
                Ok(()) => update(cv.1),
                Err(spent) => box_once(Err(spent)),
            });
    let ours = ours.into_iter().map(|(name, arity, pointer)| run::<Jq>((name, v(arity), pointer)));
    theirs.filter(|(name, ..)| !REPLACED.contains(name)).chain(ours).chain([(STEP, v(0), step)])
}

/// An object without one of its keys. The others keep their order.
fn remove_key(mut cv: Cv<'_, Jq>) -> BoxIter<'_, ValX<'_, Val>> {
    let key = cv.0.pop_var();
    if let Val::Obj(pairs) = &mut cv.1 {
        Rc::make_mut(pairs).shift_remove(&key);
    }
    box_once(Ok(cv.1))
}

/// The input with the objects and array elements that an update of these paths needs, as jq creates
/// them. It has no output if none is missing.
fn with_parents(mut cv: Cv<'_, Jq>) -> BoxIter<'_, ValX<'_, Val>> {
    let paths = cv.0.pop_var();
    let mut added = 0;
    for path in array_items(&paths) {
        if let Err(limit) = add_parents(&mut cv.1, array_items(path), &mut added) {
            return box_once(Err(cv.0.data().run.exceed(limit)));
        }
    }
    Box::new((added > 0).then_some(Ok(cv.1)).into_iter())
}

fn array_items(value: &Val) -> &[Val] {
    if let Val::Arr(items) = value { items } else { &[] }
}

/// Stops at a key that does not fit its container, which the update then reports.
fn add_parents(mut value: &mut Val, path: &[Val], added: &mut usize) -> Result<(), LimitExceeded> {
    if path.len() > crate::syntax::DEPTH_MAX {
        return Err(LimitExceeded::Depth);
    }
    for key in path {
        if matches!(value, Val::Null) {
            let is_name = matches!(key, Val::TStr(_));
            *value = if is_name { Val::obj(Default::default()) } else { Val::Arr(Rc::default()) };
            *added += 1;
        }
        value = match (value, key) {
            (Val::Obj(pairs), Val::TStr(_)) => Rc::make_mut(pairs).entry(key.clone()).or_default(),
            (Val::Arr(items), Val::Num(Num::Int(index))) => {
                let origin = if *index < 0 { items.len() } else { 0 };
                let Some(index) = origin.checked_add_signed(*index) else { break };
                *added += (index + 1).saturating_sub(items.len());
                if *added > VALUE_BYTES_MAX / "null,".len() {
                    return Err(LimitExceeded::Size);
                }
                let items = Rc::make_mut(items);
                items.resize(items.len().max(index + 1), Val::Null);
                &mut items[index]
            }
            _ => break,
        };
    }
    Ok(())
}

/// `range($from; $to; $by)`, which counts its steps.
fn range(mut cv: Cv<'_, Jq>) -> BoxIter<'_, ValX<'_, Val>> {
    let pop = |ctx: &mut Ctx<'_, Jq>| ctx.pop_var();
    let by = pop(&mut cv.0);
    let to = pop(&mut cv.0);
    let from = pop(&mut cv.0);
    let run = cv.0.data().run;
    let direction = by.cmp(&Val::from(0isize));
    let mut next = Some(Ok(from));
    Box::new(std::iter::from_fn(move || {
        let value = match next.take()? {
            Ok(value) => value,
            Err(error) => return Some(Err(error)),
        };
        let more = match direction {
            Ordering::Greater => value < to,
            Ordering::Less => value > to,
            Ordering::Equal => value != to,
        };
        if !more {
            return None;
        }
        next = Some((value.clone() + by.clone()).map_err(Exn::from));
        Some(run.count_step(&value).map(|()| value))
    }))
}
