// @ts-check
// Tells the page about the flag at a click, or about all flags on the screen for F1. The page answers in a
// popover, which it passes to `show`.

const AREAS = '.lesson-body, .console, .editor-body, .look-up';
// The text in which a flag's program is named, if anywhere.
const CONTEXTS = 'pre, code, .typed, .editor-screen';
const FLAG = /(?<![\w-])(?:--?[a-z][\w-]+|ETCD(?:CTL)?_\w+)/g;
const CONTEXT_CHARS_MAX = 8000;
const GAP_PX = 14;

/** @type {HTMLElement | undefined} */
let popover;

/** @type {(texts: string[], isClick: boolean, x: number, y: number) => void} */
function ask(texts, isClick, x, y) {
  const show = (/** @type {HTMLElement} */ element) => {
    const isBelow = y < innerHeight / 2;
    const edge = isBelow ? y : innerHeight - y;
    popover = element;
    element.style.setProperty('--left', `${x - 40}px`);
    element.style.setProperty('--above', isBelow ? `${edge + GAP_PX}px` : null);
    element.style.setProperty('--below', isBelow ? null : `${edge + GAP_PX}px`);
    element.style.setProperty('--room', `${innerHeight - edge - 2 * GAP_PX}px`);
    element.togglePopover(true);
    element.scrollTop = 0;
    if (!isClick) element.focus();
  };
  dispatchEvent(new CustomEvent('etcdlab-flags', { detail: { texts, isClick, show } }));
}

/**
 * The text around a click, and the click's offset in it.
 * @type {(event: MouseEvent) => [string, number] | undefined}
 */
function readClick({ target, clientX, clientY }) {
  if (target instanceof HTMLTextAreaElement) return [target.value, target.selectionStart];
  const context = /** @type {Element} */ (target).closest(CONTEXTS);
  // Firefox has only the first, and Safari only the second.
  const position = document.caretPositionFromPoint?.(clientX, clientY);
  const caret = position ? undefined : document.caretRangeFromPoint(clientX, clientY);
  const node = position?.offsetNode ?? caret?.startContainer;
  if (!context || !node || !context.contains(node)) return undefined;

  const before = new Range();
  before.setStart(context, 0);
  before.setEnd(node, position?.offset ?? caret?.startOffset ?? 0);
  return [context.textContent ?? '', before.toString().length];
}

/** @param {MouseEvent} event */
function onClick(event) {
  const target = /** @type {Element} */ (event.target);
  if (!target.closest(AREAS) || target.closest('button, a, #console-input') || event.detail > 1) return;
  const [text, offset] = (getSelection()?.toString() ? undefined : readClick(event)) ?? ['', 0];

  // A click beside the end of a line has the offset of that end.
  const flag = [...text.matchAll(FLAG)].find((it) => it.index <= offset && offset < it.index + it[0].length);
  const end = flag ? flag.index + flag[0].length : 0;
  if (flag) ask([text.slice(Math.max(0, end - CONTEXT_CHARS_MAX), end)], true, event.clientX, event.clientY);
}

/** Asks about the selection, the line at the cursor, and then whatever else is shown. */
export function askAboutScreen() {
  const field = document.activeElement instanceof HTMLTextAreaElement ? document.activeElement : undefined;
  const line = field ? field.value.slice(field.value.lastIndexOf('\n', field.selectionStart - 1) + 1).split('\n')[0] : '';
  const isShown = (/** @type {Element} */ element) => {
    const { top, bottom } = element.getBoundingClientRect();
    return element.checkVisibility() && bottom > 0 && top < innerHeight;
  };
  const read = (/** @type {string} */ area) =>
    [...document.querySelectorAll(`:is(${area}) :is(${CONTEXTS})`)].filter(isShown).map((it) => (it.textContent ?? '').slice(-CONTEXT_CHARS_MAX));
  const shown = [...read('.editor-body, .look-up'), ...read('.console').reverse(), ...read('.lesson-body')];
  ask([getSelection()?.toString() ?? '', line, field?.value ?? '', ...shown], false, innerWidth, 40);
}

/** @param {KeyboardEvent} event */
function onKey(event) {
  const isOpen = popover?.matches(':popover-open');
  if (event.key === 'F1') {
    event.preventDefault();
    askAboutScreen();
  } else if (isOpen && popover?.contains(document.activeElement) && /^(Arrow|Page|Home|End)/.test(event.key)) {
    event.stopPropagation();
  } else if (isOpen) {
    popover?.hidePopover();
    // In vi, it would also end the insert mode.
    if (event.key === 'Escape') event.stopPropagation();
  }
}

addEventListener('click', onClick, true);
addEventListener('keydown', onKey, true);
