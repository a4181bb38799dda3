// @ts-check
// Keeps the large uploads of stored sessions beside them. A session's text refers to them by key.
import { transact } from './database.js';
import { database, result, shared, tab } from './store.js';

// An upload that no stored session refers to may still belong to an open tab for this long.
const UNUSED_MS_MAX = 24 * 3600 * 1000;

/** @type {(text: string | null) => string[]} */
const keysIn = (text) => [...(text ?? '').matchAll(/^upload\t[^\t]*\t@([^\t]+)\t/gm)].map((match) => match[1]);

/** @type {(mode: IDBTransactionMode) => IDBObjectStore} */
function uploads(mode) {
  if (!database) throw new Error('the database is not open');
  return database.transaction('uploads', mode).objectStore('uploads');
}

/** @type {(key: string, content: Uint8Array) => Promise<unknown>} */
export const store = (key, content) => new Promise((resolve, reject) => {
  const { transaction } = /** @type {{transaction: IDBTransaction}} */ (uploads('readwrite').put({ content, saved: Date.now() }, key));
  transaction.oncomplete = resolve;
  transaction.onabort = () => reject(transaction.error);
  transaction.commit();
});

/**
 * Earlier versions had a database for uploads alone.
 * @type {(key: string) => Promise<Uint8Array | undefined>}
 */
async function takeOver(key) {
  const old = await transact('uploads', 'readonly', (/** @type {IDBObjectStore} */ all) => result(all.get(key)));
  if (old) await store(key, old.content).catch(() => {});
  return old?.content;
}

/**
 * Resolves with an object that has the content for each key in a session's text.
 * @type {(text: string) => Promise<Record<string, Uint8Array | undefined>>}
 */
export async function load(text) {
  const entry = async (/** @type {string} */ key) => [key, (await result(uploads('readonly').get(key)))?.content ?? (await takeOver(key))];
  return Object.fromEntries(await Promise.all(keysIn(text).map(entry)));
}

/**
 * Deletes the uploads of a session that was just deleted, and any that have long been unused.
 * @type {(deleted: string) => Promise<void>}
 */
export async function prune(deleted) {
  const old = await result(uploads('readonly').index('saved').getAllKeys(IDBKeyRange.upperBound(Date.now() - UNUSED_MS_MAX)));
  const used = new Set([shared, tab].flatMap((it) => it.keys().flatMap((key) => keysIn(it.getItem(key)))));
  for (const key of [...old.map(String), ...keysIn(deleted)].filter((key) => !used.has(key))) {
    uploads('readwrite').delete(key);
    await transact('uploads', 'readwrite', (/** @type {IDBObjectStore} */ all) => all.delete(key));
  }
}
