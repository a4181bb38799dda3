// @ts-check
// Runs the lesson compiler within limits and shows its findings, for `course.js` and `course-preview.js`.
import { loadStyle } from './downloads.js';
import { fetchFile } from './files.js';

/** @typedef {import('./course-types').Report} Report */

/** @type {import('./course-types').Boot} */
export const boot = Reflect.get(globalThis, 'etcdlabBoot');
export const { say } = boot;

// The bundler fills in `PAGE_LIMITS` of crate `lesson-files`.
export const LIMITS = { files: 0, bytes: 0 };
const TIMEOUT_MS = 60 * 1000;
const PROBLEMS_MAX = 200;
const PROBLEM_CHARS_MAX = 600;

export const describeLimits = () => say('A course can have 2,000 files and 20 MB in all, and each image 5 MB.');

/** @param {string} cause */
export function failure(cause) {
  const message = {
    TooLarge: `${say('This course is too large.')} ${describeLimits()}`,
    TextTooLarge: say('A text file of a course can have at most 16 MiB.'),
    BadArchive: say('This is not a zip file, or it is damaged or has a password.'),
    NoLessons: say('No lesson was found. A lesson is a folder with the files lesson.toml and en.md.'),
    NotFound: say('There is no course at this address. It must name a zip file, or a folder with an index.toml.'),
    Redirected: say('This address redirects to another one. Use the final address.'),
    Unreachable: say('The course could not be downloaded. Check the address and your connection. Its server must send the header Access-Control-Allow-Origin.'),
    Timeout: say('The course was not ready after one minute.'),
    LinkTruncated: say('This link is cut off. A complete one ends in “End”. Ask for the whole link, or for the lesson as a file.'),
    LinkAltered: say('This link was changed on its way. Ask for it again, or for the lesson as a file.'),
    LinkNewer: say('This link comes from a newer version of the lab.'),
    LinkTooLarge: say('A link can have 32,000 characters and hold 256 KiB of lessons, and this one exceeds that. Ask for the lesson as a file.'),
    BadAddress: say('The address of a course must start with https:// and must not contain a password.'),
  }[cause];
  return new Error(message ?? say('The lesson compiler failed: {0}', cause), { cause });
}

/** @param {string} address */
export function parseAddress(address) {
  try {
    const url = new URL(address, location.origin + location.pathname);
    url.hash = '';
    if (['https:', 'http:'].includes(url.protocol) && !url.username && !url.password) return url;
  } catch {
    // The message below covers this too.
  }
  throw failure('BadAddress');
}

/**
 * @param {import('./course-types').Job['source']} source
 * @returns {Promise<Report>}
 */
export async function compile(source) {
  const [{ module }, builtIn] = await Promise.all([
    boot.loadModule('course-compiler'),
    fetchFile('./course-built-in.json').then((file) => file.json()),
    // The page stores only its own downloads for offline use, and not those of the worker.
    ...['./course-worker.js', './course-compiler.js'].map(async (name) => (await fetchFile(name)).blob()),
  ]);
  const worker = new Worker('./course-worker.js', { name: 'course', type: 'module' });
  return new Promise((resolve, reject) => {
    setTimeout(() => reject(failure('Timeout')), TIMEOUT_MS);
    worker.onerror = ({ message }) => reject(failure(message || say('its script could not be loaded')));
    worker.onmessage = ({ data }) => (data.report ? resolve(data.report) : reject(failure(data.error)));
    worker.postMessage({ source, module, builtIn, limits: LIMITS });
  }).finally(() => worker.terminate());
}

/**
 * Creates an element. Strings become text, never markup.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Partial<HTMLElementTagNameMap[Tag]> & {testid?: string}} properties
 * @param {(Node | string)[]} children
 */
export function create(tag, { testid, ...properties }, ...children) {
  const element = document.createElement(tag);
  Object.assign(element, properties);
  if (testid) element.dataset.testid = testid;
  element.append(...children);
  return element;
}

/** @param {unknown} error */
export function renderError(error) {
  return create('p', { className: 'bad', role: 'alert', testid: 'course-error' }, boot.explain(/** @type {Error} */ (error)));
}

/** @param {Pick<Report, 'problems'>} report */
export function renderProblems({ problems }, testid = 'course-problems') {
  const rows = problems.slice(0, PROBLEMS_MAX).map(({ file, line, text }) => create('li', {}, create('code', {}, line ? `${file}:${line}:` : `${file}:`), ' ', text.slice(0, PROBLEM_CHARS_MAX)));
  if (problems.length > rows.length) rows.push(create('li', {}, say('and {0} more', problems.length - rows.length)));
  return create('ul', { className: `course-problems ${testid}`, lang: 'en', tabIndex: 0, hidden: !rows.length, testid }, ...rows);
}

export const styled = loadStyle('./course.css');

/**
 * The address that makes a draft of the course, if that looks like a demonstration. The editor decides.
 * @param {import('./course-types').Report} report
 */
export function draftLink({ items, steps, fragment }) {
  const isRecorded = steps.every(({ id, solution }, at) => id === `s${at + 1}` && solution.startsWith('lab run '));
  return items.length === 1 && steps.length && isRecorded && fragment ? `${location.pathname}?draft#${fragment}` : undefined;
}
