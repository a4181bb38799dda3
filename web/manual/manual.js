// @ts-check
// The manual's search, code blocks, links on headings, menu on small screens, and registration for offline use.

const RESULTS_MAX = 20;
const EXCERPT_CHARS = 150;
// Chinese has no spaces between words, so its characters are not among these and match anywhere.
const LETTER = '[\\p{sc=Latin}\\d]';
const WORD = RegExp(`\\p{sc=Han}+|${LETTER}+(?:[-_.]${LETTER}+)*`, 'gu');

/**
 * @typedef {{url: string, page: string, heading: string, text: string, language: string, isError: boolean, isForUsers: boolean}} Section
 * @typedef {{text: string, phrase: RegExp, words: {whole: RegExp, loose: RegExp}[]}} Query
 */

const create = (/** @type {string} */ tag, textContent = '', className = '') => Object.assign(document.createElement(tag), { textContent, className });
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
    const language = page.documentElement.lang;
    const isForUsers = page.body.dataset.audience === 'users';
    /** @type {Section[]} */
    const found = [];
    for (const { id, tagName, textContent } of page.querySelectorAll('article > *')) {
      const text = (textContent ?? '').replace(/\s+/g, ' ');
      const isError = name.startsWith('errors') && tagName === 'H3';
      if (id) found.push({ url: `${name}#${id}`, page: found[0]?.heading ?? '', heading: text, text: '', language, isError, isForUsers });
      else if (found.length) found[found.length - 1].text += `${text} `;
    }
    return found;
  });
}

/**
 * A word matches loosely in its singular or plural, and the word being typed also as a prefix.
 * @param {string} typed
 * @returns {Query}
 */
function parseQuery(typed) {
  const text = typed.toLowerCase().replace(/\s+/g, ' ');
  const parts = (text.match(WORD) ?? []).map((word) => word.replaceAll('.', '\\.'));
  const compile = (/** @type {string} */ source) => RegExp(/\p{sc=Han}/u.test(source) ? source : `(?<!${LETTER})(?:${source})(?!${LETTER})`, 'giu');
  const words = parts.map((word, at) => {
    const forms = [`${word}(?:e?s)?`, word.replace(/y$/, 'ies'), word.replace(/(?<=..)ies$/, 'y'), word.replace(/(?<=...)s$/, ''), word.replace(/(?<=ss|x|[cs]h)es$/, '')];
    if (at === parts.length - 1 && !text.endsWith(' ')) forms.push(`${word}${LETTER}+`);
    return { whole: compile(word), loose: compile(forms.join('|')) };
  });
  return { text: text.trim(), phrase: compile(parts.join('[^\\p{L}\\d]*')), words };
}

/**
 * Zero unless the section has all words, or is about an error that the query contains.
 * @param {Section} section
 * @param {Query} query
 */
function score({ page, heading, text, language, isError, isForUsers }, query) {
  const weight = language === document.documentElement.lang ? 1 : 0.1;
  if (isError && query.text.includes(heading.toLowerCase())) return 10000 * weight + heading.length;
  const has = (/** @type {string} */ part, /** @type {RegExp} */ pattern) => Number(part.search(pattern) >= 0);
  const rate = (/** @type {RegExp} */ pattern) => 8 * has(heading, pattern) + 3 * has(page, pattern) + Math.min(text.match(pattern)?.length ?? 0, 4);
  if (!query.words.length || !query.words.every(({ loose }) => rate(loose))) return 0;
  const isHeading = heading.toLowerCase() === query.text;
  let total = 20 * (Number(isHeading) + has(heading, query.phrase)) + 5 * has(text, query.phrase);
  for (const { whole, loose } of query.words) total += rate(whole) + rate(loose);
  // Users' pages come first, unless the query is another page's title.
  return total * weight + (isForUsers || (isHeading && !page) ? 1000 : 0);
}

/**
 * @param {Section} section
 * @param {Query} query
 */
function renderResult({ url, page, heading, text }, { phrase, words }) {
  const matches = [phrase, ...words.map(({ loose }) => loose)].flatMap((pattern) => [...text.matchAll(pattern)]);
  const { 0: match, index: at } = matches.at(0) ?? { 0: '', index: 0 };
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
  const query = parseQuery(field.value);
  if (!query.text) return;
  const scored = (all ?? []).map((section) => ({ section, points: score(section, query) }));
  const found = scored.filter(({ points }) => points).sort((a, b) => b.points - a.points);
  const count = found.length > RESULTS_MAX ? `The best ${RESULTS_MAX} of ${found.length}` : found.length || 'No';
  status.textContent = all ? `${count} result${count === 1 ? '' : 's'}` : 'The search could not be loaded. Check your connection.';
  find('.results ul').replaceChildren(...found.slice(0, RESULTS_MAX).map(({ section }) => renderResult(section, query)));
}

field.oninput = field.onfocus = search;
find('[role=search]').onkeydown = (event) => {
  const stops = [field, ...results.querySelectorAll('a')];
  const at = stops.findIndex((stop) => stop === event.target);
  if (event.isComposing) return;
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
/** @param {boolean} [isOpen] */
function toggleMenu(isOpen) {
  menu.setAttribute('aria-expanded', String(document.body.classList.toggle('has-menu', isOpen)));
}
const scrollMenu = () => (find('nav').scrollTop = (find('nav [aria-current]')?.offsetTop ?? 0) - innerHeight / 3);
menu.onclick = () => {
  toggleMenu();
  scrollMenu();
};
find('nav').onclick = results.onclick = () => toggleMenu(false);
scrollMenu();

for (const heading of document.querySelectorAll('article > [id]:not(h1)')) {
  heading.append(Object.assign(create('a', '', 'anchor'), { href: `#${heading.id}`, ariaLabel: 'Link to this section' }));
}

// Code blocks

const STRING = /"(?:\\.|[^"\\\n])*"|(?<![\w&<])'[^'\n]*'/;
const LONG_STRING = RegExp(`"""[^]*?"""|'''[^]*?'''|\`[^\`]*\`|${STRING.source}`);
const HASH_COMMENT = /(?<!\S)#.*/;
const KEYWORD = /(?<![\w.])(?:as|assert|async|await|break|case|catch|class|const|def|defer|else|except|fn|for|from|func|function|if|import|in|let|mut|new|package|range|return|static|struct|throws?|try|use|var|void|while|with)\b/;
/**
 * The languages, and their tokens by CSS class. A shell's "keyword" is the name of a command.
 * @type {[string[], Record<string, RegExp>][]}
 */
const GRAMMARS = [
  [['sh', 'bash', 'console'], { comment: HASH_COMMENT, string: STRING, variable: /\$\w+|\$\{.*?\}/, keyword: /(?<=(?<!\\\n)^ *|[|;&] +|\$\()[a-z.][\w./-]*(?=[\s;)]|$)/ }],
  [['go', 'java', 'js', 'json', 'mjs', 'rs', 'rust'], { comment: /(?<!\S)\/\/.*|\/\*[^]*?\*\//, string: LONG_STRING, keyword: KEYWORD }],
  [['py', 'python'], { comment: HASH_COMMENT, string: LONG_STRING, keyword: KEYWORD }],
  [['ini', 'toml', 'yaml'], { comment: HASH_COMMENT, string: LONG_STRING, keyword: /^\[.*\]|(?<=^[ -]*)\w[\w.-]*(?= *=|:\s)/ }],
  [['html', 'xml'], { comment: /<!--[^]*?-->/, string: STRING, keyword: /(?<=<\/?)[\w-]+/ }],
  [['markdown'], { keyword: /^#+ .*/, string: /`[^`\n]+`/ }],
];
// A command after its prompt, with its continued lines and its here-document.
const PROMPTED_COMMAND = /^\$ ((?:.*(?:\\|\||&&)\n)*(?:.*<<-? *['"]?(\w+)[^]*?^\2$|.*))/gm;
const ICONS = { copy: 'M9 9h12v12H9zM5 15H3V3h12v2', copied: 'M4 13l5 5L20 6' };

/**
 * @param {string} text
 * @param {string} language
 */
function highlight(text, language) {
  const tokens = Object.entries(GRAMMARS.find(([names]) => names.includes(language))?.[1] ?? {});
  if (!tokens.length) return [text];
  // Each piece of plain text is followed by one entry for each kind of token.
  return text.split(RegExp(tokens.map(([, { source }]) => `(${source})`).join('|'), 'm')).flatMap((part, at) => {
    const token = tokens[(at % (tokens.length + 1)) - 1];
    return part ? [token ? create('span', part, token[0]) : part] : [];
  });
}

/**
 * @param {Element} code
 * @param {string} text
 */
function createCopyButton(code, text) {
  const button = create('button', '', 'copy borderless');
  const show = (/** @type {string} */ label, icon = ICONS.copy) => {
    button.title = button.ariaLabel = label;
    button.innerHTML = `<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d="${icon}"/></svg>`;
  };
  button.onclick = async () => {
    try {
      await navigator.clipboard.writeText(text);
      show('Copied', ICONS.copied);
      setTimeout(() => show('Copy'), 2000);
    } catch {
      // A page that is served over plain HTTP has no clipboard, so the reader must copy the text.
      getSelection()?.selectAllChildren(code);
    }
  };
  show('Copy');
  return button;
}

for (const code of document.querySelectorAll('pre > code')) {
  const text = code.textContent ?? '';
  const language = code.className.replace('language-', '');
  const commands = language === 'console' ? [...text.matchAll(PROMPTED_COMMAND)] : [];
  let end = 0;
  code.replaceChildren();
  for (const { 0: line, 1: command, index } of commands) {
    code.append(create('span', text.slice(end, index), 'output'), create('span', '$ ', 'prompt'), ...highlight(command, language));
    end = index + line.length;
  }
  code.append(...(end ? [create('span', text.slice(end), 'output')] : highlight(text, language)));
  code.after(createCopyButton(code, commands.map(([, command]) => command).join('\n') || text.trimEnd()));
}

addEventListener('load', async () => {
  try {
    await navigator.serviceWorker.register('../service-worker.js', { updateViaCache: 'none' });
  } catch {
    // Over plain HTTP or with blocked storage, the manual works only online.
  }
});
