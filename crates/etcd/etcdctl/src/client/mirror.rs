//! List and watch (`clientv3/mirror/syncer.go`): a paginated read at one revision, then a watch
//! from the next revision.

use bytes::Bytes;
use proto::etcdserverpb::{RangeRequest, RangeResponse, WatchCreateRequest};
use proto::{Profile, Release, method};

use super::{Client, ClientError, Deadline, Retry, get, with_prefix};

/// How many keys come in one page.
const PAGE_KEYS: i64 = 1_000;
/// Reading any key returns the current revision.
const ANY_KEY: &[u8] = b"foo";

/// Follows all keys that begin with a prefix.
pub(crate) struct Syncer<'c, 'a> {
    client: &'c Client<'a>,
    prefix: Bytes,
    revision: i64,
    /// Where the next page of the base begins; nothing once the last page is there.
    next_key: Option<Bytes>,
}

impl<'c, 'a> Syncer<'c, 'a> {
    /// Starts at `revision`, or at the current one if that is 0.
    pub(crate) async fn new(
        client: &'c Client<'a>,
        prefix: Bytes,
        revision: i64,
        release: Release,
    ) -> Result<Self, ClientError> {
        let mut syncer = Syncer { client, prefix, revision, next_key: None };
        if revision == 0 {
            // Since 3.5.3 the key is the prefix, so that permission on the prefix is enough.
            let reads_prefix = release >= Release { profile: Profile::V3_5, patch: 3 }
                && !syncer.prefix.is_empty();
            let key =
                if reads_prefix { syncer.prefix.clone() } else { Bytes::from_static(ANY_KEY) };
            let head = get(client, &key).await?.header;
            syncer.revision = head.unwrap_or_default().revision;
        }
        syncer.next_key = Some(syncer.range().0);
        Ok(syncer)
    }

    fn range(&self) -> (Bytes, Bytes) {
        with_prefix(self.prefix.clone())
    }

    /// The next page of the base; `None` after the last one.
    pub(crate) async fn next_base_page(&mut self) -> Result<Option<RangeResponse>, ClientError> {
        let Some(key) = self.next_key.take() else { return Ok(None) };
        let (_, range_end) = self.range();
        let revision = self.revision;
        let request =
            RangeRequest { key, range_end, limit: PAGE_KEYS, revision, ..Default::default() };
        let method = method::kv::RANGE;
        let retry = Retry::Repeatable;
        let page: RangeResponse =
            self.client.call(Deadline::NEVER, method, &request, retry).await?;
        if page.more {
            let last = page.kvs.last();
            self.next_key = last.map(|kv| Bytes::from([&kv.key[..], &[0]].concat()));
        }
        Ok(Some(page))
    }

    /// The watch of everything that comes after the base.
    pub(crate) fn updates_request(&self) -> WatchCreateRequest {
        let (key, range_end) = self.range();
        let start_revision = self.revision + 1;
        WatchCreateRequest { key, range_end, start_revision, ..WatchCreateRequest::default() }
    }
}
