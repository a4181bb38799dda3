// @ts-check
// Connects runbook.wasm to the page API, in the frame that `embed.js` creates.
// The inputs and effects are those of crate `runbook`.
/// <reference path="embed.d.ts" />
import { loadScript } from './downloads.js';

/**
 * @typedef {Omit<EtcdLab.Client, 'state'> & {state(): EtcdLab.State, onremark?(remark: {host: string}): void}} Lab
 * @typedef {{kind: string, [field: string]: unknown}} Input
 */

// A loop can print faster than the parent can lay out text. Beyond this much in one interval, output
// is passed on once per interval, and only its end.
const BURST_CHARS = 8000;
const INTERVAL_MS = 250;
const KEPT_CHARS = 100000;

const terminalOf = (/** @type {string} */ host) => Number(host.split(':')[1] ?? 0);

/**
 * Passes on the banner's notices, such as an invalid parameter, because this view has no room for them.
 * @param {(effect: object) => void} report
 */
function forwardNotices(report) {
  const seen = new Set();
  const forward = () => {
    for (const { textContent: text } of document.querySelectorAll('.banner .notice:not(.update) span')) {
      if (!seen.has(text) && seen.add(text)) report({ kind: 'notice', text });
    }
  };
  for (const banner of document.querySelectorAll('.banner')) new MutationObserver(forward).observe(banner, { childList: true });
  forward();
}

async function loadRunnerClass() {
  const { loadModule } = Reflect.get(window, 'etcdlabBoot');
  const [glue, { module }] = await Promise.all([loadScript('./runbook.js'), loadModule('runbook')]);
  const bindings = glue.create();
  await bindings({ module_or_path: module });
  return bindings.Runner;
}

/**
 * An empty session with these machines, as docs/session-format.md describes it.
 * @param {{name: string, address: string}[]} machines
 * @param {EtcdLab.State} state
 */
function sessionFile(machines, { seed, profile }) {
  const rows = [
    ['place', ''],
    ...machines.map(({ name, address }) => ['machine', name, address, 1]),
    ['options', seed, 3, profile, 0, 0, 0],
    ['end', 1000],
  ];
  const body = rows.map((row) => `${row.join('\t')}\n`).join('');
  const sum = [...body].reduce((hash, char) => Math.imul(hash ^ char.charCodeAt(0), 0x01000193), 0x811c9dc5);
  return `etcd-lab session 1\n${body}checksum\t${(sum >>> 0).toString(16).padStart(8, '0')}\n`;
}

/**
 * Returns the function that takes the parent's inputs. The first must be `setup`, with the options.
 * @param {Lab} lab
 * @param {(effect: object) => void} report
 */
export function createBlockRunner(lab, report) {
  const loading = loadRunnerClass();
  /** @type {{step(input: string): string, machines(): string}} */
  let runner;
  /** @type {Map<number, string>} */
  const unsent = new Map();
  let recentChars = 0;

  function flushOutput() {
    for (const [terminal, text] of unsent) step({ kind: 'output', terminal, text });
    unsent.clear();
  }

  /** @param {EtcdLab.Output} output */
  function receiveOutput({ host, text }) {
    const terminal = terminalOf(host);
    // The cut must not leave half of a surrogate pair, which JSON cannot carry.
    unsent.set(terminal, ((unsent.get(terminal) ?? '') + text).slice(-KEPT_CHARS).replace(/^[\udc00-\udfff]/, ''));
    if (recentChars === 0) {
      setTimeout(() => {
        recentChars = 0;
        flushOutput();
      }, INTERVAL_MS);
    }
    recentChars += text.length;
    // The page has yet to add this output to its terminal, and an answer must come after it.
    if (recentChars < BURST_CHARS) queueMicrotask(flushOutput);
  }

  /** @param {Input} input */
  function step(input) {
    for (const effect of JSON.parse(runner.step(JSON.stringify(input)))) {
      const { kind, call, terminal, host, line } = effect;
      if (kind === 'exec') {
        const refused = (/** @type {Error} */ error) => {
          step({ kind: 'output', terminal, text: `${error.message}\n` });
          return { code: 1 };
        };
        lab.exec(line, { host }).catch(refused).then(({ code }) => {
          flushOutput();
          step({ kind: 'done', call, code });
        });
      } else if (kind === 'interrupt') {
        lab.interrupt(host);
      } else {
        report(effect);
      }
    }
  }

  /** @param {Input} options */
  async function start(options) {
    forwardNotices(report);
    // An action's result comes with a fresh state, even if the browser does not draw this frame.
    await lab.act({ kind: 'play' });
    // This waits for the terminal's module.
    await lab.exec('true');
    const endpoints = lab.state().members.map((member) => member.endpoint);
    runner = (await loading).create(JSON.stringify({ ...options, endpoints }));
    const machines = JSON.parse(runner.machines());
    if (machines.length > 0) await lab.act({ kind: 'load', text: sessionFile(machines, lab.state()) }).then(() => lab.act({ kind: 'play' }));
    lab.onoutput = receiveOutput;
    lab.onremark = (remark) => step({ kind: 'remark', terminal: terminalOf(remark.host), ...remark });
  }

  return async (/** @type {Input} */ input) => {
    if (input.kind === 'setup') await start(input);
    // An earlier block may have paused time, and this view has no Play button.
    if (lab.state().held) lab.act({ kind: 'play' });
    step(input);
  };
}
