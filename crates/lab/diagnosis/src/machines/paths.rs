//! Explains a path that the file system refused a program: it is missing, or is not for this user.

use std::collections::BTreeSet;

use host_query::command_line::Change as LineChange;
use timeline::facts::TypedLine;
use why_data::inspection::{FailureKind, File, Mount, Refusal, RefusalKind};

use super::files::{Version, absolute, file_name, is_within, numbered_lines, parent};
use super::program::{Starter, flag};
use super::repair::quote;
use super::{ETCD, Finding, Fix, Machine, Program};
use crate::{Cause, LinkState, code, fill, mentions, say};

/// A name that differs in more letters than this is another name, and not a misspelling.
const TYPOS_MAX: usize = 4;
/// etcd creates this file to test a directory.
const PROBE: &str = "/.touch";
const READ: u32 = 4;
const WRITE: u32 = 2;
const SEARCH: u32 = 1;

/// The refusal that the program's error is about. Programs also look for files that they do not need.
pub(super) fn explain_refusal(program: Program<'_>) -> Option<Finding> {
    let error = &program.run.error;

    let is_reported = |refusal: RefusalKind| match refusal {
        RefusalKind::Denied => Cause::Denied.is_in(error),
        RefusalKind::Missing => Cause::MissingFile.is_in(error),
    };

    // The search for the program itself has had its refusals too.
    let is_named = |path: &str| mentions(error, file_name(path)) && file_name(path) != program.name;
    let mut refusals = program.run.refusals.iter().rev();
    let is_curl = program.name == "curl" && program.has_failed_with(FailureKind::File);
    let exact = refusals.clone().find(|it| is_reported(it.kind) && error.contains(&it.path));
    let Refusal { path, kind: refusal } = exact
        .or_else(|| refusals.find(|it| (is_reported(it.kind) || is_curl) && is_named(&it.path)))?;

    let path = path.trim_end_matches(PROBE);
    let finding = match refusal {
        RefusalKind::Missing => {
            let mut finding = explain_missing(program, path, setting_of(program, path))?;
            // The program would fail at its next missing file.
            let others = file_settings(program).filter(|it| Some(*it) != setting_of(program, path));
            let own_path = |name| absolute(&program.run.cwd, program.value(name));
            for other in others.filter_map(|it| explain_missing(program, &own_path(it), Some(it))) {
                finding.notes.push(other.text);
                finding.also_needs(other.fix);
            }
            finding
        }
        RefusalKind::Denied => explain_denied(program, &program.host_path(path))?,
    };
    Some(finding.with_error(error))
}

/// The settings that name files which the program reads.
fn file_settings(program: Program<'_>) -> impl Iterator<Item = &str> {
    let settings = program.run.invocation.iter().flat_map(|it| &it.settings);
    let is_file = |name: &str| {
        name.to_lowercase().ends_with("file") || ["cacert", "cert", "key"].contains(&name)
    };
    settings.filter(move |it| is_file(&it.0) && !it.1.is_empty()).map(|it| &*it.0)
}

/// Whether an inspection would have a file at this path.
pub(super) fn is_listed(path: &str) -> bool {
    let unlisted = ["/bin", "/dev", "/proc", "/run", "/sbin", "/usr/bin", "/usr/sbin", "/var/log"];
    !unlisted.iter().any(|dir| is_within(path, dir))
}

/// The setting that names a path.
fn setting_of<'m>(program: Program<'m>, path: &str) -> Option<&'m str> {
    let settings = &program.run.invocation.as_ref()?.settings;
    settings.iter().find(|it| absolute(&program.run.cwd, &it.1) == path).map(|it| &*it.0)
}

/// `path` is the program's own. `None` if the file exists by now.
pub(super) fn explain_missing(
    program: Program<'_>,
    path: &str,
    setting: Option<&str>,
) -> Option<Finding> {
    let machine = program.machine;
    let host_path = program.host_path(path);
    if machine.file(&host_path).is_some() {
        return None;
    }
    let text = match setting {
        Some(name) => fill(
            "`{0}` does not exist on {1}, but `{2}` of {3} names it",
            &[&code(path), &machine.name(), &flag(name), &program.name],
        ),
        None => fill("`{0}` does not exist on {1}", &[&code(path), &machine.name()]),
    };
    let mut finding = Finding::new(path, LinkState::Missing, text).with_listing(path);
    if machine.file(path).is_some() {
        return Some(explain_unmounted(program, path, setting, finding));
    }

    let is_changed = |name: &&str| program.has_changed(name);
    if let Some(name) = setting.filter(is_changed).filter(|_| machine.removal(&host_path).is_none())
    {
        program.blame_setting(&mut finding, name);
    }
    if let Some(name) = setting {
        program.show_setting(&mut finding, name);
    }
    let operand = program.run.args.iter().find(|it| absolute(&program.run.cwd, it) == path);
    let use_instead = |other: &str| match setting {
        Some(name) => program.set(name, other),
        None => program.correct(LineChange::value(operand?, other)),
    };
    let earlier = setting.and_then(|name| Some(program.last_working()?.value(name)));
    let earlier =
        earlier.filter(|it| !it.is_empty() && machine.file(&program.host_path(it)).is_some());
    // kubeadm gives etcd's certificates the same names as those of Kubernetes.
    let is_for_etcd =
        program.name.starts_with(ETCD) || setting.is_some_and(|it| it.starts_with(ETCD));
    let is_unlikely = |other: &str| is_for_etcd && !other.contains("/etcd/");
    let is_lost = earlier.is_none() || machine.removal(&host_path).is_some();
    let (fix, other) = if is_lost {
        find_missing(machine, &host_path, &mut finding, &is_unlikely)
    } else {
        (None, None)
    };
    // A relative path was probably meant for another directory.
    let given =
        setting.map(|it| program.value(it)).or(operand.map(String::as_str)).unwrap_or_default();
    let is_relative = !given.is_empty() && !given.starts_with('/');
    let files = machine.inspection().files.iter().map(|it| &*it.path);
    let namesakes = files.filter(|it| is_relative && it.ends_with(&format!("/{given}")));
    let other = namesakes.min_by_key(|it| is_unlikely(it)).or(other);
    if given.starts_with('~') {
        finding.notes.push(say("Only the shell expands `~`, and only at the start of a word"));
    } else if is_relative && program.is_typed() {
        finding.notes.push(fill(
            "The path is relative, and the current directory is `{0}`",
            &[&code(&program.run.cwd)],
        ));
    }
    finding.fix = match (fix, earlier.or(other.filter(|it| program.can_see(it)))) {
        (Some(fix), _) => Some(fix.and(program.restart())),
        (None, other) => other.and_then(use_instead),
    };
    // The lab does not know which other files any other program needs, and the missing source of a
    // move has mostly been moved already.
    if program.is_typed()
        && program.run.invocation.is_none()
        && !["cat", "cp", "scp"].contains(&program.name)
    {
        finding.fix = None;
    }
    Some(finding)
}

/// Tells what became of a file, or where it is. Returns the commands that put it in its place, and the
/// path of a file that was probably meant. Of several with the same name, the unlikely ones come last.
pub(super) fn find_missing<'m>(
    machine: Machine<'m>,
    path: &str,
    finding: &mut Finding,
    is_unlikely: &dyn Fn(&str) -> bool,
) -> (Option<Fix>, Option<&'m str>) {
    if let Some(change) = machine.removal(path) {
        finding.blame_change(change, machine.describe_removal(change));
        let moved =
            change.moved_to.as_ref().map(|to| format!("{to}{}", &path[change.path.len()..]));
        let moved = moved.filter(|it| machine.file(it).is_some());
        let fix = moved.map(|from| match (machine.file(&change.path), &change.moved_to) {
            (None, Some(to)) => machine.move_file(to, &change.path),
            _ => machine.move_file(&from, path),
        });
        return (fix, None);
    }

    blame_failed_creation(machine, file_name(path), finding);

    let is_saved_there = |it: &Program<'_>| {
        (it.run.verb(), it.run.code) == ("snapshot save", Some(0))
            && it.run.operands().first().is_some_and(|it| it == path)
            && !it.can_see(path)
    };
    if let Some(save) = machine.all.runs().filter(is_saved_there).last() {
        finding.blame_run(save, say("You saved the snapshot inside a container"));
        finding.notes.push(say("A container has its own files. Save it below a mounted directory, such as `/var/lib/etcd`"));
        return (None, None);
    }
    find_elsewhere(machine, path, finding, is_unlikely)
}

/// Blames an earlier command that was meant to create a file of this name, and has failed.
fn blame_failed_creation(machine: Machine<'_>, name: &str, finding: &mut Finding) {
    let is_earlier = |line: &TypedLine| {
        machine.all.lines().any(|it| it.typed.time_us > line.time_us + 1 && !it.is_question)
    };
    let creates = |it: &Program<'_>| {
        (["cp", "mv", "scp", "install"].contains(&it.name) || it.run.verb() == "snapshot save")
            && it.run.args.iter().any(|word| file_name(word) == name)
            && it.run.author.line().is_some_and(is_earlier)
    };

    let failures = machine.all.runs().filter(|it| it.is_typed() && it.run.has_failed());
    if let Some(creator) = failures.filter(creates).max_by_key(|it| it.run.began_us) {
        blame_failure(creator, finding);
    }
}

pub(super) fn blame_failure(earlier: Program<'_>, finding: &mut Finding) {
    let text = fill("An earlier `{0}` failed: `{1}`", &[&earlier.name, &code(&earlier.run.error)]);
    finding.blame_run(earlier, text);
}

/// Looks for a file that was never at its path: in another directory, under a similar name, and on
/// another machine. The result is that of [`find_missing`].
fn find_elsewhere<'m>(
    machine: Machine<'m>,
    path: &str,
    finding: &mut Finding,
    is_unlikely: &dyn Fn(&str) -> bool,
) -> (Option<Fix>, Option<&'m str>) {
    let name = file_name(path);
    let files = || machine.inspection().files.iter().map(|it| &*it.path);
    let siblings = files().filter(|it| parent(it) == parent(path));

    // Another extension is another kind of file, unless its letters are only swapped.
    let letters = |path: &str| {
        BTreeSet::from_iter(file_name(path).split_once('.').map_or("", |it| it.1).chars())
    };
    let stem = |path: &str| path.rsplit_once('.').map(|it| it.0.to_string());
    let is_typo = |it: &&str| {
        strsim::levenshtein(file_name(it), name) <= TYPOS_MAX.min(name.len() / 3)
            && !name.contains('*')
            && letters(it) == letters(name)
            || machine.file(it).is_some_and(|it| !it.certificates.is_empty())
                && stem(it) == stem(path)
                && name.ends_with("crt")
    };
    let misspelt = siblings.filter(is_typo).min_by_key(|it| strsim::levenshtein(it, path));

    let is_namesake = |it: &str| {
        file_name(it) == name && (!parent(it).ends_with("bin") || parent(path).ends_with("bin"))
    };
    let elsewhere = files()
        .filter(|it| is_namesake(it))
        .min_by_key(|it| (is_unlikely(it), strsim::levenshtein(it, path)));
    let remote = machine.all.iter().filter(|it| it.index != machine.index).find_map(|other| {
        let found =
            other.inspection().files.iter().filter(|it| is_namesake(&it.path) && !it.is_dir);
        Some((other, &found.min_by_key(|it| strsim::levenshtein(&it.path, path))?.path))
    });

    if let Some(other) = elsewhere.or(misspelt.filter(|_| remote.is_none())) {
        finding.notes.push(fill("There is `{0}`", &[&code(other)]));
        return (None, Some(other));
    }

    let has_dir = parent(path) == "/" || !is_listed(path) || machine.file(parent(path)).is_some();
    if !has_dir {
        finding
            .notes
            .push(fill("The directory `{0}` does not exist either", &[&code(parent(path))]));
    }

    let Some((other, from)) = remote else { return (None, None) };
    finding
        .notes
        .push(fill("A file of that name is on {0}, at `{1}`", &[&other.name(), &code(from)]));
    let make_dir =
        (!has_dir).then(|| Fix::on(machine, format!("mkdir -p {}", quote(parent(path)))));
    let copy = Fix::on(other, format!("scp {} {}:{}", quote(from), machine.name(), quote(path)));
    // Each machine needs its own unit and its own certificates.
    let is_portable = other.file(from).is_some_and(|it| {
        it.text.is_empty() && it.key.is_none() && it.certificates.iter().all(|it| it.is_ca)
    });
    (is_portable.then(|| make_dir.unwrap_or_default().and(copy)), None)
}

/// The machine has the file, but a container does not.
fn explain_unmounted(
    program: Program<'_>,
    path: &str,
    setting: Option<&str>,
    mut finding: Finding,
) -> Finding {
    finding.text = fill(
        "`{0}` is on {1}, but is not mounted into the container of {2}",
        &[&code(path), &program.machine.name(), &program.name],
    );
    finding.check = None;
    if !matches!(program.starter, Starter::Kubelet) {
        return finding;
    }

    let manifest = program.manifest_path();
    let mut mounts = program.run.container.iter().flat_map(|it| &it.mounts);
    let is_half_right = |it: &&Mount| {
        it.inside != it.outside && (is_within(path, &it.inside) || is_within(path, &it.outside))
    };
    if let Some(Mount { inside, outside }) = mounts.rfind(is_half_right) {
        let (wrong, right) =
            if is_within(path, inside) { (outside, inside) } else { (inside, outside) };
        finding.notes.push(fill(
            "The volume's `hostPath` is `{0}`, and its `mountPath` is `{1}`",
            &[&code(outside), &code(inside)],
        ));
        let has_it = |line: &str| line.split([' ', ',', '}', '"']).any(|it| it == wrong);
        let line = numbered_lines(program.machine.text(&manifest)).find(|it| has_it(it.text));
        finding.fix = line.map(|line| {
            program.machine.blame_line(&mut finding, &manifest, u64::MAX, line);
            let edit = program.machine.replace_in_line(&manifest, line.number, wrong, right);
            edit.and(program.restart_after_edit())
        });
        return finding;
    }
    let had_mount = program.last_working().filter(|it| it.can_see(path));
    if had_mount.is_some() {
        finding.fix = super::starts::blame_changed_lines(program, &mut finding, &|line| {
            line.contains("ath:") || line.contains("name:")
        });
        return finding;
    }
    if let Some(name) = setting {
        program.blame_setting(&mut finding, name);
    }
    // A whole directory such as `/etc/kubernetes` holds more than the container should see.
    let dir = Some(parent(path)).filter(|it| it.matches('/').count() > 2).unwrap_or(path);
    let name =
        dir.trim_matches('/').replace(|c: char| !c.is_ascii_alphanumeric(), "-").to_lowercase();
    let mount =
        format!(r"/^    volumeMounts:/a\    - {{name: {name}, mountPath: {dir}, readOnly: true}}");
    let volume = format!(r"/^  volumes:/a\  - {{name: {name}, hostPath: {{path: {dir}}}}}");
    let fix = program.machine.sed(&manifest, &volume).and(program.machine.sed(&manifest, &mount));
    let note = say("A static pod needs an entry under both `volumes` and `volumeMounts` for it");
    finding.with_note(note).with_fix(Some(fix.and(program.restart_after_edit())))
}

/// Ignores groups, so it is asked only about an access that was refused.
fn permits(file: &File, user: &str, access: u32) -> bool {
    file.mode >> if file.owner == user { 6 } else { 0 } & access == access
}

/// `None` if the user has the access by now.
fn explain_denied(program: Program<'_>, path: &str) -> Option<Finding> {
    let machine = program.machine;
    let user = &program.run.user;
    let data_dir = program.data_dir().filter(|dir| is_within(path, dir) || is_within(dir, path));

    // The kernel checks the path from the top, so the highest name that refuses is the one to tell.
    let existing =
        std::iter::successors(Some(path), |it| Some(parent(it)).filter(|it| it.len() > 1));
    let existing = Vec::from_iter(existing.filter_map(|it| Some((it, machine.file(it)?))));
    let needs = |(at, file): &(&str, &File)| match file.is_dir {
        true if data_dir.is_some_and(|dir| is_within(at, dir)) => READ | WRITE | SEARCH,
        true if *at == existing[0].0 => SEARCH | if *at == path { READ } else { WRITE },
        true => SEARCH,
        false if data_dir.is_some() || permits(file, user, READ) => READ | WRITE,
        false => READ,
    };
    let (blocker, file) = *existing.iter().rfind(|it| !permits(it.1, user, needs(it)))?;

    let mode = format!("{:o}", file.mode & 0o777);
    let text = fill(
        "{0} runs as the user `{1}`, who has no permission for `{2}`: its owner is `{3}`, and its mode is {4}",
        &[&program.name, &code(user), &code(blocker), &code(&file.owner), &mode],
    );
    let mut finding = Finding::new(blocker, LinkState::Denied, text).with_listing(blocker);
    if permits(file, user, if file.is_dir { READ | SEARCH } else { READ }) {
        finding.notes.push(say("It may read there, but needs to write"));
    } else if file.is_dir && file.owner == *user && !permits(file, user, SEARCH) {
        finding.notes.push(say("Even its owner needs the `x` permission to enter a directory"));
    }
    let is_server = !program.is_typed() || program.name == ETCD;
    blame_ownership(program, (blocker, file), is_server, &mut finding);

    let missing = data_dir.filter(|dir| machine.file(dir).is_none());
    if let Some(dir) = missing {
        finding.notes.push(fill(
            "It needs that to create its data directory `{0}`, which does not exist",
            &[&code(dir)],
        ));
        if program.has_changed("data-dir") {
            // An empty directory would let it start, but without its data.
            program.blame_setting(&mut finding, "data-dir");
            let (_, other) = find_missing(machine, dir, &mut finding, &|_| false);
            let fix = other.and_then(|it| super::data::use_dir(program, it));
            return Some(finding.with_fix(fix));
        }
    }

    let own = data_dir.filter(|dir| {
        is_within(blocker, dir) || blocker == existing[0].0 && machine.file(dir).is_none()
    });
    let command = match own {
        // What root restores, the user who was meant to could not use.
        _ if !is_server && file.owner != *user => {
            let is_restore = program.run.verb() == "snapshot restore";
            return Some(finding.with_fix(program.run_as_root().filter(|_| !is_restore)));
        }
        // A new directory below a closed one would still be out of reach.
        Some(dir) if !is_within(blocker, dir) && !permits(file, user, SEARCH) => {
            return Some(finding.with_note(say(
                "The user needs the `x` permission on every directory above the data directory",
            )));
        }
        Some(dir) if machine.file(dir).is_none() => {
            format!("install -d -m 700 -o {} {}", quote(user), quote(dir))
        }
        Some(dir) if file.owner != *user => format!("chown -R {} {}", quote(user), quote(dir)),
        _ if file.owner == *user => format!("chmod -R u+rwX {}", quote(blocker)),
        _ if !file.is_dir => format!("chown {} {}", quote(user), quote(blocker)),
        // Opening a whole directory, such as `/root`, is not safe.
        _ => return Some(finding),
    };

    // The next file would be refused for the same reason.
    let unreadable = file_settings(program)
        .filter(|it| program.file(it).is_some_and(|file| !permits(file, user, READ)));
    let others = unreadable.map(|it| {
        format!("chown {} {}", quote(user), quote(&program.host_path(program.value(it))))
    });
    let fix = [command].into_iter().chain(others).map(|it| Fix::on(machine, it)).reduce(Fix::and);
    Some(finding.with_fix(fix.map(|fix| fix.and(program.restart()))))
}

/// Blames the inputs that gave a file its owner and mode, and the program its user.
fn blame_ownership(
    program: Program<'_>,
    (path, file): (&str, &File),
    is_server: bool,
    finding: &mut Finding,
) {
    let machine = program.machine;
    let was_changed = |Version { change, after }: &Version<'_>| {
        let before = change.before.as_ref().map(|it| (&it.owner, it.mode));
        before.is_none_or(|it| Some(it) != after.map(|it| (&it.owner, it.mode)))
    };
    match machine.history(path).into_iter().rfind(was_changed).filter(|_| is_server) {
        Some(Version { change, .. }) if change.before.is_some() => {
            let text = fill(
                "You changed the owner or the mode of `{0}` on {1}",
                &[&code(path), &machine.name()],
            );
            finding.blame_change(change, text);
        }
        Some(Version { change, .. }) => finding.blame_creation(machine, change),
        None => {}
    }

    let has_new_user = program.setting_edit("User").is_some_and(|it| it.edit.before.is_some());
    if has_new_user && program.has_changed("User") {
        program.blame_setting(finding, "User");
    } else if let Some(other) = program.earlier().find(|it| {
        it.is_typed()
            && it.run.user == file.owner
            && it.data_dir().is_some_and(|dir| is_within(path, dir))
    }) {
        let text = fill(
            "You ran {0} as the user `{1}`, who owns the files that it created",
            &[&other.label(), &code(&file.owner)],
        );
        finding.blame_run(other, text);
    }
    program.show_setting(finding, "User");
}
