// @ts-check
// `?course=URL`: gives the page a teacher's lessons in place of the built-in ones.
// `?course=link` adds the lessons in the URL's fragment to them.
//
// They are untrusted. They are fetched only after the visitor agrees, their origin stays visible,
// they are compiled here from text, and their work stays in the course's own storage.
import { boot, compile, create, draftLink, failure, parseAddress, renderError, renderProblems, say, styled } from './course-check.js';
import { LINK, PREVIEW, TRIAL, confineStorage, loadCopy, saveCopy } from './course-storage.js';
import { itemName, shareBuiltIn } from './link-storage.js';

/** @typedef {import('./store.js').Store} Store */

/** @typedef {import('./course-types').Report} Report */

const gate = create('main', { className: 'course course-gate' });

/** @param {string} title @param {Node[]} content */
const showGate = (title, ...content) => gate.replaceChildren(create('h1', {}, title), ...content);

/** @param {Node[]} buttons */
function renderChoices(...buttons) {
  const leave = create('a', { href: location.pathname, testid: 'course-decline' }, say('Open the lab without it'));
  return create('div', { className: 'verbs' }, ...buttons, leave);
}

/** @param {URL} url */
function askForConsent(url) {
  return new Promise((onclick) =>
    showGate(
      say('Load a course from {0}?', url.host),
      create('p', {}, create('code', { testid: 'course-address' }, url.href)),
      create('p', {}, say('These lessons are not part of etcd-lab. Your browser will download them from that site, which then sees your IP address.')),
      create('p', {}, say('Their commands run only in the simulated cluster, and they cannot read or change your other progress. Do not enter real passwords.')),
      renderChoices(create('button', { className: 'primary', testid: 'course-accept', onclick }, say('Load the course'))),
    ),
  );
}

/**
 * A stored copy also records that the visitor has agreed.
 * @param {URL | null} url Null for the preview.
 */
async function load(url) {
  const copy = await loadCopy(url?.href ?? PREVIEW);
  if (url && !copy) await askForConsent(url);
  showGate(say('Loading the course…'), renderChoices());
  if (!url) {
    if (!copy) throw new Error(say('A preview works only in the browser in which the lessons were dropped. Ask for a link to the published course.'));
    return { report: await compile(copy), origin: say('Preview of your lessons') };
  }
  try {
    const report = await compile(url.href);
    // Without storage, the next visit asks again.
    if (report.items.length) await saveCopy(url.href, report.sources).catch(() => {});
    return { report, origin: say('Course from {0}', url.origin) };
  } catch (error) {
    if (!copy || !(error instanceof Error) || !['Unreachable', 'Timeout'].includes(String(error.cause))) throw error;
    return { report: await compile(copy), origin: say('Stored copy of a course from {0}', url.origin) };
  }
}

/** The lessons in the URL, without what mail programs add. They may follow a link to a moment. */
function readFragment() {
  const decode = (/** @type {string} */ text) => text.replace(/%([0-9a-f]{2})/gi, (_, code) => String.fromCharCode(parseInt(code, 16)));
  return decode(decode(location.hash)).replace(/[^!-~]|[>\\]/g, '').match(/[#&](l=[\w-]*)/)?.[1] ?? '';
}

/** Nothing is fetched from another site, so there is nothing to agree to. */
async function loadLink() {
  showGate(say('Loading the course…'), renderChoices());
  const fragment = readFragment();
  // Another link with the same query loads no new page.
  addEventListener('hashchange', () => [fragment, ''].includes(readFragment()) || location.reload());
  if (!fragment) throw failure('LinkTruncated');
  const [index, practice, library, drills, faults] = await Promise.all([boot.fetchLessons(), boot.fetchPractice(), boot.fetchLibrary(), boot.fetchDrills(), boot.fetchFaults()]);
  const indexes = new Map(Object.entries({ index, practice, library, drills, faults }).map(([name, bytes]) => [`lessons/${name}.bin`, bytes]));
  // The page's links repeat this very fragment, because its header names the course's storage.
  const report = { ...(await compile({ fragment, indexes })), fragment };

  const names = report.items.map(({ kind, id }) => itemName(kind, id));
  const isLinked = (/** @type {string} */ name) => {
    const drill = name.match(/^drill\.(.*)/)?.[1];
    return drill ? !report.builtInDrills.includes(drill) : names.includes(name);
  };
  const share = (/** @type {Store} */ own, /** @type {Store} */ lab) => shareBuiltIn(own, lab, isLinked);
  return { report, share, origin: say('This link adds lessons that are not part of etcd-lab.') };
}

/**
 * @param {Report} report
 * @param {boolean} hasBuiltIn
 */
function supplyLessons({ files, missing, fragment }, hasBuiltIn) {
  const fetchOther = hasBuiltIn ? boot.fetchLessons : () => Promise.reject(failure('NoLessons'));
  boot.courseFragment = fragment;
  boot.fetchLessons = async (file) => files.get(file || 'lessons/index.bin') ?? fetchOther(file);
  boot.fetchDrills = () => boot.fetchLessons('lessons/drills.bin');
  boot.fetchFaults = () => boot.fetchLessons('lessons/faults.bin');
  boot.fetchLibrary = () => boot.fetchLessons('lessons/library.bin');
  boot.fetchPractice = () => boot.fetchLessons('lessons/practice.bin');
  document.documentElement.dataset.missing = missing;
}

/**
 * A link such as `?lesson=second` stays in the course if the course has that item.
 * @param {string} address
 * @param {Report} report
 */
function keepLinksInCourse(address, { items }) {
  const complete = (/** @type {Event} */ { target }) => {
    const link = target instanceof Element && target.closest('a');
    if (!link || !/^(\.\/)?\?/.test(link.getAttribute('href') ?? '')) return;
    const query = new URLSearchParams(link.search);
    if (query.has('course') || !items.some(({ kind, id }) => query.get(kind) === id)) return;
    link.search += `&course=${encodeURIComponent(address)}`;
    if (address === LINK) link.hash = boot.courseFragment ?? '';
  };
  for (const type of ['pointerdown', 'focusin', 'click']) addEventListener(type, complete, true);
}

/**
 * @param {string} origin
 * @param {Report} report
 * @param {HTMLElement} action
 */
function renderBar(origin, report, action) {
  const summary = create('summary', {}, say('Problems: {0}', report.problems.length));
  return create(
    'aside',
    { className: 'course-bar', ariaLabel: origin },
    create('b', { testid: 'course-origin' }, origin),
    create('details', { hidden: !report.problems.length }, summary, renderProblems(report)),
    action,
    create('a', { href: location.pathname, testid: 'course-leave' }, say('Leave the course')),
  );
}

/**
 * Resolves when the page may start, which is never if the course cannot be loaded.
 * @param {string} address
 */
export async function enter(address) {
  await styled;
  document.body.prepend(gate);
  const fail = (/** @type {Node} */ reason) => {
    showGate(say('The course cannot be opened'), reason, renderChoices(create('button', { onclick: () => location.reload() }, say('Retry'))));
    return new Promise(() => {});
  };
  try {
    const url = [PREVIEW, TRIAL, LINK].includes(address) ? null : parseAddress(address);
    const { report, origin, share } = { share: undefined, ...(await (address === LINK ? loadLink() : load(url))) };
    if (!report.items.length) return fail(report.problems.length ? renderProblems(report) : renderError(failure('NoLessons')));
    // A fragment begins with the length and the checksum of its lessons.
    const course = address === LINK ? `${LINK}:${report.fragment?.slice(2, 14)}` : (url?.href ?? address);
    const clearStorage = confineStorage(course, share);
    const forget = async () => {
      if (!confirm(say('Delete this course and your progress in it from this browser?'))) return;
      clearStorage();
      await saveCopy(course, null).catch(() => {});
      location.replace(location.pathname);
    };
    const action = url || address === LINK
      ? create('button', { className: 'link-like', testid: 'course-forget', onclick: forget }, say('Delete the course'))
      : create('button', { className: 'link-like', testid: 'course-update', onclick: () => boot.previewLessons() }, say('Update or share'));
    // Nobody watches a trial, so it declines every download.
    if (course === TRIAL) window.confirm = () => false;
    supplyLessons(report, address === LINK);
    boot.draftLink = draftLink(report);
    keepLinksInCourse(address, report);
    gate.replaceWith(renderBar(origin, report, action));
    document.body.classList.add('has-course');
  } catch (error) {
    return fail(renderError(error));
  }
}
