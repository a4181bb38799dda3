// @ts-check
// Elements in shadow roots with constructed style sheets, which neither touch the host's styles nor
// count as inline styles. Only the lower edge of a block is restyled, so that it forms one card with
// its buttons and output.

import { language } from './settings.js';

const sheet = new CSSStyleSheet();
sheet.replaceSync(`
  :host { display: block; }
  * { box-sizing: border-box; }
  [hidden] { display: none !important; }
  .root { all: initial; visibility: inherit; display: block; direction: ltr; font: var(--size, 13px)/1.5 system-ui, sans-serif; color: var(--text); color-scheme: light;
    --text: #16191f; --muted: #566070; --panel: #fff; --line: #c3c9d3; --accent: #1d5fc2; --bad: #bb241c; --mono: ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace; }
  .dark { color-scheme: dark; --text: #e8eaed; --muted: #b4bcc8; --panel: #1a1e25; --line: #48515e; --accent: #82b4ff; --bad: #ff8a80; }
  .card { position: relative; background: var(--fill); border: var(--edge); border-top: 0; border-radius: 0 0 var(--radius) var(--radius); }
  .bar { display: flex; align-items: center; justify-content: end; gap: .35em; padding: 0 .6em .5em; }
  .compact .card:not(.editing) > .bar { position: absolute; z-index: 1; right: var(--inset); bottom: calc(100% + var(--lift)); padding-bottom: 0; }
  .compact .card:not(.editing) { min-height: calc(var(--radius) + 1px); }
  button { flex: none; font: inherit; font-weight: 600; padding: .25em .9em; border: 1px solid var(--line); border-radius: .5em; background: var(--panel); color: var(--text); cursor: pointer; }
  button:hover { border-color: var(--accent); }
  button:disabled { opacity: .5; cursor: default; }
  :focus-visible { outline: 2px solid var(--accent); outline-offset: 1px; }
  .run { min-width: 4.2em; background: var(--accent); border-color: var(--accent); color: var(--panel); }
  .stop { min-width: 4.2em; color: var(--bad); border-color: var(--bad); }
  .screen { background: #10141a; color: #e8eaed; color-scheme: dark; border-radius: inherit; overflow: hidden; contain: inline-size; }
  .idle .screen { position: absolute; clip-path: inset(50%); }
  .screen > * { display: block; width: 100%; margin: 0; padding: 0 1em .7em; }
  .screen > :is(:empty:not(input), details:not(:has(td))) { padding: 0; }
  .screen::before { content: ""; display: block; height: .7em; }
  .screen :focus-visible { outline-offset: -2px; }
  pre, input, textarea, [role=status], code { font: 1em/1.6 var(--mono); }
  pre { max-height: 24em; overflow: auto; }
  pre span { display: block; }
  pre .error { white-space: pre-wrap; }
  pre [data-command]:is(:not(:only-child), .changed)::before { content: "$ " attr(data-command); display: block; color: #9ea8b6; }
  [role=status], details, ::placeholder { color: #9ea8b6; opacity: 1; }
  :host([data-state=failed]) [role=status] { color: #ff8a80; }
  p { margin: .2em 0 0; padding-left: .6em; border-left: 2px solid #e0b354; color: #e6d3a5; overflow-wrap: anywhere; }
  details { font-size: .92em; overflow: auto; max-height: 24em; }
  summary { cursor: pointer; width: fit-content; }
  td { padding: 0 1em 0 0; vertical-align: baseline; white-space: pre; }
  .command code { color: #e8eaed; }
  input { color: inherit; background: none; border: 0; }
  textarea { display: block; width: calc(100% - 1.2em); margin: 0 .6em .5em; padding: .5em .7em; border: 1px solid var(--line); border-radius: .5em; background: var(--panel); color: inherit; white-space: pre; resize: vertical; }
  aside { position: absolute; z-index: 3; overflow: hidden; background: var(--panel); border: 1px solid var(--line); border-radius: 12px; }
  aside.floating { position: fixed; z-index: 1000; right: 12px; bottom: 12px; box-shadow: 0 6px 24px #0003; }
  aside .bar { padding: 4px 4px 4px 14px; gap: 0; }
  aside b { flex: 1; }
  aside button { border-color: transparent; padding-inline: .6em; font-weight: 400; color: var(--muted); }
  iframe { display: block; width: 100%; height: min(340px, 100vh - 70px); border: 0; border-top: 1px solid var(--line); }
  .collapsed iframe { position: absolute; visibility: hidden; }
  @media print { .bar, aside, input, details { display: none; } }
`);

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, string>} attributes
 * @param {...(Node | string)} children
 */
export function create(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name === 'id' ? 'data-etcd-lab' : name, value);
  element.append(...children);
  return element;
}

/** @type {(id: string, label: string, onclick: () => void) => HTMLButtonElement} */
export const createButton = (id, label, onclick) => Object.assign(create('button', { id, type: 'button' }, label), { onclick });

/**
 * @param {string} id
 * @param {...Node} children
 */
export function createWidget(id, ...children) {
  const host = document.createElement(`etcd-lab-${id}`);
  const shadow = host.attachShadow({ mode: 'open' });
  const root = create('div', { class: 'root', lang: language }, ...children);
  shadow.adoptedStyleSheets = [sheet];
  shadow.append(root);
  // The host's shortcuts cannot see that a field in a shadow root has the focus.
  root.onkeydown = root.onkeypress = root.onkeyup = (event) => {
    if (!(event.target instanceof HTMLButtonElement) || [' ', 'Enter'].includes(event.key)) event.stopPropagation();
  };
  return { host, root };
}

/**
 * Sites have their own switches for dark mode, so go by the colour of their text.
 * @param {Element} element
 */
export function isDark(element) {
  const { color } = getComputedStyle(element);
  const [first, second] = (color.match(/(?<!\w)[\d.]+/g) ?? []).map(Number);
  return color.startsWith('rgb') ? second > 140 : first > (color.startsWith('l') ? 60 : 0.6);
}

/**
 * Whether any of the page's text is visible in that part of the window.
 * @param {DOMRect} area
 */
export function hasTextIn(area) {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const range = new Range();
  const overlaps = (/** @type {DOMRect} */ it) => it.right > area.left && it.left < area.right && it.bottom > area.top && it.top < area.bottom;
  for (let node; (node = walker.nextNode()); ) {
    range.selectNode(node);
    // A long line of code is clipped by its block, which is known to end before the area.
    if (node.textContent?.trim() && overlaps(range.getBoundingClientRect()) && !node.parentElement?.closest('pre')) return true;
  }
  return false;
}
