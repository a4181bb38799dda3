//! The Data view: each data directory in a row, between the etcd that uses it and its snapshot.

use primitives::{Language, plural, texts};
use why_data::survey::{Store, User};
use world_view::Frame;

use crate::connections::file_name;
use crate::{Cluster, Headline, clusters, format_id};

/// The part of a cluster ID that a card shows.
const ID_CHARS: usize = 8;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Picture {
    pub headline: Headline,
    pub groups: Vec<Group>,
}

/// A snapshot with the directories that it came from or went into, or directories without one.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Group {
    pub rows: Vec<Row>,
    pub snapshot: Option<Card>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub user: Option<User>,
    pub directory: Card,
    pub transfer: Option<Transfer>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transfer {
    Save,
    Restore,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Card {
    pub path: String,
    /// Copies of a snapshot share a card.
    pub machines: Vec<String>,
    pub revision: Option<i64>,
    pub facts: String,
    /// What a restore has done, or would do.
    pub remark: Option<String>,
    /// The faults, each in a few words.
    pub warnings: Vec<String>,
    /// `None` without a subject, or if it is not known.
    pub has_key: Option<bool>,
    /// Its CSS class.
    pub tone: &'static str,
}

/// The key that the view is about, and whether each running member has it.
#[derive(Clone, Copy, Debug, Default)]
pub struct Subject<'s> {
    pub key: &'s [u8],
    pub holders: &'s [(String, bool)],
}

struct Context<'c> {
    stores: &'c [Store],
    frame: &'c Frame,
    running: Vec<Cluster<'c>>,
    subject: Subject<'c>,
    language: &'c Language,
}

pub fn picture(
    stores: &[Store],
    frame: &Frame,
    subject: Subject<'_>,
    language: &Language,
) -> Picture {
    let running = clusters(frame).into_iter().filter(Cluster::is_running).collect();
    let context = Context { stores, frame, running, subject, language };
    Picture { headline: context.headline(), groups: context.groups() }
}

fn is_in_use(store: &Store) -> bool {
    store.user.as_ref().is_some_and(|it| it.is_running)
}

fn is_foreign(store: &Store, user: &User) -> bool {
    !user.is_running
        && !["", "root", &store.owner].contains(&&*user.account)
        && !store.owner.is_empty()
}

impl Context<'_> {
    /// The first copy of each snapshot stands for all.
    fn first_copy(&self, at: usize) -> usize {
        let hash = |it: &Store| Some(it.contents.as_ref().filter(|_| it.is_snapshot)?.hash);
        self.stores.iter().position(|it| hash(it) == hash(&self.stores[at])).unwrap_or(at)
    }

    /// The newest snapshot that was saved from a directory, unless it was restored from one.
    fn snapshot_of(&self, at: usize) -> Option<(usize, Transfer)> {
        let saved = (0..self.stores.len())
            .filter(|it| self.stores[*it].is_snapshot && self.stores[*it].source == Some(at));
        let is_restored =
            |at: &usize| self.stores.iter().any(|it| it.source == Some(self.first_copy(*at)));
        let saved = saved.max_by_key(|it| (is_restored(it), self.stores[*it].revision));
        let restored = self.stores[at].source.map(|it| (it, Transfer::Restore));
        restored
            .or(saved.map(|it| (it, Transfer::Save)))
            .map(|(it, how)| (self.first_copy(it), how))
    }

    fn groups(&self) -> Vec<Group> {
        let all = 0..self.stores.len();
        let snapshots =
            all.clone().filter(|at| self.stores[*at].is_snapshot && self.first_copy(*at) == *at);
        let mut directories = Vec::from_iter(all.filter(|at| !self.stores[*at].is_snapshot));
        primitives::sort_by(&mut directories, |one, other| {
            let rank = |at: &usize| {
                (self.stores[*at].user.is_none(), self.stores[*at].restored_from.is_none())
            };
            rank(one).cmp(&rank(other))
        });

        let group = |snapshot: Option<usize>| {
            let own =
                directories.iter().filter(|at| self.snapshot_of(**at).map(|it| it.0) == snapshot);
            let row = |at: &usize| Row {
                user: self.stores[*at].user.clone(),
                directory: self.card(*at),
                transfer: self.snapshot_of(*at).map(|it| it.1),
            };
            Group { rows: own.map(row).collect(), snapshot: snapshot.map(|at| self.card(at)) }
        };
        let groups = snapshots.map(Some).chain([None]).map(group);
        let mut groups =
            Vec::from_iter(groups.filter(|it| it.snapshot.is_some() || !it.rows.is_empty()));
        let is_idle = |it: &Group| it.rows.iter().all(|it| it.user.is_none());
        primitives::sort_by(&mut groups, |one, other| is_idle(one).cmp(&is_idle(other)));
        groups
    }

    fn member_name<'s>(&self, store: &'s Store) -> Option<&'s String> {
        store.user.as_ref().filter(|it| it.is_running)?.member.as_ref()
    }

    /// A running member's revision moves on between two surveys.
    fn revision(&self, store: &Store) -> Option<i64> {
        let member = self.frame.members.iter().find(|it| Some(&it.name) == self.member_name(store));
        member.map(|it| it.revision).or(store.revision)
    }

    fn card(&self, at: usize) -> Card {
        let Context { language, subject, .. } = *self;
        let store = &self.stores[at];
        let revision = self.revision(store);
        let name = self.member_name(store);
        let cluster =
            self.running.iter().position(|it| it.members.iter().any(|it| Some(&it.name) == name));

        let state = texts(match store {
            _ if revision.is_none() => "no data",
            Store { is_snapshot: true, .. } => "snapshot of revision {0}",
            _ if is_in_use(store) => "revision {0}, in use",
            _ => "revision {0}, unused",
        });
        let mut facts = vec![language.fill(state, &[&revision.unwrap_or(0)])];
        facts.extend(store.cluster_id.map(|id| {
            let id = String::from_iter(format_id(id).chars().take(ID_CHARS));
            let text = plural(
                store.member_count as u64,
                "cluster {1}, {0} member",
                "cluster {1}, {0} members",
            );
            language.fill(text, &[&store.member_count, &id])
        }));
        let is_linked = |it: usize| self.snapshot_of(it).is_some_and(|it| it.0 == at);
        if let Some(source) = store.source.filter(|it| store.is_snapshot && !is_linked(*it)) {
            facts.push(language.fill(
                "saved from {0} on {1}",
                &[&self.stores[source].path, &self.stores[source].machine],
            ));
        } else if let (Some(snapshot), None) = (&store.restored_from, store.source) {
            facts.push(language.fill("restored from {0}", &[snapshot]));
        }

        let mut warnings = Vec::new();
        if let Some(number) = cluster.filter(|_| self.running.len() > 1) {
            warnings.push(
                language.fill("separate cluster {0} of {1}", &[&(number + 1), &self.running.len()]),
            );
        }
        if let Some(user) = &store.user {
            let faults = texts([
                (is_foreign(store, user), "owned by {0}, but etcd runs as the user {1}"),
                (user.is_unlinked, "deleted, but still open"),
                (user.is_unmounted, "inside the container, on no volume"),
            ]);
            let faults = faults.into_iter().filter(|it| it.0);
            warnings.extend(faults.map(|it| language.fill(it.1, &[&store.owner, &user.account])));
        }

        let held = subject.holders.iter().find(|it| Some(&it.0) == name).map(|it| it.1);
        let stored = store.contents.as_ref().map(|it| it.keys.iter().any(|key| key == subject.key));
        let copies = (0..self.stores.len())
            .filter(|it| *it == at || store.is_snapshot && self.first_copy(*it) == at);
        let mut machines = Vec::from_iter(copies.map(|it| self.stores[it].machine.clone()));
        machines.dedup();
        Card {
            path: store
                .user
                .iter()
                .filter(|it| it.is_unmounted)
                .find_map(|it| it.settings.first())
                .map_or(&store.path, |it| &it.value)
                .clone(),
            remark: self.remark(at),
            machines,
            revision,
            facts: facts.join(" \u{b7} "),
            has_key: held.or(stored).filter(|_| !subject.key.is_empty()),
            tone: match () {
                () if !warnings.is_empty() => "bad",
                () if is_in_use(store) => "good",
                () if self.is_waiting(store) => "restored",
                () => "plain",
            },
            warnings,
        }
    }

    /// For a restored directory: whether etcd uses it, and which writes of the old data it lacks.
    fn remark(&self, at: usize) -> Option<String> {
        let store = &self.stores[at];
        let snapshot = &self.stores[store.source.filter(|_| !store.is_snapshot)?];
        let saved = snapshot.revision?;
        let newest =
            snapshot.source.and_then(|it| self.revision(&self.stores[it])).filter(|it| *it > saved);
        let mut parts = Vec::from_iter(
            self.is_waiting(store).then(|| self.language.fill("restored, but not in use", &[])),
        );
        parts.extend(newest.map(|it| {
            self.language.fill("lacks the writes after revision {0}, up to {1}", &[&saved, &it])
        }));
        (!parts.is_empty()).then(|| parts.join(" \u{b7} "))
    }

    /// A restored directory that no etcd uses, on a machine whose etcd runs on no restore.
    fn is_waiting(&self, store: &Store) -> bool {
        let is_done =
            |it: &Store| it.machine == store.machine && it.restored_from.is_some() && is_in_use(it);
        store.restored_from.is_some() && !self.stores.iter().any(is_done)
    }

    fn headline(&self) -> Headline {
        let language = self.language;
        let used = || self.stores.iter().filter_map(|it| Some((it, it.user.as_ref()?)));
        let find = |is: fn(&Store, &User) -> bool| used().find(|it| is(it.0, it.1));
        let about = |text, (store, user): (&Store, &User)| {
            language.fill(text, &[&store.machine, &store.owner, &user.account])
        };
        let fault = (self.running.len() > 1)
            .then(|| language.fill("{0} separate clusters", &[&self.running.len()]))
            .or(find(is_foreign).map(|it| {
                about(texts("etcd runs as the user {2} on {0}, but {1} owns its data"), it)
            }))
            .or(find(|_, it| it.is_unlinked)
                .map(|it| about(texts("etcd on {0} runs on files that have been deleted"), it)))
            .or(find(|_, it| it.is_unmounted)
                .map(|it| about(texts("etcd on {0} keeps its data inside its container"), it)));
        if let Some(text) = fault {
            return Headline { text, detail: String::new(), is_bad: true };
        }

        let served = used().map(|it| it.0).find(|it| is_in_use(it));
        let snapshot = self.stores.iter().filter(|it| it.is_snapshot).max_by_key(|it| it.revision);
        let revision = |store: &Store| self.revision(store).unwrap_or(0);
        let text = match (served, snapshot) {
            _ if self.stores.iter().any(|it| self.is_waiting(it)) => {
                language.fill("The restored data exists, but etcd does not use it", &[])
            }
            (Some(Store { restored_from: Some(name), .. }), _) => {
                language.fill("etcd runs on the data of {0}", &[&file_name(name)])
            }
            (Some(dir), Some(snapshot)) => language.fill(
                "{0} has revision {1}, and etcd is at {2}",
                &[&file_name(&snapshot.path), &revision(snapshot), &revision(dir)],
            ),
            (Some(dir), None) => {
                language.fill("etcd is at revision {0}, and has no snapshot", &[&revision(dir)])
            }
            (None, _) => language.fill("No etcd member is running", &[]),
        };
        Headline { text, ..Headline::default() }
    }
}
