// @ts-check
// Runs a pasted configuration: review.wasm gives the commands to a conductor of its own.
// @ts-expect-error The bundler generates it.
import { create } from './review.js';

/** Ends the review that is under way. */
let cancel = () => {};

/**
 * Resolves to an encoded `Review`, or never if another call follows. Without a text, it only cancels.
 * @param {{loadModule: (name: string) => Promise<{module: WebAssembly.Module}>, spawnConductor: (name: string) => Worker}} boot
 * @param {string} text
 * @param {string} profile
 * @returns {Promise<Uint8Array>}
 */
export function review(boot, text, profile) {
  cancel();
  return new Promise((resolve, reject) => {
    /** @type {Worker | undefined} */
    let conductor;
    /** @type {{receive: (message: Uint8Array) => void}} */
    let run;
    let isOver = !text;
    const end = (cancel = () => {
      isOver = true;
      conductor?.terminate();
    });
    const fail = (/** @type {unknown} */ error) => (end(), reject(error));

    /** @param {MessageEvent} message */
    function receive({ data }) {
      try {
        if (data.kind === 'fatal') throw new Error(data.text);
        if (data instanceof ArrayBuffer && !isOver) run.receive(new Uint8Array(data));
      } catch (error) {
        fail(error);
      }
    }

    /** @param {{module: WebAssembly.Module}} loaded */
    async function start({ module }) {
      const bindings = create();
      await bindings({ module_or_path: module });
      if (isOver) return;
      const etcdlabReview = {
        restart() {
          conductor?.terminate();
          conductor = boot.spawnConductor('review');
          conductor.onmessage = receive;
          conductor.onerror = (event) => (event.preventDefault(), fail(event));
        },
        send: (/** @type {Uint8Array} */ bytes) => conductor?.postMessage(bytes.slice().buffer),
        finish: (/** @type {Uint8Array} */ bytes) => (end(), resolve(bytes.slice())),
      };
      Object.assign(globalThis, { etcdlabReview });
      run = bindings.Run.start(text, profile);
    }

    if (text) boot.loadModule('review').then(start).catch(fail);
  });
}
