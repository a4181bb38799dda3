// @ts-check
// The walk's eyes. It runs before the page's own scripts, and answers the browser's dialogs with yes.
//
// A control is named by its test id, or else by its text, and by its position among those of that name.
(() => {
  Object.assign(window, { alert: () => {}, confirm: () => true, print: () => {}, open: () => null });

  /** @type {(css: string) => HTMLElement[]} */
  const all = (css) => [.../** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(css))];
  /** @type {(id: string) => HTMLElement | undefined} */
  const byId = (id) => all(`[data-testid=${id}]`)[0];

  /**
   * The point at which a pointer reaches an element.
   * @type {(element: Element | undefined) => { x: number, y: number } | null}
   */
  function pointOf(element) {
    const box = element?.getClientRects()[0];
    if (!box?.width || !box.height) return null;
    const point = { x: box.left + box.width / 2, y: box.top + Math.min(box.height / 2, 12) };
    const top = document.elementFromPoint(point.x, point.y);
    return element?.contains(top) ? point : null;
  }

  /** @type {(css: string) => [string, HTMLElement][]} */
  function named(css) {
    /** @type {Record<string, number>} */
    const counts = {};
    return all(css).filter(pointOf).map((element) => {
      const name = element.dataset.testid ?? (element.ariaLabel ?? element.textContent ?? '').trim().slice(0, 30).replaceAll('#', '');
      counts[name] = (counts[name] ?? -1) + 1;
      return [`${name}#${counts[name]}`, element];
    });
  }

  // The walk stays in the lab, and chooses no files.
  const CONTROLS = 'button:enabled, summary, a[href^="?"], input[type=checkbox]:enabled, input[type=radio], [data-testid=member]';
  const FIELDS = ':is(textarea, input[type=text], input:not([type])):not([readonly], :disabled, .console *)';
  const LISTS = 'select:enabled';

  /** The terminal's input, if a user can get at it, perhaps by scrolling. */
  function findPrompt() {
    const screen = byId('terminal-screen');
    const box = screen?.getBoundingClientRect();
    const top = box && box.height > 20 && document.elementFromPoint(box.left + box.width / 2, box.bottom - 12);
    return top && screen?.contains(top) && byId('console-input')?.checkVisibility() ? byId('console-input') : undefined;
  }

  // A control can move away between the look and the click. A click on nothing takes the focus away.
  let hasMissed = false;
  addEventListener('mousedown', ({ target }) => {
    hasMissed = !(target instanceof Element && target.closest(CONTROLS));
  }, true);
  addEventListener('focusin', () => { hasMissed = false; }, true);

  /** The tabs of a visible tab bar that are neither in sight nor in a menu that is. */
  function lostViews() {
    const isThere = (/** @type {Element | null | undefined} */ it) => it?.checkVisibility() && it.getBoundingClientRect().right <= innerWidth;
    const tabs = all('.tab-list').some((it) => it.offsetWidth > 1) ? all('.tab-list button') : [];
    return tabs.filter((it) => !isThere(it.closest('details')?.querySelector('summary') ?? it)).map((it) => it.dataset.testid);
  }

  function primaryButtons() {
    const probe = document.body.appendChild(document.createElement('i'));
    probe.style.color = 'var(--accent)';
    const accent = getComputedStyle(probe).color;
    probe.remove();
    const isPrimary = (/** @type {HTMLElement} */ it) => {
      const { left, top, width, height } = it.getBoundingClientRect();
      const isOnTop = it.contains(document.elementFromPoint(left + width / 2, top + height / 2));
      return isOnTop && it.checkVisibility({ opacityProperty: true }) && getComputedStyle(it).backgroundColor === accent;
    };
    return all('button').filter(isPrimary).map((it) => it.dataset.testid ?? it.textContent);
  }

  // The fallback lets the walk run on a page from before the store, where it must fail.
  const store = () => Reflect.get(window, 'etcdlabBoot').stores?.shared ?? { keys: () => Object.keys(localStorage), getItem: (/** @type {string} */ key) => localStorage.getItem(key) };

  const isSettled = () => !['setup', 'seek-progress'].some((id) => byId(id)?.checkVisibility()) && !!Reflect.get(window, 'etcdlab')?.state().events;

  /** Whether commands now go into a session that the page promises to keep, and nothing else is going on. */
  function isInOwnSession() {
    const isBusy = all('li.block:not(.echo)').some((it) => !it.dataset.code);
    const others = 'dialog[open], [data-presenting=true], [data-testid=demonstration], [data-testid=exam]:not([data-phase=running]), [data-drill][data-passed=true], [data-on-copy=true], [data-testid=lesson-return], [data-testid=slides-status]';
    const { held, time_ms: now, end_ms: end } = Reflect.get(window, 'etcdlab').state();
    return !!findPrompt() && isSettled() && !isBusy && !held && now >= end && !all(others).length && !/story=|logs=|puzzle=|course=/.test(location.search);
  }

  function session() {
    const state = Reflect.get(window, 'etcdlab')?.state();
    return state && `${location.search.replace(/&(step|view|language)=[^&]*/g, '')} ${state.branch} ${state.branches.length}`;
  }

  /** Returns nothing if the session has just changed, because `state()` is a frame ahead of the DOM. */
  async function lookAfterFrame() {
    const earlier = session();
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve, 60)));
    return earlier && earlier === session() && document.querySelector('main') && look();
  }

  function look() {
    const prompt = findPrompt();
    const [line, screen] = [prompt, byId('terminal-screen')].map((it) => it?.getBoundingClientRect());
    const state = Reflect.get(window, 'etcdlab').state();
    const controls = named(CONTROLS);
    const text = (/** @type {Element} */ block, /** @type {string} */ css) => [...block.querySelectorAll(css)].map((it) => it.textContent).join('\n');
    return {
      controls: controls.map(([name]) => name).sort(),
      primary: controls.filter(([, element]) => element.matches('.primary')).map(([name]) => name),
      fields: named(FIELDS).map(([name]) => name),
      lists: named(LISTS).map(([name]) => name),
      machines: all('[data-testid=console-host]').map((it) => it.dataset.host).filter((it) => !it?.includes(':')),
      lostViews: lostViews(),
      primaryButtons: primaryButtons(),
      hasPrompt: !!prompt,
      isPromptInSight: !!line && !!screen && line.bottom > screen.top && line.top + 8 < screen.bottom,
      isSettingUp: !!byId('setup')?.checkVisibility(),
      hasFocus: hasMissed || document.activeElement !== document.body,
      loadedAt: String(performance.timeOrigin),
      isPrinting: !!byId('slides-status'),
      console: all('.terminal-pane[data-active=true]')[0]?.dataset.host ?? '',
      session: session(),
      timeMs: state.time_ms,
      isPaused: state.held,
      blocks: all('[data-testid=console-log] li.block:not(.echo)').map((it) => [text(it, '.command > .prompt').split('\n')[0], text(it, '.typed'), text(it, 'pre'), it.dataset.code]),
      failure: text(document.body, '#failure:not([hidden]), [data-testid=fatal]:not([hidden])') + state.violations.join('\n'),
      isStorageFull: !!localStorage.full,
      stored: Object.fromEntries(store().keys().map((/** @type {string} */ key) => [key, store().getItem(key)])),
    };
  }

  /** @type {(css: string, name: string) => HTMLElement | undefined} */
  const find = (css, name) => named(css).find(([it]) => it === name)?.[1];

  Object.assign(window, {
    walk: {
      lookAfterFrame,
      isSettled,
      isInOwnSession,
      addressOfActivity: () => (/^\?(lesson|incident|exam|drill)=/.test(location.search) ? location.search.replace(/&step=[^&]*/, '') : null),
      exec: (/** @type {string} */ line) => Promise.race([
        Reflect.get(window, 'etcdlab').exec(line).then((/** @type {{ output: string }} */ it) => it.output),
        new Promise((resolve) => setTimeout(resolve, 30000, null)),
      ]),
      async makeRoom() {
        delete localStorage.full;
        // A tab tries its failed writes again after one that succeeds.
        store().setItem?.('etcd-lab.room', String(Math.random()));
        do await new Promise((resolve) => setTimeout(resolve, 50));
        while (sessionStorage['etcd-lab.unsaved']);
        return true;
      },
      pointOfControl: (/** @type {string} */ name) => pointOf(find(CONTROLS, name)),
      pointOfTerminal: () => findPrompt() && pointOf(byId('terminal-screen')),
      focusPrompt() {
        const prompt = findPrompt();
        if (prompt instanceof HTMLTextAreaElement) (prompt.focus(), prompt.select());
        return !!prompt;
      },
      focusField(/** @type {string} */ name) {
        const field = /** @type {HTMLInputElement | undefined} */ (find(FIELDS, name));
        field?.focus();
        field?.setSelectionRange(field.value.length, field.value.length);
        return !!field;
      },
      choose(/** @type {string} */ name, /** @type {number} */ index) {
        const list = /** @type {HTMLSelectElement | undefined} */ (find(LISTS, name));
        const options = [...(list?.options ?? [])].filter((it) => !it.disabled);
        if (!list || !options.length) return;
        list.value = options[index % options.length].value;
        list.dispatchEvent(new Event('change', { bubbles: true }));
      },
    },
  });
})();
