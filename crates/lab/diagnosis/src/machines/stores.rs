//! Lists the snapshots and the data directories, with where each came from and who uses it.

use timeline::facts::{Facts, MemberIndex};
use why_data::inspection::File;
use why_data::survey::{Setting, Store, User};

use super::routes::{self, Url};
use super::{API_SERVER, ETCD, Machine, Machines, Program, data, endpoint};

pub fn survey_stores(facts: &Facts) -> Vec<Store> {
    let all = &Machines::inspect(facts);
    let mut stores = Vec::new();
    for machine in all.iter() {
        let files = machine.inspection().files.iter();
        stores
            .extend(files.filter(|it| it.contents.is_some()).map(|it| describe_file(machine, it)));
        let service = machine.service(ETCD).filter(|it| !it.is_running());
        if let Some((server, path)) = service.and_then(|it| Some((it, it.data_dir()?))) {
            let store = find_or_add(&mut stores, machine, path);
            store.user = Some(describe_user(server));
        }
    }
    MemberIndex::of(&facts.members).for_each(|at| add_member(&mut stores, all, at));

    for at in 0..stores.len() {
        let Some(machine) = all.iter().find(|it| it.name() == stores[at].machine) else { continue };
        if stores[at].is_snapshot {
            add_saving(&mut stores, machine, at);
        } else {
            add_restoring(&mut stores, machine, at);
        }
    }
    stores
}

fn describe_file(machine: Machine<'_>, file: &File) -> Store {
    let mut closed = machine.all.facts.closed_databases.iter();
    let closed = closed.find(|it| it.machine == machine.index && it.path == file.path);
    let contents = closed.map(|it| &it.contents).or(file.contents.as_ref());
    Store {
        machine: machine.name().into(),
        path: file.path.clone(),
        owner: file.owner.clone(),
        is_snapshot: !file.is_dir,
        revision: contents.map(|it| it.revision),
        member_count: contents.map_or(0, |it| it.member_count),
        contents: contents.cloned(),
        cluster_id: file.cluster_id,
        ..Store::default()
    }
}

fn position(stores: &[Store], machine: Machine<'_>, path: &str) -> Option<usize> {
    stores.iter().position(|it| it.machine == machine.name() && it.path == path)
}

/// A machine has no copy of a member's files until a program has read them.
fn find_or_add<'s>(stores: &'s mut Vec<Store>, machine: Machine<'_>, path: &str) -> &'s mut Store {
    let at = position(stores, machine, path).unwrap_or_else(|| {
        let missing = File { path: path.into(), is_dir: true, ..File::default() };
        stores.push(describe_file(machine, machine.file(path).unwrap_or(&missing)));
        stores.len() - 1
    });
    &mut stores[at]
}

fn describe_user(server: Program<'_>) -> User {
    let mut settings = vec![server.survey("data-dir")];
    let path = server.manifest_path();
    let volume = data::volume_lines(server, server.machine.text_at(&path, server.run.began_us));
    for (name, line) in ["mountPath", "hostPath"].into_iter().zip(volume.into_iter().flatten()) {
        let value = line.text.split_once(':').map_or("", |it| it.1.trim()).into();
        settings.push(Setting {
            name: name.into(),
            value,
            line: Some((path.clone(), line.number)),
            pending: None,
        });
    }
    let account = server.run.user.clone();
    User { account, settings, is_unmounted: data::is_unmounted(server), ..User::default() }
}

fn add_member(stores: &mut Vec<Store>, all: &Machines<'_>, at: MemberIndex) {
    let known = all.known(at);
    let machine = all.get(known.machine);
    let is_running = all.state(at).process.is_alive();
    let server = all.member_program(at);
    // A directory that is moved takes the open files along.
    let report =
        all.facts.data_dirs.iter().find(|it| it.member == known.name).filter(|_| is_running);
    let path = report.map_or_else(|| server.and_then(Program::data_dir), |it| it.path.as_deref());
    if known.data_dir.is_empty() || known.has_lost_machine {
        return;
    }

    let store = find_or_add(stores, machine, path.unwrap_or(&known.data_dir));
    if is_running {
        store.revision = Some(known.revision);
        store.contents = None;
        store.cluster_id = Some(all.state(at).cluster_id);
        store.member_count = known.peers.len();
    } else if store.user.as_ref().is_some_and(|it| it.is_running) {
        return;
    }
    let clients = all.iter().filter_map(|it| it.service(API_SERVER)).filter(|it| it.is_running());
    let mut reached = clients.flat_map(|it| routes::reached_members(it, &routes::API_SERVER_FLAGS));
    store.user = Some(User {
        member: Some(known.name.clone()),
        is_running,
        is_unlinked: report.is_some_and(|it| it.path.is_none()),
        has_api_server: reached.any(|it| it == at),
        ..server.map(describe_user).unwrap_or_default()
    });
}

/// The place that a directory has been moved to since a time. `None` if it was deleted.
fn follow_moves<'m>(machine: Machine<'m>, mut path: &'m str, since_us: u64) -> Option<&'m str> {
    for change in machine.inspection().changes.iter().filter(|it| it.time_us > since_us) {
        let is_whole = [path, &format!("{path}/member")].contains(&&*change.path);
        if is_whole && change.before.is_some() && ["mv", "rm"].contains(&&*change.program) {
            path = change.moved_to.as_deref().filter(|_| change.path == path)?;
        }
    }
    Some(path)
}

/// Links a snapshot to the directory of the member that served it.
fn add_saving(stores: &mut [Store], machine: Machine<'_>, at: usize) -> Option<()> {
    let hash = stores[at].contents.as_ref()?.hash;
    let client = machine
        .all
        .runs()
        .filter(|it| it.run.saved == Some(hash))
        .min_by_key(|it| it.run.began_us)?;
    let time_us = client.run.began_us;
    let target = Url::parse(routes::urls(client, &routes::ETCDCTL_FLAGS).first()?)?
        .target(client.machine)?;
    let is_server =
        |it: &Program<'_>| it.run.began_us <= time_us && endpoint::listened_at(*it, target);
    let (cluster_id, dir) = match target.machine.runs().rfind(is_server) {
        Some(server) => (server.cluster_id()?, server.data_dir()?),
        None => target
            .own_member()
            .map(|it| (machine.all.state(it).cluster_id, &*machine.all.known(it).data_dir))?,
    };
    stores[at].cluster_id = Some(cluster_id);
    stores[at].source =
        position(stores, target.machine, follow_moves(target.machine, dir, time_us)?);
    Some(())
}

/// Links a directory to the snapshot that it was restored from.
fn add_restoring(stores: &mut [Store], machine: Machine<'_>, at: usize) -> Option<()> {
    let path = &*stores[at].path;
    let data = machine.file(path).and_then(|it| it.data);
    let is_written = |it: &Program<'_>| {
        data.is_some() && it.run.data_dir.as_ref().is_some_and(|it| it.data == data)
    };
    let unused = data::restores(machine.all).filter(is_written);
    let has_run_here = |it: &Program<'_>| {
        it.name == ETCD
            && it.data_dir().and_then(|dir| follow_moves(machine, dir, it.run.began_us))
                == Some(path)
    };
    let untouched = unused.max_by_key(|it| it.machine.index == machine.index);
    let served = machine.runs().rfind(|it| has_run_here(it) && it.run.failure.is_none());
    let restore = served.map_or(untouched, |it| data::origin(it).restore)?;

    let hash = restore.run.restored.as_ref()?.hash;
    stores[at].restored_from = restore.run.operands().first().cloned();
    stores[at].source = stores
        .iter()
        .position(|it| it.is_snapshot && it.contents.as_ref().is_some_and(|it| it.hash == hash));
    Some(())
}
