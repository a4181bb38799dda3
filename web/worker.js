// The script of every worker. It only instantiates wasm modules and passes bytes between them.
//
// The first message is {kind: 'module', module, role?, ...}: a compiled WebAssembly.Module. A
// worker without a role is a conductor. onmessage is set first, so that no message is lost;
// messages that arrive before the module are queued.
import { create } from './lab.js';

const waiting = [];
let handle = null;

self.onmessage = (event) => {
  if (handle) {
    handle(event.data);
  } else if (event.data && event.data.kind === 'module') {
    handle = event.data.role === 'member' ? member(event.data) : conductor(event.data);
    for (const message of waiting.splice(0)) handle(message);
  } else {
    waiting.push(event.data);
  }
};

// A new instance of lab.wasm with separate memory.
function instance(module) {
  const lab = create();
  lab.initSync({ module });
  lab.lab_init();
  return lab;
}

// A length-prefixed message between two instances. One buffer is transferred back and forth,
// since allocating one per message costs more than sending the message.
class Carrier {
  constructor(buffer) {
    this.buffer = buffer;
  }

  load(bytes) {
    const wanted = LENGTH_BYTES + bytes.length;
    if (!this.buffer || this.buffer.byteLength < wanted) this.buffer = new ArrayBuffer(2 * wanted);
    new DataView(this.buffer).setUint32(0, bytes.length);
    new Uint8Array(this.buffer, LENGTH_BYTES).set(bytes);
  }

  get bytes() {
    return new Uint8Array(this.buffer, LENGTH_BYTES, new DataView(this.buffer).getUint32(0));
  }

  // Drops a buffer that has grown large, as for a snapshot.
  rest() {
    if (this.buffer.byteLength > KEPT_BYTES_MAX) this.buffer = null;
  }
}

const LENGTH_BYTES = 4;
const KEPT_BYTES_MAX = 1024 * 1024;

// Runs one batch and loads the response into `carrier`. On a trap, returns {error, trap, bytes},
// with the bytes of the completed turns.
function runSeat(lab, bytes, carrier) {
  try {
    lab.seat_run(bytes, carrier);
    return null;
  } catch (error) {
    let trap = String(error);
    let done = new Uint8Array(0);
    try {
      trap = lab.seat_panic() || trap;
      done = lab.seat_done();
    } catch (_) {
      // The instance is too broken to report details.
    }
    return { bytes: done, trap, error };
  }
}

async function compileModule(address) {
  const response = await fetch(address);
  if (!response.ok) throw new Error(`${address}: HTTP status ${response.status}`);
  // Streaming needs the right MIME type, which not every server sends.
  const type = (response.headers.get('Content-Type') ?? '').split(';')[0].trim().toLowerCase();
  if (type === 'application/wasm') return WebAssembly.compileStreaming(response);
  return WebAssembly.compile(await response.arrayBuffer());
}

// Fetches a module synchronously. Throws a string.
function fetchModule(address) {
  try {
    const request = new XMLHttpRequest();
    request.open('GET', address, false);
    request.responseType = 'arraybuffer';
    request.send();
    // The server returns 503 for a file that is not ready yet.
    if (request.status === 503) throw new Error('it is not ready yet, please try again in a minute');
    if (request.status !== 200) throw new Error(`HTTP status ${request.status}`);
    return new WebAssembly.Module(request.response);
  } catch (error) {
    throw `its module could not be fetched: ${error.message}`;
  }
}

const JQ_KEPT_BYTES_MAX = 64 * 1024 * 1024;

const instanceNumber = () => Math.floor(Math.random() * Number.MAX_SAFE_INTEGER);

function member({ module }) {
  const lab = instance(module);
  lab.seat_init(self.name, instanceNumber());
  return (buffer) => {
    const carrier = new Carrier(buffer);
    const failure = runSeat(lab, carrier.bytes, carrier);
    if (failure) {
      self.postMessage({ trap: failure.trap, bytes: failure.bytes });
      throw failure.error;
    }
    self.postMessage(carrier.buffer, [carrier.buffer]);
  };
}

function conductor({ module }) {
  const lab = instance(module);
  const channel = new MessageChannel();
  // Keep a single timer: it is reset often, and stale ones must not pile up.
  let alarm = null;
  let posted = false;
  channel.port1.onmessage = () => {
    posted = false;
    guarded(() => lab.conductor_timer());
  };
  let failed = false;

  // Reports a conductor trap once; the page then offers a new session.
  function guarded(action) {
    if (failed) return;
    try {
      action();
    } catch (error) {
      failed = true;
      let text = String(error);
      try {
        text = lab.seat_panic() || text;
      } catch (_) {
        // No panic message.
      }
      self.postMessage({ kind: 'fatal', text });
      throw error;
    }
  }

  function workerSeat(actor, name, seat) {
    const worker = new Worker(self.location.href, { type: 'module', name });
    const carrier = new Carrier(null);
    let ended = false;
    const trapped = (text, bytes) => {
      if (ended) return;
      ended = true;
      guarded(() => lab.conductor_trap(actor, seat, text, bytes));
    };
    worker.onmessage = ({ data }) => {
      if (data instanceof ArrayBuffer) {
        carrier.buffer = data;
        const { bytes } = carrier;
        carrier.rest();
        guarded(() => lab.conductor_answer(actor, seat, bytes));
      } else {
        trapped(data.trap, data.bytes);
      }
    };
    // Traps are posted before they are thrown; this catches unreported errors.
    worker.onerror = (event) => {
      event.preventDefault();
      setTimeout(() => trapped(event.message || 'the worker ended', new Uint8Array(0)), 0);
    };
    worker.postMessage({ kind: 'module', module, role: 'member' });
    return {
      run: (bytes) => {
        carrier.load(bytes);
        worker.postMessage(carrier.buffer, [carrier.buffer]);
        carrier.buffer = null;
      },
      end: () => {
        ended = true;
        worker.terminate();
      },
    };
  }

  function localSeat(name) {
    const own = instance(module);
    own.seat_init(self.name, instanceNumber());
    const carrier = new Carrier(null);
    const run = (bytes) => {
      const failure = runSeat(own, bytes, carrier);
      if (failure) return failure;
      const answer = { bytes: carrier.bytes };
      carrier.rest();
      return answer;
    };
    return { run, end: () => {} };
  }

  // jq.wasm is fetched on first use. The console cannot await a promise within a turn, so the
  // fetch is synchronous and blocks this worker.
  function jqModule() {
    let module = null;
    let jq = null;
    return {
      run: (request) => {
        module ??= fetchModule('./jq.wasm');
        try {
          jq ??= new WebAssembly.Instance(module).exports;
          const input = jq.jq_input(request.length);
          new Uint8Array(jq.memory.buffer, input, request.length).set(request);
          const length = jq.jq_run();
          const answer = new Uint8Array(jq.memory.buffer, jq.jq_output(), length).slice();
          // Wasm memory never shrinks.
          if (jq.memory.buffer.byteLength > JQ_KEPT_BYTES_MAX) jq = null;
          return answer;
        } catch (_) {
          // A trap: out of stack or memory. The next call gets a new instance.
          jq = null;
          throw 'error: the program needs more memory than it can have';
        }
      },
    };
  }

  // The console is a separate module, so that it does not delay the first election. Each machine has
  // an instance; Kubernetes machines use the larger kube.wasm.
  const compiled = {};
  const consoleCode = () => [import('./console.js'), (compiled.console ??= compileModule('./console.wasm'))];
  const kubeCode = () => [import('./kube.js'), (compiled.kube ??= compileModule('./kube.wasm'))];
  function consoleHost(options, hasKubernetes) {
    let host = null;
    let failure;
    const load = async () => {
      const [{ create }, module] = await Promise.all(hasKubernetes ? kubeCode() : consoleCode());
      const own = create();
      own.initSync({ module });
      own.console_init(options, jqModule());
      host = own;
    };
    return {
      load: () =>
        void load()
          .catch((error) => (failure = String(error)))
          .then(() => guarded(() => lab.conductor_timer())),
      ready: () => host !== null,
      failure: () => failure,
      turn: (bytes) => host.console_turn(bytes),
      ask: (bytes) => host.console_ask(bytes),
    };
  }

  lab.conductor_init({
    console: consoleHost,
    post: (bytes) => self.postMessage(bytes.buffer, [bytes.buffer]),
    seat: (actor, name, seat, worker) => (worker ? workerSeat(actor, name, seat) : localSeat(name)),
    now: () => performance.now(),
    later: (ms) => {
      clearTimeout(alarm);
      if (ms > 0) {
        alarm = setTimeout(() => guarded(() => lab.conductor_timer()), ms);
      } else if (!posted) {
        posted = true;
        channel.port2.postMessage(0);
      }
    },
  });
  return (buffer) => guarded(() => lab.conductor_message(new Uint8Array(buffer)));
}
