// Fetches the build's files, in the page and in workers, and explains failures.

const UPDATED = 'the site was updated; reload the page';
const UNREACHABLE = 'the site cannot be reached, and this part is not stored for offline use';
// Its name never changes, and it lists the files of the published build.
const FILE_LIST = './service-worker.js';
const HASHED_NAME = /-[0-9a-f]{8}\.\w+$/;

// `boot.js` receives the reports of the page and of its conductors.
function report(fileReport) {
  if (globalThis.document) dispatchEvent(new CustomEvent('etcdlab-file', { detail: fileReport }));
  else postMessage({ fileReport });
}

// Makes the page check whether the site was updated.
export function reportMissing() {
  report({ isMissing: true });
}

// Reports each file that this page or worker has loaded, so that it is stored for offline use.
export function reportLoads() {
  const observer = new PerformanceObserver((list) => list.getEntries().forEach(({ name }) => report({ loaded: name.split('?')[0] })));
  observer.observe({ type: 'resource', buffered: true });
}

// Some hosts answer a request for a missing file with status 200 and an HTML page.
function isFile(status, type) {
  return status === 200 && !type?.startsWith('text/html');
}

function failure(address, status, fileList) {
  reportMissing();
  const name = address.split('?')[0].split('/').pop();
  const isReplaced = HASHED_NAME.test(name) && fileList.startsWith('const BUILD') && !fileList.includes(name);
  if (isReplaced) return new Error(UPDATED, { cause: 'updated' });
  // `cargo xtask serve` returns 503 for a module that it is still building.
  if (status === 503) return new Error('it is not ready yet, please try again in a minute', { cause: 'status' });
  return new Error(status === 200 ? 'the server sent a web page instead' : `HTTP status ${status}`, { cause: 'status' });
}

// Resolves to a successful response. An error's `cause` is 'updated', 'unreachable' or 'status'.
export async function fetchFile(address, options) {
  const response = await fetch(address, options).catch(() => {
    throw new Error(UNREACHABLE, { cause: 'unreachable' });
  });
  if (isFile(response.status, response.headers.get('Content-Type'))) return response;
  const fileList = fetch(FILE_LIST, { cache: 'no-store' }).then((list) => list.text());
  throw failure(String(address), response.status, await fileList.catch(() => ''));
}

// Like `import()`, whose own error does not say why it failed.
export async function importFile(address) {
  try {
    return await import(address);
  } catch (error) {
    await fetchFile(address);
    throw error;
  }
}
