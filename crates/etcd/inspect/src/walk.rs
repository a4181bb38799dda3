//! Visits the leaves of B+trees in file order, and keeps track of visited and damaged pages.

use bolt::raw::{BRANCH_FLAG, BUCKET_HEADER_BYTES, FREELIST_FLAG, LEAF_FLAG, Page};
use store_report::snapshot::{OpenError, PageFault, Problem};

use crate::reader::{Reader, Source};
use crate::record::elements;

/// A longer node is taken to be damaged. A leaf holds at most four values that exceed a page, and
/// etcd advises against requests of more than 10 MiB.
const NODE_BYTES_MAX: u64 = 128 << 20;
/// The number of damaged pages that are listed one by one.
const LISTED_FAULTS: u64 = 3;

/// The position of a leaf in the file.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Location {
    pub(crate) offset: u64,
    pub(crate) length: u32,
    /// The leaf is part of a value in the root bucket, and has no page id.
    pub(crate) is_inline: bool,
}

impl Location {
    pub(crate) fn parse(self, bytes: &[u8], page_bytes: u64) -> Option<Page<'_>> {
        if self.is_inline {
            Page::inline(bytes).ok()
        } else {
            Page::new(self.offset / page_bytes, bytes).ok()
        }
    }
}

/// Where a bucket's tree starts.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Root {
    Page(u64),
    Inline(Location),
}

impl Root {
    /// Parses a bucket's value, which ends at the offset `end` of the file.
    pub(crate) fn parse(value: &[u8], end: u64) -> Option<Root> {
        let length = value.len().checked_sub(BUCKET_HEADER_BYTES)? as u32;
        Some(match u64::from_le_bytes(*value.first_chunk()?) {
            0 => {
                Root::Inline(Location { offset: end - u64::from(length), length, is_inline: true })
            }
            id => Root::Page(id),
        })
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum PageState {
    Unseen,
    /// Referenced by a tree, but not read successfully so far.
    Claimed,
    Read,
    Free,
}

pub(crate) struct Walker<S> {
    pub(crate) reader: Reader<S>,
    page_bytes: u64,
    /// The number of pages according to the meta page. A truncated file has fewer.
    high_water: u64,
    /// The state of each page that is in the file.
    pages: Vec<PageState>,
    faults: Vec<Problem>,
    fault_count: u64,
    /// The number of references that could not be followed, including those into a truncated part.
    pub(crate) lost_references: u64,
}

impl<S: Source> Walker<S> {
    pub(crate) fn new(reader: Reader<S>, page_bytes: u64, high_water: u64) -> Walker<S> {
        let mut pages = vec![PageState::Unseen; high_water.min(reader.size / page_bytes) as usize];
        pages.iter_mut().take(2).for_each(|meta| *meta = PageState::Read);
        let faults = Vec::new();
        Walker { reader, page_bytes, high_water, pages, faults, fault_count: 0, lost_references: 0 }
    }

    /// Calls `visit` for each valid leaf, with a number that ascends in key order.
    pub(crate) fn walk(
        &mut self,
        root: Root,
        mut visit: impl FnMut(usize, Location, Page<'_>),
    ) -> Result<(), OpenError> {
        let mut level = Vec::new();
        match root {
            Root::Page(id) => level.extend(self.claim_page(id).then_some(id)),
            Root::Inline(location) => {
                let bytes = self.reader.read(location.offset, location.length.into())?;
                match location.parse(bytes, self.page_bytes).filter(|page| is_valid_page(*page)) {
                    Some(page) => visit(0, location, page),
                    None => self
                        .record_lost_page(location.offset / self.page_bytes, PageFault::Elements),
                }
            }
        }
        while !level.is_empty() {
            let mut order: Vec<(u64, usize)> = level.iter().copied().zip(0..).collect();
            order.sort_unstable();
            let mut children = Vec::new();
            for (at, &(id, rank)) in order.iter().enumerate() {
                let upcoming = order[at + 1..].iter().map(|(id, _)| *id);
                let known = children.len();
                self.enter_page(id, upcoming, |location, page| {
                    match page.flags {
                        LEAF_FLAG | BRANCH_FLAG if !is_valid_page(page) => {
                            return Err(PageFault::Elements);
                        }
                        LEAF_FLAG => visit(rank, location, page),
                        BRANCH_FLAG => children.extend(elements(page).map(|it| (rank, it.0.child))),
                        _ => return Err(PageFault::Header),
                    }
                    Ok(())
                })?;
                let found = children.split_off(known);
                children.extend(found.into_iter().filter(|(_, child)| self.claim_page(*child)));
            }
            children.sort_by_key(|(rank, _)| *rank);
            level = children.into_iter().map(|(_, child)| child).collect();
        }
        Ok(())
    }

    /// Reads a claimed page with its overflow pages, and records a fault if it or `parse` fails.
    fn enter_page(
        &mut self,
        id: u64,
        upcoming: impl Iterator<Item = u64> + Clone,
        parse: impl FnOnce(Location, Page<'_>) -> Result<(), PageFault>,
    ) -> Result<(), OpenError> {
        let size = self.page_bytes;
        let offset = id * self.page_bytes;
        let upcoming = upcoming.map(|id| (id * size, size));
        let first = self.reader.read_ahead(offset, size, upcoming.clone())?;
        let header = Page::new(id, first).ok().map(|page| 1 + u64::from(page.overflow()));
        let Some(count) = header.filter(|count| count * size <= NODE_BYTES_MAX) else {
            self.record_lost_page(id, PageFault::Header);
            return Ok(());
        };
        if !(id + 1..id + count).all(|overflow| self.claim_page(overflow)) {
            return Ok(());
        }
        let location = Location { offset, length: (count * size) as u32, is_inline: false };
        let page = location.parse(self.reader.read_ahead(offset, count * size, upcoming)?, size);
        match page.ok_or(PageFault::Header).and_then(|page| parse(location, page)) {
            Ok(()) => self.pages[id as usize..(id + count) as usize].fill(PageState::Read),
            Err(fault) => self.record_lost_page(id, fault),
        }
        self.reader.advance_progress(count * size);
        Ok(())
    }

    /// Marks a page as referenced. Returns false if it cannot be entered.
    fn claim_page(&mut self, id: u64) -> bool {
        match self.page_state(id) {
            Some(PageState::Unseen) => {
                self.pages[id as usize] = PageState::Claimed;
                return true;
            }
            Some(_) if id >= 2 => self.record_lost_page(id, PageFault::Repeated),
            // The truncation is reported once, not for each missing page.
            None if id < self.high_water => self.lost_references += 1,
            _ => self.record_lost_page(id, PageFault::OutOfRange),
        }
        false
    }

    fn page_state(&self, id: u64) -> Option<PageState> {
        self.pages.get(usize::try_from(id).ok()?).copied()
    }

    pub(crate) fn record_lost_page(&mut self, page: u64, fault: PageFault) {
        self.lost_references += 1;
        self.record_fault(page, fault);
    }

    fn record_fault(&mut self, page: u64, fault: PageFault) {
        self.fault_count += 1;
        if self.fault_count <= LISTED_FAULTS {
            self.faults.push(Problem::Page { page, fault });
        }
    }

    /// Compares a synced freelist with the pages that the trees use. Call it after all walks.
    pub(crate) fn check_freelist(&mut self, id: u64) -> Result<(), OpenError> {
        let losses = self.lost_references;
        let mut free = Vec::new();
        if self.claim_page(id) {
            self.enter_page(id, std::iter::empty(), |_, page| {
                if page.flags != FREELIST_FLAG {
                    return Err(PageFault::Header);
                }
                free.extend(page.free_ids().or(Err(PageFault::Elements))?);
                Ok(())
            })?;
        }
        for id in free {
            match self.page_state(id) {
                Some(PageState::Unseen) => self.pages[id as usize] = PageState::Free,
                None if id < self.high_water => {}
                _ => self.record_fault(id, PageFault::Freelist),
            }
        }
        let leaked = self.pages.iter().position(|state| *state == PageState::Unseen);
        if let Some(id) = leaked.filter(|_| self.lost_references == 0) {
            self.record_fault(id as u64, PageFault::Freelist);
        }
        // A lost freelist loses no data.
        self.lost_references = losses;
        Ok(())
    }

    /// Offers each valid leaf that no tree reached to `accept`, which returns whether it used it.
    pub(crate) fn visit_orphan_leaves(
        &mut self,
        mut accept: impl FnMut(Location, Page<'_>) -> bool,
    ) -> Result<(), OpenError> {
        // Unreachable pages may hold anything, so their faults mean nothing.
        let reported = (self.faults.clone(), self.fault_count);
        let end = self.pages.len() as u64;
        for id in 2..end {
            if self.page_state(id) == Some(PageState::Unseen) && self.claim_page(id) {
                self.enter_page(id, id + 1..end, |location, page| {
                    let is_used =
                        page.flags == LEAF_FLAG && is_valid_page(page) && accept(location, page);
                    is_used.then_some(()).ok_or(PageFault::Header)
                })?;
            }
        }
        (self.faults, self.fault_count) = reported;
        Ok(())
    }

    /// The size of the pages that are in use, and of those that the freelist names.
    pub(crate) fn used_and_free_bytes(&self) -> (u64, u64) {
        let bytes = |state| self.pages.iter().filter(|it| **it == state).count() as u64;
        (bytes(PageState::Read) * self.page_bytes, bytes(PageState::Free) * self.page_bytes)
    }

    pub(crate) fn problems(&self) -> Vec<Problem> {
        let pages = self.fault_count.saturating_sub(LISTED_FAULTS);
        let more = (pages > 0).then_some(Problem::MorePages { pages });
        self.faults.iter().copied().chain(more).collect()
    }
}

/// Whether all elements are within the page and their keys ascend.
fn is_valid_page(page: Page<'_>) -> bool {
    let mut last: &[u8] = &[];
    let ascending = elements(page)
        .take_while(|(element, _)| std::mem::replace(&mut last, element.key) < element.key);
    ascending.count() == usize::from(page.count) && (page.count > 0 || page.flags == LEAF_FLAG)
}
