// @ts-check
// The dialog in which a teacher checks a lesson folder or zip file, opens it, and makes a link to it.
import { LIMITS, compile, create, describeLimits, draftLink, failure, parseAddress, renderError, renderProblems, say, styled } from './course-check.js';
import { provePuzzles, runSolutions } from './course-solutions.js';
import { LINK, PREVIEW, saveCopy } from './course-storage.js';

/** @typedef {File | FileSystemEntry} Entry */

// Other files, such as slides and videos, are only named and do not count towards the limits.
const LESSON_FILE = /\.(toml|md|txt|png|jpe?g|gif|webp|svg)$|^[^/]*\.zip$/i;
const HIDDEN = /(^|\/)(\.|node_modules(\/|$))/;
// As in crate `session-format`.
const SAFE_LENGTH = 1900;
// Ends the search if a whole disk is dropped.
const ENTRIES_MAX = 10 * LIMITS.files;

/** @param {Entry[]} entries */
async function readFiles(entries) {
  /** @type {import('./course-types').Files} */
  const files = new Map();
  const queue = [...entries];
  let bytes = 0;
  let count = 0;
  for (const entry of queue) {
    const path = entry instanceof File ? entry.webkitRelativePath || entry.name : entry.fullPath.slice(1);
    if (HIDDEN.test(path)) continue;
    if (!(entry instanceof File) && entry.isDirectory) {
      const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
      for (let batch; (batch = await new Promise((resolve, reject) => reader.readEntries(resolve, reject))).length; ) {
        if (queue.push(...batch) > ENTRIES_MAX) throw failure('TooLarge');
      }
    } else if (LESSON_FILE.test(path)) {
      /** @type {File} */
      const file = entry instanceof File ? entry : await new Promise((resolve, reject) => /** @type {FileSystemFileEntry} */ (entry).file(resolve, reject));
      if ((bytes += file.size) > LIMITS.bytes || (count += 1) > LIMITS.files) throw failure('TooLarge');
      files.set(path, new Uint8Array(await file.arrayBuffer()));
    } else {
      files.set(path, new Uint8Array());
    }
  }
  return files;
}

/**
 * Returns an element and a function that shows a check's outcome in it. The latest check wins.
 * @param {string} testid
 */
function createOutcome(testid) {
  const element = create('div', { className: 'course-outcome', role: 'status', testid });
  const show = async (/** @type {Promise<Node[]>} */ outcome) => {
    const waiting = create('p', {}, say('Checking…'));
    element.replaceChildren(waiting);
    waiting.replaceWith(...(await outcome.catch((error) => [renderError(error)])));
  };
  return { element, show };
}

/** @param {import('./course-types').Report} report */
function renderVerdict(report) {
  const count = report.problems.length;
  const text = count ? say('Problems: {0}', count) : say('No problems in the files');
  const verdict = count || report.items.length ? create('p', { className: `chip ${count ? 'bad' : 'good'}`, testid: 'course-verdict' }, text) : renderError(failure('NoLessons'));
  const unread = create('p', { className: 'chip', hidden: !report.unread.length }, say('Files that were not read: {0}', report.unread.length));
  const summary = create('summary', {}, say('Suggestions: {0}', report.warnings.length));
  const warnings = create('details', { hidden: !report.warnings.length }, summary, renderProblems({ problems: report.warnings }, 'course-warnings'));
  return [verdict, renderProblems(report), warnings, unread, renderProblems({ problems: report.unread }, 'course-unread')];
}

/** @param {import('./course-types').Step[]} steps */
function renderSolving(steps) {
  const onclick = async () => {
    const progress = create('progress', {});
    place.replaceChildren(create('label', {}, say('Running the solutions…'), progress));
    const problems = await runSolutions(steps, progress);
    const text = problems.length ? say('Problems: {0}', problems.length) : say('Every solution passes its step');
    place.replaceChildren(create('p', { className: `chip ${problems.length ? 'bad' : 'good'}` }, text), renderProblems({ problems }));
  };
  const button = create('button', { testid: 'course-solve', onclick }, say('Run the solutions'));
  const place = create('div', { className: 'course-outcome', hidden: !steps.length, testid: 'course-solved' }, button);
  return place;
}

/** @param {Entry[]} entries */
async function checkFiles(entries) {
  const report = await provePuzzles(await compile(await readFiles(entries)));
  const verdict = renderVerdict(report);
  if (!report.items.length) return verdict;
  try {
    await saveCopy(PREVIEW, report.sources);
  } catch {
    return [...verdict, renderError(new Error(say('The preview needs storage, which is full or blocked in this browser.')))];
  }
  const language = new URLSearchParams(location.search).has('language') ? `&language=${document.documentElement.lang}` : '';
  const rows = report.items.map(({ kind, id, title }) => {
    const href = `?course=${PREVIEW}&${kind}=${encodeURIComponent(id)}${language}`;
    return create('li', {}, create('a', { href, testid: 'course-open' }, title), ' ', create('code', { className: 'muted' }, `${kind}=${id}`));
  });
  const hint = create('p', {}, say('Open a lesson to try it:'));
  const href = draftLink(report);
  const edit = create('p', { hidden: !href }, create('a', { href: href ?? '', testid: 'course-edit' }, say('Edit this demonstration')));
  return [...verdict, renderSolving(report.steps), hint, create('ul', { className: 'course-items' }, ...rows), edit, ...renderCarryingLink(report)];
}

/** @param {string} link */
function renderLink(link, testid = 'course-link') {
  const field = create('input', { value: link, readOnly: true, testid, onfocus: () => field.select() });
  const isLocal = /^(127\.[\d.]+|0\.0\.0\.0|\[::1\]|(.*\.)?localhost)$/.test(location.hostname);
  const warning = say('This link works only on this computer, because the lab runs at {0}. For others, use a hosted copy of the lab.', location.hostname);
  return [create('label', {}, say('Link for your class'), field), create('p', { className: 'share-warning', hidden: !isLocal, testid: 'link-warning' }, warning)];
}

/** @param {import('./course-types').Report} report */
function renderCarryingLink({ fragment, items: [{ kind, id }] }) {
  const hint = (/** @type {string} */ text) => create('p', { className: 'hint' }, text);
  if (!fragment) return [hint(say('These lessons are too large for a link. Hand out the zip file, or put it on a web server.'))];
  const link = `${location.origin}${location.pathname}?${kind}=${encodeURIComponent(id)}&course=${LINK}#${fragment}`;
  const text = say('Chat and mail programs may cut this link of {0} characters. Put it on a web page or into a document.', link.length);
  return [
    ...renderLink(link, 'course-carried'),
    create('p', { className: 'share-warning', hidden: link.length <= SAFE_LENGTH }, text),
    hint(say('The link contains the lessons. To assign them together with built-in work, open it and choose Teach.')),
  ];
}

/** @param {string} address */
async function checkAddress(address) {
  if (!/^https?:/i.test(address)) throw failure('BadAddress');
  const { href } = parseAddress(address);
  const report = await provePuzzles(await compile(href));
  const verdict = renderVerdict(report);
  if (!report.items.length) return verdict;
  if (!report.sources.has('course.zip')) verdict.push(create('p', { className: 'hint' }, say('A folder on a web server gives only the lessons of its index.toml. Puzzles, incidents and exams need a zip file.')));
  const link = `${location.origin}${location.pathname}?course=${encodeURIComponent(href).replace(/%3A|%2F/g, decodeURIComponent)}`;
  return [...verdict, ...renderLink(link)];
}

function renderSharing() {
  const outcome = createOutcome('course-shared');
  const share = () => outcome.show(checkAddress(field.value.trim()));
  const field = create('input', { placeholder: 'https://example.org/lessons.zip', ariaLabel: say('Address of the course'), testid: 'course-url' });
  field.addEventListener('keydown', ({ key }) => key === 'Enter' && share());
  return [
    create('h3', {}, say('Share')),
    create('p', {}, say('Put the zip file or the folder on a web server, such as GitHub Pages, and enter its address.')),
    create('div', { className: 'verbs' }, field, create('button', { testid: 'course-share', onclick: share }, say('Make a link'))),
    outcome.element,
  ];
}

/** @param {Entry[]} [dropped] */
export async function open(dropped) {
  await styled;
  const outcome = createOutcome('course-checked');
  const again = create('button', { hidden: true, testid: 'course-again' }, say('Check again'));
  const check = (/** @type {Entry[]} */ entries) => {
    if (!entries.length) return;
    // Only a dropped folder can be read again after its files have changed.
    again.hidden = entries.some((entry) => entry instanceof File || entry.isFile);
    again.onclick = () => check(entries);
    outcome.show(checkFiles(entries));
  };
  const renderChooser = (/** @type {string} */ label, /** @type {object} */ properties) => {
    const input = create('input', { type: 'file', hidden: true, ...properties });
    input.onchange = () => {
      check([...(input.files ?? [])]);
      input.value = '';
    };
    return create('span', {}, input, create('button', { onclick: () => input.click() }, label));
  };
  const title = say('Your own lessons');
  const close = create('button', { className: 'borderless' }, say('Close'));
  const dialog = create(
    'dialog',
    { className: 'course', ariaLabel: title, testid: 'course-dialog' },
    create('div', { className: 'title-row' }, create('h2', {}, title), close),
    create(
      'div',
      { className: 'verbs course-drop' },
      create('p', {}, say('Drop a lesson folder or zip file here. It stays in this browser.')),
      renderChooser(say('Choose a folder'), { webkitdirectory: true, testid: 'course-folder' }),
      renderChooser(say('Choose a zip file'), { accept: '.zip,.toml', multiple: true, testid: 'course-zip' }),
      again,
    ),
    create('p', { className: 'hint' }, describeLimits(), ' ', create('a', { href: 'manual/lessons.html', target: '_blank' }, say('How to write a lesson'))),
    outcome.element,
    ...renderSharing(),
  );
  close.onclick = () => dialog.close();
  dialog.onclose = () => dialog.remove();
  // The page's own handlers would treat keys as shortcuts, and files as results.
  dialog.onkeydown = (event) => event.stopPropagation();
  dialog.ondragover = dialog.ondrop = (event) => {
    if (!event.dataTransfer?.types.includes('Files')) return;
    event.preventDefault();
    event.stopPropagation();
    if (event.type === 'drop') check([...event.dataTransfer.items].flatMap((item) => item.webkitGetAsEntry() ?? item.getAsFile() ?? []));
  };
  document.querySelectorAll('dialog').forEach((other) => other.close());
  document.body.append(dialog);
  dialog.showModal();
  check(dropped ?? []);
}
