// @ts-check
// Measures how much a screen shows at rest. Pictures and the terminal's text do not count. A picture is
// an `svg`, or an element with `data-figure`.

const TERMINAL = '[data-testid^=terminal-screen]';
const ROLES = ['button', 'tab', 'switch', 'radio', 'option', 'menuitem', 'treeitem', 'slider'];
const CONTROLS = `button, a[href], select, input, textarea, summary, ${ROLES.map((it) => `[role=${it}]`).join()}`;

/**
 * Whether the middle of a box is in the window, and neither clipped nor transparent.
 * @type {(element: Element, box?: DOMRect) => boolean}
 */
function isSeen(element, box = element.getBoundingClientRect()) {
  if (element.closest(`svg, [data-figure], ${TERMINAL}`)) return false;
  if (box.width < 2 || box.height < 2 || !element.checkVisibility({ visibilityProperty: true })) return false;

  const [x, y] = [box.left + box.width / 2, box.top + box.height / 2];
  let opacity = 1;
  for (let outer = /** @type {Element | null} */ (element); outer; outer = outer.parentElement) {
    const style = getComputedStyle(outer);
    const edges = outer.getBoundingClientRect();
    const isOutside = x < edges.left || x > edges.right || y < edges.top || y > edges.bottom;
    if (isOutside && style.overflow !== 'visible' && style.display !== 'contents') return false;
    opacity *= Number(style.opacity);
  }
  return opacity > 0.1 && x >= 0 && y >= 0 && x <= innerWidth && y <= innerHeight;
}

/** @type {(element: Element) => string} */
const nameOf = (element) => element.getAttribute('data-testid') ?? [element.localName, ...element.classList].join('.');

/** @type {() => string[]} */
function findWords() {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const range = new Range();
  const words = [];
  for (let node; (node = walker.nextNode()); ) {
    const own = node.textContent?.match(/\S*[\p{L}\d]\S*/gu);
    range.selectNode(node);
    if (own && node.parentElement && isSeen(node.parentElement, range.getBoundingClientRect())) words.push(...own);
  }
  return words;
}

/** The terminal's columns and lines. */
function measureTerminal() {
  const screen = document.querySelector(TERMINAL);
  const line = screen?.querySelector('.input-line');
  const context = document.createElement('canvas').getContext('2d');
  if (!screen?.clientHeight || !line || !context) return null;
  const style = getComputedStyle(line);
  context.font = `${style.fontSize} ${style.fontFamily}`;
  const width = screen.clientWidth - 2 * parseFloat(style.paddingLeft);
  return [width / context.measureText('0').width, screen.clientHeight / parseFloat(style.lineHeight)].map(Math.floor);
}

/**
 * Whether a control takes room but cannot be seen. A file input lies over its label.
 * @type {(control: Element) => boolean}
 */
function isTransparent(control) {
  if (control.closest(`svg, [data-figure], ${TERMINAL}, [type=file]`)) return false;
  return control.checkVisibility({ visibilityProperty: true }) && !control.checkVisibility({ opacityProperty: true });
}

export function measure() {
  const scrolls = (/** @type {Element} */ it) =>
    it.scrollHeight > it.clientHeight + 8 && /auto|scroll/.test(getComputedStyle(it).overflowY) && !it.querySelector(TERMINAL);
  const main = document.querySelector('main');
  return {
    controls: [...document.querySelectorAll(CONTROLS)].filter((it) => isSeen(it)).map(nameOf),
    transparent: [...document.querySelectorAll(CONTROLS)].filter(isTransparent).map(nameOf),
    words: findWords(),
    scrolling: [...document.querySelectorAll('*')].filter((it) => scrolls(it) && isSeen(it)).map(nameOf),
    terminal: measureTerminal(),
    panes: main && getComputedStyle(main).gridTemplate,
  };
}
