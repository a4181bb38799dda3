//! Reads, empties and fills the page's store.

use serde_json::{Value, json};

use crate::browser::LabPage;

/// An expression for the store of `web/store.js`, as the page sees it.
pub const STORE: &str = "etcdlabBoot.stores.shared";

/// A function of a window. While `localStorage.full` is set, no write of that window arrives in IndexedDB,
/// as when the disk is full.
pub const OBEY_FULL_STORAGE: &str = "(({IDBTransaction: {prototype}}) => {
    const { commit } = prototype;
    prototype.commit = function () { localStorage.full ? this.abort() : commit.call(this); };
})";

/// Resolves with the entries of both web storages and of the store's database. It runs on any page.
const READ_ALL: &str = "(async () => {
    const result = (request) => new Promise((done) => (request.onsuccess = () => done(request.result)));
    const entries = [localStorage, sessionStorage].flatMap(Object.entries);
    if ((await indexedDB.databases()).every(({name}) => name !== 'etcd-lab-work')) return entries;
    const database = await result(indexedDB.open('etcd-lab-work'));
    const versions = await result(database.transaction('versions').objectStore('versions').getAll());
    database.close();
    return [...entries, ...versions.map(({key, text}) => [key, text])].sort();
})()";

impl LabPage {
    /// The value of `etcd-lab.NAME`, or an empty text.
    pub fn stored(&self, name: &str) -> String {
        let text = self
            .eval(&format!("return {STORE}.getItem({}) ?? ''", json!(format!("etcd-lab.{name}"))));
        text.as_str().unwrap_or_default().to_owned()
    }

    /// Replaces the first match of a regular expression in that value, by an expression.
    pub fn edit_stored(&self, name: &str, pattern: &str, replacement: &str) {
        let key = json!(format!("etcd-lab.{name}"));
        self.eval(&format!(
            "{STORE}.setItem({key}, {STORE}.getItem({key}).replace(/{pattern}/, {replacement}))"
        ));
    }

    /// Every key and value that has reached the browser's storage.
    pub fn all_stored(&self) -> Vec<(String, String)> {
        serde_json::from_value(self.await_promise(READ_ALL, vec![])).expect("pairs of texts")
    }

    pub fn count_stored(&self, part_of_key: &str) -> usize {
        self.all_stored().iter().filter(|(key, _)| key.contains(part_of_key)).count()
    }

    /// Leaves the page, and deletes all that it has stored.
    pub fn clear_storage(&self) {
        self.close_page();
        let clear = "Promise.all(['etcd-lab-work', 'etcd-lab-checkpoints'].map((name) =>
            new Promise((done) => (indexedDB.deleteDatabase(name).onsuccess = () => done(localStorage.clear())))))";
        let _: Value = self.await_promise(&format!("{clear}.then(() => true)"), vec![]);
    }

    /// Leaves the page, and forgets what closing the browser would.
    pub fn close_page(&self) {
        self.goto("manual/glossary.html");
        self.eval("sessionStorage.clear()");
    }
}
