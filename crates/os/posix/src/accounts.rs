//! Who can work on a machine: `/etc/passwd`. Each user has a group of the same number.

use crate::files::Files;
use crate::user::User;

/// A line of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Account {
    pub name: String,
    pub user: User,
    pub home: String,
    pub shell: String,
}

pub const PASSWD: &str = "/etc/passwd";
/// `PATH` as everybody has it at first.
pub const USUAL_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// All accounts; root has one everywhere.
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

/// The account of that name or number.
pub fn account(files: &dyn Files, name: &str) -> Option<Account> {
    let mut all = accounts(files).into_iter();
    all.find(|account| account.name == name || account.user.id.to_string() == name)
}

/// As `ls` and `id` show a user: a number where nobody has given it a name.
pub fn name_of(files: &dyn Files, user: User) -> String {
    let known = accounts(files).into_iter().find(|account| account.user == user);
    known.map_or_else(|| user.id.to_string(), |account| account.name)
}
