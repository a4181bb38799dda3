//! User accounts, read from `/etc/passwd`. Each user has a group with the same ID.

use crate::files::Files;
use crate::user::User;

/// One line of `/etc/passwd`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Account {
    pub name: String,
    pub user: User,
    pub home: String,
    pub shell: String,
}

pub const PASSWD: &str = "/etc/passwd";
/// Every user's initial `PATH`.
pub const USUAL_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// All accounts. Includes root even if the file does not.
pub fn accounts(files: &dyn Files) -> Vec<Account> {
    let text = files.read(PASSWD.as_bytes()).unwrap_or_default();
    let text = String::from_utf8_lossy(&text);
    let account = |line: &str| {
        let fields: Vec<&str> = line.split(':').collect();
        let [name, _, id, _, _, home, shell] = fields[..] else { return None };
        let user = User { id: id.parse().ok()? };
        Some(Account { name: name.into(), user, home: home.into(), shell: shell.into() })
    };
    let mut all: Vec<Account> = text.lines().filter_map(account).collect();
    if !all.iter().any(|account| account.user == User::ROOT) {
        let (name, home, shell) = ("root".into(), "/root".into(), "/bin/bash".into());
        all.insert(0, Account { name, user: User::ROOT, home, shell });
    }
    all
}

/// Looks up an account by name or user ID.
pub fn account(files: &dyn Files, name: &str) -> Option<Account> {
    let mut all = accounts(files).into_iter();
    all.find(|account| account.name == name || account.user.id.to_string() == name)
}

/// The user's name as `ls` and `id` show it, or the ID if there is no such account.
pub fn name_of(files: &dyn Files, user: User) -> String {
    let known = accounts(files).into_iter().find(|account| account.user == user);
    known.map_or_else(|| user.id.to_string(), |account| account.name)
}
