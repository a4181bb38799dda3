//! Iterates over one tree in key order, yielding each page as it is entered and each leaf element.
//!
//! It terminates on any input: it enters no more pages than the file has and goes no deeper than
//! [`MAX_DEPTH`], so it reads at most the length of the file.

use std::cmp::Ordering;

use crate::page::{BRANCH_FLAG, BUCKET_HEADER_BYTES, Element, LEAF_FLAG, Page, u64_at};
use crate::{Db, Error, Fault};

/// bbolt's trees at least double with every level, and etcd nests no buckets.
pub(crate) const MAX_DEPTH: usize = 64;

/// An item that the cursor yields.
pub(crate) enum Step<'a> {
    /// A page is entered; `pages` is its length, including overflow pages.
    Page { id: u64, pages: u64 },
    /// An element of a leaf.
    Item(Element<'a>),
}

/// Where a tree begins.
#[derive(Clone, Copy)]
pub(crate) enum Root<'a> {
    Page(u64),
    /// The one leaf of an inline bucket.
    Inline(&'a [u8]),
}

/// The state of an iteration.
pub(crate) struct Cursor<'a> {
    db: &'a Db,
    /// The next node to enter.
    next_node: Option<Root<'a>>,
    stack: Vec<Frame<'a>>,
    /// Pages that may still be entered.
    page_budget: u64,
    /// The lower bound for the next key: exclusive, or inclusive if it came from a branch.
    lower_bound: &'a [u8],
    is_bound_inclusive: bool,
}

struct Frame<'a> {
    page: Page<'a>,
    next: u16,
    /// The offset in the page at which the previous element's data ends.
    data_end: usize,
}

impl<'a> Root<'a> {
    /// The root of the bucket that `value` describes.
    pub(crate) fn from_bucket(value: &'a [u8]) -> Result<Root<'a>, Error> {
        let (head, inline) =
            value.split_at_checked(BUCKET_HEADER_BYTES).ok_or(Error::IncompatibleValue)?;
        Ok(match u64_at(head, 0) {
            0 => Root::Inline(inline),
            id => Root::Page(id),
        })
    }
}

impl<'a> Cursor<'a> {
    pub(crate) fn new(db: &'a Db, root: Root<'a>) -> Cursor<'a> {
        Cursor {
            db,
            next_node: Some(root),
            stack: vec![],
            page_budget: db.high_water(),
            lower_bound: &[],
            is_bound_inclusive: true,
        }
    }

    /// The next step; after an error there is none.
    pub(crate) fn step(&mut self) -> Option<Result<Step<'a>, Error>> {
        let step = self.try_step().transpose();
        if let Some(Err(_)) = step {
            self.next_node = None;
            self.stack.clear();
        }
        step
    }

    fn try_step(&mut self) -> Result<Option<Step<'a>>, Error> {
        loop {
            match self.next_node.take() {
                Some(Root::Page(id)) => return self.enter_page(id).map(Some),
                Some(Root::Inline(bytes)) => self.push(Page::inline(bytes)?),
                None => {}
            }
            let Some(frame) = self.stack.last_mut() else { return Ok(None) };
            if frame.next == frame.page.count {
                self.stack.pop();
                continue;
            }
            let (element, used) = frame.page.element(frame.next, frame.data_end)?;
            frame.next += 1;
            frame.data_end = used;
            let in_branch = frame.page.flags == BRANCH_FLAG;
            match self.lower_bound.cmp(element.key) {
                Ordering::Less => {}
                Ordering::Equal if self.is_bound_inclusive => {}
                _ => return Err(frame.page.fault_error(Fault::KeyOrder)),
            }
            self.lower_bound = element.key;
            self.is_bound_inclusive = in_branch;
            if !in_branch {
                return Ok(Some(Step::Item(element)));
            }
            self.next_node = Some(Root::Page(element.child));
        }
    }

    fn enter_page(&mut self, id: u64) -> Result<Step<'a>, Error> {
        let (page, pages) = self.db.page(id)?;
        if page.flags != BRANCH_FLAG && page.flags != LEAF_FLAG {
            return Err(page.fault_error(Fault::InvalidType));
        }
        if self.stack.len() == MAX_DEPTH {
            return Err(page.fault_error(Fault::TooDeep));
        }
        let left = self.page_budget.checked_sub(pages);
        self.page_budget = left.ok_or(page.fault_error(Fault::MultipleReferences))?;
        self.push(page);
        Ok(Step::Page { id, pages })
    }

    fn push(&mut self, page: Page<'a>) {
        self.stack.push(Frame { page, next: 0, data_end: page.data_start() });
    }
}
