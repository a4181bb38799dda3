// @ts-check
// A course's stored data: a copy of its files, and a part of the browser's storage that is its own.
import { transact } from './database.js';
import { inMemory, result } from './store.js';

/** @typedef {import('./course-types').Files} Files */
/** @typedef {import('./store.js').Store} Store */

/** The value of `?course=` for the lessons that were last dropped on the page. */
export const PREVIEW = 'preview';
/** The value for lessons that the URL's fragment carries. */
export const LINK = 'link';
/** The previewed lessons, in the frame that runs their solutions. It stores nothing. */
export const TRIAL = 'trial';

const COPIES_MAX = 5;
const COURSES = 'etcd-lab.course ';
// Only the visitor can change it, and `boot.js` reads it before the course is loaded.
const SHARED_KEY = 'etcd-lab.language';

/**
 * @param {string} course
 * @param {Files | null} files Null deletes the copy.
 * @returns {Promise<void>}
 */
export function saveCopy(course, files) {
  return transact('courses', 'readwrite', async (/** @type {IDBObjectStore} */ copies) => {
    await (files ? result(copies.put({ files, saved: Date.now() }, course)) : result(copies.delete(course)));
    for (const key of (await result(copies.index('saved').getAllKeys())).slice(0, -COPIES_MAX)) copies.delete(key);
  });
}

/**
 * @param {string} course
 * @returns {Promise<Files | undefined>}
 */
export function loadCopy(course) {
  const read = async (/** @type {IDBObjectStore} */ copies) => (await result(copies.get(course)))?.files;
  return transact('courses', 'readonly', read).catch(() => undefined);
}

/**
 * Replaces the page's stores by views of the course's own keys. Returns a function that deletes those keys
 * and ends all writing.
 * @param {string} course A URL, `PREVIEW`, `TRIAL`, or `LINK` with the header of its fragment. None has a space.
 * @param {(own: Store, lab: Store) => Store} [share] Adds a part of the lab's work to the view.
 */
export function confineStorage(course, share) {
  const prefix = `${COURSES}${course} `;
  const fullKey = (/** @type {string} */ key) => (key === SHARED_KEY ? key : prefix + key);
  let isDeleted = false;
  /** @type {(store: Store) => Store} */
  const confine = (store) => ({
    keys: () => store.keys().filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length)),
    getItem: (key) => store.getItem(fullKey(key)),
    setItem: (key, text) => isDeleted || store.setItem(fullKey(key), text),
    removeItem: (key) => store.removeItem(fullKey(key)),
    savedAt: (key) => store.savedAt(fullKey(key)),
  });
  /** @type {import('./store.js').Stores} */
  const stores = Reflect.get(window, 'etcdlabBoot').stores;
  const [own, tab] = [stores.shared, stores.tab].map((it) => (course === TRIAL ? inMemory() : confine(it)));
  Object.assign(stores, { shared: share?.(own, stores.shared) ?? own, tab });
  return () => {
    isDeleted = true;
    for (const view of [own, tab]) view.keys().forEach(view.removeItem);
  };
}
