// @ts-check
// A link with `course=link` adds lessons to the built-in ones. The work on its own lessons stays in the
// link's storage. Built-in activities, playgrounds and drafts use the lab's, as they do without a link.

/**
 * Whether a lesson, drill or other item is the link's own. Only a lesson's name has no prefix: the
 * others are written like `puzzle.ID` and `drill.ID`.
 * @typedef {(name: string) => boolean} IsLinked
 */
/** @typedef {import('./store.js').Store} Store */

const PROGRESS = 'etcd-lab.lessons';
const DRILLS = 'etcd-lab.drills';
// Each of these keys holds one piece of work.
const WORK = /^etcd-lab\.(demonstration|draft|session|exam|name)\./;
// In a link's storage: the built-in work that older versions have left there was added to the lab's.
const ADOPTED = 'etcd-lab.adopted';
const LINK_PREFIX = /^etcd-lab\.course link:\S* /;
const ITEM_KINDS = ['lesson', 'incident', 'exam', 'puzzle', 'drill', 'scene'];

/** @type {(kind: string, id: string) => string} */
export const itemName = (kind, id) => (kind === 'lesson' ? id : `${kind}.${id}`);

/** @type {(query: string, isLinked: IsLinked) => boolean} */
function opensLinked(query, isLinked) {
  return [...new URLSearchParams(query)].some(([kind, id]) => ITEM_KINDS.includes(kind) && isLinked(itemName(kind, id)));
}

/**
 * Whether a piece of work is about one of the link's items.
 * @type {(key: string, value: string, isLinked: IsLinked) => boolean}
 */
function isLinkedWork(key, value, isLinked) {
  const [, kind, id] = key.split('.');
  if (kind === 'exam') return isLinked(`exam.${id}`);
  return kind === 'session' && opensLinked(value.split('\t', 3)[2] ?? '', isLinked);
}

/**
 * The lines of the progress or of the drills' results: those of the lab, and those of the link.
 * @type {(key: string, text: string | null, isLinked: IsLinked) => [string[], string[]]}
 */
function splitLines(key, text, isLinked) {
  const lines = (text ?? '').split('\n').filter((line) => line && !line.startsWith('etcd-lab progress '));
  const isAboutLink = (/** @type {string} */ line) => {
    const [kind, name, drill] = line.split(' ');
    if (key === DRILLS) return isLinked(`drill.${drill}`);
    return kind !== 'path' && !!name && isLinked(name.split('@')[0].split('.', 2).join('.'));
  };
  return [lines.filter((line) => !isAboutLink(line)), lines.filter(isAboutLink)];
}

/**
 * Of two lines about the same thing, the progress keeps the better result, and otherwise the later line.
 * @type {(key: string, lines: string[]) => string}
 */
function joinLines(key, lines) {
  const all = key === DRILLS ? lines.toSorted((a, b) => parseInt(a) - parseInt(b)) : ['etcd-lab progress 1', ...lines];
  return all.map((line) => `${line}\n`).join('');
}

/**
 * Adds the built-in work that older versions have put into a link's storage to the lab's, once.
 * @type {(link: Pick<Store, 'getItem' | 'setItem' | 'removeItem'>, keys: string[], lab: Store, isLinked: IsLinked) => void}
 */
function adopt(link, keys, lab, isLinked) {
  if (link.getItem(ADOPTED)) return;
  for (const key of keys) {
    const value = link.getItem(key) ?? '';
    if (key === PROGRESS || key === DRILLS) {
      const [builtIn] = splitLines(key, value, isLinked);
      const [present] = splitLines(key, lab.getItem(key), () => false);
      if (builtIn.length) lab.setItem(key, joinLines(key, [...builtIn, ...present]));
    } else if (WORK.test(key) && !isLinkedWork(key, value, isLinked)) {
      // An exam's further attempts have their seed in the key.
      const seed = value.match(/^attempt \S+ (\d+) /m)?.[1];
      const free = [key, ...(seed ? [`${key}.${seed}`] : [])].find((it) => lab.getItem(it) === null);
      if (free) lab.setItem(free, value);
      if (free) link.removeItem(key);
    }
  }
  link.setItem(ADOPTED, '1');
}

/**
 * Adopts from all links, for a page that has none and so does not know their items.
 * @param {Store} lab
 * @param {Record<string, unknown>} builtIn Has a key such as `lesson=v1` for each built-in lesson and puzzle.
 */
export function adoptFromLinks(lab, builtIn) {
  /** @type {IsLinked} */
  const isLinked = (name) => (name.includes('.') ? name.startsWith('puzzle.') && !(name.replace('.', '=') in builtIn) : !(`lesson=${name}` in builtIn));
  const keys = lab.keys();
  for (const prefix of new Set(keys.flatMap((key) => key.match(LINK_PREFIX) ?? []))) {
    const link = {
      getItem: (/** @type {string} */ key) => lab.getItem(prefix + key),
      setItem: (/** @type {string} */ key, /** @type {string} */ value) => lab.setItem(prefix + key, value),
      removeItem: (/** @type {string} */ key) => lab.removeItem(prefix + key),
    };
    const own = keys.filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));
    adopt(link, own, lab, isLinked);
  }
}

/**
 * The store of a page with a link.
 * @type {(link: Store, lab: Store, isLinked: IsLinked) => Store}
 */
export function shareBuiltIn(link, lab, isLinked) {
  adopt(link, link.keys(), lab, isLinked);
  const isList = (/** @type {string} */ key) => key === PROGRESS || key === DRILLS;
  const labWork = (/** @type {string} */ key) => {
    const value = WORK.test(key) ? lab.getItem(key) : null;
    return value === null || isLinkedWork(key, value, isLinked) ? null : value;
  };
  const keys = () => [...new Set([...link.keys(), ...lab.keys().filter((key) => isList(key) || labWork(key) !== null)])];

  /** @type {(key: string, text: string) => void} */
  const writeList = (key, text) => {
    const [builtIn, linked] = splitLines(key, text, isLinked);
    const [before, namesakes] = splitLines(key, lab.getItem(key), isLinked);
    // A place in one of the link's lessons does not replace the lab's.
    const isKept = (/** @type {string} */ line) => ['place ', 'latest '].some((kind) => line.startsWith(kind) && linked.some((it) => it.startsWith(kind)));
    const lines = [...namesakes, ...before.filter(isKept), ...builtIn];
    link.setItem(key, joinLines(key, linked));
    if (lines.length || before.length) lab.setItem(key, joinLines(key, lines));
  };
  return {
    keys,
    savedAt: (key) => link.savedAt(key) ?? lab.savedAt(key),
    getItem(key) {
      if (!isList(key)) return labWork(key) ?? link.getItem(key);
      const lines = [...splitLines(key, lab.getItem(key), isLinked)[0], ...splitLines(key, link.getItem(key), isLinked)[1]];
      return lines.length ? joinLines(key, lines) : null;
    },
    setItem(key, value) {
      if (isList(key)) writeList(key, value);
      else (WORK.test(key) && !isLinkedWork(key, value, isLinked) ? lab : link).setItem(key, value);
    },
    removeItem(key) {
      link.removeItem(key);
      if (labWork(key) !== null) lab.removeItem(key);
    },
  };
}
