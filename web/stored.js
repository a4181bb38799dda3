// Keeps a recent checkpoint of each session in IndexedDB, so that a reload need not replay everything.
//
// This is only a cache, valid for one build. Any failure means a longer replay and is not reported.
import { transact } from './database.js';
import { result } from './store.js';

const RECORDS_MAX = 3;
// Some browsers never answer a request to open a database.
const READ_MS_MAX = 3000;

// This worker's record, which each of its checkpoints replaces.
const ownKey = `${Date.now()}-${Math.random()}`;

// The pages go into blobs, which the browser writes without blocking this worker and reads only on
// request.
export async function save(store, build, position, { conductor, machines, members }) {
  const pack = (image) => {
    const delta = store.delta(null, image);
    return { ...delta, words: new Blob([delta.words]) };
  };
  const packAll = (images) => [...images].map(([id, image]) => [id, pack(image)]);
  try {
    const images = { conductor: pack(conductor), machines: packAll(machines), members: packAll(members) };
    await transact('checkpoints', 'readwrite', async (records) => {
      await result(records.put({ saved: Date.now(), build, position, images }, ownKey));
      const oldestFirst = await result(records.index('saved').getAllKeys());
      for (const key of oldestFirst.slice(0, -RECORDS_MAX)) records.delete(key);
    });
  } catch {
    // Storage is full or blocked.
  }
}

// Returns {position, checkpoint} for the record that `rank` rates highest, or null. A negative
// rank means that a position is of no use. `build` waits for the machines' module, so it is called
// only if the lab.wasm at `address` has left a useful record.
export async function load(store, address, build, rank) {
  try {
    const records = await Promise.race([
      transact('checkpoints', 'readonly', (records) => result(records.getAll())),
      new Promise((resolve) => setTimeout(resolve, READ_MS_MAX, [])),
    ]);
    const useful = records.filter((record) => record.build.startsWith(`${address} `) && rank(record.position) >= 0);
    const wanted = useful.length > 0 && (await build());
    const usable = useful.filter((record) => record.build === wanted);
    const [best] = usable.sort((a, b) => rank(b.position) - rank(a.position));
    if (!best) return null;
    const { conductor, machines, members } = best.images;
    const all = [conductor, ...[...machines, ...members].map(([, delta]) => delta)];
    await Promise.all(all.map(async (delta) => (delta.words = new Int32Array(await delta.words.arrayBuffer()))));
    const unpackAll = (deltas) => new Map(deltas.map(([id, delta]) => [id, store.apply(null, delta)]));
    const checkpoint = {
      conductor: store.apply(null, conductor),
      machines: unpackAll(machines),
      members: unpackAll(members),
    };
    return { position: best.position, checkpoint };
  } catch {
    return null;
  }
}
