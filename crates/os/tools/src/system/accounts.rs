//! `useradd`, `usermod`, `userdel`, `groupadd`, `groupdel` and Debian's `adduser` and `addgroup`.
//!
//! They edit `/etc/passwd` and `/etc/group`. Left out: passwords, expiry, `/etc/skel`, and the
//! dialogue with which `adduser` creates a regular user.

use posix::{
    Account, Files, GROUP, GroupAccount, Options, PASSWD, ParsedArgs, Process, ToolResult, User,
    accounts, flag, groups, value,
};

pub(super) const USERADD: Options = Options::new(&[
    flag('r', "system"),
    flag('m', "create-home"),
    flag('M', "no-create-home"),
    value('d', "home-dir"),
    value('s', "shell"),
    value('u', "uid"),
    value('g', "gid"),
    value('G', "groups"),
    value('c', "comment"),
    flag('U', "user-group"),
    flag('N', "no-user-group"),
    // There is no lastlog.
    flag('l', "no-log-init").ignored(),
])
.with_unsupported("b --base-dir --badname --btrfs-subvolume-home D --defaults e --expiredate f --inactive F --add-subids-for-system h k --skel K --key o --non-unique p --password R --root P --prefix Z --selinux-user")
.with_status(2);

pub(super) const USERMOD: Options = Options::new(&[
    flag('a', "append"),
    value('c', "comment"),
    value('d', "home"),
    value('g', "gid"),
    value('G', "groups"),
    value('s', "shell"),
])
.with_unsupported("b --badname e --expiredate f --inactive h l --login L --lock m --move-home o --non-unique p --password P --prefix r --remove R --root u --uid U --unlock v --add-subuids V --del-subuids w --add-subgids W --del-subgids Z --selinux-user")
.with_status(2);

pub(super) const USERDEL: Options = Options::new(&[flag('f', "force"), flag('r', "remove")])
    .with_unsupported("h R --root P --prefix Z --selinux-user")
    .with_status(2);

pub(super) const GROUPADD: Options =
    Options::new(&[flag('f', "force"), value('g', "gid"), flag('r', "system")])
        .with_unsupported("h K --key o --non-unique p --password R --root P --prefix U --users")
        .with_status(2);

pub(super) const GROUPDEL: Options =
    Options::new(&[]).with_unsupported("h R --root P --prefix f --force").with_status(2);

/// The letters are those of the same options of `useradd`.
pub(super) const ADDUSER: Options = Options::new(&[
    flag('r', "system").long_only(),
    flag('U', "group").long_only(),
    value('g', "ingroup").long_only(),
    value('g', "gid").long_only(),
    value('u', "uid").long_only(),
    value('d', "home").long_only(),
    value('s', "shell").long_only(),
    value('c', "gecos").long_only(),
    value('c', "comment").long_only(),
    flag('M', "no-create-home").long_only(),
    // There are no passwords, and nothing is printed anyway.
    flag('p', "disabled-password").long_only().ignored(),
    flag('p', "disabled-login").long_only().ignored(),
    flag('q', "quiet").ignored(),
])
.with_unsupported("--add-extra-groups --allow-all-names --allow-bad-names --conf --debug --firstgid --firstuid --lastgid --lastuid --verbose");

/// System IDs count down from the first value, and regular ones up from the second.
const SYSTEM_ID_MAX: u32 = 999;
const ID_MIN: u32 = 1000;
const USERS_GROUP: u32 = 100;
const NOGROUP: u32 = 65534;

/// An exit status and a message.
type Failure = (i32, String);

pub(super) async fn edit_accounts(process: Process) -> ToolResult {
    let program = process.program_name().into_owned();
    let (table, operand) = match &*program {
        "useradd" => (&USERADD, "LOGIN"),
        "usermod" => (&USERMOD, "LOGIN"),
        "userdel" => (&USERDEL, "LOGIN"),
        "groupadd" => (&GROUPADD, "GROUP"),
        "groupdel" => (&GROUPDEL, "GROUP"),
        _ => (&ADDUSER, "NAME"),
    };
    let options = process.parse_options(table).await?;
    let database = Database { files: process.files(), options: &options };
    let names = posix::to_strings(&options.operands);
    let done = match (&*program, &names[..]) {
        _ if !process.user.is_root() => {
            let (status, file) = if operand == "GROUP" { (10, GROUP) } else { (1, PASSWD) };
            Err((
                status,
                format!("Permission denied.\n{program}: cannot lock {file}; try again later."),
            ))
        }
        ("useradd", [name]) => database.add_user(name),
        ("usermod", [name]) => database.modify_user(name),
        ("userdel", [name]) => database.delete_user(&process, name),
        ("groupadd" | "addgroup", [name]) => database.add_group(name),
        ("groupdel", [name]) => database.delete_group(name),
        ("adduser", [name]) => database.add_system_user(name),
        ("adduser", [name, group]) => {
            database.user(name).and_then(|_| database.join_groups(name, group, true))
        }
        _ => {
            return process
                .eprint(format!("Usage: {program} [options] {operand}\n"))
                .await
                .map(|()| 2);
        }
    };
    match done {
        Ok(()) => Ok(0),
        Err((status, text)) => process.fail(status, text).await,
    }
}

/// The two files, and the options of the command that edits them.
struct Database<'a> {
    files: &'a dyn Files,
    options: &'a ParsedArgs,
}

impl Database<'_> {
    fn user(&self, name: &str) -> Result<Account, Failure> {
        let found = accounts(self.files).into_iter().find(|account| account.name == name);
        found.ok_or_else(|| (6, format!("user '{name}' does not exist")))
    }

    fn group(&self, name: &str) -> Result<GroupAccount, Failure> {
        posix::find_group(self.files, name)
            .ok_or_else(|| (6, format!("group '{name}' does not exist")))
    }

    /// Rewrites a file. `change` gets the fields of all lines.
    fn edit_file(&self, path: &str, change: &dyn Fn(&mut Vec<Vec<String>>)) -> Result<(), Failure> {
        let text = self.files.read(path.as_bytes()).unwrap_or_default();
        let fields = |line: &str| line.split(':').map(String::from).collect();
        let mut lines: Vec<Vec<String>> =
            String::from_utf8_lossy(&text).lines().map(fields).collect();
        change(&mut lines);
        let text: String = lines.iter().map(|fields| fields.join(":") + "\n").collect();
        let written = self.files.write(path.as_bytes(), text.as_bytes(), User::ROOT);
        written.map_err(|error| (1, format!("cannot open {path}: {error}")))
    }

    fn append_line(&self, path: &str, line: String) -> Result<(), Failure> {
        self.edit_file(path, &|lines| lines.push(vec![line.clone()]))
    }

    /// The ID given with an option, or else the next free one. `kind` is `user` or `group`.
    fn new_id(&self, letter: char, kind: &str, taken: &[u32]) -> Result<u32, Failure> {
        let is_free = |id: &u32| !taken.contains(id);
        let label = if kind == "user" { "UID" } else { "GID" };
        let id = match self.options.value(letter) {
            Some(text) => match text.parse() {
                Ok(id) if is_free(&id) => Some(id),
                Ok(id) if kind == "user" => return Err((4, format!("UID {id} is not unique"))),
                Ok(id) => return Err((4, format!("GID '{id}' already exists"))),
                Err(_) => return Err((3, format!("invalid {kind} ID '{text}'"))),
            },
            None if self.options.has('r') => (1..=SYSTEM_ID_MAX).rev().find(is_free),
            None => (ID_MIN..NOGROUP).find(is_free),
        };
        id.ok_or_else(|| (4, format!("Can't get unique {label} (no more available {label}s)")))
    }

    fn group_ids(&self) -> Vec<u32> {
        groups(self.files).iter().map(|group| group.id).collect()
    }

    /// The value of an option that goes into a field of `/etc/passwd`.
    fn passwd_field_option(&self, letter: char, name: &str) -> Result<Option<String>, Failure> {
        match self.options.value(letter) {
            Some(text) if text.contains([':', '\n']) => {
                Err((3, format!("invalid {name} '{text}'")))
            }
            text => Ok(text),
        }
    }

    fn add_user(&self, name: &str) -> Result<(), Failure> {
        let has_own_group = !self.options.has('g') && !self.options.has('N');
        if has_own_group && self.user(name).is_err() && self.group(name).is_ok() {
            let advice = "if you want to add this user to that group, use -g.";
            return Err((9, format!("group {name} exists - {advice}")));
        }
        let creates_home = self.options.has('m') && !self.options.has('M');
        let group = (!has_own_group).then_some(USERS_GROUP);
        self.create_user(name, group, format!("/home/{name}"), creates_home, "/bin/sh")
    }

    /// `adduser --system`, which succeeds if the user exists.
    fn add_system_user(&self, name: &str) -> Result<(), Failure> {
        if !self.options.has('r') {
            return Err((1, "adding a regular user is not in this lab; use useradd".into()));
        }
        if self.user(name).is_ok() {
            return Ok(());
        }
        let own = self.group(name).ok().map(|group| group.id);
        let group = if self.options.has('U') { own } else { Some(NOGROUP) };
        let creates_home = self.options.has('d') && !self.options.has('M');
        self.create_user(name, group, "/nonexistent".into(), creates_home, "/usr/sbin/nologin")
    }

    /// The arguments after `name` are defaults. Without a group, the user gets a new one.
    fn create_user(
        &self,
        name: &str,
        group: Option<u32>,
        home: String,
        creates_home: bool,
        shell: &str,
    ) -> Result<(), Failure> {
        if !is_valid_name(name) {
            return Err((3, format!("invalid user name '{name}': use --badname to ignore")));
        }
        let given_group = self.options.value('g').map(|group| self.group(&group)).transpose()?;
        self.check_groups()?;
        if self.user(name).is_ok() {
            return Err((9, format!("user '{name}' already exists")));
        }
        let taken: Vec<u32> = accounts(self.files).iter().map(|account| account.user.id).collect();
        let id = self.new_id('u', "user", &taken)?;
        let comment = self.passwd_field_option('c', "comment")?.unwrap_or_default();
        let home = self.passwd_field_option('d', "home directory")?.unwrap_or(home);
        let shell = self.passwd_field_option('s', "shell")?.unwrap_or_else(|| shell.into());
        let group = match given_group.map(|group| group.id).or(group) {
            Some(group) => group,
            None => {
                let taken = self.group_ids();
                let group =
                    if taken.contains(&id) { self.new_id('g', "group", &taken)? } else { id };
                self.append_line(GROUP, format!("{name}:x:{group}:"))?;
                group
            }
        };
        self.append_line(PASSWD, format!("{name}:x:{id}:{group}:{comment}:{home}:{shell}"))?;
        let home = posix::path::normalise(b"/", home);
        if creates_home && !self.files.exists(&home) {
            let created = self.files.make_dirs(&home, User::ROOT);
            let owned = created.and_then(|()| self.files.set_owner(&home, User { id, group }));
            owned.map_err(|_| (12, format!("cannot create directory {home}")))?;
        }
        self.options.value('G').map_or(Ok(()), |list| self.join_groups(name, &list, true))
    }

    fn check_groups(&self) -> Result<(), Failure> {
        let list = self.options.value('G').unwrap_or_default();
        list.split(',')
            .filter(|name| !name.is_empty())
            .try_for_each(|name| self.group(name).map(drop))
    }

    /// Adds a user to a comma-separated list of groups. Unless it `appends`, the user leaves all
    /// others.
    fn join_groups(&self, name: &str, list: &str, appends: bool) -> Result<(), Failure> {
        let wanted =
            list.split(',').filter(|group| !group.is_empty()).map(|group| self.group(group));
        let wanted = wanted.collect::<Result<Vec<_>, _>>()?;
        self.edit_file(GROUP, &|lines| {
            for fields in lines {
                let [group, _, _, members] = &mut fields[..] else { continue };
                let mut names: Vec<&str> = members.split(',').filter(|it| !it.is_empty()).collect();
                let is_wanted = wanted.iter().any(|wanted| wanted.name == *group);
                names.retain(|member| *member != name || appends || is_wanted);
                if is_wanted && !names.contains(&name) {
                    names.push(name);
                }
                *members = names.join(",");
            }
        })
    }

    fn modify_user(&self, name: &str) -> Result<(), Failure> {
        self.user(name)?;
        self.check_groups()?;
        if self.options.flags().is_empty() {
            return Err((2, "no options".into()));
        }
        if self.options.has('a') && !self.options.has('G') {
            return Err((2, "-a flag is only allowed with the -G flag".into()));
        }
        let group = self.options.value('g').map(|group| self.group(&group)).transpose()?;
        let changes = [
            group.map(|group| group.id.to_string()),
            self.passwd_field_option('c', "field")?,
            self.passwd_field_option('d', "field")?,
            self.passwd_field_option('s', "shell")?,
        ];
        self.edit_file(PASSWD, &|lines| {
            for fields in lines.iter_mut().filter(|fields| fields[0] == name) {
                for (field, change) in fields.iter_mut().skip(3).zip(&changes) {
                    field.clone_from(change.as_ref().unwrap_or(&field.clone()));
                }
            }
        })?;
        self.options
            .value('G')
            .map_or(Ok(()), |list| self.join_groups(name, &list, self.options.has('a')))
    }

    fn delete_user(&self, process: &Process, name: &str) -> Result<(), Failure> {
        let account = self.user(name)?;
        let running = process
            .kernel
            .live_processes()
            .into_iter()
            .find(|proc| proc.user().id == account.user.id);
        if let Some(proc) = running.filter(|_| !self.options.has('f')) {
            return Err((8, format!("user {name} is currently used by process {}", proc.pid)));
        }
        self.edit_file(PASSWD, &|lines| lines.retain(|fields| fields[0] != name))?;
        self.join_groups(name, "", false)?;
        if self
            .group(name)
            .is_ok_and(|group| group.id == account.user.group && group.members.is_empty())
        {
            // The group stays if it is another user's primary group.
            let _ = self.delete_group(name);
        }
        let home = posix::path::normalise(b"/", &account.home);
        let is_own = self.files.node(&home).is_ok_and(|node| node.owner.id == account.user.id);
        if self.options.has('r') && is_own {
            self.files
                .remove_all(&home)
                .map_err(|_| (12, format!("error removing directory {home}")))?;
        }
        Ok(())
    }

    fn add_group(&self, name: &str) -> Result<(), Failure> {
        if !is_valid_name(name) {
            return Err((3, format!("'{name}' is not a valid group name")));
        }
        match self.group(name) {
            Ok(_) if self.options.has('f') => Ok(()),
            Ok(_) => Err((9, format!("group '{name}' already exists"))),
            Err(_) => {
                let taken = self.group_ids();
                // With `-f`, a GID that is taken is replaced by a free one.
                let id = match self.new_id('g', "group", &taken) {
                    Err((4, _)) if self.options.has('f') => self.new_id('\0', "group", &taken)?,
                    id => id?,
                };
                self.append_line(GROUP, format!("{name}:x:{id}:"))
            }
        }
    }

    fn delete_group(&self, name: &str) -> Result<(), Failure> {
        let group = self.group(name)?;
        match accounts(self.files).into_iter().find(|account| account.user.group == group.id) {
            Some(user) => {
                Err((8, format!("cannot remove the primary group of user '{}'", user.name)))
            }
            None => self.edit_file(GROUP, &|lines| lines.retain(|fields| fields[0] != group.name)),
        }
    }
}

/// Debian's rule for the names of users and groups.
fn is_valid_name(name: &str) -> bool {
    let is_bad = |c: char| c.is_whitespace() || ":,".contains(c);
    !name.starts_with(['-', '+', '~'])
        && !name.contains(is_bad)
        && !name.bytes().all(|byte| byte.is_ascii_digit())
}
