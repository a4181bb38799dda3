// @ts-check
// Gives a page's command blocks Run and Edit, and defines `etcdlabEmbed`. See docs/embedding.md.
//
// This is one classic script without imports, so that it needs no CORS headers and downloads nothing
// before the first click. The lab runs only in its frame. All elements are in shadow roots with
// constructed style sheets, which neither touch the host's styles nor count as inline styles. Only the
// lower edge of a block is restyled, so that it forms one card with its buttons and output.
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
  const DIAGRAM_WIDTH_PX = { min: 280, max: 380 };
  const CLUSTER_SETTINGS = ['profile', 'members', 'seed', 'v2', 'quota'];
  const SETTINGS = [...CLUSTER_SETTINGS, 'scene', 'machines', 'env', 'setup', 'selector', 'diagram', 'diagramTarget', 'language'];
  // Site generators and proxies add their own attributes to script tags.
  const FOREIGN_SETTING = /^(astro|cf|cookie|hid|n[A-Z]|nscript|react|rh|rocket|turbo)/;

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
    'Tip: {0}': 'Tipp: {0}',
    'Line {0}: {1}': 'Zeile {0}: {1}',
    'How the lines were read': 'So wurden die Zeilen gelesen',
    '{0} failed with status {1}, although the command as a whole succeeded.': '{0} ist mit Status {1} fehlgeschlagen, obwohl der Befehl insgesamt gelang.',
    'The shell exited here, so the later commands did not run.': 'Die Shell hat sich hier beendet, daher liefen die späteren Befehle nicht.',
    'The script tag’s {0} is not valid and was ignored.': '{0} im Script-Tag ist ungültig und wurde ignoriert.',
    'The script tag’s {0} has no effect together with {1}.': '{0} im Script-Tag ist zusammen mit {1} wirkungslos.',
    'This release has no such subcommand, and only printed its usage.': 'Diese Version kennt den Unterbefehl nicht und hat nur ihre Hilfe ausgegeben.',
    'command': 'Befehl',
    'input': 'Eingabe',
    'output': 'Ausgabe',
    'skipped': 'übersprungen',
    'it has no prompt': 'sie hat keinen Prompt',
    'it is not a shell command': 'sie ist kein Shell-Befehl',
    'the command above prints such lines': 'der Befehl darüber gibt solche Zeilen aus',
    'there is no such program': 'dieses Programm gibt es nicht',
    'it is empty': 'sie ist leer',
    'it is a comment': 'sie ist ein Kommentar',
    'the block has a syntax error': 'der Block hat einen Syntaxfehler',
    'Taken as sample output and not run. If it is a command, give it a prompt.': 'Als Beispielausgabe gelesen und nicht ausgeführt. Ein Befehl braucht hier einen Prompt.',
    'Taken as a comment and not run.': 'Als Kommentar gelesen und nicht ausgeführt.',
    'Skipped, because it is not a shell command.': 'Übersprungen, weil sie kein Shell-Befehl ist.',
    'An invisible or full-width character was repaired. A reader who copies it may get an error.': 'Ein unsichtbares oder vollbreites Zeichen wurde korrigiert. Kopiert kann es zu einem Fehler führen.',
    'A space after the backslash was removed. A reader who copies it will get an error.': 'Ein Leerzeichen nach dem Backslash wurde entfernt. Kopiert führt es zu einem Fehler.',
    'The shell reads typographic and full-width characters as ordinary text.': 'Die Shell liest typografische und vollbreite Zeichen als gewöhnlichen Text.',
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
    const lines = text.replace(/\r/g, '').replace(/^\s*\n/, '').trimEnd().split('\n');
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
  function isRunnable(isShell, text, defined) {
    const { prompt, weakPrompt, directory, prefix, name, program, etcdCommand, command, output, prose, word, unitFile, placeholder, optional } = PATTERNS;
    /** @typedef {(line: string) => boolean} Test */
    /** @type {Test} */
    const isProse = (line) => prose.test(line) && !line.startsWith('echo ') && !line.includes('bin/');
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

  function readSetup() {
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
  function select(selector) {
    try {
      return selector ? [...document.querySelectorAll(selector)] : null;
    } catch {
      return null;
    }
  }

  // The frame checks the values of the cluster's settings.
  function findSettingProblems() {
    const attribute = (/** @type {string} */ name) => `data-${name.replace(/[A-Z]/g, '-$&').toLowerCase()}="${settings[name]}"`;
    /** @type {Record<string, unknown>} */
    const validity = {
      diagram: /^(open|collapsed)$/.test(settings.diagram ?? ''),
      language: /^(en|de)\b/i.test(settings.language ?? ''),
      selector: select(settings.selector),
      diagramTarget: select(settings.diagramTarget),
    };
    return Object.keys(settings).filter((name) => settings[name] && !FOREIGN_SETTING.test(name)).flatMap((name) => {
      if (!SETTINGS.includes(name) || (name in validity && !validity[name])) return [say('The script tag’s {0} is not valid and was ignored.', attribute(name))];
      const winner = settings.scene ? 'scene' : settings.machines && !['profile', 'seed'].includes(name) ? 'machines' : '';
      return winner && CLUSTER_SETTINGS.includes(name) ? [say('The script tag’s {0} has no effect together with {1}.', attribute(name), `data-${winner}`)] : [];
    });
  }

  // Elements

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

  /**
   * Whether any of the page's text is visible in that part of the window.
   * @param {DOMRect} area
   */
  function hasTextIn(area) {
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

  // The page's cluster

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
})();
