// @ts-check
// Downloads and compiles one course. Only this worker may contact another origin (`policy` in crate `site`).
// @ts-ignore: the bundler generates this module.
import { create } from './course-compiler.js';

/** @typedef {import('./course-types').Job} Job */
/** @typedef {import('./course-types').Report} Report */

const PARALLEL_DOWNLOADS = 8;

/**
 * Resolves to null if there is no such file.
 * @param {URL} url
 * @param {{bytes: number}} budget
 */
async function download(url, budget) {
  const unreachable = () => Promise.reject('Unreachable');
  // A redirect could lead to a site that the visitor has not agreed to.
  const response = await fetch(url, { credentials: 'omit', referrerPolicy: 'no-referrer', redirect: 'manual', cache: 'no-cache' }).catch(unreachable);
  if (response.type === 'opaqueredirect') throw 'Redirected';
  if (response.status >= 429) throw 'Unreachable';
  if (!response.ok || !response.body || response.headers.get('Content-Type')?.startsWith('text/html')) return null;
  const reader = response.body.getReader();
  const chunks = [];
  for (let read; !(read = await reader.read().catch(unreachable)).done; ) {
    if ((budget.bytes -= read.value.length) < 0) throw 'TooLarge';
    chunks.push(read.value);
  }
  return new Uint8Array(await new Blob(chunks).arrayBuffer());
}

/** @param {Job} job */
async function run({ source, module, builtIn, limits }) {
  const wasm = create();
  await wasm({ module_or_path: module });
  const compiler = new wasm.Compiler();
  for (const [path, text] of builtIn) compiler.add_built_in(path, text);
  /** @type {Report} */
  const report = { sources: new Map(), files: new Map(), items: [], builtInDrills: [], steps: [], problems: [], warnings: [], unread: [], puzzles: [], missing: '' };
  const add = (/** @type {string} */ path, /** @type {Uint8Array | null} */ bytes) => {
    if (!bytes) return;
    compiler.add(path, bytes);
    report.sources.set(path, bytes);
  };

  // A web server lists no directory, so follow the references from the index.
  const addDirectory = async (/** @type {URL} */ url) => {
    const get = (/** @type {string} */ path) => download(new URL(path.split('/').map(encodeURIComponent).join('/'), url), limits);
    // Many servers send no CORS header with a 404, which then looks like a network failure.
    const getIfPresent = (/** @type {string} */ path) => get(path).catch((error) => (error === 'TooLarge' ? Promise.reject(error) : null));
    add('index.toml', await get('index.toml'));
    const seen = new Set(['']);
    for (;;) {
      const paths = String(compiler.referenced_paths()).split('\n').filter((path) => !seen.has(path) && seen.add(path));
      if (seen.size > limits.files) throw 'TooLarge';
      if (!paths.length) return;
      const work = async () => {
        for (let path; (path = paths.pop()); ) add(path, await getIfPresent(path));
      };
      await Promise.all(Array.from({ length: PARALLEL_DOWNLOADS }, work));
    }
  };

  if (typeof source === 'string') {
    const url = new URL(source);
    if (/\.zip$/i.test(url.pathname) || url.search) add('course.zip', await download(url, limits));
    else await addDirectory(new URL(source.replace(/\/?(index\.toml)?$/, '/')));
    if (!report.sources.size) throw 'NotFound';
  } else if (source instanceof Map) {
    source.forEach((bytes, path) => add(path, bytes));
  } else {
    compiler.add_link(source.fragment);
    source.indexes.forEach((bytes, name) => compiler.add_index(name, bytes));
  }
  report.fragment = compiler.to_link();
  /** @type {import('./course-types').CompilerOutput} */
  const etcdlabOutput = {
    file: (name, bytes) => report.files.set(name, bytes.slice()),
    item: (kind, id, title) => report.items.push({ kind, id, title }),
    built_in_drill: (id) => report.builtInDrills.push(id),
    step: (lesson, id, file, line, solution, settleS) => report.steps.push({ lesson, id, file, line, solution, settleS }),
    unread: (file, text) => report.unread.push({ file, text }),
    puzzle: (file, compiled) => report.puzzles.push({ file, compiled }),
    warning: (file, line, text) => report.warnings.push({ file, line, text }),
    problem: (file, line, text) => report.problems.push({ file, line, text }),
  };
  Object.assign(globalThis, { etcdlabOutput });
  report.missing = compiler.compile();
  return report;
}

// Anything other than one of the strings above is a trap of the compiler.
onmessage = ({ data }) => run(data).then((report) => postMessage({ report }), (error) => postMessage({ error: String(error) }));
