// @ts-check
// The postMessage client, and `etcdlabEmbed`.
/// <reference path="../embed.d.ts" />

import { VERSION, SILENT_FRAME_MS, START_TIMEOUT_MS, say } from './settings.js';

/**
 * @param {HTMLIFrameElement} frame
 * @param {(message: any) => void} onEvent
 */
export function openChannel(frame, onEvent) {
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
  /** @param {HTMLIFrameElement} frame */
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
