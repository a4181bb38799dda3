//! User and group accounts, read from `/etc/passwd` and `/etc/group`.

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

/// One line of `/etc/group`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupAccount {
    pub name: String,
    pub id: u32,
    /// The names of the users for whom this is a supplementary group.
    pub members: Vec<String>,
}

pub const GROUP: &str = "/etc/group";
pub const PASSWD: &str = "/etc/passwd";
/// Every user's initial `PATH`.
pub const DEFAULT_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// All accounts. Includes root even if the file does not.
pub fn accounts(files: &dyn Files) -> Vec<Account> {
    let text = files.read(PASSWD.as_bytes()).unwrap_or_default();
    let text = String::from_utf8_lossy(&text);
    let account = |line: &str| {
        let fields: Vec<&str> = line.split(':').collect();
        let [name, _, id, group, _, home, shell] = fields[..] else { return None };
        let user = User { id: id.parse().ok()?, group: group.parse().ok()? };
        Some(Account { name: name.into(), user, home: home.into(), shell: shell.into() })
    };
    let mut all: Vec<Account> = text.lines().filter_map(account).collect();
    if !all.iter().any(|account| account.user.is_root()) {
        let name = "root".into();
        let home = "/root".into();
        let shell = "/bin/bash".into();
        all.insert(0, Account { name, user: User::ROOT, home, shell });
    }
    all
}

/// Looks up an account by name or user ID.
pub fn find_account(files: &dyn Files, name: &str) -> Option<Account> {
    let mut all = accounts(files).into_iter();
    all.find(|account| account.name == name || account.user.id.to_string() == name)
}

/// The user's name as `ls` and `id` show it, or the ID if there is no such account.
pub fn user_name(files: &dyn Files, user: User) -> String {
    let known = accounts(files).into_iter().find(|account| account.user.id == user.id);
    known.map_or_else(|| user.id.to_string(), |account| account.name)
}

/// All groups. Includes root's even if the file does not.
pub fn groups(files: &dyn Files) -> Vec<GroupAccount> {
    let text = files.read(GROUP.as_bytes()).unwrap_or_default();
    let text = String::from_utf8_lossy(&text);
    let group = |line: &str| {
        let fields: Vec<&str> = line.split(':').collect();
        let [name, _, id, members] = fields[..] else { return None };
        let members = members.split(',').filter(|name| !name.is_empty()).map(Into::into).collect();
        Some(GroupAccount { name: name.into(), id: id.parse().ok()?, members })
    };
    let mut all: Vec<GroupAccount> = text.lines().filter_map(group).collect();
    if !all.iter().any(|group| group.id == 0) {
        all.insert(0, GroupAccount { name: "root".into(), id: 0, members: Vec::new() });
    }
    all
}

/// Looks up a group by name or group ID.
pub fn find_group(files: &dyn Files, name: &str) -> Option<GroupAccount> {
    groups(files).into_iter().find(|group| group.name == name || group.id.to_string() == name)
}

/// The group's name as `ls` and `id` show it, or the ID if there is no such group.
pub fn group_name(files: &dyn Files, id: u32) -> String {
    let known = groups(files).into_iter().find(|group| group.id == id);
    known.map_or_else(|| id.to_string(), |group| group.name)
}

/// The supplementary groups that a user gets at login, as `initgroups` finds them.
pub fn supplementary_groups(files: &dyn Files, user: User) -> Vec<u32> {
    let name = user_name(files, user);
    let own = groups(files).into_iter().filter(|group| group.members.contains(&name));
    own.map(|group| group.id).collect()
}
