// The script of every worker. It only instantiates wasm modules, passes bytes between them and
// copies their memories.
//
// The first message is {kind: 'module', module, role?, ...}: a compiled WebAssembly.Module. A
// worker without a role is a conductor. onmessage is set first, so that no message is lost;
// messages that arrive before the module are queued.
import { LOADED } from './fallback.js';
import { reportLoads } from './files.js';
import { ImageStore, Instance } from './images.js';
import { create } from './lab.js';
import { Machines } from './machines.js';
import { Members, memberWorker, trapText } from './members.js';

// A new session needs no stored checkpoint, and any session can do without.
const importStored = () => import('./stored.js').catch(() => null);

const waiting = [];
let handle = null;

self.onmessage = ({ data }) => {
  if (handle) {
    handle(data);
  } else if (data && data.kind === 'module') {
    if (data.role === 'member') self.postMessage(LOADED);
    else reportLoads();
    handle = data.role === 'member' ? memberWorker(data.module) : conductorWorker(data);
    for (const message of waiting.splice(0)) handle(message);
  } else {
    waiting.push(data);
  }
};

// The message handler of a conductor's worker. `address` is that of the module.
function conductorWorker({ module, address }) {
  const store = new ImageStore();
  const conductor = new Instance(store, create, module);
  conductor.exports.lab_init();
  const machines = new Machines(store);
  const members = new Members(store, module, {
    answer: (actor, bytes) => call((lab) => lab.conductor_answer(actor, bytes)),
    trap: (actor, text, bytes) => call((lab) => lab.conductor_trap(actor, text, bytes)),
  });
  // By id: the images of the conductor, the machines and the members at one moment.
  const checkpoints = new Map();
  // Work that the conductor has requested for when its memory is at rest.
  const tasks = [];
  let isCalling = false;

  // Calls the conductor, then runs its tasks. A trap is reported once; the page then offers a new
  // session.
  function call(action) {
    if (conductor.hasTrapped) return;
    tasks.push(action);
    if (isCalling) return;
    isCalling = true;
    try {
      while (tasks.length > 0) tasks.shift()(conductor.exports);
    } catch (error) {
      self.postMessage({ kind: 'fatal', text: trapText(conductor, error) });
      throw error;
    } finally {
      isCalling = false;
    }
  }

  function takeCheckpoint(id) {
    const checkpoint = { conductor: store.hold(conductor.capture()), machines: machines.capture() };
    members.capture((images) => {
      checkpoints.set(id, { ...checkpoint, members: images });
      const isComplete = ![...images.values()].includes(null);
      if (!isComplete) dropCheckpoint(id);
      call((lab) => lab.conductor_checkpointed(isComplete));
    });
  }

  function restoreCheckpoint(id, control) {
    const checkpoint = checkpoints.get(id);
    conductor.restore(checkpoint.conductor);
    machines.restore(checkpoint.machines);
    members.restore(checkpoint.members);
    conductor.exports.conductor_restored(control);
  }

  function dropCheckpoint(id) {
    const { conductor, machines, members } = checkpoints.get(id);
    for (const image of [conductor, ...machines.values(), ...members.values()]) store.release(image);
    checkpoints.delete(id);
  }

  // Memory images are valid only for the modules that they were taken from.
  const build = () => [address, machines.version].join(' ');

  async function loadStoredCheckpoint() {
    const loading = machines.load().then(wake);
    const rank = (position) => conductor.exports.conductor_rank_stored(position);
    const found = await (await importStored())?.load(store, address, () => loading.then(build), rank);
    call((lab) => {
      const id = lab.conductor_stored_loaded(found?.position);
      if (id !== undefined) checkpoints.set(id, found.checkpoint);
      lab.conductor_timer();
    });
  }

  const wake = () => call((lab) => lab.conductor_timer());
  const channel = new MessageChannel();
  // Keep a single timer: it is reset often, and stale ones must not pile up.
  let alarm = null;
  let isPosted = false;
  channel.port1.onmessage = () => {
    isPosted = false;
    wake();
  };

  // `crates/page/lab-wasm/src/hooks.rs` documents these.
  globalThis.etcdlabHooks = {
    post: (bytes) => self.postMessage(bytes.buffer, [bytes.buffer]),
    now_ms: () => performance.now(),
    later: (ms) => {
      clearTimeout(alarm);
      if (ms > 0) {
        alarm = setTimeout(wake, ms);
      } else if (!isPosted) {
        isPosted = true;
        channel.port2.postMessage(0);
      }
    },
    start_member: (actor, isLocal) => members.start(actor, isLocal),
    run_member: (actor, bytes) => members.run(actor, bytes),
    member_trap: () => members.trap,
    end_member: (actor) => members.end(actor),
    spawn_workers: () => members.spawnWorkers(),
    move_members_to_workers: () => members.moveToWorkers(),
    add_machine: (options, hasKubernetes) => machines.add(options, hasKubernetes),
    load_machines: () => void machines.load().then(wake),
    machines_are_ready: () => machines.instances !== null,
    machines_are_waiting: () => machines.waiting !== null,
    offer_cancellation: () => self.postMessage({ canCancel: machines.waiting.name }),
    machine_turn: (machine, bytes) => machines.turn(machine, bytes),
    ask_machine: (machine, bytes, isJournalled) => machines.ask(machine, bytes, isJournalled),
    machine_trap: () => machines.trap,
    take_checkpoint: (id) => call(() => takeCheckpoint(id)),
    restore_checkpoint: (id, control) => call(() => restoreCheckpoint(id, control)),
    drop_checkpoint: dropCheckpoint,
    store_checkpoint: (id, position) => void importStored().then((it) => checkpoints.has(id) && it?.save(store, build(), position, checkpoints.get(id))),
    load_stored_checkpoint: () => void loadStoredCheckpoint(),
    checkpoint_bytes: () => store.bytes,
  };
  return (data) => {
    if (!data.kind) return call((lab) => lab.conductor_message(new Uint8Array(data)));
    if (data.kind === 'machines') return machines.receiveMachinesModule(data);
    if (data.kind === 'cancel') machines.cancelWaiting();
    else machines.receiveModule(data);
    wake();
  };
}
