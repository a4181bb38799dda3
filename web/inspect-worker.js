// The snapshot explorer's worker. Its first messages are the file and inspect.wasm, and all others are
// requests. The file is read in slices and is sent nowhere.
import { create } from './inspect.js';

const reader = new FileReaderSync();
let file = null;
let explorer = null;

// Chromium frees a slice only in a full garbage collection, and lets hundreds of megabytes pile up
// while this worker does not yield. A buffer that is never written takes no physical memory, but
// counts towards the next collection. Detaching the slices instead would prevent collections.
const BALLAST_BYTES = 64 * 1024 * 1024;
const BYTES_PER_BALLAST = 8 * 1024 * 1024;
let uncollectedBytes = 0;

function hastenCollection(readBytes) {
  uncollectedBytes += readBytes;
  if (uncollectedBytes < BYTES_PER_BALLAST) return;
  uncollectedBytes = 0;
  try {
    new ArrayBuffer(BALLAST_BYTES);
  } catch {
    // A failed allocation has caused a collection too.
  }
}

globalThis.etcdlabFile = {
  read(offset, buffer) {
    try {
      const bytes = new Uint8Array(reader.readAsArrayBuffer(file.slice(offset, offset + buffer.length)));
      if (bytes.length < buffer.length) return 'it has become shorter';
      buffer.set(bytes);
      hastenCollection(bytes.length);
      return undefined;
    } catch (error) {
      return error.name === 'NotReadableError' ? 'it has changed since it was chosen, or access was denied' : error.message;
    }
  },
  respond(response) {
    const copy = response.slice();
    postMessage(copy, [copy.buffer]);
  },
};

function open({ module }) {
  const bindings = create();
  bindings.initSync({ module });
  explorer = bindings.Explorer.open(file.size);
}

// The page sends requests only after the summary. A string tells it that this worker has failed.
onmessage = ({ data }) => {
  try {
    if (explorer) explorer.handle(data);
    else if (file) open(data);
    else file = data;
  } catch (error) {
    postMessage(error instanceof WebAssembly.RuntimeError ? `${error.message} (probably out of memory)` : error.message);
  }
};
