//! The consistency check: every page is either reachable exactly once or free (bbolt's `Tx.Check`).
//!
//! bbolt reports all faults; this stops at the first.

use crate::cursor::{Cursor, MAX_DEPTH, Root, Step};
use crate::page::{BUCKET_FLAG, FREELIST_FLAG};
use crate::{Db, Error, Fault};

impl Db {
    /// Checks every page of every bucket, including nested buckets. Every other operation on a file
    /// that passes takes time proportional to its size.
    ///
    /// # Errors
    /// The first fault found: pages that are broken, reached twice, both in use and free, or
    /// neither, and keys that do not ascend.
    pub fn check(&self) -> Result<(), Error> {
        // One byte per page; `open` has checked that the file really has this many.
        let mut pages =
            PageChecker { db: self, uses: vec![PageUse::None; self.high_water() as usize] };
        pages.uses.iter_mut().take(2).for_each(|meta| *meta = PageUse::Reached);
        let listed = self.meta().freelist.is_some();
        if let Some(id) = self.meta().freelist {
            pages.check_freelist(id)?;
        }
        pages.check_tree(Root::Page(self.meta().root), 0)?;
        match pages.uses.iter().position(|state| *state == PageUse::None) {
            Some(id) if listed => {
                Err(Error::Page { id: id as u64, fault: Fault::UnreachableUnfreed })
            }
            _ => Ok(()),
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
enum PageUse {
    None,
    Free,
    Reached,
}

struct PageChecker<'a> {
    db: &'a Db,
    uses: Vec<PageUse>,
}

impl<'a> PageChecker<'a> {
    fn check_freelist(&mut self, id: u64) -> Result<(), Error> {
        let (page, pages) = self.db.page(id)?;
        if page.flags != FREELIST_FLAG {
            return Err(page.fault_error(Fault::InvalidType));
        }
        self.mark_reached(id, pages)?;
        for free in page.free_ids()? {
            let fault = match usize::try_from(free).ok().and_then(|free| self.uses.get_mut(free)) {
                Some(state @ PageUse::None) => {
                    *state = PageUse::Free;
                    continue;
                }
                Some(PageUse::Free) => Fault::AlreadyFreed,
                Some(PageUse::Reached) => Fault::ReachableFreed,
                None => Fault::OutOfBounds,
            };
            return Err(Error::Page { id: free, fault });
        }
        Ok(())
    }

    fn check_tree(&mut self, root: Root<'a>, depth: usize) -> Result<(), Error> {
        let mut cursor = Cursor::new(self.db, root);
        while let Some(step) = cursor.step() {
            match step? {
                Step::Page { id, pages } => self.mark_reached(id, pages)?,
                Step::Item(element) if element.flags & BUCKET_FLAG != 0 => {
                    if depth == MAX_DEPTH {
                        let id = if let Root::Page(id) = root { id } else { 0 };
                        return Err(Error::Page { id, fault: Fault::TooDeep });
                    }
                    self.check_tree(Root::from_bucket(element.value)?, depth + 1)?;
                }
                Step::Item(_) if depth == 0 => return Err(Error::IncompatibleValue),
                Step::Item(_) => {}
            }
        }
        Ok(())
    }

    /// Marks a page and its overflow pages as reached. All of them are below the high water mark.
    fn mark_reached(&mut self, id: u64, pages: u64) -> Result<(), Error> {
        for id in id..id + pages {
            let state = &mut self.uses[id as usize];
            let fault = match state {
                PageUse::None => {
                    *state = PageUse::Reached;
                    continue;
                }
                PageUse::Free => Fault::ReachableFreed,
                PageUse::Reached => Fault::MultipleReferences,
            };
            return Err(Error::Page { id, fault });
        }
        Ok(())
    }
}
