//! Offline tools that work on a data directory or a database with no member running (`etcdutl`, and
//! the `etcdctl` commands that contact no server).

mod backup;
mod check_v2;
mod corrupt;
mod inspect;
mod migrate;
mod replay;
mod restore;

pub use backup::{Backup, backup};
pub use check_v2::{CustomV2Content, find_custom_v2_content};
pub use corrupt::corrupt;
pub use inspect::{FileHash, Schema, hash_kv, live_keys};
pub use migrate::{Migrated, migrate};
pub use replay::{database_at, missing_revisions};
pub use restore::{Restore, Restored, disable_auth, restore, snapshot_db, without_checksum};
