// Keeps the screen on during a call, because a phone that locks may cut the microphone.

let wanted = false;
/** @type {Promise<WakeLockSentinel | undefined> | undefined} */
let lock;

/** @param {boolean} awake */
export function keepAwake(awake) {
  if (awake === wanted) return;
  wanted = awake;
  renew();
}

function renew() {
  lock?.then(sentinel => sentinel?.release());
  // A browser may refuse, to save the battery.
  lock = wanted && !document.hidden ? navigator.wakeLock?.request('screen').catch(() => undefined) : undefined;
}

// The browser takes the lock from a hidden page.
document.addEventListener('visibilitychange', renew);

// A click is the time to try again after a refusal: some browsers wait for one after a reload.
addEventListener('click', async () => {
  const sentinel = await lock;
  if (wanted && (!sentinel || sentinel.released)) renew();
});
