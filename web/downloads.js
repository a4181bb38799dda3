// @ts-check
// Downloads the page's wasm modules, scripts and styles. If a download fails, its callers keep
// waiting, while the bar in index.html gives the reason and offers to try again.
//
// Each module is downloaded once. Queued ones follow each other, so that the module that is needed first
// has the whole connection.
import { fetchFile, importFile } from './files.js';

// The next download begins this close to the end of the last, which hides a round trip.
const OVERLAP_BYTES = 200_000;
// A download that is silent for this long lets the next one begin.
const SILENT_MS = 700;
const STALLED_MS = 10_000;
// A failed download is tried again after this long, and then after twice as long each time.
const RETRY_MS = 5000;
const RETRY_MS_MAX = 600_000;

/** @typedef {{ module: WebAssembly.Module, version: string }} Compiled */
/**
 * `url` differs in each attempt, because a browser remembers failed imports and may cache damaged files.
 * `expectData` restarts the time after which the attempt counts as stalled.
 * @typedef {{ url: string, signal: AbortSignal, expectData(): void }} Attempt
 */

/** @type {Map<string, Promise<Compiled>>} */
const modules = new Map();
/** @type {Map<string, { bytes: number, size: number, isDone: boolean }>} */
const progress = new Map();
/**
 * The stopped downloads by address. A stalled one has no error.
 * @type {Map<string, { error?: Error, retry(): void }>}
 */
const problems = new Map();
/**
 * For a module that a typed command waits for: the function that cancels the command.
 * @type {Map<string, () => void>}
 */
const cancellations = new Map();
/**
 * The modules that nothing waits for: those that are fetched ahead, and those whose commands were
 * cancelled. Their progress and their problems are not shown.
 * @type {Set<string>}
 */
const unwanted = new Set();
/** @type {Promise<unknown>} */
let lastTurn = Promise.resolve();

/**
 * `boot.js` sets both.
 * @type {{ explain(error: Error): string, onerror(address: string, error: Error): void }}
 */
export const reporter = { explain: String, onerror() {} };

/** @type {(id: string, properties: object) => void} */
const setProperties = (id, properties) => void Object.assign(document.getElementById(id) ?? {}, properties);

function renderProgress() {
  const all = [...progress].filter(([address]) => !unwanted.has(address)).map(([, own]) => own);
  const hidden = all.every(({ isDone }) => isDone);
  if (hidden) progress.forEach(({ isDone }, address) => isDone && progress.delete(address));
  const value = all.reduce((sum, { bytes }) => sum + bytes, 0);
  const max = all.reduce((sum, { size }) => sum + size, 1);
  setProperties('download-progress', { hidden, max, value });
}

function renderProblems() {
  const shown = [...problems].filter(([address]) => !unwanted.has(address));
  const error = shown.map(([, problem]) => problem.error).find((it) => it?.cause);
  setProperties('download-problem', { hidden: shown.length === 0 });
  setProperties('download-reason', { textContent: error ? `(${reporter.explain(error)})` : '' });

  // After an update of the site, only a reload finds the files. It restores the session.
  const retry = () => (error?.cause === 'updated' ? location.reload() : shown.forEach(([, problem]) => problem.retry()));
  setProperties('download-retry', { onclick: retry });

  const [blocking] = shown.find(([address]) => cancellations.has(address)) ?? [];
  setProperties('download-cancel', { hidden: !blocking, onclick: () => blocking && cancelCommand(blocking) });
}

/** @type {(address: string) => void} */
function cancelCommand(address) {
  cancellations.get(address)?.();
  cancellations.delete(address);
  unwanted.add(address);
  renderProblems();
  renderProgress();
}

/** @type {(address: string, cancel: () => void) => void} */
export function offerCancellation(address, cancel) {
  cancellations.set(address, cancel);
  renderProblems();
}

/**
 * Repeats `load` until it succeeds.
 * @template T
 * @param {string} address
 * @param {(attempt: Attempt) => Promise<T>} load
 * @returns {Promise<T>}
 */
async function retrying(address, load) {
  const clearProblem = () => problems.delete(address) && renderProblems();
  let attempt = new AbortController();
  const retry = () => {
    clearProblem();
    attempt.abort();
  };
  /** @type {(error?: Error) => void} */
  const report = (error) => {
    problems.set(address, { error, retry });
    renderProblems();
  };

  for (let count = 0; ; count++, attempt = new AbortController()) {
    const { signal } = attempt;
    /** @type {Promise<never>} */
    const aborted = new Promise((_, reject) => (signal.onabort = reject));
    let timer = 0;
    const expectData = () => {
      // An error stays on the screen during the automatic attempts, which are likely to fail too.
      if (!problems.get(address)?.error) clearProblem();
      clearTimeout(timer);
      timer = window.setTimeout(report, STALLED_MS);
    };
    try {
      const url = count ? `${address}?attempt=${Date.now()}` : address;
      const result = await Promise.race([load({ url, signal, expectData }), aborted]);
      clearProblem();
      return result;
    } catch (error) {
      if (signal.aborted) continue;
      report(/** @type {Error} */ (error));
      reporter.onerror(address, /** @type {Error} */ (error));
      clearTimeout(timer);
      timer = window.setTimeout(() => attempt.abort(), Math.min(RETRY_MS * 2 ** count, RETRY_MS_MAX));
      await aborted.catch(() => {});
    } finally {
      clearTimeout(timer);
    }
  }
}

/** @type {(address: string, response: Response) => Promise<Compiled>} */
async function compile(address, response) {
  const { headers } = response;
  // The name of a released module contains its hash, but that of a development build does not.
  const version = `${address} ${headers.get('ETag') ?? headers.get('Last-Modified')}`;
  // Streaming needs exactly this MIME type, without parameters, which not every server sends.
  const streams = headers.get('Content-Type') === 'application/wasm';
  const module = streams ? WebAssembly.compileStreaming(response) : WebAssembly.compile(await response.arrayBuffer());
  return { module: await module, version };
}

/**
 * An `early` download does not wait for its turn, but later ones wait for it. Nothing waits for one
 * in the `background`.
 * @typedef {'queued' | 'early' | 'background'} Order
 */

/** @type {(address: string, size: number, order: Order) => Promise<Compiled>} */
async function downloadModule(address, size, order) {
  const own = { bytes: 0, size, isDone: false };
  progress.set(address, own);
  let endTurn = () => {};
  const turn = lastTurn;
  if (order !== 'background') lastTurn = Promise.all([turn, new Promise((resolve) => (endTurn = () => resolve(null)))]);
  if (order === 'queued') await turn;

  let silence = 0;
  const compiled = await retrying(address, async ({ url, signal, expectData }) => {
    /** @type {(bytes: number) => void} */
    const count = (bytes) => {
      own.bytes = bytes;
      renderProgress();
      // A module without a size is still being built by `cargo xtask serve`.
      if (size) expectData();
      clearTimeout(silence);
      silence = window.setTimeout(endTurn, SILENT_MS);
      if (size - bytes < OVERLAP_BYTES) endTurn();
    };
    count(0);
    const response = await fetchFile(url, { signal, priority: order === 'queued' ? 'auto' : 'low' });
    const reader = response.clone().body?.getReader();
    const compiling = compile(address, response);
    // If the connection breaks, the reader has the better error.
    compiling.catch(() => {});
    for (let chunk; (chunk = (await reader?.read())?.value); ) count(own.bytes + chunk.length);
    return compiling;
  });

  own.isDone = true;
  renderProgress();
  return compiled;
}

/**
 * `size` is the file's length, or 0 if that is not known.
 * @type {(address: string, size: number, order?: Order) => Promise<Compiled>}
 */
export function loadModule(address, size, order = 'queued') {
  // The command that waited before may belong to a session that has ended.
  if (cancellations.delete(address)) renderProblems();
  const problem = problems.get(address);
  if (unwanted.delete(address) || problem?.error) problem?.retry();
  const loading = modules.get(address) ?? downloadModule(address, size, order);
  modules.set(address, loading);
  return loading;
}

/** @type {(address: string, size: number) => void} */
export function loadModuleAhead(address, size) {
  if (modules.has(address)) return;
  unwanted.add(address);
  modules.set(address, downloadModule(address, size, 'background'));
}

/** @type {Map<string, Promise<any>>} */
const scripts = new Map();

/** @type {(address: string) => Promise<any>} */
export function loadScript(address) {
  const loading = scripts.get(address) ?? retrying(address, ({ url, expectData }) => (expectData(), importFile(url)));
  scripts.set(address, loading);
  return loading;
}

/**
 * Resolves to a URL from which the browser has fetched the file, for a worker that needs it next.
 * @type {(address: string) => Promise<string>}
 */
export const prefetch = (address) =>
  retrying(address, async ({ url, signal, expectData }) => {
    expectData();
    await (await fetchFile(url, { signal })).blob();
    return url;
  });

/**
 * Each attempt replaces the link of the last, so that the style sheets keep their order.
 * @type {(address: string, link?: Element) => Promise<void>}
 */
export function loadStyle(address, link = document.head.appendChild(document.createElement('link'))) {
  return retrying(address, ({ url, expectData }) => {
    expectData();
    const next = Object.assign(document.createElement('link'), { rel: 'stylesheet', href: url });
    link.replaceWith(next);
    link = next;
    return new Promise((resolve, reject) => {
      next.onload = () => resolve();
      // The event does not say why the download failed.
      next.onerror = () => fetchFile(url).then(() => reject(new Error('incomplete')), reject);
    });
  });
}

export const whenLoaded = () => Promise.all([...modules].map(([address, loading]) => unwanted.has(address) || loading));
