// @ts-check
// Finds the layout faults of the shown page. The tests run this text in the browser.

/** @typedef {{left: number, top: number, right: number, bottom: number}} Edges */
/** @typedef {{element: Element, words: string, edges: DOMRect, lines: DOMRect[]}} ShownText */

const MEMBERS = '[data-testid=member] .disc, [data-testid=member-card] .figure';
const MAIN_ACTIONS = `button.primary, .tab-bar :is(button, summary), .stage-actions button,
  .lesson-actions button, .player button, .journey button, .member-actions button`;
const HEADLINES = '.headline-text, .registry-title > h2';
// These scroll only downwards.
const COLUMNS = '.lesson-step, .library-pane';

/** @type {(element: Element | null) => Element[]} */
const withAncestors = (element) => (element ? [element, ...withAncestors(element.parentElement)] : []);

/** @type {Map<Element, CSSStyleDeclaration>} */
const styles = new Map();
/** @type {(element: Element) => CSSStyleDeclaration} */
function styleOf(element) {
  const style = styles.get(element) ?? getComputedStyle(element);
  styles.set(element, style);
  return style;
}

// Text for screen readers has a clip path.
/** @type {(element: Element) => boolean} */
const isShown = (element) =>
  element.checkVisibility({ visibilityProperty: true, opacityProperty: true }) &&
  withAncestors(element).every((it) => it.localName === 'html' || styleOf(it).clipPath === 'none');

// A modal dialog is meant to cover the page.
const findModal = () => document.querySelector('dialog:modal');

/** @type {(selector: string) => Element[]} */
const findShown = (selector) => [...(findModal() ?? document).querySelectorAll(selector)].filter(isShown);

/** @type {(element: Element) => string} */
const nameOf = (element) =>
  element.getAttribute('data-testid') ?? [element.localName, ...element.classList].join('.');

/** @type {(one: Edges, other: Edges) => Edges} */
const intersect = (one, other) => ({
  left: Math.max(one.left, other.left),
  top: Math.max(one.top, other.top),
  right: Math.min(one.right, other.right),
  bottom: Math.min(one.bottom, other.bottom),
});

/** @type {() => ShownText[]} */
function findTexts() {
  const walker = document.createTreeWalker(findModal() ?? findShown('.page')[0], NodeFilter.SHOW_TEXT);
  const range = new Range();
  const texts = [];
  for (let node; (node = walker.nextNode()); ) {
    const element = node.parentElement;
    const words = node.textContent?.trim().slice(0, 40);
    if (!element || !words || !isShown(element)) continue;
    range.selectNode(node);
    const edges = range.getBoundingClientRect();
    if (edges.width > 0) texts.push({ element, words, edges, lines: [...range.getClientRects()] });
  }
  return texts;
}

// A text must stay in the window, and in each painted box around it. A box that scrolls, or that
// ends the text with an ellipsis, contains it.
/** @type {(text: ShownText) => string[]} */
function findOverflow({ element, words, edges }) {
  if (element.closest('svg, .terminal-screen')) return [];
  // A font's box is a little higher than a tight line.
  const slack = parseFloat(styleOf(element).fontSize) / 3;
  let [checksX, checksY] = [true, true];

  for (const box of withAncestors(element)) {
    const style = styleOf(box);
    const scrollsX = /auto|scroll/.test(style.overflowX) && !box.matches(COLUMNS);
    checksX &&= !scrollsX && style.textOverflow !== 'ellipsis';
    checksY &&= !/auto|scroll/.test(style.overflowY) && style.webkitLineClamp === 'none';
    const isPainted = style.backgroundColor !== 'rgba(0, 0, 0, 0)' || style.overflowX !== 'visible';
    if (!(isPainted || box.matches('.page')) || /inline$|contents/.test(style.display)) continue;

    const { left, top, right, bottom } = box.getBoundingClientRect();
    const leavesX = checksX && (edges.left < left - 1 || edges.right > right + 1);
    const leavesY = checksY && (edges.top < top - slack || edges.bottom > bottom + slack);
    if (leavesX || leavesY) return [`"${words}" leaves ${nameOf(box)}`];
  }
  return [];
}

/** @type {(texts: ShownText[]) => string[]} */
function findOverlaps(texts) {
  const lines = texts.flatMap(({ element, words, lines }) => {
    const boxes = withAncestors(element);
    // Content scrolls under a sticky element, and messages fly over the diagram.
    const layer = boxes.find((it) => styleOf(it).position === 'sticky' || it.matches('.flight'));
    const clips = boxes.filter((it) => styleOf(it).overflowX !== 'visible');
    return lines.map(({ left, top, right, bottom, height }) => {
      const ink = { left, right, top: top + height / 4, bottom: bottom - height / 4 };
      const edges = clips.map((it) => it.getBoundingClientRect()).reduce(intersect, ink);
      return { element, words, layer, edges };
    });
  });

  return lines.flatMap((one, at) =>
    lines.slice(0, at).flatMap((other) => {
      const { left, top, right, bottom } = intersect(one.edges, other.edges);
      const overlaps = right - left > 2 && bottom - top > 1 && one.layer === other.layer;
      // A text with an ellipsis has two boxes.
      return overlaps && one.element !== other.element ? [`"${one.words}" in ${nameOf(one.element)} and "${other.words}"`] : [];
    }),
  );
}

// Whether a pointer reaches the element's upper and lower part without scrolling.
/** @type {(element: Element) => boolean} */
function isInSight(element) {
  const { x, y, width, height } = element.getBoundingClientRect();
  const target = element.closest('svg') ?? element;
  return [0.2, 0.8].every((part) =>
    target.contains(document.elementFromPoint(x + width / 2, y + height * part)),
  );
}

// Recognises a primary button by its colour, not by its class.
/** @type {() => string[]} */
function findPrimaryButtons() {
  const probe = document.body.appendChild(document.createElement('i'));
  probe.style.color = 'var(--accent)';
  const accent = getComputedStyle(probe).color;
  probe.remove();
  return findShown('button')
    .filter((it) => styleOf(it).backgroundColor === accent)
    .map(nameOf);
}

/** @type {(box: DOMRect) => number} */
const diagonal = ({ width, height }) => Math.hypot(width, height);

// The smallest text of each diagram or element that is below the minimum.
/** @type {(texts: ShownText[], minimum: number) => string[]} */
function findSmallTexts(texts, minimum) {
  const smallest = new Map();
  for (const { element } of texts) {
    const isDrawn = element instanceof SVGGraphicsElement;
    const scale = isDrawn ? diagonal(element.getBoundingClientRect()) / diagonal(element.getBBox()) : 1;
    const size = parseFloat(styleOf(element).fontSize) * scale;
    const name = nameOf(element.closest('svg')?.parentElement ?? element.closest('[class]') ?? element);
    if (size < (smallest.get(name) ?? minimum - 0.05)) smallest.set(name, size);
  }
  return [...smallest].map(([name, size]) => `${size.toFixed(1)} px in ${name}`);
}

/** @type {() => string[]} */
export const findOverflows = () => findTexts().flatMap(findOverflow);

/** @type {(minimum: number) => string[]} */
export function findFaults(minimum) {
  const texts = findTexts();
  const primary = findPrimaryButtons();
  const cutOff = findShown(HEADLINES).filter((it) => it.scrollWidth > it.clientWidth + 1);
  const faults = {
    clipped: [...texts.flatMap(findOverflow), ...cutOff.map((it) => `headline "${it.textContent}"`)],
    overlap: findOverlaps(texts),
    'out of sight': findShown(`${MEMBERS}, ${MAIN_ACTIONS}`)
      .filter((it) => !isInSight(it))
      .map(nameOf),
    'primary buttons': primary.length > 1 ? [primary.join(', ')] : [],
    'small text': findSmallTexts(texts, minimum),
  };
  return Object.entries(faults).flatMap(([kind, all]) => [...new Set(all)].map((it) => `${kind}: ${it}`));
}
