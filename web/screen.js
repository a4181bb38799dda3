// @ts-check
// Keeps the screen awake during a presentation, and leaves full screen with it.

/** @type {Promise<WakeLockSentinel | undefined> | undefined} */
let lock;

// A hidden page loses its lock. A browser may also refuse it, to save its battery.
const requestLock = () => {
  lock = document.hidden ? undefined : navigator.wakeLock?.request('screen').catch(() => undefined);
};

/** @type {(isOn: boolean) => Promise<void>} */
export async function setPresenting(isOn) {
  if (isOn) {
    document.addEventListener('visibilitychange', requestLock);
    return requestLock();
  }
  document.removeEventListener('visibilitychange', requestLock);
  if (document.fullscreenElement) await document.exitFullscreen();
  await (await lock)?.release();
}
