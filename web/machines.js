// The machines' instances of console.wasm or kube.wasm, in the conductor's worker. They are separate
// from lab.wasm, so that they do not delay the first election.
//
// A call may turn out to need another module, and cannot await a download. It is then abandoned.
// Once the module has arrived, the machine is put back into its state before the call, and the conductor
// repeats the call. So the run does not depend on when the module arrives.
import { importFile } from './files.js';
import { Instance } from './images.js';

const CALLEE_BYTES_MAX = 64 * 1024 * 1024;
const JOURNAL_BYTES_MAX = 8 * 1024 * 1024;

// The modules that are loaded on demand, by name.
const modules = new Map();

class MissingModule extends Error {}

/** @type {(name: string) => WebAssembly.Module} */
function requireModule(name) {
  if (!modules.has(name)) throw new MissingModule(name);
  return modules.get(name);
}

// The exports of jq.wasm, why.wasm and flags.wasm. They keep no state, so checkpoints omit them.
const callees = new Map();

/** @type {(name: string, request: Uint8Array) => Uint8Array | undefined} */
globalThis.etcdlabCall = (name, request) => {
  const module = requireModule(name);
  try {
    const callee = callees.get(name) ?? new WebAssembly.Instance(module).exports;
    callees.delete(name);
    const input = callee.call_input(request.length);
    new Uint8Array(callee.memory.buffer, input, request.length).set(request);
    const length = callee.call_run();
    // Wasm memory never shrinks.
    if (callee.memory.buffer.byteLength <= CALLEE_BYTES_MAX) callees.set(name, callee);
    return new Uint8Array(callee.memory.buffer, callee.call_output(), length).slice();
  } catch {
    // A trap: out of stack or memory. The next call gets a new instance.
    return undefined;
  }
};

// A view of a machine's memory, valid until its next call.
let reply;
globalThis.etcdlabMachineReply = (bytes) => (reply = bytes);

// A machine's state, as an image and the calls since. Without an image it begins at the initial state.
class Journal {
  image = null;
  // The calls share one buffer, because allocating one costs as much as a small turn.
  bytes = new Uint8Array(0);
  ends = [];
  names = [];

  /** @returns {number} */
  get length() {
    return this.ends.at(-1) ?? 0;
  }

  /** @param {object | undefined} image One that the machine's instance owns. */
  restart(image) {
    this.image = image;
    this.ends = [];
    this.names = [];
  }

  /** @type {(name: string, argument: Uint8Array) => void} */
  add(name, argument) {
    const end = this.length + argument.length;
    if (end > this.bytes.length) {
      const larger = new Uint8Array(2 * end);
      larger.set(this.bytes);
      this.bytes = larger;
    }
    this.bytes.set(argument, this.length);
    this.ends.push(end);
    this.names.push(name);
  }

  /** @returns {[string, Uint8Array][]} The name and the argument of each call. */
  calls() {
    return this.ends.map((end, at) => [this.names[at], this.bytes.subarray(this.ends[at - 1] ?? 0, end)]);
  }
}

export class Machines {
  // Each machine's encoded options and journal, and its instance once the module has loaded.
  options = [];
  journals = [];
  instances = null;
  hasKubernetes = false;
  loading = null;
  receiveMachinesModule = null;
  version = '';
  // The machine whose call was abandoned, and the name of the module that it waits for.
  waiting = null;
  // The text of the newest trap.
  trap = '';

  constructor(store) {
    this.store = store;
  }

  add(options, hasKubernetes) {
    this.options.push(options);
    this.journals.push(new Journal());
    this.hasKubernetes = hasKubernetes;
  }

  // Instantiates the module. The page downloads it, once for all of its conductors.
  load() {
    const load = async () => {
      const answer = new Promise((resolve) => (this.receiveMachinesModule = resolve));
      self.postMessage({ wantsMachines: this.hasKubernetes ? 'kube' : 'console', count: this.options.length });
      const { module, version, glue } = await answer;
      const { create } = await importFile(glue);
      this.version = version;
      this.instances = this.options.map((options) => {
        const instance = this.instantiate(create, module);
        instance.exports.console_init(options);
        return instance;
      });
    };
    return (this.loading ??= load().catch((error) => self.postMessage({ kind: 'fatal', text: String(error) })));
  }

  // The console calls `link` before each function of tools.wasm.
  instantiate(create, module) {
    let linked = null;
    const link = (slot) => {
      if (linked === instance.rawExports) return slot;
      new WebAssembly.Instance(requireModule('tools'), { tools: instance.rawExports });
      linked = instance.rawExports;
      return slot;
    };
    const instance = new Instance(this.store, () => create({ tools: { link } }), module);
    return instance;
  }

  // Calls an export. Returns undefined if the instance has trapped, or if any machine waits for a module.
  call(machine, name, bytes) {
    const instance = this.instances[machine];
    if (instance.hasTrapped || this.waiting) return undefined;
    try {
      instance.exports[name](bytes);
      return reply;
    } catch (error) {
      instance.hasTrapped = true;
      this.trap = String(error);
      if (error instanceof MissingModule) {
        this.waiting = { machine, name: error.message };
        self.postMessage({ wantsModule: error.message });
      }
      return undefined;
    }
  }

  /** @type {(machine: number, bytes: Uint8Array) => Uint8Array | undefined} */
  turn(machine, bytes) {
    const journal = this.journals[machine];
    if (journal.length > JOURNAL_BYTES_MAX && !this.waiting) journal.restart(this.instances[machine].capture());
    const result = this.call(machine, 'console_turn', bytes);
    if (result) journal.add('console_turn', bytes);
    return result;
  }

  /** @type {(machine: number, bytes: Uint8Array, isJournalled: boolean) => Uint8Array | undefined} */
  ask(machine, bytes, isJournalled) {
    const result = this.call(machine, 'console_ask', bytes);
    if (result && isJournalled) this.journals[machine].add('console_ask', bytes);
    return result;
  }

  /** @param {{ name: string, module: WebAssembly.Module }} message */
  receiveModule({ name, module }) {
    modules.set(name, module);
    if (this.waiting?.name !== name) return;
    const { machine } = this.waiting;
    this.waiting = null;
    this.restoreMachine(machine, this.journals[machine].image);
    for (const [called, bytes] of this.journals[machine].calls()) this.call(machine, called, bytes);
  }

  // Leaves the waiting machine trapped, so that the page goes back to before its command.
  cancelWaiting() {
    this.waiting = null;
    this.trap = undefined;
  }

  // A map from machines to held images. It is empty before the module has loaded.
  capture() {
    const images = (this.instances ?? []).map((instance) => this.store.hold(instance.capture()));
    images.forEach((image, machine) => this.journals[machine].restart(image));
    return new Map(images.entries());
  }

  restore(images) {
    this.instances?.forEach((_, machine) => {
      this.restoreMachine(machine, images.get(machine));
      this.journals[machine].restart(images.get(machine));
    });
  }

  // A machine without an image returns to its initial state.
  restoreMachine(machine, image) {
    const instance = this.instances[machine];
    if (image) return instance.restore(image);
    instance.renew();
    instance.exports.console_init(this.options[machine]);
  }
}
