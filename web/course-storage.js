// @ts-check
// A course's stored data: a copy of its files, and a part of the browser's storage that is its own.
import { result, transact } from './database.js';

/** @typedef {import('./course-types').Files} Files */

/** The value of `?course=` for the lessons that were last dropped on the page. */
export const PREVIEW = 'preview';
/** The value for lessons that the URL's fragment carries. */
export const LINK = 'link';
/** The previewed lessons, in the frame that runs their solutions. It stores nothing. */
export const TRIAL = 'trial';

const COPIES_MAX = 5;
const COURSES = 'etcd-lab.course ';
// All courses together. The rest of the browser's quota stays free for the lab's own activities.
const CHARS_MAX = 1_500_000;
// Only the visitor can change it, and `boot.js` reads it before the course is loaded.
const SHARED_KEY = 'etcd-lab.language';

/**
 * @param {string} course
 * @param {Files | null} files Null deletes the copy.
 * @returns {Promise<void>}
 */
export function saveCopy(course, files) {
  return transact('courses', 'readwrite', async (/** @type {IDBObjectStore} */ copies) => {
    await result(files ? copies.put({ files, saved: Date.now() }, course) : copies.delete(course));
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
 * Replaces `localStorage` and `sessionStorage` by views of the course's own keys, so that no code of
 * this page can reach the others. Returns a function that deletes those keys and ends all writing.
 * @param {string} course A URL, `PREVIEW`, `TRIAL`, or `LINK` with the header of its fragment. None has a space.
 * @param {(own: Storage, lab: Storage) => Storage} [share] Adds a part of the lab's `localStorage` to the view.
 */
export function confineStorage(course, share) {
  const prefix = `${COURSES}${course} `;
  const fullKey = (/** @type {string} */ key) => (key === SHARED_KEY ? key : prefix + key);
  let isReadOnly = course === TRIAL;
  /** @type {(storage: Storage) => Storage} */
  const confine = (storage) => {
    const keys = (start = prefix) => Array.from({ length: storage.length }, (_, index) => storage.key(index) ?? '').filter((key) => key.startsWith(start));
    return {
      get length() {
        return keys().length;
      },
      key: (index) => keys()[index]?.slice(prefix.length) ?? null,
      getItem: (key) => storage.getItem(fullKey(key)),
      removeItem: (key) => storage.removeItem(fullKey(key)),
      clear: () => keys().forEach((key) => storage.removeItem(key)),
      setItem(key, value) {
        const others = keys(COURSES).filter((other) => other !== fullKey(key));
        const chars = others.reduce((sum, other) => sum + other.length + (storage.getItem(other)?.length ?? 0), fullKey(key).length + value.length);
        if (isReadOnly || chars > CHARS_MAX) throw new DOMException(key, 'QuotaExceededError');
        storage.setItem(fullKey(key), value);
      },
    };
  };
  const views = /** @type {const} */ (['localStorage', 'sessionStorage']).flatMap((name) => {
    try {
      if (!window[name]) return [];
    } catch {
      // Storage is blocked, so there is nothing to confine.
      return [];
    }
    const own = confine(window[name]);
    Object.defineProperty(window, name, { value: (name === 'localStorage' && share?.(own, window[name])) || own });
    return [own];
  });
  return () => {
    isReadOnly = true;
    views.forEach((view) => view.clear());
  };
}
