// @ts-check
// Goes before the workers' script. It records each task of a conductor, and what ended the pause before it.

/** @type {[startMs: number, endMs: number, cause: string][]} */
const probedTasks = [];

/** @type {(handler: Function, cause: string) => (event?: MessageEvent) => void} */
const probe = (handler, cause) => (event) => {
  const start = performance.timeOrigin + performance.now();
  try {
    handler(event);
  } finally {
    probedTasks.push([start, performance.timeOrigin + performance.now(), cause]);
  }
};

if (self.name === 'conductor') {
  /** @type {[object, string][]} */
  const sources = [[self, 'drawing'], [Worker.prototype, 'messages'], [MessagePort.prototype, 'simulation']];
  for (const [owner, cause] of sources) {
    const { get, set } = Object.getOwnPropertyDescriptor(owner, 'onmessage') ?? {};
    Object.defineProperty(owner, 'onmessage', {
      get,
      set(handler) {
        set?.call(this, probe(handler, cause));
      },
    });
  }
  const setTimer = self.setTimeout;
  Reflect.set(self, 'setTimeout', (/** @type {Function} */ run, /** @type {number} */ ms, /** @type {any} */ value) => setTimer(probe(run, 'clock'), ms, value));

  const channel = new BroadcastChannel('probe');
  channel.onmessage = () => channel.postMessage(probedTasks.splice(0));
}
