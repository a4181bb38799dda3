// The service worker: it stores the site for offline use and keeps open tabs working across upgrades.
//
// The bundler puts a line before this text that defines BUILD: `sizes` has the bytes of each file,
// `required` names the files that a plain cluster needs, and `isDevelopment` turns storing off.
//
// Each installation has one cache. File names contain a content hash, so the files of several builds
// can share it. index.html is stored last, once its build's files are there, so the stored page
// always starts.
//
// A new build's worker does not call skipWaiting(): in Chromium, a request during the handover can
// stall it. The old worker serves any build from the cache until its tabs close, and the waiting
// worker answers the pages' messages.

const SCOPE = self.registration.scope;
const CACHE = `etcd-lab ${SCOPE}`;
// A cache entry that exists once the user has downloaded everything.
const EVERYTHING = `${SCOPE}?everything`;
const FILES = Object.keys(BUILD.sizes);
const HASH = /-[0-9a-f]{8}(?=\.\w+$)/;
// How long a visit waits for the server before it gets the stored page.
const PAGE_TIMEOUT_MS = 3000;
// How long a visit waits for the check that a new build is complete.
const UPGRADE_TIMEOUT_MS = 10000;
const TAB_TIMEOUT_MS = 2000;

const openCache = () => caches.open(CACHE);
const lookUp = (url) => caches.match(url, { cacheName: CACHE }).catch(() => undefined);
const isOurs = (name) => Object.hasOwn(BUILD.sizes, name);
const sourceName = (name) => name.replace(HASH, '');
const references = (text) => text.match(/(?<=["'(]\.\/)[\w./-]+-[0-9a-f]{8}\.\w+/g) ?? [];
const isOurPage = (html) => references(html).length > 0 && references(html).every(isOurs);
const isHtml = (response) => response.headers.get('Content-Type')?.startsWith('text/html');
const after = (ms, value) => new Promise((resolve) => setTimeout(resolve, ms, value));

async function storedNames() {
  const requests = await (await openCache()).keys();
  return requests.map(({ url }) => url.slice(SCOPE.length)).filter((name) => HASH.test(name));
}

// The body is decoded already, and a redirected response could not answer a navigation.
async function put(url, response, body) {
  const headers = new Headers(response.headers);
  for (const name of ['Content-Encoding', 'Content-Length', 'Vary']) headers.delete(name);
  await (await openCache()).put(url, new Response(body, { headers }));
}

// Stores a response if it is the whole file, and returns whether it was.
async function putFile(name, response, onBytes) {
  if (!response.ok) return false;
  const reader = response.body.getReader();
  const chunks = [];
  let bytes = 0;
  for (let read = await reader.read(); !read.done; read = await reader.read()) {
    chunks.push(read.value);
    bytes += read.value.length;
    onBytes?.(bytes);
  }
  if (bytes !== BUILD.sizes[name]) return false;
  await put(SCOPE + name, response, new Blob(chunks));
  return true;
}

// The downloads in progress, by file name.
const downloads = new Map();

function store(name, onBytes) {
  const download = async () => {
    if (await lookUp(SCOPE + name)) return;
    // The HTTP cache has the files that the page has loaded, but it may also have a damaged copy.
    for (const cache of ['force-cache', 'reload']) {
      if (await putFile(name, await fetch(SCOPE + name, { cache }), onBytes)) return;
    }
    throw new DOMException(name, 'NotFoundError');
  };
  if (!downloads.has(name)) downloads.set(name, download().finally(() => downloads.delete(name)));
  return downloads.get(name);
}

// Stores the required files and the new versions of all stored ones, and then the page.
async function storeBuild() {
  const response = await fetch(`${SCOPE}index.html`, { cache: 'no-cache' });
  const html = await response.text();
  if (!response.ok || !isOurPage(html)) throw new DOMException('index.html', 'NotFoundError');
  const wantsEverything = await lookUp(EVERYTHING);
  const used = new Set([...BUILD.required, ...(await storedNames())].map(sourceName));
  await Promise.all(FILES.filter((name) => wantsEverything || used.has(sourceName(name))).map((name) => store(name)));
  // The page may have asked for more files in the meantime.
  await Promise.allSettled(downloads.values());
  await put(SCOPE, response, html);
}

// Whether the server has the scripts and style sheets that a text refers to, directly or not, and
// the new version of every stored file among them.
async function isUploaded(text, stored, seen = new Set(stored)) {
  const check = async (name) => {
    const isText = /\.(js|css)$/.test(name);
    if (seen.has(name) || !(isText || stored.some((old) => sourceName(old) === sourceName(name)))) return true;
    seen.add(name);
    const response = await fetch(SCOPE + name, { method: isText ? 'GET' : 'HEAD' });
    if (!isText && [405, 501].includes(response.status)) return true;
    return response.ok && !isHtml(response) && (!isText || isUploaded(await response.text(), stored, seen));
  };
  return (await Promise.all(references(text).map(check))).every(Boolean);
}

// The published page, or the stored one if the site is unreachable or only partly uploaded.
async function respondWithPage(request) {
  const published = fetch(request.url, { cache: 'no-cache', redirect: 'manual' });
  const stored = await lookUp(SCOPE);
  if (!stored) return published;
  try {
    const response = await Promise.race([published, after(PAGE_TIMEOUT_MS)]);
    // The host may want the user to sign in.
    if (response?.type === 'opaqueredirect' || response?.status === 401) return response;
    if (!response?.ok) return stored;
    const html = await response.clone().text();
    const isUsable = isOurPage(html) || (html !== '' && isUploaded(html, await storedNames()));
    return (await Promise.race([isUsable, after(UPGRADE_TIMEOUT_MS, false)])) ? response : stored;
  } catch {
    return stored;
  }
}

async function respondWithFile(event, name) {
  const stored = await lookUp(SCOPE + name);
  if (stored) return stored;
  const response = await fetch(event.request);
  // Full storage must not break a page that is online.
  if (isOurs(name)) event.waitUntil(putFile(name, response.clone()).catch(() => {}));
  return response;
}

// The newest stored version of a file, which after an upgrade is not this build's.
async function lookUpSource(source) {
  const name = (await storedNames()).findLast((name) => sourceName(name) === source);
  return name && lookUp(SCOPE + name);
}

// The manual's pages are stored together, in one file. Some hosts leave `.html` out of addresses.
async function lookUpManualPage(name) {
  const pages = await (await lookUpSource('manual/pages.json'))?.json();
  const html = pages?.[`${name.replace(/^manual\/|\.html$/g, '') || 'index'}.html`];
  return html && new Response(html, { headers: { 'Content-Type': 'text/html; charset=utf-8' } });
}

// Files that people link to have no hash in their names. Offline, a hashed copy stands in for them.
async function respondWithLinkedFile(request, name) {
  const published = fetch(request);
  const response = await Promise.race([published, after(PAGE_TIMEOUT_MS)]).catch(() => undefined);
  if (response?.status < 500) return response;
  return (await lookUpSource(name)) ?? (await lookUpManualPage(name)) ?? published;
}

// Deletes the files of other builds, unless an open tab may still need them.
async function deleteOldFiles() {
  const old = (await storedNames()).filter((name) => !isOurs(name));
  if (old.length === 0 || !isOurPage((await (await lookUp(SCOPE))?.text()) ?? '')) return;
  const runsThisBuild = (tab) => {
    const { port1, port2 } = new MessageChannel();
    const reply = new Promise((resolve) => (port1.onmessage = ({ data }) => resolve(isOurPage(data))));
    tab.postMessage({ kind: 'which-build', scope: SCOPE }, [port2]);
    return Promise.race([reply, after(TAB_TIMEOUT_MS, false)]);
  };
  const windows = await clients.matchAll({ includeUncontrolled: true });
  const tabs = windows.filter(({ url }) => isPage(nameOf(url)));
  if (!(await Promise.all(tabs.map(runsThisBuild))).every(Boolean)) return;
  const cache = await openCache();
  await Promise.all(old.map((name) => cache.delete(SCOPE + name)));
}

// The path below the scope, or null for a URL outside it.
function nameOf(url) {
  return url.startsWith(SCOPE) ? url.slice(SCOPE.length).split(/[?#]/)[0] : null;
}

function isPage(name) {
  return name === '' || name === 'index.html';
}

// The workers of two builds run side by side during an upgrade.
const exclusively = (task) => navigator.locks.request(CACHE, task);

// The requests of `offline.js`.
const REQUESTS = {
  async status() {
    const stored = new Set(await storedNames());
    const missing = FILES.filter((name) => !stored.has(name));
    return { ...BUILD, missing, hasPage: Boolean(await lookUp(SCOPE)) };
  },
  async store({ url }, port) {
    const name = nameOf(url);
    if (!BUILD.isDevelopment && isOurs(name)) await store(name, (bytes) => port.postMessage({ bytes }));
  },
  // The browser or the user may have emptied the cache since the installation.
  async repair() {
    if (!BUILD.isDevelopment && !(await lookUp(SCOPE))) await exclusively(storeBuild);
  },
  clean: () => exclusively(deleteOldFiles),
  keepEverything: async () => (await openCache()).put(EVERYTHING, new Response()),
};

self.addEventListener('install', (event) => {
  const stored = BUILD.isDevelopment ? caches.delete(CACHE) : exclusively(storeBuild);
  // A failed installation cannot be asked for its error, so send it to the page.
  const report = async (error) => {
    const tabs = await clients.matchAll({ includeUncontrolled: true });
    for (const tab of tabs) tab.postMessage({ kind: 'install-failed', scope: SCOPE, error: error.name });
    throw error;
  };
  event.waitUntil(stored.catch(report));
});

self.addEventListener('activate', (event) => event.waitUntil(clients.claim()));

self.addEventListener('message', (event) => {
  const [port] = event.ports;
  const done = (value) => port.postMessage({ isDone: true, value });
  event.waitUntil(REQUESTS[event.data.kind](event.data, port).then(done, (error) => port.postMessage({ error: error.name })));
});

if (!BUILD.isDevelopment) {
  self.addEventListener('fetch', (event) => {
    const name = nameOf(event.request.url);
    if (event.request.method !== 'GET' || name === null) return;
    if (isPage(name)) event.respondWith(respondWithPage(event.request));
    else if (HASH.test(name)) event.respondWith(respondWithFile(event, name));
    else if (name === 'embed.js' || name.startsWith('manual/')) event.respondWith(respondWithLinkedFile(event.request, name));
  });
}
