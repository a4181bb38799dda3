// The members' instances of lab.wasm, in the conductor's worker or in workers of their own.
//
// Replays run in local instances, because a worker costs a round trip for each window. Afterwards
// each member moves to its worker as a memory image.
import { FallbackWorker } from './fallback.js';
import { ImageStore, Instance } from './images.js';
import { create } from './lab.js';

const LENGTH_BYTES = 4;
const KEPT_BYTES_MAX = 8 * 1024 * 1024;

// A length-prefixed message between two instances. One buffer is transferred back and forth,
// since allocating one per message costs more than sending the message.
class Carrier {
  buffer = null;

  load(bytes) {
    const wanted = LENGTH_BYTES + bytes.length;
    if (!this.buffer || this.buffer.byteLength < wanted) this.buffer = new ArrayBuffer(2 * wanted);
    new DataView(this.buffer).setUint32(0, bytes.length);
    new Uint8Array(this.buffer, LENGTH_BYTES).set(bytes);
  }

  // Returns the message. A buffer that has grown large, as for a snapshot, is not reused.
  unload() {
    const bytes = new Uint8Array(this.buffer, LENGTH_BYTES, new DataView(this.buffer).getUint32(0));
    if (this.buffer.byteLength > KEPT_BYTES_MAX) this.buffer = null;
    return bytes;
  }

  send(port) {
    port.postMessage(this.buffer, [this.buffer]);
    this.buffer = null;
  }
}

// One carrier serves all instances of a worker, since they run one at a time.
const reply = new Carrier();
globalThis.etcdlabReply = (bytes) => reply.load(bytes);

// The text of a trap: the panic message if there is one.
export function trapText(instance, error) {
  instance.hasTrapped = true;
  try {
    return instance.exports.seat_panic() || String(error);
  } catch {
    // The instance is too broken to report details.
    return String(error);
  }
}

class MemberInstance extends Instance {
  constructor(store, module) {
    super(store, create, module);
    this.exports.lab_init();
    this.identify();
  }

  identify() {
    this.exports.seat_init(self.name, Math.floor(Math.random() * Number.MAX_SAFE_INTEGER));
  }

  restore(image) {
    super.restore(image);
    this.identify();
  }

  // Runs one batch and loads the response into `reply`. On a trap, returns {error, trap, bytes},
  // with the bytes of the completed turns.
  run(bytes) {
    try {
      this.exports.seat_run(bytes);
      return null;
    } catch (error) {
      const trap = trapText(this, error);
      try {
        return { error, trap, bytes: this.exports.seat_done() };
      } catch {
        return { error, trap, bytes: new Uint8Array(0) };
      }
    }
  }
}

// The message handler of a member's own worker.
export function memberWorker(module, port = self) {
  const store = new ImageStore();
  const member = new MemberInstance(store, module);
  return (data) => {
    if (data instanceof ArrayBuffer) {
      reply.buffer = data;
      const failure = member.run(reply.unload());
      if (!failure) return reply.send(port);
      port.postMessage({ trap: failure.trap, bytes: failure.bytes });
      throw failure.error;
    }
    if (data.kind === 'restore') {
      const image = store.apply(member.base, data.delta);
      member.restore(image);
      store.release(image);
    } else {
      const before = store.hold(member.base);
      const delta = store.delta(before, member.capture());
      store.release(before);
      port.postMessage({ delta }, [delta.words.buffer]);
    }
  };
}

// The conductor's end of a member's worker. `events` has `answer(bytes)` and `trap(text, bytes)`.
class MemberWorker {
  carrier = new Carrier();
  // The image that both ends know. Only differences from it are sent.
  shared = null;
  // Receives the image of a pending capture, or null if the worker has failed.
  captured = null;
  hasEnded = false;

  constructor(store, module, name, events) {
    this.store = store;
    this.worker = new FallbackWorker(name, { kind: 'module', module, role: 'member' }, (port) => memberWorker(module, port));
    const trapped = (text, bytes) => {
      if (this.hasEnded) return;
      this.hasEnded = true;
      events.trap(text, bytes);
      this.finishCapture(null);
    };
    this.worker.onmessage = ({ data }) => {
      if (this.hasEnded) return;
      if (data instanceof ArrayBuffer) {
        this.carrier.buffer = data;
        events.answer(this.carrier.unload());
      } else if (data.delta) {
        this.shared = store.replace(this.shared, store.apply(this.shared, data.delta));
        this.finishCapture(this.shared);
      } else {
        trapped(data.trap, data.bytes);
      }
    };
    // Traps are posted before they are thrown; this catches unreported errors.
    this.worker.onerror = (event) => {
      event.preventDefault();
      setTimeout(() => trapped(event.message || 'the worker ended', new Uint8Array(0)), 0);
    };
  }

  run(bytes) {
    this.carrier.load(bytes);
    this.carrier.send(this.worker);
  }

  capture(then) {
    if (this.hasEnded) return then(null);
    this.captured = then;
    this.worker.postMessage({ kind: 'capture' });
  }

  finishCapture(image) {
    const then = this.captured;
    this.captured = null;
    then?.(image);
  }

  restore(image) {
    const delta = this.store.delta(this.shared, image);
    this.shared = this.store.replace(this.shared, this.store.hold(image));
    this.worker.postMessage({ kind: 'restore', delta }, [delta.words.buffer]);
  }

  end() {
    this.hasEnded = true;
    this.shared = this.store.replace(this.shared, null);
    this.worker.terminate();
  }
}

// The running members, by actor number. Each has a `worker`, a `local` instance, or both, and
// `isLocal` tells which of them holds its state.
export class Members {
  running = new Map();
  // The text of the trap in the last local batch, if it had one.
  trap = undefined;

  // `events` has `answer(actor, bytes)` and `trap(actor, text, bytes)`.
  constructor(store, module, events) {
    Object.assign(this, { store, module, events });
  }

  start(actor, isLocal) {
    this.end(actor);
    const local = isLocal ? new MemberInstance(this.store, this.module) : null;
    this.running.set(actor, { isLocal, local, worker: isLocal ? null : this.spawn(actor) });
  }

  spawn(actor) {
    return new MemberWorker(this.store, this.module, `m${actor + 1}`, {
      answer: (bytes) => this.events.answer(actor, bytes),
      trap: (text, bytes) => this.running.get(actor)?.isLocal || this.events.trap(actor, text, bytes),
    });
  }

  // A local instance returns its reply. A worker replies later.
  run(actor, bytes) {
    const { isLocal, local, worker } = this.running.get(actor);
    if (!isLocal) return worker.run(bytes);
    const failure = local.run(bytes);
    this.trap = failure?.trap;
    return failure ? failure.bytes : reply.unload();
  }

  end(actor) {
    const member = this.running.get(actor);
    member?.local?.end();
    member?.worker?.end();
    this.running.delete(actor);
  }

  // Starts the missing workers, so that they are ready when their members move.
  spawnWorkers() {
    for (const [actor, member] of this.running) {
      if (member.worker?.hasEnded) member.worker.end();
      if (!member.worker || member.worker.hasEnded) member.worker = this.spawn(actor);
    }
  }

  moveToWorkers() {
    this.spawnWorkers();
    for (const member of this.running.values()) {
      member.worker.restore(member.local.capture());
      member.local.end();
      Object.assign(member, { isLocal: false, local: null });
    }
  }

  // Calls `then` with a map from actors to held images. An image is null if its worker has failed.
  capture(then) {
    const images = new Map();
    if (this.running.size === 0) return then(images);
    for (const [actor, { isLocal, local, worker }] of [...this.running]) {
      const captured = (image) => {
        images.set(actor, this.store.hold(image));
        if (images.size === this.running.size) then(images);
      };
      if (isLocal) captured(local.capture());
      else worker.capture(captured);
    }
  }

  // Replaces all members with local instances of these images. Workers are kept for later.
  restore(images) {
    for (const actor of this.running.keys()) if (!images.has(actor)) this.end(actor);
    for (const [actor, image] of images) {
      const { local, worker } = this.running.get(actor) ?? {};
      const member = { isLocal: true, local: local ?? new MemberInstance(this.store, this.module), worker };
      member.local.restore(image);
      this.running.set(actor, member);
    }
  }
}
