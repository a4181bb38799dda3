// @ts-check
// The lab inside another page, with `?embed=VIEW`: one view, and the page API through postMessage.
//
// `boot.js` imports this before ui.wasm starts. The rules for a guest (no stored sessions, no taking
// the focus) are applied to the browser's interfaces here, so that every view obeys them.
/// <reference path="embed.d.ts" />
import { loadStyle } from './downloads.js';
import { createBlockRunner } from './embedded-blocks.js';
import { inMemory, open } from './store.js';

const VERSION = 1;
const VIEWS = ['blocks', 'diagram', 'terminal', 'lesson', 'story', 'puzzle', 'full'];
const METHODS = ['exec', 'interrupt', 'state', 'act', 'link', 'traceHash'];
const TIME_ACTIONS = ['hold', 'run', 'step', 'seek'];
const PLAY_DELAY_MS = 1000;
// The stored value that a lesson or a puzzle shares with the full lab. A course puts its address first.
const PROGRESS_KEY = /(^| )etcd-lab\.lessons$/;

const params = new URLSearchParams(location.search);
const view = params.get('embed') || 'full';

/**
 * Keeps values in memory, so that the parent can neither read nor replace the visitor's sessions.
 * @returns {Promise<import('./store.js').Stores>}
 */
export async function isolateStores() {
  const memory = inMemory();
  const real = ['lesson', 'puzzle'].includes(view) ? (await open()).shared : memory;
  const of = (/** @type {string} */ key) => (PROGRESS_KEY.test(key) ? real : memory);
  return {
    shared: { ...memory, getItem: (key) => of(key).getItem(key), setItem: (key, text) => of(key).setItem(key, text) },
    tab: inMemory(),
  };
}

// Focusing an element would take the parent's keyboard and scroll it to the frame.
function leaveFocusWithParent() {
  const { focus } = HTMLElement.prototype;
  HTMLElement.prototype.focus = function (/** @type {FocusOptions=} */ options) {
    if (document.hasFocus()) focus.call(this, options);
  };
}

// The parent's Back button gets no entries from the frame, and a reload keeps the view.
function keepAddress() {
  const replace = history.replaceState.bind(history);
  history.pushState = history.replaceState = (state, title, address) => {
    const url = new URL(address ?? '', location.href);
    for (const [name, value] of params) {
      if (['embed', 'origin'].includes(name)) url.searchParams.set(name, value);
    }
    replace(state, title, url);
  };
}

// Answers the parent's calls. `window.etcdlab` exists by now.
export function serveParent() {
  const lab = Reflect.get(window, 'etcdlab');
  const allowedOrigin = params.get('origin');
  /** @type {string | null} */
  let target = null;
  // The parent has paused, stepped or moved time itself.
  let controlsTime = false;
  /** @param {object} message */
  const post = (message) => target && parent.postMessage({ etcdlab: VERSION, ...message }, target);
  lab.onoutput = (/** @type {EtcdLab.Output} */ output) => post({ event: 'output', ...output });
  const runBlocks = view === 'blocks' && createBlockRunner(lab, (effect) => post({ event: 'block', effect }));

  /** @param {{etcdlab: unknown, method: string, args?: unknown}} request */
  async function answer({ etcdlab, method, args = [] }) {
    if (etcdlab !== VERSION) throw new Error(`this lab speaks version ${VERSION} of the protocol`);
    if (!Array.isArray(args)) throw new Error('args must be an array');
    if (method === 'hello') return VERSION;
    await lab.ready;
    if (method === 'ready') return;
    if (method === 'blocks' && runBlocks) return runBlocks(args[0]);
    if (!METHODS.includes(method)) throw new Error(`unknown method '${method}'`);
    controlsTime ||= method === 'act' && TIME_ACTIONS.includes(args[0]?.kind);
    const result = lab[method](...args);
    if (method !== 'exec') return result;
    // A scene may start paused, and the command would then wait for ever.
    const timer = setTimeout(() => !controlsTime && lab.state().held && lab.act({ kind: 'play' }), PLAY_DELAY_MS);
    return result.finally(() => clearTimeout(timer));
  }

  addEventListener('message', ({ source, origin, data }) => {
    if (source !== parent || (allowedOrigin && origin !== allowedOrigin) || !data?.etcdlab || !data.method) return;
    // A page that was opened as a file has no origin to name.
    target = /^https?:/.test(origin) ? origin : '*';
    answer(data).then(
      (result) => post({ id: data.id, result }),
      (error) => post({ id: data.id, error: String(error?.message ?? error) }),
    );
  });
  parent.postMessage({ etcdlab: VERSION, event: 'listening' }, '*');
}

if (!VIEWS.includes(view)) throw new Error(`embed=${view} is not one of ${VIEWS.slice(1).join(', ')}`);
document.documentElement.dataset.embed = view;
loadStyle('./embedded.css');
// No session outlives the frame, so its uploads need not either.
Reflect.get(window, 'etcdlabBoot').storeUpload = async () => {};
leaveFocusWithParent();
keepAddress();
