// @ts-check
// Runs before the page's scripts. It times a wait, and says what each of its milliseconds went into.

/** @typedef {[startMs: number, endMs: number]} Span */

// A wait that never ends heads the list with this time, and the others are still measured.
const WAIT_MS_MAX = 20_000;

/** @type {Span[]} */
const compilations = [];
const { compileStreaming } = WebAssembly;
WebAssembly.compileStreaming = (/** @type {Response | PromiseLike<Response>} */ response) => {
  const start = performance.now();
  return compileStreaming(response).finally(() => compilations.push([start, performance.now()]));
};

/** @type {() => any} */
const lab = () => Reflect.get(window, 'etcdlab');
/** @type {(ms: number) => Promise<void>} */
const sleep = (ms) => new Promise((done) => setTimeout(done, ms));
/** @type {(selector: string) => HTMLElement | null} */
const find = (selector) => document.querySelector(selector);

/** @type {(holds: () => unknown) => Promise<void>} */
async function until(holds) {
  while (!holds()) await sleep(5);
}

const waitsForPlay = () => find('[data-testid=console-play]')?.checkVisibility();

/** Resolves when the address's activity has run a first command, or has opened paused. */
async function usable() {
  const isActivity = /(lesson|drill|incident|exam|troubleshoot)[=&]/.test(location.search);
  for (; ; await sleep(5)) {
    find('[data-testid=exam-start]:enabled')?.click();
    if (!lab() || (isActivity && (find('[data-testid=exam-start]') || !find('[data-step], [data-drill], [data-incident], [data-exam]')))) continue;
    // Opening an activity can replace the first session, which rejects its calls.
    if (await lab().ready.then(() => Promise.race([lab().exec('true'), until(waitsForPlay)])).then(() => true, () => false)) return;
  }
}

/** @type {(key: string) => Promise<void>} */
async function turnSlide(key) {
  const slide = () => find('[data-slide]');
  const shown = () => `${slide()?.dataset.slide} ${slide()?.textContent} ${location.search} ${lab().state().held}`;
  const before = shown();
  document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
  await until(() => shown() !== before && !find('.setup:not([hidden]), [data-testid=seek-progress]:not([hidden])'));
}

/**
 * A millisecond with several causes goes to the one that comes last here.
 * @type {(start: number, end: number) => Promise<Record<string, number>>}
 */
async function split(start, end) {
  const channel = new BroadcastChannel('probe');
  /** @type {[number, number, string][][]} */
  const conductors = [];
  channel.onmessage = ({ data }) => conductors.push(data);
  channel.postMessage(null);
  await Promise.race([until(() => conductors.length > 0), sleep(2000)]);
  await sleep(50);
  channel.close();

  const causes = Array(Math.ceil(end - start)).fill('drawing');
  /** @type {(cause: string, span: Span, origin?: number) => void} */
  const mark = (cause, span, origin = 0) => void causes.fill(cause, ...span.map((ms) => Math.max(0, Math.round(ms - origin - start))));
  const markPauses = (/** @type {string} */ wanted) => conductors.forEach((tasks) => tasks.forEach(([from, , cause], at) => {
    if (at > 0 && cause === wanted) mark(cause, [tasks[at - 1][1], from], performance.timeOrigin);
  }));
  markPauses('clock');
  compilations.forEach((span) => mark('compilation', span));
  const files = performance.getEntries().filter((entry) => entry instanceof PerformanceResourceTiming);
  files.forEach((file) => mark('download', [file.startTime, file.responseEnd]));
  markPauses('messages');
  markPauses('simulation');
  conductors.flat().forEach(([from, to]) => mark('simulation', [from, to], performance.timeOrigin));

  /** @type {Record<string, number>} */
  const totals = {};
  causes.forEach((cause) => (totals[cause] = (totals[cause] ?? 0) + 1));
  return totals;
}

/** @type {(wait: () => Promise<unknown>, start?: number) => Promise<Record<string, number>>} */
const time = (wait, start = performance.now()) => Promise.race([wait(), sleep(WAIT_MS_MAX)]).then(() => split(start, performance.now()));

/** @type {(selector: string) => Promise<void>} */
async function press(selector) {
  const shown = () => `${find('[data-drill]')?.dataset.drill} ${location.search}`;
  const before = shown();
  find(selector)?.click();
  await until(() => shown() !== before);
  await usable();
}

Reflect.set(window, 'waits', { time, usable, press, turnSlide, until });
