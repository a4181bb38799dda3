// @ts-check
// The store of all work. It is read from IndexedDB before the page starts, and then mirrored in memory.
//
// A write adds a version of its key, and deletes only the version that this tab has seen. So it needs no
// read, which a closing page could not wait for, and never overwrites another tab's work. A key's other
// versions appear under `KEY\0HASH`, until the page has merged them.

/**
 * @typedef {object} Store
 * @property {(key: string) => string | null} getItem
 * @property {(key: string, text: string) => void} setItem
 * @property {(key: string) => void} removeItem
 * @property {() => string[]} keys
 * @property {(key: string) => number | undefined} savedAt
 */
/** @typedef {{shared: Store, tab: Store, isBlocked?: boolean}} Stores */
/** @typedef {{id: string, key: string, text: string | null, saved: number, replaces: string[]}} Version */

// Some browsers never answer a request to open a database. A busy machine must not be taken for one.
const OPEN_MS_MAX = 15000;
// Firefox asks the user, who should not meet that question on every visit.
const ASK_AGAIN_MS = 7 * 24 * 3600 * 1000;
const EARNED = /etcd-lab\.(session|drills|exam|assignment|results|demonstration)/;
// These stay in `localStorage`, where `boot.js` can read them at once.
const SETTING = /etcd-lab\.(language|settings)$/;
// The work that earlier versions kept in `sessionStorage`. A course puts its address first.
const TAB_WORK = /^(etcd-lab\.course \S+ )?etcd-lab\.(lessons|drills|results|assign|(assignment|exam|draft|demonstration)\.(?!.*\.learner$).*)$/;
const UNSAVED = 'etcd-lab.unsaved';

/** @type {Map<string, Version[]>} Newest first. */
const versions = new Map();
/** @type {Set<string>} Other tabs' messages may arrive in any order. */
const replacedIds = new Set();
/** @type {Map<string, Version>} This tab's writes, until they are committed. */
const pending = new Map();
/** @type {Map<string, Version>} Those that have failed. */
const unsaved = new Map();
/** @type {Map<string, string>} What was taken over from each old key, and when persistence was asked for. */
const marks = new Map();
/** @type {IDBDatabase | undefined} */
export let database;
/** @type {BroadcastChannel | undefined} */
let channel;
let isClosing = false;

/** @type {(items?: Map<string, string>) => Store} */
export const inMemory = (items = new Map()) => ({
  getItem: (key) => items.get(key) ?? null,
  setItem: (key, text) => void items.set(key, text),
  removeItem: (key) => void items.delete(key),
  keys: () => [...items.keys()],
  savedAt: () => undefined,
});

/**
 * One of the browser's two storages. Whatever it refuses stays in memory.
 * @type {(name: 'localStorage' | 'sessionStorage') => Store}
 */
function webStorage(name) {
  const memory = inMemory();
  /** @type {<T>(use: (storage: Storage) => T, otherwise: () => T) => T} */
  const attempt = (use, otherwise) => {
    try {
      return use(window[name]);
    } catch {
      return otherwise();
    }
  };
  return {
    ...memory,
    getItem: (key) => memory.getItem(key) ?? attempt((it) => it.getItem(key), () => null),
    setItem(key, text) {
      this.removeItem(key);
      attempt((it) => it.setItem(key, text), () => memory.setItem(key, text));
    },
    removeItem(key) {
      memory.removeItem(key);
      attempt((it) => it.removeItem(key), () => {});
    },
    keys: () => [...memory.keys(), ...attempt(Object.keys, () => [])],
  };
}

const local = webStorage('localStorage');
export const tab = webStorage('sessionStorage');

/** @type {(text: string | null) => string} */
function hash(text) {
  let sum = 0;
  for (let at = 0; text && at < text.length; at++) sum = Math.imul(sum ^ text.charCodeAt(at), 16777619);
  return `${text?.length}-${(sum >>> 0).toString(36)}`;
}

/** @type {(detail: 'changed' | 'failed') => void} */
const announce = (detail) => void dispatchEvent(new CustomEvent('etcdlab-store', { detail }));

/** @type {(version: Version) => void} */
function apply(version) {
  version.replaces.forEach((id) => replacedIds.add(id));
  const others = (versions.get(version.key) ?? []).filter(({ id }) => id !== version.id);
  const live = [...others, version].filter(({ id, text }) => text !== null && !replacedIds.has(id));
  if (live.length) versions.set(version.key, live.sort((a, b) => b.saved - a.saved || (a.id < b.id ? -1 : 1)));
  else versions.delete(version.key);
}

/**
 * Commits at once, because a page that is closing gets no further turn.
 * @type {(version: Version | null, mark?: [string, string]) => Promise<void>}
 */
const commit = (version, mark) => new Promise((resolve, reject) => {
  if (!database) throw new Error('the database is not open');
  const transaction = database.transaction(['versions', 'marks'], 'readwrite');
  transaction.oncomplete = () => resolve();
  transaction.onabort = () => reject(transaction.error);
  const stored = transaction.objectStore('versions');
  if (version && version.text !== null) stored.put({ ...version, replaces: [] }, version.id);
  version?.replaces.forEach((id) => stored.delete(id));
  if (mark) transaction.objectStore('marks').put(mark, mark[0]);
  transaction.commit();
  if (mark) marks.set(...mark);
});

/**
 * A write that fails even without the cache of checkpoints stays in this tab, and is tried again.
 * @type {(version: Version) => Promise<void>}
 */
async function save(version) {
  const hadUnsaved = unsaved.size > 0;
  unsaved.delete(version.id);
  pending.set(version.id, version);
  // A reloaded page may read before this commit arrives. Unlike a session, an editor's text has no other copy.
  if (isClosing && version.key.includes('etcd-lab.draft.')) tab.setItem(UNSAVED, JSON.stringify([...unsaved.values(), version]));
  const retry = async () => {
    await new Promise((done) => Object.assign(indexedDB.deleteDatabase('etcd-lab-checkpoints'), { onsuccess: done, onerror: done }));
    if (!replacedIds.has(version.id)) await commit(version);
  };
  const isSaved = await commit(version).catch(retry).then(() => true, () => false);
  pending.delete(version.id);
  if (!isSaved && !replacedIds.has(version.id)) unsaved.set(version.id, version);

  if (unsaved.size) tab.setItem(UNSAVED, JSON.stringify([...unsaved.values()]));
  else if (hadUnsaved || isSaved) tab.removeItem(UNSAVED);
  if (!isSaved) return announce('failed');
  // An old tab writes its session again, but reads its other work back, so that must stay.
  const isOver = version.text === null || /etcd-lab\.(session|draft)\./.test(version.key);
  if (isOver && marks.get(version.key) === hash(local.getItem(version.key))) local.removeItem(version.key);
  if (EARNED.test(version.key)) askForPersistence();
  const [next] = unsaved.values();
  if (next && !pending.size) save(next);
}

function askForPersistence() {
  if (Date.now() - Number(marks.get('asked') ?? 0) < ASK_AGAIN_MS) return;
  commit(null, ['asked', `${Date.now()}`]).catch(() => {});
  navigator.storage?.persist?.().catch(() => {});
}

/** @type {(key: string, text: string | null, old: Version[]) => void} */
function write(key, text, old) {
  // If an earlier write does not arrive, this one replaces what that would have.
  const replaces = old.flatMap(({ id }) => [id, ...((pending.get(id) ?? unsaved.get(id))?.replaces ?? [])]);
  const saved = Math.max(Date.now(), (versions.get(key)?.[0].saved ?? 0) + 1);
  const version = { id: crypto.getRandomValues(new Uint32Array(3)).join('-'), key, text, saved, replaces };
  replaces.forEach((id) => unsaved.delete(id));
  apply(version);
  channel?.postMessage(version);
  save(version);
}

/**
 * The versions that a key shows, which all have the same text.
 * @type {(name: string) => Version[]}
 */
function find(name) {
  const [key, wanted] = name.split('\0');
  const all = versions.get(key) ?? [];
  return all.filter(({ text }) => (wanted ? hash(text) === wanted : text === all[0].text));
}

/** @type {Store} */
export const shared = {
  getItem: (key) => (SETTING.test(key) ? local.getItem(key) : (find(key)[0]?.text ?? null)),
  setItem(key, text) {
    if (SETTING.test(key)) local.setItem(key, text);
    else if (find(key)[0]?.text !== text) write(key, text, find(key));
  },
  removeItem(key) {
    const old = versions.get(key) ?? find(key);
    if (SETTING.test(key)) local.removeItem(key);
    else if (old.length) write(old[0].key, null, old);
  },
  keys() {
    const others = (/** @type {Version[]} */ all) => all.filter(({ text }) => text !== all[0].text);
    const names = [...versions].flatMap(([key, all]) => [key, ...others(all).map(({ text }) => `${key}\0${hash(text)}`)]);
    return [...new Set(names), ...local.keys().filter((key) => SETTING.test(key))];
  },
  savedAt: (key) => find(key)[0]?.saved,
};

/**
 * Copies a value of an earlier version, unless it has been copied as it is. The old key stays, for a tab
 * that still runs that version. A crash changes nothing, because the copy and its mark are one write.
 * @type {(key: string | null) => void}
 */
function takeOver(key) {
  const text = key?.startsWith('etcd-lab.') && !SETTING.test(key) ? local.getItem(key) : null;
  const sum = hash(text);
  if (!key || text === null || marks.get(key) === sum) return;
  const version = { id: `${sum} ${key}`, key, text, saved: Date.now(), replaces: [`${marks.get(key)} ${key}`] };
  apply(version);
  commit(version, [key, sum]).catch(() => {});
  // An old tab may delete its uploads.
  if (/^upload\t.*\t@/m.test(text)) Reflect.get(window, 'etcdlabBoot').loadUploads(text).catch(() => {});
}

/** @type {<T>(request: IDBRequest<T>) => Promise<T>} */
export const result = (request) => new Promise((resolve, reject) => {
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(request.error);
});

async function load() {
  const request = indexedDB.open('etcd-lab-work', 1);
  request.onupgradeneeded = () => {
    request.result.createObjectStore('versions');
    request.result.createObjectStore('marks');
    request.result.createObjectStore('uploads').createIndex('saved', 'saved');
  };
  const opened = await result(request);
  opened.onversionchange = () => opened.close();
  const transaction = opened.transaction(['versions', 'marks']);
  const [stored, marked] = await Promise.all(['versions', 'marks'].map((name) => result(transaction.objectStore(name).getAll())));
  stored.forEach(apply);
  marked.forEach(([key, value]) => marks.set(key, value));
  database = opened;
}

/** @type {() => Promise<Stores>} */
export async function open() {
  channel = new BroadcastChannel('etcd-lab-work');
  channel.onmessage = ({ data }) => {
    apply(data);
    announce('changed');
  };
  for (const type of ['pagehide', 'pageshow']) addEventListener(type, () => (isClosing = type === 'pagehide'), true);
  // A browser asks only on a page that has been used, and otherwise logs an error.
  addEventListener('beforeunload', (event) => unsaved.size && navigator.userActivation?.hasBeenActive && event.preventDefault());

  const loading = load().catch(() => {}).then(() => {
    local.keys().forEach(takeOver);
    for (const key of tab.keys().filter((key) => TAB_WORK.test(key))) {
      write(key, tab.getItem(key), []);
      tab.removeItem(key);
    }
    for (const version of JSON.parse(tab.getItem(UNSAVED) ?? '[]')) {
      apply(version);
      save(version);
    }
    addEventListener('storage', ({ key }) => {
      takeOver(key);
      announce('changed');
    });
    announce('changed');
    return !database;
  });
  /** @type {Promise<boolean>} */
  const timeout = new Promise((resolve) => setTimeout(resolve, OPEN_MS_MAX, false));
  return { shared, tab, isBlocked: await Promise.race([loading, timeout]) };
}
