// @ts-check
// Reads the host's blocks, and decides which of them are commands.

import { settings, CLUSTER_SETTINGS, SETTINGS, FOREIGN_SETTING, PATTERNS, findLanguage, say } from './settings.js';

const NOT_CODE = 'button, nav, svg, style, script, .buttons, .ln, .lnt, .lineno, .linenos, .line-number, .linenumber, .hljs-ln-numbers, code.fragment, .md-annotation, [style*="user-select"]:not(pre, code)';
const LINE = 'div, p, li, tr, .line, .code-line, .token-line, [data-line]';
const WRAPPER = '.highlight, .highlighter-rouge, .codehilite, .theme-code-block, .code-toolbar, .expressive-code, div.sourceCode, div[class*="language-"]';

/**
 * A block's text. `innerText` would not do: it depends on the layout, which a hidden slide lacks.
 * @param {Element} block
 */
export function readText(block) {
  let text = '';
  // A line element has ended, and no newline has followed yet.
  let isBreakDue = false;
  /** @param {string} more */
  const add = (more) => {
    text += isBreakDue && !more.startsWith('\n') ? `\n${more}` : more;
    isBreakDue = false;
  };
  /** @param {Node} node */
  const visit = (node) => {
    if (node instanceof Text) add(node.data);
    // Some themes make the prompt unselectable, like a line number.
    if (!(node instanceof Element) || (node.matches(NOT_CODE) && node.textContent?.trim() !== '$')) return;
    if (node.tagName === 'BR') return add('\n');
    // reveal.js fills an empty numbered line with a space.
    if (node.tagName === 'TD' && node.textContent === ' ') return;
    const isLine = node.matches(LINE) || (node.tagName === 'SPAN' && getComputedStyle(node).display === 'block');
    if (isLine) add('');
    const start = text.length;
    node.childNodes.forEach(visit);
    if (isLine) isBreakDue = text.length === start || !text.endsWith('\n');
  };
  block.childNodes.forEach(visit);
  // Hand-written HTML indents its blocks, which would keep a here-document from ending.
  const lines = text.replace(/\r/g, '').replace(/^\s*\n/, '').trimEnd().split('\n');
  const indent = lines.reduce((least, line) => (line.trim() ? Math.min(least, line.search(/\S/)) : least), Infinity);
  return lines.map((line) => line.slice(indent)).join('\n');
}

/** @param {Element} block */
export function readLanguage(block) {
  const wrapper = findWrapper(block);
  const code = block.querySelector('code');
  // highlight.js guesses a missing language, and then also records its second guess.
  if (code && ('secondBest' in code || 'second_best' in code)) return '';
  for (const element of [code, block, block.parentElement, wrapper, wrapper.parentElement]) {
    if (!element || element === document.body) continue;
    const named = /(?:^|\s)(?:language-|lang-|highlight-(?:source-)?|sourceCode )([\w+-]+)/.exec(element.className);
    const found = element.getAttribute('data-lang') ?? element.getAttribute('data-language') ?? named?.[1];
    if (found) return found.toLowerCase();
  }
  return '';
}

/**
 * The outermost element that the highlighter made for this block.
 * @param {Element} block
 */
export function findWrapper(block) {
  const wrapper = block.parentElement?.closest(WRAPPER);
  // A table of line numbers has a second `pre`.
  const isOwn = wrapper && wrapper.querySelectorAll('pre').length <= (block.closest('td') ? 2 : 1);
  return isOwn ? wrapper : block;
}

/** @param {Element} block */
export function isExcluded(block) {
  let before = findWrapper(block).previousSibling;
  while (before instanceof Text && !before.data.trim()) before = before.previousSibling;
  return block.closest('[data-etcd-lab="skip"]') || (before instanceof Comment && before.data.trim() === 'etcd-lab: skip');
}

/**
 * Follows `logical_lines` in crate `runbook`.
 * @param {string} text
 */
function splitLogicalLines(text) {
  const everywhere = (/** @type {RegExp} */ pattern) => RegExp(pattern, 'g');
  const folded = text.replace(everywhere(PATTERNS.invisible), '').replace(everywhere(PATTERNS.space), ' ').replace(/[！-～]/g, (char) => char.normalize('NFKC'));
  /** @type {string[]} */
  const lines = [];
  let endMark = '';
  for (const line of folded.split('\n').map((it) => it.trim())) {
    if (endMark) {
      if (line.split(' ').pop() === endMark) endMark = '';
      continue;
    }
    endMark = PATTERNS.hereDocument.exec(line)?.[1] ?? '';
    if (lines.at(-1)?.endsWith('\\')) lines.push(lines.pop()?.slice(0, -1) + line);
    else if (line) lines.push(line);
  }
  return lines;
}

/**
 * Follows `classify` in crate `runbook`.
 * @param {boolean} isShell
 * @param {string} text
 * @param {Set<string>} defined
 */
export function isRunnable(isShell, text, defined) {
  const { prompt, weakPrompt, directory, prefix, name, program, etcdCommand, command, output, prose, notProse, word, unitFile, placeholder, optional } = PATTERNS;
  /** @typedef {(line: string) => boolean} Test */
  /** @type {Test} */
  const isProse = (line) => prose.test(line) && !notProse.test(line);
  /** @type {Test} */
  const isEtcdCommand = (line) => etcdCommand.test(line.replace(prefix, '')) && !output.test(line) && !isProse(line);
  /** @type {Test} */
  const isCommand = (line) => {
    const found = name.exec(line.replace(prefix, ''))?.[1] ?? '';
    return !output.test(line) && (command.test(line) || isEtcdCommand(line) || (!isProse(line) && (program.test(found) || defined.has(found))));
  };
  /** @typedef {(line: string) => string | null} Strip */
  /** @type {Strip} */
  const stripStrong = (line) => {
    const rest = line.replace(prompt, '');
    if (rest !== line) return line.startsWith('➜') && (!isCommand(rest) || (line.startsWith('➜  ') && isCommand(rest.replace(directory, '')))) ? rest.replace(directory, '') : rest;
    return /^\$(?![({]|\w+\/)/.test(line) && isCommand(line.slice(1)) && !defined.has(`${line.slice(1).split(' ')[0]}=`) ? line.slice(1) : null;
  };
  /** @type {Strip} */
  const stripWeak = (line) => (weakPrompt.test(line) && isCommand(line.replace(weakPrompt, '')) ? line.replace(weakPrompt, '') : null);
  const lines = splitLogicalLines(text);
  const strip = lines.some(stripStrong) ? stripStrong : isCommand(lines.find((line) => !line.startsWith('#')) ?? '') ? () => null : stripWeak;
  let hasSeenPrompt = false;
  const candidates = lines.flatMap((line) => {
    const typed = strip(line);
    hasSeenPrompt ||= typed !== null;
    const candidate = typed ?? (hasSeenPrompt ? '' : line);
    return candidate && !candidate.startsWith('#') ? [candidate] : [];
  });
  const [first = ''] = candidates;
  const isMarked = isShell || hasSeenPrompt;
  /** @type {Test} */
  const isSure = (line) => isCommand(line) && !word.test(line);
  /** @type {Test} */
  const isLaterCommand = (line) => isEtcdCommand(line) || (isMarked && isSure(line) && !/^\w+=/.test(line));
  /** @type {Test} */
  const isSummary = (line) => {
    const bare = line.replace(RegExp(PATTERNS.literal, 'g'), '_');
    return unitFile.test(line) || (isCommand(line) && (placeholder.test(bare) || optional.test(bare.replace(RegExp(PATTERNS.text, 'g'), '_'))));
  };
  const hasCommand = isSure(first) || (isMarked && isCommand(first)) || (!output.test(first) && candidates.some(isLaterCommand));
  return hasCommand && !candidates.some(isSummary);
}

export function readSetup() {
  const setup = settings.setup ?? '';
  if (!/^#[\w-]+$/.test(setup)) return setup;
  // One script tag serves a whole site, and not every page has a set-up.
  const element = document.getElementById(setup.slice(1));
  return element ? readText(element) : '';
}

/**
 * @param {string} [selector]
 * @returns {Element[] | null} Null if the selector is missing or invalid.
 */
export function select(selector) {
  try {
    return selector ? [...document.querySelectorAll(selector)] : null;
  } catch {
    return null;
  }
}

// The frame checks the values of the cluster's settings.
export function findSettingProblems() {
  const attribute = (/** @type {string} */ name) => `data-${name.replace(/[A-Z]/g, '-$&').toLowerCase()}="${settings[name]}"`;
  /** @type {Record<string, unknown>} */
  const validity = {
    diagram: /^(open|collapsed)$/.test(settings.diagram ?? ''),
    language: Boolean(findLanguage(settings.language ?? '')),
    selector: select(settings.selector),
    diagramTarget: select(settings.diagramTarget),
  };
  return Object.keys(settings).filter((name) => settings[name] && !FOREIGN_SETTING.test(name)).flatMap((name) => {
    if (!SETTINGS.includes(name) || (name in validity && !validity[name])) return [say('The script tag’s {0} is not valid and was ignored.', attribute(name))];
    const winner = settings.scene ? 'scene' : settings.machines && !['profile', 'seed'].includes(name) ? 'machines' : '';
    return winner && CLUSTER_SETTINGS.includes(name) ? [say('The script tag’s {0} has no effect together with {1}.', attribute(name), `data-${winner}`)] : [];
  });
}
