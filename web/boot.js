// Starts the conductor's worker and the UI, and downloads the modules that the URL's activity needs.
import { loadModule, loadModuleAhead, loadScript, loadStyle, offerCancellation, prefetch, reporter, whenLoaded } from './downloads.js';
import { fetchFile, importFile, reportLoads, reportMissing } from './files.js';
import { open as openStores } from './store.js';

// The bundler fills it in; see its module `boot`.
const BUILD = {};
// The longest wait for a running cluster before offline support is loaded anyway.
const READY_TIMEOUT_MS = 30 * 1000;
// With `?embed=VIEW`, `embedded.js` shows one view and serves the parent's calls.
const isEmbedded = new URLSearchParams(location.search).has('embed');
// The previews and each language's indexes do not describe a teacher's own lessons.
const isBuiltIn = './lessons/index.bin'.includes(BUILD.indexHash) && !/course=(?!link(&|$))/.test(location.search);
const tellParent = (event, error) => isEmbedded && parent.postMessage({ etcdlab: 1, event, error }, '*');

const boot = (globalThis.etcdlabBoot = {
  // The cluster's options as a query string, if `etcd-lab up` serves the page.
  attached: document.documentElement.dataset.attached,
  conductor: null,
  spawnConductor,
  spawnInspector,
  fetchAnswers,
  fetchDrills: () => fetchBytes('./lessons/drills.bin'),
  fetchFaults: () => fetchBytes('./lessons/faults.bin'),
  fetchLessons,
  fetchLibrary: () => fetchBytes('./lessons/library.bin'),
  fetchPresentations,
  fetchPractice: () => fetchIndex('catalogue', './lessons/practice.bin'),
  fetchWords,
  loadModule: (name) => loadModule(...BUILD.modules[name]),
  mayFetchAhead: () => whenLoaded().then(() => isBuiltIn && !isEmbedded && !navigator.connection?.saveData),
  fetchAhead,
  previewLessons,
  savePicture: (format) => loadScript('./picture.js').then((picture) => picture.save(format)),
  capturePicture: () => loadScript('./picture.js').then((picture) => picture.capture()),
  usePaperColours: (isOn) => loadScript('./picture.js').then((picture) => picture.usePaperColours(isOn)),
  readImage: (file) => loadScript('./picture.js').then((picture) => picture.readImage(file)),
  setPresenting: (isOn) => loadScript('./screen.js').then((screen) => screen.setPresenting(isOn)),
  explainFlags: () => importFile('./flag-help.js').then((help) => help.askAboutScreen()),
  review: ([text, profile]) => loadScript('./reviewer.js').then((it) => it.review(boot, text, profile)),
  // The text of `?look-up`, or the one that the manual's search field has left.
  lookUp: readLookUp(),
  say,
  explain,
  refreshOffline: async () => (await loadOffline()).refreshStatus(),
  downloadEverything: async () => (await loadOffline()).downloadEverything(),
  // Resolves when a reload would start a newer version.
  whenUpdated: () => updated,
  storeUpload: ([key, content]) => loadScript('./uploads.js').then((uploads) => uploads.store(key, content).then(() => uploads.prune(''))),
  pruneUploads: (deleted) => loadScript('./uploads.js').then((uploads) => uploads.prune(deleted)),
  loadUploads: (text) => loadScript('./uploads.js').then((uploads) => uploads.load(text)),
  // The page's view of `store.js`. A course or an embedded page sees only a part.
  stores: null,
  // Set by `course.js`: the fragment of a link that carries the page's course, if it fits into one.
  courseFragment: undefined,
  draftLink: undefined,
  // The result of fetchWords, set before the first render.
  words: '',
  // The first failure, kept until the page can show it.
  failure: null,
  // Set by the page once it can show failures itself.
  onfailure: null,
});

// Each line is an English text, a tab and its translation. Empty for English, which is built in.
async function fetchWords(language) {
  const file = BUILD.languages.find(({ code }) => code === language)?.file;
  let words = '';
  if (file) words = await (await fetchTranslated(file)).text();
  document.documentElement.lang = file ? language : 'en';
  boot.words = words;
  // The static texts of index.html.
  for (const element of document.querySelectorAll('[data-say]')) {
    element.textContent = say((element.dataset.say ||= element.textContent.trim()));
  }
  return words;
}

// The first of the browser's languages that the page has.
function browserLanguage() {
  const matches = (wanted) => (tag) => (tag.endsWith('*') ? wanted.startsWith(tag.slice(0, -1)) : wanted === tag);
  const find = (wanted) => BUILD.languages.filter(({ tags }) => tags.some(matches(wanted.toLowerCase())));
  return navigator.languages.flatMap(find)[0]?.code;
}

// The language from the URL, the saved choice, or else the browser's.
function chosenLanguage() {
  // Parameters may also follow the fragment of a link to a moment.
  const asked = new URLSearchParams(`${location.search}&${location.hash}`).get('language');
  try {
    return asked ?? localStorage.getItem('etcd-lab.language') ?? browserLanguage();
  } catch {
    // Storage is blocked.
    return browserLanguage();
  }
}

async function speakFirst() {
  try {
    await fetchWords(chosenLanguage());
  } catch (error) {
    console.warn('The page stays English:', error);
  }
}

// Translates a text and fills in its placeholder.
function say(text, value) {
  const line = boot.words.split('\n').find((line) => line.startsWith(`${text}\t`));
  return (line ? line.slice(text.length + 1) : text).replace('{0}', () => value);
}

function fail(text) {
  // index.html defines it.
  if (!offline) globalThis.etcdlabReloadIfStale?.();
  boot.failure ??= text;
  document.getElementById('preview')?.remove();
  tellParent('failed', text);
  if (boot.onfailure) boot.onfailure(text);
  else showPlainly(text);
}

// Shows a failure in index.html while ui.wasm is not running.
function showPlainly(text) {
  const place = document.getElementById('failure');
  if (!place) return;
  place.hidden = false;
  const reason = document.getElementById('failure-reason');
  if (reason) reason.textContent = text;
}

// The modules without which the URL's activity cannot run a command, in the order in which it needs them,
// and those that follow. A module that is not foreseen here is downloaded when it is asked for.
function foreseeModules() {
  const query = new URLSearchParams(location.search);
  const has = (...names) => names.some((name) => query.has(name));
  const hasKubernetes = query.get('story')?.startsWith('registry') || [...query].some((pair) => BUILD.kubernetes.includes(pair.join('=')));
  const [machines, tools] = hasKubernetes ? ['kube', []] : ['console', ['tools']];
  const activity = ['ui', 'shared', 'later', 'lab'];
  if (boot.attached) return [['ui'], []];
  if (has('look-up')) return [['ui', 'shared', 'later', 'inside'], ['lab', machines]];
  if (has('troubleshoot')) return [[...activity, 'inside'], []];
  if (has('course', 'exam', 'assignment') || (location.hash.startsWith('#s=') && !hasKubernetes)) return [activity, []];
  if (has('story', 'class', 'lesson', 'puzzle', 'logs', 'practice', 'drill', 'incident') || location.hash) return [[...activity, machines], tools];
  return [['ui', 'lab', machines], [...tools, 'shared', 'later']];
}

// On a first visit each module gets the whole connection in turn. From the cache, the needed ones are read
// and compiled side by side, and the others would only delay them.
function loadForeseenModules() {
  const isCached = performance.getEntriesByName(import.meta.url)[0]?.transferSize === 0;
  const [needed, following] = foreseeModules();
  for (const name of [...needed, ...(isCached ? [] : following)].filter((name) => name in BUILD.modules)) {
    // Kubernetes takes longest, so it never waits for its turn.
    loadModule(...BUILD.modules[name], isCached || name === 'kube' ? 'early' : 'queued');
    if (isCached && (name === 'kube' || name === 'console')) fetchGlue(name);
  }
}

const glues = {};
const fetchGlue = (name) => (glues[name] ??= prefetch(name === 'kube' ? './kube.js' : './console.js'));

// Downloads and compiles the modules of an activity that is likely to follow, such as `lesson=k1`.
/** @type {(link: string) => Promise<void>} */
async function fetchAhead(link) {
  const names = BUILD.kubernetes.includes(link) ? ['kube'] : ['console', 'tools'];
  names.filter((name) => name in BUILD.modules).forEach((name) => loadModuleAhead(...BUILD.modules[name]));
}

// Answers a conductor's request for the machines' module. Only a new cluster without machines of its own
// is likely to get far without the tools.
/** @type {(worker: Worker, name: string, count: number) => Promise<void>} */
async function sendMachines(worker, name, count) {
  const loading = Promise.all([boot.loadModule(name), fetchGlue(name)]);
  const tools = name === 'console' && BUILD.modules.tools && sendModule(worker, 'tools');
  if (count > 1 || !foreseeModules().flat().includes('tools') || /\b(drill|incident)=/.test(location.search)) {
    awaitedModules.add('tools');
    await tools;
  }
  const [{ module, version }, glue] = await loading;
  worker.postMessage({ kind: 'machines', module, glue, version: `${version} ${BUILD.modules.tools?.[0]}` });
}

/** @type {(worker: Worker, name: string) => Promise<void>} */
async function sendModule(worker, name) {
  worker.postMessage({ kind: 'download', name, module: (await boot.loadModule(name)).module });
}

// The modules without which no command can run.
const awaitedModules = new Set(['ui', 'lab', 'console', 'kube', 'runbook']);

// Handles a conductor's messages about files.
function serveConductor({ target: worker, data }) {
  if (data.fileReport) receiveFileReport(data.fileReport);
  if (data.wantsMachines) sendMachines(worker, data.wantsMachines, data.count);
  if (data.canCancel) offerCancellation(BUILD.modules[data.canCancel][0], () => worker.postMessage({ kind: 'cancel' }));
  if (data.wantsModule) {
    awaitedModules.add(data.wantsModule);
    sendModule(worker, data.wantsModule);
  }
}

// Handles the failed downloads for which the offer to try again is not enough.
/** @type {(address: string, error: Error) => void} */
function onDownloadError(address, error) {
  const name = Object.keys(BUILD.modules).find((name) => BUILD.modules[name][0] === address);
  const isForStart = name === 'ui' || name === 'lab';
  if (isForStart && error instanceof WebAssembly.CompileError) fail(say("The page's code could not be loaded: {0}", error.message));
  if (isForStart && error.cause === 'updated') globalThis.etcdlabReloadIfStale?.();
  // The reader of a page with `embed.js` may not see this frame. The block shows the error instead.
  const isForBlock = new URLSearchParams(location.search).get('embed') === 'blocks' && awaitedModules.has(name);
  if (error.cause && (isForStart || isForBlock)) tellParent('failed', explain(error));
}

// Starts the snapshot explorer's worker. The caller sends it the file before its module follows.
function spawnInspector() {
  const worker = new Worker('./inspect-worker.js', { name: 'inspect', type: 'module' });
  sendModule(worker, 'inspect');
  return worker;
}

// Shows the title and the first sentences of a linked activity until the code that draws it has arrived.
async function showPreview() {
  const link = location.search.match(/\b(story|lesson|puzzle)=[\w-]+/)?.[0];
  if (!link || !isBuiltIn || isEmbedded || !BUILD.modules.later || navigator.serviceWorker?.controller) return;
  const language = BUILD.languages.find(({ code }) => code === chosenLanguage()) ?? BUILD.languages[0];
  const preview = document.getElementById('preview');
  boot.loadModule('later').then(() => preview.remove());
  const all = await (await fetch(language.previews)).json();
  const texts = all[link] ?? all[`${link}-1`] ?? [];
  texts.forEach((text, at) => (preview.querySelector(at ? 'p' : 'h2').textContent = text));
  preview.hidden = !texts.length;
}

// Starts a conductor worker and sends it lab.wasm once that is compiled.
function spawnConductor(name) {
  let asModule = false;
  const options = {
    name,
    get type() {
      asModule = true;
      return 'module';
    },
  };
  const worker = new Worker('./worker.js', options);
  if (!asModule) {
    worker.terminate();
    throw new Error('this browser has no module workers');
  }
  worker.addEventListener('message', serveConductor);
  worker.addEventListener('error', (event) => event.message || reportMissing());
  boot.loadModule('lab').then(({ module }) => worker.postMessage({ kind: 'module', module, address: './lab.wasm' }));
  return worker;
}

// Starts the worker that stands in for the conductor when the cluster runs in `etcd-lab up`.
function attach() {
  const worker = new Worker('./attached.js');
  worker.postMessage(location.hash.slice('#token='.length));
  worker.addEventListener('message', ({ data }) => {
    if (!data.detached) return;
    boot.failure = data.detached;
    boot.onfailure?.(data.detached);
  });
  // The address of a restarted lab differs only in its fragment, which alone loads nothing.
  addEventListener('hashchange', () => location.reload());
  return worker;
}

/** @type {() => string | null} */
function readLookUp() {
  const text = new URLSearchParams(location.search).get('look-up');
  try {
    return text === '' ? (sessionStorage.getItem('etcd-lab.look-up') ?? '') : text;
  } catch {
    // Storage is blocked.
    return text;
  }
}

/** @type {(language: string) => Promise<[Uint8Array, string]>} The search's data and its translations. */
function fetchAnswers(language) {
  const file = BUILD.languages.find(({ code }) => code === language)?.answers;
  return Promise.all([fetchBytes('./answers.bin'), file ? fetchTranslated(file).then((it) => it.text()) : '']);
}

// Fetches the lesson index, or a file listed in it, as bytes.
function fetchLessons(file) {
  return file ? fetchBytes(`./${file}`) : fetchIndex('index', './lessons/index.bin');
}

// Fetches the index or the catalogue in the page's language. Offline, only `fallback` may be stored.
async function fetchIndex(kind, fallback) {
  const { lang } = document.documentElement;
  const translated = isBuiltIn && BUILD.languages.find(({ code }) => code === lang)?.[kind];
  const bytes = await (translated ? fetchBytes(translated).catch(() => fetchBytes(fallback)) : fetchBytes(fallback));
  return lang === document.documentElement.lang ? bytes : fetchIndex(kind, fallback);
}

// Fetches the classes, stories and classic scenes in the page's language. Offline, only the English may be stored.
async function fetchPresentations() {
  const { lang } = document.documentElement;
  const [english] = BUILD.languages;
  const own = BUILD.languages.find(({ code }) => code === lang) ?? english;
  const bytes = await fetchBytes(own.presentations).catch(() => fetchBytes(english.presentations));
  return lang === document.documentElement.lang ? bytes : fetchPresentations();
}

async function fetchBytes(url) {
  return new Uint8Array(await (await fetchTranslated(url)).arrayBuffer());
}

// The message of an error from `files.js`, in the page's language.
function explain({ message, cause }) {
  if (cause === 'updated') return say('the site was updated; reload the page');
  if (cause === 'unreachable') return say('the site cannot be reached, and this part is not stored for offline use');
  return message;
}

function fetchTranslated(url) {
  return fetchFile(url).catch((error) => {
    throw new Error(explain(error));
  });
}

// The reports of `files.js`, collected until `offline.js` sets the two callbacks.
const loadedFiles = { urls: new Set(), isAnyMissing: false, onloaded: null, onmissing: null };

function receiveFileReport({ loaded, isMissing }) {
  if (isMissing) {
    loadedFiles.isAnyMissing = true;
    loadedFiles.onmissing?.();
  } else if (!loadedFiles.urls.has(loaded)) {
    loadedFiles.urls.add(loaded);
    loadedFiles.onloaded?.(loaded);
  }
}

let announceUpdate = null;
const updated = new Promise((resolve) => (announceUpdate = resolve));
let offline = null;

function loadOffline() {
  return (offline ??= importFile('./offline.js').then(
    (module) => {
      module.start(loadedFiles, announceUpdate);
      return module;
    },
    (error) => {
      offline = null;
      if (error.cause === 'updated') announceUpdate();
      throw error;
    },
  ));
}

// Opens the dialog that checks a teacher's own lessons.
function previewLessons(entries) {
  return loadScript('./course-preview.js').then((preview) => preview.open(entries));
}

const LOADING_VIEW = '.inside-download';

// Repeats a drop once the view that may want its files has loaded.
/** @type {(event: DragEvent) => Promise<void>} */
async function dropLater(event) {
  event.preventDefault();
  event.stopPropagation();
  const dataTransfer = new DataTransfer();
  for (const file of event.dataTransfer.files) dataTransfer.items.add(file);
  do await new Promise((resolve) => setTimeout(resolve, 50));
  while (document.querySelector(LOADING_VIEW));
  document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
}

// Takes a folder or a zip file that is dropped where nothing else wants it.
function acceptLessons(event) {
  const items = [...(event.dataTransfer?.items ?? [])].filter(({ kind }) => kind === 'file');
  if (!items.length || event.target.closest?.('.console, dialog, input')) return;
  if (event.type === 'dragover') return event.preventDefault();
  const entries = items.map((item) => item.webkitGetAsEntry() ?? item.getAsFile());
  if (document.querySelector(LOADING_VIEW) && !entries.some((entry) => entry.isDirectory)) return dropLater(event);
  // The Teach page reads zip files of results, and passes on those with lessons.
  const names = document.querySelector('[data-takes-results=true]') ? /\.toml$/i : /\.(toml|zip)$/i;
  if (!entries.some((entry) => entry.isDirectory || names.test(entry.name))) return;
  event.preventDefault();
  event.stopPropagation();
  previewLessons(entries);
}

// Older versions kept built-in work in the storage of the link that was open.
async function adoptLinkWork() {
  const { shared } = boot.stores;
  const links = shared.keys().flatMap((key) => key.match(/^etcd-lab\.course link:\S* /) ?? []);
  if (links.every((prefix) => shared.getItem(`${prefix}etcd-lab.adopted`))) return;
  const [{ adoptFromLinks }, previews] = await Promise.all([importFile('./link-storage.js'), fetchFile(BUILD.languages[0].previews)]);
  adoptFromLinks(shared, await previews.json());
}

async function startPage() {
  const stores = isEmbedded || openStores();
  const words = speakFirst();
  showPreview().catch(() => {});
  const translator = loadScript('./translated.js').then((it) => it.followTranslator(document.getElementById('app')));
  const [ui, embedded] = await Promise.all([loadScript('./ui.js'), isEmbedded && loadScript('./embedded.js'), words, translator]);
  boot.stores = await (embedded ? embedded.isolateStores() : stores);
  const course = !boot.attached && new URLSearchParams(location.search).get('course');
  if (course) await (await loadScript('./course.js')).enter(course);
  // If a download fails, the next visit tries again.
  else if (!isEmbedded) await adoptLinkWork().catch(() => {});
  await ui.default({ module_or_path: (await boot.loadModule('ui')).module });
  loadStyle('./later.css');
  if (embedded) return embedded.serveParent();
  if (boot.attached) return;
  for (const type of ['dragover', 'drop']) addEventListener(type, acceptLessons, true);
  const timeout = new Promise((resolve) => setTimeout(resolve, READY_TIMEOUT_MS));
  Promise.race([globalThis.etcdlab?.ready, timeout])
    .then(whenLoaded)
    .then(() => Promise.all([loadOffline(), importFile('./flag-help.js')]))
    .catch((error) => console.warn('Offline support is not loaded:', error));
}

// The last CSS features of the layout to arrive: in Chromium 125, Firefox 126 and Safari 17.6.
const NEWEST_CSS = '(height: round(1px, 1px)) and (zoom: 2) and (justify-content: safe center)';

/** @type {() => void} */
function warnOfOldBrowser() {
  const notice = document.getElementById('old-browser');
  notice.hidden = CSS.supports(NEWEST_CSS);
  notice.querySelector('button').onclick = () => notice.remove();
}

function start() {
  tellParent('loading');
  if (typeof WebAssembly !== 'object' || typeof Worker !== 'function') {
    fail(say('This browser has no WebAssembly or no web workers'));
    return;
  }
  warnOfOldBrowser();
  addEventListener('etcdlab-file', ({ detail }) => receiveFileReport(detail));
  reportLoads();
  // An iPhone zooms in on any focused field with text below 16 px. This stops that, and only there
  // does it still allow zooming by hand.
  if (/iPhone|iPod/.test(navigator.userAgent)) document.querySelector('meta[name=viewport]').content += ', maximum-scale=1';
  Object.assign(reporter, { explain, onerror: onDownloadError });
  // The browser has tried to load the first style sheet by now.
  const isStyled = getComputedStyle(document.documentElement).getPropertyValue('--accent');
  if (!isStyled) loadStyle('./style.css', document.querySelector('link[rel=stylesheet]'));
  loadForeseenModules();
  try {
    boot.conductor = boot.attached ? attach() : spawnConductor('conductor');
    boot.conductor.addEventListener('error', (event) => {
      fail(say('The worker ‘conductor’ failed: {0}', event.message || say('its script could not be loaded')));
    });
  } catch (error) {
    fail(say("The cluster's worker could not be started: {0}", error.message));
  }
  startPage().catch((error) => {
    boot.onfailure = null;
    fail(say("The page's code could not be loaded: {0}", error.message));
  });
}

start();
