// @ts-check
// The manual's search, its menu on small screens, and its registration for offline use.

const RESULTS_MAX = 20;
const EXCERPT_CHARS = 150;

/** @typedef {{url: string, page: string, heading: string, text: string, isError: boolean}} Section */

const find = (/** @type {string} */ selector) => /** @type {HTMLElement} */ (document.querySelector(selector));
const field = /** @type {HTMLInputElement} */ (find('[role=search] input'));
const results = find('.results');
/** @type {Promise<Section[]> | null} */
let sections = null;

/** Splits every page at its headings. */
async function loadSections() {
  /** @type {Record<string, string>} */
  const pages = await (await fetch('pages.json')).json();
  return Object.entries(pages).flatMap(([name, html]) => {
    const page = new DOMParser().parseFromString(html.replaceAll('</t', ' </t'), 'text/html');
    /** @type {Section[]} */
    const found = [];
    for (const { id, tagName, textContent } of page.querySelectorAll('article > *')) {
      const text = (textContent ?? '').replace(/\s+/g, ' ');
      const isError = name === 'errors.html' && tagName === 'H3';
      if (id) found.push({ url: `${name}#${id}`, page: found[0]?.heading ?? '', heading: text, text: '', isError });
      else if (found.length) found[found.length - 1].text += `${text} `;
    }
    return found;
  });
}

/**
 * Zero unless the section has all words, or is about an error that the query contains.
 * @param {Section} section
 * @param {string[]} words
 */
function score(section, words) {
  const phrase = words.join(' ');
  const [page, heading, text] = [section.page, section.heading, section.text].map((part) => part.toLowerCase());
  if (section.isError && phrase.includes(heading)) return 1000;
  let total = 20 * Number(heading.includes(phrase)) + 5 * Number(text.includes(phrase));
  for (const word of words) {
    const points = 8 * Number(heading.includes(word)) + 3 * Number(page.includes(word)) + Math.min(text.split(word).length - 1, 4);
    if (!points) return 0;
    total += points;
  }
  return total;
}

/**
 * @param {Section} section
 * @param {string[]} words
 */
function renderResult({ url, page, heading, text }, words) {
  const create = (/** @type {string} */ tag, textContent = '') => Object.assign(document.createElement(tag), { textContent });
  const match = [words.join(' '), ...words].find((part) => text.toLowerCase().includes(part)) ?? '';
  const at = text.toLowerCase().indexOf(match);
  const start = text.lastIndexOf(' ', at - EXCERPT_CHARS / 3) + 1;
  const link = Object.assign(create('a'), { href: url });
  link.append(create('b', page ? `${page} › ${heading}` : heading), start ? '…' : '', text.slice(start, at));
  link.append(create('mark', text.slice(at, at + match.length)), text.slice(at + match.length, start + EXCERPT_CHARS));
  if (text.length > start + EXCERPT_CHARS) link.append('…');
  const item = create('li');
  item.append(link);
  return item;
}

async function search() {
  const status = find('.results p');
  results.hidden = !field.value.trim();
  status.textContent ||= 'Searching…';
  const all = await (sections ??= loadSections()).catch(() => (sections = null));
  const words = field.value.toLowerCase().trim().split(/\s+/);
  if (!words[0]) return;
  const scored = (all ?? []).map((section) => ({ section, points: score(section, words) }));
  const found = scored.filter(({ points }) => points).sort((a, b) => b.points - a.points);
  const count = found.length > RESULTS_MAX ? `The best ${RESULTS_MAX} of ${found.length}` : found.length || 'No';
  status.textContent = all ? `${count} result${count === 1 ? '' : 's'}` : 'The search could not be loaded. Check your connection.';
  find('.results ul').replaceChildren(...found.slice(0, RESULTS_MAX).map(({ section }) => renderResult(section, words)));
}

field.oninput = field.onfocus = search;
find('[role=search]').onkeydown = (event) => {
  const stops = [field, ...results.querySelectorAll('a')];
  const at = stops.findIndex((stop) => stop === event.target);
  if (event.key === 'ArrowDown') stops[at + 1]?.focus();
  else if (event.key === 'ArrowUp') stops[at - 1]?.focus();
  else if (event.key === 'Enter' && at === 0) search().then(() => results.hidden || results.querySelector('a')?.click());
  else if (event.key === 'Escape') {
    field.focus();
    results.hidden = true;
  } else return;
  event.preventDefault();
};
addEventListener('click', ({ target }) => (results.hidden ||= target !== field));
addEventListener('focusin', (event) => (results.hidden ||= !event.composedPath().includes(find('[role=search]'))));
addEventListener('keydown', (event) => {
  if (event.key !== '/' || event.target !== document.body) return;
  event.preventDefault();
  field.select();
});

const menu = find('header > button');
menu.onclick = () => menu.setAttribute('aria-expanded', String(document.body.classList.toggle('has-menu')));
find('nav').scrollTop = (find('nav [aria-current]')?.offsetTop ?? 0) - innerHeight / 3;

addEventListener('load', async () => {
  try {
    await navigator.serviceWorker.register('../service-worker.js', { updateViaCache: 'none' });
  } catch {
    // Over plain HTTP or with blocked storage, the manual works only online.
  }
});
