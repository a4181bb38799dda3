// The page's side of offline use and upgrades: it registers the service worker, downloads the
// remaining files on request, and checks for a new version. `boot.js` loads it once the cluster runs.

const SCOPE = new URL('.', import.meta.url).href;
const CHECK_INTERVAL_MS = 60 * 60 * 1000;
// The longest wait for the terminal's module before the service worker is registered anyway.
const TERMINAL_TIMEOUT_MS = 30 * 1000;
const PARALLEL_DOWNLOADS = 4;
const PROGRESS_INTERVAL_MS = 100;
// A download fails after this long without a byte.
const STALL_TIMEOUT_MS = 60 * 1000;
// The `problem` of the status, by the name of an error. Any other error means blocked storage.
const PROBLEMS = { QuotaExceededError: 'full', NotFoundError: 'incomplete', TypeError: 'network', TimeoutError: 'network' };

// It throws in some browsers if storage is blocked.
const container = (() => {
  try {
    return navigator.serviceWorker;
  } catch {
    return undefined;
  }
})();

// `web/src/app/view/offline.rs` shows this.
const status = { problem: '', isDownloading: false, hasPage: false, isPersistent: false, storedBytes: 0, totalBytes: 0 };
// The URLs that this tab and its workers have loaded.
let loaded = new Set();
let registration = null;
let registering = null;
let installError = 'TypeError';

function publish(changes) {
  dispatchEvent(new CustomEvent('etcdlab-offline', { detail: Object.assign(status, changes) }));
}

// The newest installed service worker. After an upgrade, that is the waiting one.
function installed() {
  return registration?.waiting ?? registration?.active;
}

// Sends a request to a service worker.
function ask(worker, request, onBytes) {
  const { port1, port2 } = new MessageChannel();
  let timer = null;
  const reply = new Promise((resolve, reject) => {
    const restartTimer = () => {
      clearTimeout(timer);
      timer = setTimeout(reject, STALL_TIMEOUT_MS, new DOMException('', 'TimeoutError'));
    };
    port1.onmessage = ({ data }) => {
      restartTimer();
      if (data.isDone) resolve(data.value);
      else if (data.error) reject(new DOMException('', data.error));
      else onBytes?.(data.bytes);
    };
    restartTimer();
    worker.postMessage(request, [port2]);
  });
  return reply.finally(() => {
    clearTimeout(timer);
    port1.close();
  });
}

// Stores a file that was loaded before the service worker took control. If that fails, the status
// still counts the file as missing.
function keep(url) {
  const worker = installed() ?? registration?.installing;
  if (worker) ask(worker, { kind: 'store', url }).catch(() => {});
}

function deleteOldFiles() {
  if (installed()) ask(installed(), { kind: 'clean' }).catch(() => {});
}

// Waits until an installation in progress has succeeded or failed.
async function finishInstalling() {
  const worker = registration.installing;
  while (['parsed', 'installing'].includes(worker?.state)) {
    await new Promise((resolve) => worker.addEventListener('statechange', resolve, { once: true }));
  }
}

// Resolves once a service worker is installed. After a failure, the next call tries again.
function register() {
  const attempt = async () => {
    registration = (await container.getRegistration(SCOPE)) ?? null;
    // An enclosing directory may have an installation of its own.
    if (registration?.scope !== SCOPE || !registration.active) {
      registration = await container.register('./service-worker.js', { updateViaCache: 'none' });
    }
    loaded.forEach(keep);
    if (!installed()) await finishInstalling();
    if (!installed()) throw new DOMException('', installError);
    await ask(installed(), { kind: 'repair' });
    publish({ problem: '' });
  };
  return (registering ??= attempt().catch((error) => {
    registering = null;
    throw error;
  }));
}

// Publishes what is stored, and returns the service worker's own status.
async function readStatus() {
  await register();
  const build = await ask(installed(), { kind: 'status' });
  const sum = (names) => names.reduce((bytes, name) => bytes + build.sizes[name], 0);
  const totalBytes = sum(Object.keys(build.sizes));
  const isPersistent = Boolean(await navigator.storage?.persisted?.());
  publish({ hasPage: build.hasPage, isPersistent, totalBytes, storedBytes: totalBytes - sum(build.missing) });
  if (build.isDevelopment) publish({ problem: 'development' });
  return build;
}

// Runs a task that needs the service worker, and publishes its failure.
async function reportFailure(task) {
  if (!container) return publish({ problem: isSecureContext ? 'blocked' : 'insecure' });
  try {
    await task();
  } catch (error) {
    publish({ problem: PROBLEMS[error.name] ?? 'blocked' });
  }
}

export async function refreshStatus() {
  if (!status.isDownloading) await reportFailure(readStatus);
}

export async function downloadEverything() {
  if (status.isDownloading) return;
  publish({ problem: '', isDownloading: true });
  // Firefox asks the user, so do not wait for the answer.
  navigator.storage?.persist?.().then((isPersistent) => publish({ isPersistent }), () => {});
  await reportFailure(async () => {
    // The files of an outdated build may be gone, so install the published one first.
    await register();
    await installUpdate();
    const { missing, sizes } = await readStatus();
    const worker = installed();
    let publishedAt = 0;
    let failure = null;
    const downloadNext = async () => {
      for (let name; !failure && (name = missing.shift()); ) {
        let counted = 0;
        const count = (bytes) => {
          status.storedBytes += Math.min(bytes, sizes[name]) - counted;
          counted = Math.min(bytes, sizes[name]);
          if (performance.now() - publishedAt < PROGRESS_INTERVAL_MS) return;
          publishedAt = performance.now();
          publish();
        };
        await ask(worker, { kind: 'store', url: SCOPE + name }, count).catch((error) => (failure ??= error));
      }
    };
    await Promise.all(Array.from({ length: PARALLEL_DOWNLOADS }, downloadNext));
    await readStatus();
    if (failure) throw failure;
    await ask(worker, { kind: 'repair' });
    await ask(worker, { kind: 'keepEverything' });
    await readStatus();
  });
  publish({ isDownloading: false });
}

// Installs the published build's service worker if it is new. On failure the old one stays.
async function installUpdate() {
  if (!installed()) return;
  await registration.update().catch(() => {});
  if (!registration.installing) return;
  await finishInstalling();
  loaded.forEach(keep);
  deleteOldFiles();
}

// Whether a reload would start another build. A service worker answers with the stored page while
// the new one is incomplete; without one, check that the page's files are there.
async function isOutdated() {
  const html = await (await fetch(location.pathname, { cache: 'no-store' })).text();
  const names = [...html.matchAll(/"\.\/([\w-]+-[0-9a-f]{8}\.\w+)"/g)].map(([, name]) => name);
  const added = names.filter((name) => !document.head.innerHTML.includes(name));
  if (added.length === 0 || container?.controller) return added.length > 0;
  const responses = await Promise.all(added.map((name) => fetch(SCOPE + name, { method: 'HEAD', cache: 'no-store' })));
  return responses.every(({ ok }) => ok);
}

// `files` is the `loadedFiles` object of `boot.js`. `onUpdate` is called when a new version is found.
export function start(files, onUpdate) {
  let checking = null;
  let updating = null;
  let hasTried = false;
  const check = () => {
    // The first installation may have failed.
    updating ??= (hasTried && !installed() ? reportFailure(register) : installUpdate()).finally(() => (updating = null));
    checking ??= isOutdated()
      .then((isOutdated) => isOutdated && onUpdate(), () => {})
      .finally(() => (checking = null));
  };
  const checkIfVisible = () => document.hidden || check();
  document.addEventListener('visibilitychange', checkIfVisible);
  addEventListener('online', checkIfVisible);
  setInterval(checkIfVisible, CHECK_INTERVAL_MS);
  files.onmissing = check;
  if (files.isAnyMissing) check();
  if (!container) return;

  container.onmessage = ({ data, ports }) => {
    if (data.scope !== SCOPE) return;
    if (data.kind === 'which-build') ports[0].postMessage(document.head.innerHTML);
    if (data.kind === 'install-failed') installError = data.error;
  };
  const isReturnVisit = Boolean(container.controller);

  // Wait for the last large download of a visit, so that storing neither delays nor repeats it.
  const timer = setTimeout(registerOnce, TERMINAL_TIMEOUT_MS);
  const isTerminal = (url) => /\/(console|kube)[^/]*\.wasm$/.test(url);
  function registerOnce() {
    if (hasTried) return;
    hasTried = true;
    clearTimeout(timer);
    reportFailure(async () => {
      await register();
      deleteOldFiles();
      if (isReturnVisit) check();
    });
  }
  loaded = files.urls;
  files.onloaded = (url) => {
    keep(url);
    if (isTerminal(url)) registerOnce();
  };
  if ([...loaded].some(isTerminal)) registerOnce();
}
