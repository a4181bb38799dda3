// @ts-check
// Gives a page's command blocks Run and Edit, on one cluster. See docs/embedding.md.
//
// The bundler joins this directory into `embed.js`, one classic script, which needs no CORS headers
// and downloads nothing before the first click. The lab runs only in its frame.

import { settings, labUrl, START_TIMEOUT_MS, OUTPUT_CHARS_MAX, OUTPUT_LINES_MAX, INPUT_DELAY_MS, DIAGRAM_WIDTH_PX, CLUSTER_SETTINGS, PATTERNS, language, say } from './settings.js';
import { openChannel } from './channel.js';
import { readText, readLanguage, findWrapper, isExcluded, isRunnable, readSetup, select, findSettingProblems } from './reading.js';
import { create, createButton, createWidget, isDark, hasTextIn } from './widgets.js';

/**
 * @typedef {{text: string, role: string, reason: string | null, warning: string | null}} Line
 * @typedef {{kind: string, block: number, step: number, text: string, code: number, lines: Line[], note: Record<string, string>}} Effect
 */

/** @type {Cluster | null} */
let cluster = null;
/** @type {Map<Element, Block>} */
const blocks = new Map();
// All blocks in a shell's language or in none.
let documentText = '';
// Numbers the runs of blocks. The set-up is run 0.
let lastRun = 0;

class Cluster {
  path = location.pathname;
  firstBlock = [...blocks.keys()].at(0);
  // Every run shows these, because they apply to all blocks.
  problems = findSettingProblems();
  listeners = new AbortController();
  // Keeps room for the diagram in the page's flow. Moving the frame itself would reload it.
  spacer = create('div', {});
  /** @type {Block | null} */
  latest = null;

  constructor() {
    const url = new URL(`?embed=blocks&language=${language}`, labUrl);
    for (const name of ['scene', ...CLUSTER_SETTINGS]) {
      if (settings[name]) url.searchParams.set(name, settings[name]);
    }
    const frame = create('iframe', { src: url.href, title: `etcd-lab: ${say('Diagram')}` });
    const open = createButton('open', `${say('Open')} ↗`, async () => window.open(await this.channel.call('link', { moment: true }), '_blank', 'noopener'));
    Object.assign(open, { title: say('Continue in the full lab'), disabled: true });
    const setExpanded = (/** @type {boolean} */ isExpanded) => {
      panel.classList.toggle('collapsed', !isExpanded);
      toggle.textContent = isExpanded ? '−' : '+';
      toggle.setAttribute('aria-expanded', String(isExpanded));
    };
    const toggle = createButton('toggle', '', () => setExpanded(panel.classList.contains('collapsed')));
    toggle.setAttribute('aria-label', say('Diagram'));
    const bar = create('div', { class: 'bar' }, create('b', {}, 'Cluster'), createButton('reset', say('Reset'), () => this.close()), open, toggle);
    const panel = (this.panel = create('aside', { id: 'diagram', 'aria-label': 'etcd-lab' }, bar, frame));
    // On a small screen, the diagram would push the next block out of sight.
    setExpanded(settings.diagram === 'open' || (settings.diagram !== 'collapsed' && innerWidth >= 900));
    this.observer = new ResizeObserver(() => requestAnimationFrame(() => this.coverSpacer()));
    for (const element of [panel, document.body, this.spacer]) this.observer.observe(element);
    addEventListener('scroll', () => this.coverSpacer(), { capture: true, passive: true, signal: this.listeners.signal });
    addEventListener('resize', () => this.place(), { signal: this.listeners.signal });
    this.widget = createWidget('cluster', panel);
    this.widget.host.style.display = 'contents';
    this.channel = openChannel(frame, ({ event, effect, error }) => {
      if (event === 'failed') this.close(error);
      else if (effect?.kind === 'notice') this.addProblem(effect.text);
      else if (effect?.block === 0) this.receiveSetup?.(effect);
      else if (effect) blocks.forEach((block) => block.run === effect.block && block.receive(effect));
    });
    document.body.append(this.widget.host);
    this.isReady = false;
    this.ready = this.setUp().then(
      () => {
        this.isReady = true;
        open.disabled = false;
      },
      (error) => this.close(error.message),
    );
  }

  /** @param {string} text */
  addProblem(text) {
    this.problems.push(text);
    this.latest?.addNote(text);
  }

  // Chooses the author's target, or else free space beside the text, or else a place below the block.
  place() {
    if (!this.latest) return;
    const { host, root } = this.latest.widget;
    const target = select(settings.diagramTarget)?.[0];
    const { clientWidth, clientHeight } = document.documentElement;
    const before = host.getBoundingClientRect();
    const edge = [...blocks.values()].reduce((most, it) => Math.max(most, it.widget.host.getBoundingClientRect().right), 0);
    const width = Math.min(DIAGRAM_WIDTH_PX.max, clientWidth - edge - 28);
    const fitsBeside = !target && width >= DIAGRAM_WIDTH_PX.min && !hasTextIn(new DOMRect(clientWidth - 12 - width, Math.min(innerHeight, clientHeight) - 392, width, 380));
    this.panel.classList.toggle('floating', fitsBeside);
    this.panel.style.cssText = fitsBeside ? `width: ${width}px` : '';
    this.spacer.style.marginTop = target ? '' : '12px';
    if (fitsBeside) this.spacer.remove();
    else (target ?? root).append(this.spacer);
    this.coverSpacer();
    // The block stays under the pointer, although the diagram may have left a place above it.
    scrollBy({ top: host.getBoundingClientRect().top - before.top, behavior: 'instant' });
  }

  coverSpacer() {
    const { panel, spacer } = this;
    if (panel.classList.contains('floating')) return;
    spacer.style.height = `${panel.offsetHeight}px`;
    const [wanted, actual] = [spacer, panel].map((it) => it.getBoundingClientRect());
    const move = (/** @type {'left' | 'top'} */ side) => `${(parseFloat(getComputedStyle(panel)[side]) || 0) + wanted[side] - actual[side]}px`;
    // A hidden slide or tab has no place for it.
    Object.assign(panel.style, wanted.width ? { left: move('left'), top: move('top'), width: `${wanted.width}px`, visibility: '' } : { visibility: 'hidden' });
  }

  /** @returns {Promise<void>} */
  setUp() {
    return new Promise((resolve, reject) => {
      let log = '';
      this.receiveSetup = (/** @type {Effect} */ { kind, text }) => {
        if (kind === 'started') log = `${text}\n`;
        if (kind === 'output') log = (log + text).slice(-OUTPUT_CHARS_MAX);
        if (kind === 'failed') reject(new Error(say('the set-up failed: {0}', log)));
        if (kind === 'settled') resolve();
      };
      setTimeout(reject, START_TIMEOUT_MS, new Error(say('no answer from {0}', labUrl.origin)));
      const servers = settings.machines?.match(/[^\s,]+/g) ?? [];
      this.send({ kind: 'setup', block: 0, has_scene: Boolean(settings.scene), servers, env: settings.env, setup: readSetup() });
    });
  }

  /** @param {object} input */
  send(input) {
    this.channel.call('blocks', input).catch((error) => this.close(error.message));
  }

  /**
   * Discards the cluster. The next click starts a new one.
   * @param {string} [error]
   */
  close(error) {
    if (cluster !== this) return;
    cluster = null;
    this.channel.close();
    this.listeners.abort();
    this.observer.disconnect();
    this.spacer.remove();
    this.widget.host.remove();
    for (const block of blocks.values()) {
      if (!error) block.clear();
      else if (block.isActive) block.showFailure(error);
    }
  }
}

// One block's controls and output

class Block {
  run = 0;
  isActive = false;
  isStopped = false;
  /** @type {number | null} */
  exitStatus = null;
  /** @type {Map<number, HTMLElement>} */
  steps = new Map();
  /** @type {boolean | undefined} */
  isPlain;
  /** @type {Animation | undefined} */
  restyling;

  /**
   * @param {Element} source
   * @param {string} text
   */
  constructor(source, text) {
    this.source = source;
    this.text = text;
    // One button is both Run and Stop, so that it keeps the keyboard's focus. A double click only runs.
    this.button = create('button', { id: 'run', type: 'button' });
    this.button.onclick = ({ detail }) => (this.isActive ? detail < 2 && this.stop() : this.start());
    this.edit = createButton('edit', say('Edit'), () => this.toggleEditor());
    const typing = { hidden: '', spellcheck: 'false', autocapitalize: 'off', autocomplete: 'off' };
    this.editor = create('textarea', { id: 'editor', 'aria-label': say('Commands'), ...typing });
    this.editor.onkeydown = ({ key, ctrlKey, metaKey }) => void (key === 'Enter' && (ctrlKey || metaKey) && this.start());
    this.status = create('span', { id: 'status', role: 'status' });
    this.output = create('pre', { id: 'output', role: 'log', tabindex: '0', 'aria-label': say('Output') });
    this.input = create('input', { id: 'input', 'aria-label': say('Input for the command'), placeholder: say('Input for the command'), ...typing });
    this.input.onkeydown = ({ key }) => void (key === 'Enter' && this.sendInput());
    this.notes = create('div', { id: 'notes' });
    this.lines = create('details', { id: 'lines' });
    const screen = create('div', { class: 'screen' }, this.output, this.input, this.status, this.notes, this.lines);
    this.card = create('div', { class: 'card' }, this.editor, create('div', { class: 'bar' }, this.edit, this.button), screen);
    this.widget = createWidget('block', this.card);
    this.clear();
  }

  // Puts the controls directly below the block.
  attach() {
    if (!this.widget.host.isConnected) findWrapper(this.source).after(this.widget.host);
  }

  detach() {
    this.stop();
    this.widget.host.remove();
    this.restyling?.cancel();
  }

  /**
   * Finds the block's size and look, for the card to continue. It only reads, so that many blocks
   * cause one reflow.
   * @returns {() => void} Applies the result.
   */
  measure() {
    const { source, widget: { host, root } } = this;
    const wrapper = findWrapper(source);
    const candidates = [wrapper, ...wrapper.querySelectorAll('div, pre, pre > code')];
    const painted = candidates.find((it) => !/, 0\)$/.test(getComputedStyle(it).backgroundColor) && it.clientWidth > wrapper.clientWidth / 2);
    const box = painted ?? source;
    const { backgroundColor, borderLeft, borderTopLeftRadius } = getComputedStyle(box);
    const { marginLeft, marginRight, marginBottom, width } = getComputedStyle(wrapper);
    const inner = getComputedStyle(source);
    const below = Math.max(parseFloat(marginBottom), wrapper === source || wrapper.clientHeight > source.clientHeight + 4 ? 0 : parseFloat(inner.marginBottom));
    const fontPx = parseFloat(inner.fontSize);
    const size = Math.max(13, fontPx * 0.8);
    const dark = isDark(host);
    // The buttons share the last line of the code if they cover none of it, nor the site's own button.
    const inset = wrapper.querySelector('button, .buttons') ? 2.5 * size : 0;
    const columns = Math.max(...this.text.split('\n').slice(-2).map((line) => line.replace(/[^ -~]/g, '    ').length));
    const isCompact = (columns + 8) * fontPx * 0.62 + 14 * size + inset < source.clientWidth;
    const code = source.querySelector('code') ?? source;
    const gap = [...new Set([code, source, box])].reduce((sum, it) => sum + parseFloat(getComputedStyle(it).paddingBottom), 0);
    // A block without a look of its own gets ours.
    this.isPlain ??= !painted;
    const look = this.isPlain ? { background: '#8080801a', border: '1px solid #80808040', radius: '8px' } : { background: backgroundColor, border: borderLeft, radius: borderTopLeftRadius };
    const plain = this.isPlain ? { background: look.background, border: look.border, borderRadius: look.radius, padding: '.9em 1em .3em', overflowX: 'auto' } : {};
    return () => {
      // An animation overrides the site's style without changing its elements.
      const frame = { ...plain, borderBottomWidth: '0', borderBottomLeftRadius: '0', borderBottomRightRadius: '0' };
      this.restyling ??= box.animate([frame, frame], { fill: 'both' });
      host.style.margin = `${-below}px ${marginRight} ${Math.max(below, 16)}px ${marginLeft}`;
      host.style.width = width.endsWith('%') ? width : '';
      const lift = this.isPlain ? 0 : Math.max(0, gap - 0.3 * size);
      root.style.cssText = `--size: ${size}px; --fill: ${look.background}; --edge: ${look.border}; --radius: ${look.radius}; --inset: ${inset}px; --lift: ${lift}px`;
      root.classList.toggle('dark', dark);
      root.classList.toggle('compact', isCompact);
    };
  }

  /**
   * @param {'idle' | 'waiting' | 'running' | 'done' | 'failed'} state
   * @param {string} status
   */
  setState(state, status) {
    this.isActive = state === 'waiting' || state === 'running';
    this.widget.host.dataset.state = state;
    this.status.textContent = status;
    this.button.textContent = say(this.isActive ? 'Stop' : 'Run');
    this.button.className = this.isActive ? 'stop' : 'run';
    this.input.hidden = true;
    this.card.classList.toggle('idle', state === 'idle');
  }

  clear() {
    Object.assign(this, { run: 0, isStopped: false, exitStatus: null });
    this.steps.clear();
    this.output.replaceChildren();
    this.notes.replaceChildren();
    this.lines.replaceChildren();
    this.lines.hidden = true;
    this.setState('idle', '');
  }

  toggleEditor() {
    const { editor } = this;
    Object.assign(editor, { hidden: !editor.hidden, value: this.text, rows: Math.min(20, this.text.split('\n').length + 1) });
    this.edit.textContent = say(editor.hidden ? 'Edit' : 'Revert');
    this.card.classList.toggle('editing', !editor.hidden);
    editor.focus({ preventScroll: true });
  }

  async start() {
    this.stop();
    this.clear();
    const run = (this.run = ++lastRun);
    const own = (cluster ??= new Cluster());
    own.widget.root.classList.toggle('dark', isDark(this.widget.host));
    this.setState('waiting', own.isReady ? '' : say('Starting the cluster…'));
    own.problems.forEach((text) => this.addNote(text));
    own.latest = this;
    own.place();
    await own.ready;
    if (this.run !== run || !this.isActive) return;
    own.send({ kind: 'document', text: documentText });
    own.send({ kind: 'run', block: run, text: this.editor.hidden ? this.text : this.editor.value });
    setTimeout(() => this.run === run && this.isActive && this.steps.size === 0 && this.setState('waiting', say('Waiting for another block…')), INPUT_DELAY_MS);
  }

  stop() {
    if (!this.isActive) return;
    this.isStopped = true;
    if (cluster?.isReady) cluster.send({ kind: 'stop', block: this.run });
    else this.clear();
  }

  sendInput() {
    cluster?.send({ kind: 'type', block: this.run, line: this.input.value });
    this.print(this.output.lastElementChild, `${this.input.value}\n`);
    this.input.value = '';
  }

  /** @param {string} error */
  showFailure(error) {
    this.output.append(create('span', { class: 'error' }, say('etcd-lab could not be loaded: {0}', error)));
    this.setState('failed', '');
  }

  /**
   * @param {Element | null | undefined} part
   * @param {string} text
   */
  print(part, text) {
    const node = part?.firstChild;
    if (!(node instanceof Text)) return;
    const { output } = this;
    // Measuring the layout for every line would make a fast loop freeze the page.
    if (!this.isScrollDue) {
      const isAtEnd = output.scrollTop + output.clientHeight > output.scrollHeight - 8;
      this.isScrollDue = true;
      requestAnimationFrame(() => {
        this.isScrollDue = false;
        if (isAtEnd) output.scrollTop = output.scrollHeight;
      });
    }
    const all = node.data + text;
    const kept = all.slice(1 - OUTPUT_CHARS_MAX).split('\n').slice(-OUTPUT_LINES_MAX).join('\n');
    if (kept === all) node.appendData(text);
    else node.data = `…\n${kept}`;
  }

  /** @param {Effect} effect */
  receive({ kind, step, text, code, note, lines }) {
    if (kind === 'lines') {
      this.showLines(lines);
    } else if (kind === 'started') {
      const part = this.output.appendChild(create('span', { 'data-command': text }, new Text()));
      this.steps.set(step, part);
      this.setState('running', say('Running…'));
      if (/\s(-i|--interactive|txn)\b|(^|; *)read\b|\bput \S+$/.test(text)) {
        setTimeout(() => this.isActive && part === this.output.lastChild && (this.input.hidden = false), INPUT_DELAY_MS);
      }
    } else if (kind === 'output') {
      this.print(this.steps.get(step) ?? this.output.lastElementChild, text);
    } else if (kind === 'note') {
      this.showNote(note);
    } else if (kind === 'failed') {
      this.exitStatus = code;
    } else if (kind === 'ended' && this.exitStatus !== null) {
      this.setState('failed', this.exitStatus ? say('Exit status {0}', this.exitStatus) : '');
    } else if (kind === 'ended') {
      this.setState('done', this.isStopped ? say('Stopped') : this.output.textContent ? '' : say('Done, with no output'));
    }
  }

  /** @param {Line[]} lines */
  showLines(lines) {
    const rows = lines.slice(0, OUTPUT_LINES_MAX).map(({ text, role, reason }, at) => {
      const cells = [`${at + 1}`, say(role), create('code', {}, text), say(reason ?? '')];
      return create('tr', { class: role }, ...cells.map((cell) => create('td', {}, cell)));
    });
    this.lines.replaceChildren(create('summary', {}, say('How the lines were read')), create('table', {}, ...rows));
    // A single command needs no account.
    this.lines.hidden = lines.length < 2;
    lines.forEach(({ warning }, at) => warning && this.addNote(say('Line {0}: {1}', at + 1, say(warning))));
  }

  /** @param {Effect['note']} note */
  showNote({ kind, sample, actual, password, line, text, program, code }) {
    const atLine = (/** @type {string} */ message) => say('Line {0}: {1}', Number(line) + 1, message);
    if (kind === 'replaced') this.output.lastElementChild?.classList.add('changed');
    this.addNote({
      replaced: say('Used {0} in place of {1}.', actual, sample),
      password: say('Typed the password “{0}”.', password),
      evicted: say('Stopped, because a later block needed its terminal.'),
      tip: say('Tip: {0}', text),
      hidden: atLine(say('{0} failed with status {1}, although the command as a whole succeeded.', program, code)),
      unknownsubcommand: atLine(say('This release has no such subcommand, and only printed its usage.')),
      exited: atLine(say('The shell exited here, so the later commands did not run.')),
    }[kind]);
  }

  /** @param {string} [text] */
  addNote(text) {
    if (text && !this.notes.textContent?.includes(text)) this.notes.append(create('p', {}, text));
  }
}

// Following the host's changes

function scan() {
  // A page that replaces another without a reload gets its own cluster, as it would with one.
  const isReplaced = cluster?.path !== location.pathname && !cluster?.firstBlock?.isConnected;
  if (isReplaced || !cluster?.widget.host.isConnected) cluster?.close();
  /** @type {Map<Element, string>} */
  const found = new Map();
  const { shellLanguage, plainLanguage, definition } = PATTERNS;
  /** @type {{source: Element, text: string, isShell: boolean}[]} */
  const candidates = [];
  for (const match of select(settings.selector) ?? document.querySelectorAll('pre')) {
    const inner = match.querySelectorAll('pre');
    for (const source of inner.length > 0 ? inner : [match.closest('pre') ?? match]) {
      const fence = readLanguage(source);
      const isShell = shellLanguage.test(fence);
      if ((isShell || plainLanguage.test(fence)) && `#${source.id}` !== settings.setup && !isExcluded(source)) candidates.push({ source, text: readText(source), isShell });
    }
  }
  documentText = candidates.map(({ text }) => text).join('\n');
  const definitions = `${documentText}\n${readSetup()}\n${settings.env}`.matchAll(RegExp(definition, 'g'));
  const defined = new Set([...definitions].flatMap((groups) => groups.slice(1)));
  for (const { source, text, isShell } of candidates) {
    if (isRunnable(isShell, text, defined)) found.set(source, text);
  }
  for (const [source, block] of blocks) {
    if (found.get(source) === block.text) continue;
    block.detach();
    blocks.delete(source);
  }
  for (const [source, text] of found) {
    if (!blocks.has(source)) blocks.set(source, new Block(source, text));
  }
  blocks.forEach((block) => block.attach());
  [...blocks.values()].map((block) => block.measure()).forEach((apply) => apply());
  const [first] = blocks.values();
  if (first) cluster?.widget.root.classList.toggle('dark', isDark(first.widget.host));
  cluster?.coverSpacer();
}

function observe() {
  let timer = 0;
  const schedule = () => {
    timer ||= window.setTimeout(() => {
      timer = 0;
      scan();
    }, 100);
  };
  new MutationObserver(schedule).observe(document, { childList: true, characterData: true, subtree: true });
  // Themes are switched with an attribute of one of these two.
  for (const element of [document.documentElement, document.body]) new MutationObserver(schedule).observe(element, { attributes: true });
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', schedule);
  addEventListener('transitionend', ({ target }) => target === document.body && schedule());
  addEventListener('resize', schedule);
  for (const text of findSettingProblems()) console.warn(`etcd-lab: ${text}`);
  scan();
}

if (document.readyState === 'loading') addEventListener('DOMContentLoaded', observe);
else observe();
