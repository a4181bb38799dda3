// Promises for IndexedDB, for databases with a single object store.
import { result } from './store.js';

// Runs `work` in a transaction on the store `name`, which has an index on the field `saved`. Resolves
// with its result once that has been committed.
export async function transact(name, mode, work) {
  const request = indexedDB.open(`etcd-lab-${name}`, 1);
  request.onupgradeneeded = () => request.result.createObjectStore(name).createIndex('saved', 'saved');
  const database = await result(request);
  try {
    const transaction = database.transaction(name, mode);
    const committed = new Promise((resolve, reject) => {
      transaction.oncomplete = resolve;
      transaction.onabort = () => reject(transaction.error);
    });
    return (await Promise.all([work(transaction.objectStore(name)), committed]))[0];
  } finally {
    database.close();
  }
}
