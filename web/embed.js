// @ts-check
// Gives a page's command blocks Run and Edit, and defines `etcdlabEmbed`. See docs/embedding.md.
//
// This is one classic script without imports, so that it needs no CORS headers and downloads nothing
// before the first click. The lab runs only in its frame. All elements are in shadow roots with
// constructed style sheets, which neither touch the host's styles nor count as inline styles.
/// <reference path="embed.d.ts" />
(() => {
  'use strict';

  const script = document.currentScript;
  // Sites that replace their pages without a reload may run the script again.
  if (!(script instanceof HTMLScriptElement) || globalThis.etcdlabEmbed) return;
  const settings = script.dataset;
  const labUrl = new URL('index.html', script.src);

  const VERSION = 1;
  // The lab announces itself before its frame's load event, so a silent frame shows something else.
  const SILENT_FRAME_MS = 4000;
  const START_TIMEOUT_MS = 180000;
  const OUTPUT_CHARS_MAX = 100000;
  const OUTPUT_LINES_MAX = 2000;
  // A command that takes longer gets an input line.
  const INPUT_DELAY_MS = 700;

  // The bundler fills in the rules of crate `runbook`.
  /** @type {Record<string, RegExp>} */
  const PATTERNS = {/* patterns.txt */};

  /** @type {Record<string, string>} */
  const GERMAN = {
    Run: 'Ausführen',
    Stop: 'Stoppen',
    Edit: 'Bearbeiten',
    Revert: 'Verwerfen',
    Reset: 'Zurücksetzen',
    Open: 'Öffnen',
    Commands: 'Befehle',
    Output: 'Ausgabe',
    Diagram: 'Diagramm',
    'Input for the command': 'Eingabe für den Befehl',
    'Continue in the full lab': 'Im vollständigen Labor fortsetzen',
    'Starting the cluster…': 'Der Cluster startet…',
    'Waiting for another block…': 'Wartet auf einen anderen Block…',
    'Running…': 'Läuft…',
    Stopped: 'Gestoppt',
    'Done, with no output': 'Fertig, ohne Ausgabe',
    'Exit status {0}': 'Exit-Status {0}',
    'Used {0} in place of {1}.': '{0} wurde statt {1} verwendet.',
    'Typed the password “{0}”.': 'Das Passwort „{0}“ wurde eingegeben.',
    'Stopped, because a later block needed its terminal.': 'Gestoppt, weil ein späterer Block das Terminal brauchte.',
    'etcd-lab could not be loaded: {0}': 'etcd-lab konnte nicht geladen werden: {0}',
    'no answer from {0}': 'keine Antwort von {0}',
    'the set-up failed: {0}': 'die Vorbereitung ist fehlgeschlagen: {0}',
    'the session has ended': 'die Sitzung ist beendet',
  };
  const language = /^de\b/i.test(settings.language ?? document.documentElement.lang) ? 'de' : 'en';

  /** @type {(text: string, ...values: unknown[]) => string} */
  const say = (text, ...values) => ((language === 'de' && GERMAN[text]) || text).replace(/\{(\d)\}/g, (_, at) => String(values[at]));

  // The postMessage client

  /**
   * @param {HTMLIFrameElement} frame
   * @param {(message: any) => void} onEvent
   */
  function openChannel(frame, onEvent) {
    // reveal.js keeps the address in `data-src` until the slide is shown.
    const origin = () => new URL(frame.src || frame.dataset.src || '', location.href).origin;
    /** @type {Map<string, {request: object, resolve(result: unknown): void, reject(error: Error): void}>} */
    const pending = new Map();
    const listeners = new AbortController();
    // Several clients may share a frame.
    const prefix = `${Math.random()}:`;
    let count = 0;
    let state = 'unknown';
    let failure = '';
    const post = (/** @type {object} */ request) => frame.contentWindow?.postMessage({ etcdlab: VERSION, ...request }, origin());
    const greet = () => post({ id: prefix, method: 'hello' });

    /** @param {string} error */
    function fail(error) {
      failure = error;
      for (const call of pending.values()) call.reject(new Error(error));
      pending.clear();
      if (!listeners.signal.aborted) onEvent({ event: 'failed', error });
    }

    /** @param {MessageEvent} event */
    function receive({ source, origin: sender, data }) {
      if (source !== frame.contentWindow || sender !== origin() || data?.etcdlab !== VERSION) return;
      if (data.event === 'loading') {
        if (state === 'listening') fail(say('the session has ended'));
        state = 'loading';
        failure = '';
      } else if (data.event === 'listening') {
        greet();
      } else if (data.event === 'failed') {
        fail(String(data.error));
      } else if (data.event) {
        onEvent(data);
      } else if (data.id === prefix && state !== 'listening') {
        state = 'listening';
        failure = '';
        for (const { request } of pending.values()) post(request);
      } else {
        if ('error' in data) pending.get(data.id)?.reject(new Error(data.error));
        else pending.get(data.id)?.resolve(data.result);
        pending.delete(data.id);
      }
    }

    const giveUp = () => frame.src && fail(say('no answer from {0}', origin()));
    addEventListener('message', receive, { signal: listeners.signal });
    if (!frame.isConnected) frame.addEventListener('load', () => setTimeout(() => state === 'unknown' && giveUp(), SILENT_FRAME_MS));
    setTimeout(() => state !== 'listening' && giveUp(), START_TIMEOUT_MS);
    // A frame that has yet to load is blank, and posting to it would log an error.
    if (frame.contentDocument?.URL !== 'about:blank') greet();
    return {
      /** @type {(method: string, ...args: unknown[]) => Promise<any>} */
      call: (method, ...args) =>
        new Promise((resolve, reject) => {
          if (failure) throw new Error(failure);
          const request = structuredClone({ id: prefix + ++count, method, args });
          pending.set(request.id, { request, resolve, reject });
          if (state === 'listening') post(request);
        }),
      close() {
        listeners.abort();
        fail(say('the session has ended'));
      },
    };
  }

  globalThis.etcdlabEmbed = {
    connect(frame) {
      if (!/[?&]embed\b/.test(frame.src || frame.dataset.src || '')) throw new Error("the frame's URL needs the parameter embed, such as ?embed=full");
      const { call, close } = openChannel(frame, ({ event, host, text }) => event === 'output' && client.onoutput?.({ host, text }));
      /** @type {EtcdLab.Client} */
      const client = {
        get ready() {
          return call('ready');
        },
        exec: (line, options) => call('exec', line, options),
        interrupt: (host) => call('interrupt', host),
        state: () => call('state'),
        act: (action) => call('act', action),
        link: (options) => call('link', options),
        traceHash: () => call('traceHash'),
        onoutput: null,
        close,
      };
      return client;
    },
  };

  // Reading the host's blocks

  const NOT_CODE = 'button, nav, svg, style, script, .buttons, .ln, .lnt, .lineno, .linenos, .line-number, .linenumber, .hljs-ln-numbers, code.fragment, .md-annotation, [style*="user-select"]:not(pre, code)';
  const LINE = 'div, p, li, tr, .line, .code-line, .token-line, [data-line]';
  const WRAPPER = '.highlight, .highlighter-rouge, .codehilite, .theme-code-block, .code-toolbar, .expressive-code, div.sourceCode, div[class*="language-"]';

  /**
   * A block's text. `innerText` would not do: it depends on the layout, which a hidden slide lacks.
   * @param {Element} block
   */
  function readText(block) {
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
    const lines = text.replace(/\r/g, '').replace(/\u00a0/g, ' ').replace(/^\s*\n/, '').trimEnd().split('\n');
    const indent = lines.reduce((least, line) => (line.trim() ? Math.min(least, line.search(/\S/)) : least), Infinity);
    return lines.map((line) => line.slice(indent)).join('\n');
  }

  /** @param {Element} block */
  function readLanguage(block) {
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
  function findWrapper(block) {
    const wrapper = block.parentElement?.closest(WRAPPER);
    // A table of line numbers has a second `pre`.
    const isOwn = wrapper && wrapper.querySelectorAll('pre').length <= (block.closest('td') ? 2 : 1);
    return isOwn ? wrapper : block;
  }

  /** @param {Element} block */
  function isExcluded(block) {
    let before = findWrapper(block).previousSibling;
    while (before instanceof Text && !before.data.trim()) before = before.previousSibling;
    return block.closest('[data-etcd-lab="skip"]') || (before instanceof Comment && before.data.trim() === 'etcd-lab: skip');
  }

  /**
   * Follows `classify` in crate `runbook`.
   * @param {string} fenceLanguage
   * @param {string} text
   */
  function isRunnable(fenceLanguage, text) {
    const { shellLanguage, plainLanguage, prompt, weakPrompt, prefix, etcdCommand, command, weakCommand, output, summary, literal } = PATTERNS;
    const isShell = shellLanguage.test(fenceLanguage);
    if (!isShell && !plainLanguage.test(fenceLanguage)) return false;
    const isEtcdCommand = (/** @type {string} */ line) => etcdCommand.test(line.replace(prefix, '')) && !output.test(line);
    const isCommand = (line = '') => isEtcdCommand(line) || command.test(line) || command.test(line.replace(prefix, ''));
    const lines = text.replace(/\\[ \t]*\n/g, ' ').split('\n');
    const after = (/** @type {RegExp} */ start) => lines.filter((line) => start.test(line)).map((line) => line.replace(start, ''));
    const strong = after(prompt);
    const weak = after(weakPrompt).filter(isCommand);
    const plain = lines.map((line) => line.trim()).filter((line) => line && !line.startsWith('#'));
    const candidates = strong.some(Boolean) ? strong : !isCommand(plain[0]) && weak.length > 0 ? weak : plain;
    const [first = ''] = candidates;
    const isMarked = (isShell || candidates !== plain) && !output.test(first);
    const hasCommand = isCommand(first) || (isMarked && (weakCommand.test(first.replace(prefix, '')) || candidates.some(isEtcdCommand)));
    return hasCommand && !candidates.some((line) => isCommand(line) && summary.test(line.replace(RegExp(literal, 'g'), '_')));
  }

  // Elements

  const sheet = new CSSStyleSheet();
  sheet.replaceSync(`
    :host { display: block; }
    * { box-sizing: border-box; }
    [hidden] { display: none !important; }
    .root { all: initial; visibility: inherit; display: block; direction: ltr; font: var(--size, 13px)/1.5 system-ui, sans-serif; color: var(--text); color-scheme: light;
      --text: #16191f; --muted: #566070; --panel: #fff; --line: #c3c9d3; --accent: #1d5fc2; --bad: #bb241c; }
    .dark { color-scheme: dark; --text: #e8eaed; --muted: #b4bcc8; --panel: #1a1e25; --line: #48515e; --accent: #82b4ff; --bad: #ff8a80; }
    .bar { display: flex; align-items: center; gap: .45em; }
    button { flex: none; font: inherit; font-weight: 600; padding: .3em .9em; border: 1px solid var(--line); border-radius: .5em; background: var(--panel); color: inherit; cursor: pointer; }
    button:hover { border-color: var(--accent); }
    button:disabled { opacity: .5; cursor: default; }
    :focus-visible { outline: 2px solid var(--accent); outline-offset: 1px; }
    .run { min-width: 4.4em; background: var(--accent); border-color: var(--accent); color: var(--panel); }
    .stop { min-width: 4.4em; color: var(--bad); border-color: var(--bad); }
    [role=status], p { color: var(--muted); margin: 0 .3em; overflow-wrap: anywhere; }
    :host([data-state=failed]) [role=status] { color: var(--bad); }
    .screen, textarea { font: 1em/1.5 ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace; border: 1px solid var(--line); border-radius: .6em; }
    .screen { margin: .45em 0 .2em; background: #10141a; color: #e8eaed; color-scheme: dark; overflow: hidden; contain: inline-size; }
    pre, input, textarea { display: block; width: 100%; margin: 0; padding: .7em 1em; }
    pre { font: inherit; max-height: 24em; overflow: auto; }
    pre:empty { padding: 0; }
    .screen :focus-visible { outline-offset: -2px; }
    pre span { display: block; }
    pre .error { white-space: pre-wrap; }
    pre [data-command]:is(:not(:only-child), .changed)::before { content: "$ " attr(data-command); display: block; color: #9ea8b6; }
    input { font: inherit; color: inherit; background: none; border: 0; padding-top: 0; }
    ::placeholder { color: #9ea8b6; opacity: 1; }
    textarea { margin-bottom: .45em; background: var(--panel); color: inherit; white-space: pre; resize: vertical; }
    aside { position: fixed; z-index: 1000; right: 12px; bottom: 12px; overflow: hidden; background: var(--panel); border: 1px solid var(--line); border-radius: 12px; box-shadow: 0 6px 24px #0003; }
    aside .bar { padding: 3px 4px 3px 12px; gap: 0; }
    aside b { flex: 1; }
    aside button { border-color: transparent; padding-inline: .6em; font-weight: 400; }
    iframe { display: block; width: min(360px, 100vw - 26px); height: min(330px, 100vh - 70px); border: 0; border-top: 1px solid var(--line); }
    .collapsed iframe { position: absolute; visibility: hidden; }
    @media print { .bar, aside, input { display: none; } }
  `);

  /**
   * @template {keyof HTMLElementTagNameMap} Tag
   * @param {Tag} tag
   * @param {Record<string, string>} attributes
   * @param {...(Node | string)} children
   */
  function create(tag, attributes, ...children) {
    const element = document.createElement(tag);
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name === 'id' ? 'data-etcd-lab' : name, value);
    element.append(...children);
    return element;
  }

  /** @type {(id: string, label: string, onclick: () => void) => HTMLButtonElement} */
  const createButton = (id, label, onclick) => Object.assign(create('button', { id, type: 'button' }, label), { onclick });

  /**
   * @param {string} id
   * @param {...Node} children
   */
  function createWidget(id, ...children) {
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
  function isDark(element) {
    const { color } = getComputedStyle(element);
    const [first, second] = (color.match(/(?<!\w)[\d.]+/g) ?? []).map(Number);
    return color.startsWith('rgb') ? second > 140 : first > (color.startsWith('l') ? 60 : 0.6);
  }

  // The page's cluster

  /**
   * @typedef {{kind: string, block: number, step: number, text: string, code: number, note: Record<string, string>}} Effect
   */

  /** @type {Cluster | null} */
  let cluster = null;
  /** @type {Map<Element, Block>} */
  const blocks = new Map();
  // Numbers the runs of blocks. The set-up is run 0.
  let lastRun = 0;

  class Cluster {
    path = location.pathname;
    firstBlock = [...blocks.keys()].at(0);

    constructor() {
      const url = new URL(`?embed=blocks&language=${language}`, labUrl);
      for (const name of ['profile', 'scene', 'members', 'seed', 'v2', 'quota']) {
        if (settings[name]) url.searchParams.set(name, settings[name]);
      }
      const frame = create('iframe', { src: url.href, title: `etcd-lab: ${say('Diagram')}` });
      const open = createButton('open', `${say('Open')} ↗`, async () => window.open(await this.channel.call('link', { moment: true }), '_blank', 'noopener'));
      Object.assign(open, { title: say('Continue in the full lab'), disabled: true });
      const setExpanded = (/** @type {boolean} */ isExpanded) => {
        panel.className = isExpanded ? '' : 'collapsed';
        toggle.textContent = isExpanded ? '−' : '+';
        toggle.setAttribute('aria-expanded', String(isExpanded));
      };
      const toggle = createButton('toggle', '', () => setExpanded(panel.className !== ''));
      toggle.setAttribute('aria-label', say('Diagram'));
      const bar = create('div', { class: 'bar' }, create('b', {}, 'Cluster'), createButton('reset', say('Reset'), () => this.close()), open, toggle);
      const panel = create('aside', { id: 'diagram', 'aria-label': 'etcd-lab' }, bar, frame);
      // On a small screen, the diagram would cover the output.
      setExpanded(settings.diagram ? settings.diagram !== 'collapsed' : innerWidth >= 900);
      this.widget = createWidget('cluster', panel);
      this.widget.host.style.display = 'contents';
      this.channel = openChannel(frame, ({ event, effect, error }) => {
        if (event === 'failed') this.close(error);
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

    /** @returns {Promise<void>} */
    setUp() {
      return new Promise((resolve, reject) => {
        let setup = settings.setup ?? '';
        if (/^#[\w-]+$/.test(setup)) {
          // One script tag serves a whole site, and not every page has a set-up.
          const element = document.getElementById(setup.slice(1));
          setup = element ? readText(element) : '';
        }
        let log = '';
        this.receiveSetup = (/** @type {Effect} */ { kind, text }) => {
          if (kind === 'started') log = `${text}\n`;
          if (kind === 'output') log = (log + text).slice(-OUTPUT_CHARS_MAX);
          if (kind === 'failed') reject(new Error(say('the set-up failed: {0}', log)));
          if (kind === 'settled') resolve();
        };
        setTimeout(reject, START_TIMEOUT_MS, new Error(say('no answer from {0}', labUrl.origin)));
        const servers = settings.machines?.match(/[^\s,]+/g) ?? [];
        this.send({ kind: 'setup', block: 0, has_scene: Boolean(settings.scene), servers, env: settings.env, setup });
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
    exitStatus = 0;
    /** @type {Map<number, HTMLElement>} */
    steps = new Map();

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
      this.screen = create('div', { class: 'screen' }, this.output, this.input);
      this.notes = create('div', { id: 'notes' });
      this.widget = createWidget('block', this.editor, create('div', { class: 'bar' }, this.button, this.edit, this.status), this.screen, this.notes);
      this.clear();
    }

    // Puts the controls directly below the block.
    attach() {
      if (!this.widget.host.isConnected) findWrapper(this.source).after(this.widget.host);
    }

    /**
     * Finds the block's width and text size. It only reads, so that many blocks cause one reflow.
     * @returns {() => void} Applies the result.
     */
    measure() {
      const { host, root } = this.widget;
      const wrapper = findWrapper(this.source);
      const { marginLeft, marginRight, marginBottom, width } = getComputedStyle(wrapper);
      const inner = getComputedStyle(this.source);
      const below = Math.max(parseFloat(marginBottom), wrapper === this.source || wrapper.clientHeight > this.source.clientHeight + 4 ? 0 : parseFloat(inner.marginBottom));
      const size = Math.max(13, parseFloat(inner.fontSize) * 0.8);
      const dark = isDark(host);
      return () => {
        host.style.margin = `${6 - below}px ${marginRight} ${Math.max(below, 16)}px ${marginLeft}`;
        host.style.width = width.endsWith('%') ? width : '';
        root.style.setProperty('--size', `${size}px`);
        root.classList.toggle('dark', dark);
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
      this.screen.hidden = !this.output.textContent;
    }

    clear() {
      Object.assign(this, { run: 0, isStopped: false, exitStatus: 0 });
      this.steps.clear();
      this.output.replaceChildren();
      this.notes.replaceChildren();
      this.setState('idle', '');
    }

    toggleEditor() {
      const { editor } = this;
      Object.assign(editor, { hidden: !editor.hidden, value: this.text, rows: Math.min(20, this.text.split('\n').length + 1) });
      this.edit.textContent = say(editor.hidden ? 'Edit' : 'Revert');
      editor.focus({ preventScroll: true });
    }

    async start() {
      this.stop();
      this.clear();
      const run = (this.run = ++lastRun);
      const own = (cluster ??= new Cluster());
      own.widget.root.classList.toggle('dark', isDark(this.widget.host));
      this.setState('waiting', own.isReady ? '' : say('Starting the cluster…'));
      await own.ready;
      if (this.run !== run || !this.isActive) return;
      own.send({ kind: 'document', text: [...blocks.values()].map((block) => block.text).join('\n') });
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
      this.screen.hidden = false;
    }

    /** @param {Effect} effect */
    receive({ kind, step, text, code, note }) {
      if (kind === 'started') {
        const part = this.output.appendChild(create('span', { 'data-command': text }, new Text()));
        this.steps.set(step, part);
        this.setState('running', say('Running…'));
        if (/\s(-i|--interactive|txn)\b|(^|; *)read\b|\bput \S+$/.test(text)) {
          setTimeout(() => this.isActive && part === this.output.lastChild && (this.screen.hidden = this.input.hidden = false), INPUT_DELAY_MS);
        }
      } else if (kind === 'output') {
        this.print(this.steps.get(step) ?? this.output.lastElementChild, text);
      } else if (kind === 'note') {
        this.showNote(note);
      } else if (kind === 'failed') {
        this.exitStatus = code;
      } else if (kind === 'ended' && this.exitStatus) {
        this.setState('failed', say('Exit status {0}', this.exitStatus));
      } else if (kind === 'ended') {
        this.setState('done', this.isStopped ? say('Stopped') : this.output.textContent ? '' : say('Done, with no output'));
      }
    }

    /** @param {Effect['note']} note */
    showNote({ kind, sample, actual, password }) {
      const text = {
        replaced: say('Used {0} in place of {1}.', actual, sample),
        password: say('Typed the password “{0}”.', password),
        evicted: say('Stopped, because a later block needed its terminal.'),
      }[kind];
      if (kind === 'replaced') this.output.lastElementChild?.classList.add('changed');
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
    for (const match of document.querySelectorAll(settings.selector || 'pre')) {
      const inner = match.querySelectorAll('pre');
      for (const source of inner.length > 0 ? inner : [match.closest('pre') ?? match]) {
        const text = readText(source);
        if (`#${source.id}` !== settings.setup && !isExcluded(source) && isRunnable(readLanguage(source), text)) found.set(source, text);
      }
    }
    for (const [source, block] of blocks) {
      if (found.get(source) === block.text) continue;
      block.stop();
      block.widget.host.remove();
      blocks.delete(source);
    }
    for (const [source, text] of found) {
      if (!blocks.has(source)) blocks.set(source, new Block(source, text));
    }
    blocks.forEach((block) => block.attach());
    [...blocks.values()].map((block) => block.measure()).forEach((apply) => apply());
    const [first] = blocks.values();
    if (first) cluster?.widget.root.classList.toggle('dark', isDark(first.widget.host));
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
    scan();
  }

  if (document.readyState === 'loading') addEventListener('DOMContentLoaded', observe);
  else observe();
})();
