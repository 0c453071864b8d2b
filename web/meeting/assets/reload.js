// Carries the call across a reload, in the tab's sessionStorage. The node holds the seat meanwhile (callflow/browser/unload.go).

/**
 * @typedef {object} Saved
 * @property {import('./meeting.js').SavedCall} call
 * @property {string} [link]
 * @property {import('./room.js').Details} [details] saved in place of the access code, which would outlast the call
 * @property {boolean} muted
 * @property {boolean} microphone
 * @property {boolean} camera
 * @property {import('./meeting.js').Message[]} [chat] the node repeats only the messages of the current breakout room
 * @property {string} [draft] for everybody
 * @property {import('./private.js').SavedPrivateChat} [private] apart, because the page of an older release takes the rest for public
 */

const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
const reloaded = navigation?.type === 'reload';

/** How long the previous page may take to release its lock, in ms. A duplicated tab waits that long in vain, but it is no reload. */
const lockTimeout = reloaded ? 15000 : 2000;

/**
 * surviveReloads resumes the tab's call, if it has one, and from then on saves the current call.
 * @param {import('./main.js').Page} page
 */
export function surviveReloads({ room, devices, meeting, privateChat, redraw }) {
  const storage = tabStorage(`conclave.call.${room.id}`);
  /** @type {Saved | undefined} until the node has accepted or refused it */
  let resumed = storage.read();
  /** @type {Promise<(() => void) | undefined> | undefined} */
  let lock;
  let unloaded = false;

  /** @returns {Saved | undefined} */
  function current() {
    const call = meeting.savedCall;
    if (!call || resumed) return call && resumed && { ...resumed, call };
    const { muted, microphone, camera } = devices;
    return { call, link: room.link, details: room.details, muted, microphone: isOn(microphone), camera: isOn(camera) };
  }

  /** Saving all the time covers a tab that crashes or is discarded, which gets no pagehide. */
  function save() {
    const saved = current();
    if (!saved || unloaded) return;
    lock ??= lockSeat(saved.call.seat);
    storage.write(saved);
  }

  function forget() {
    storage.write(resumed = undefined);
    lock?.then(release => release?.());
    lock = undefined;
  }

  /** @param {Saved} saved */
  async function resume(saved) {
    meeting.resuming = true;
    if (!await (lock = lockSeat(saved.call.seat))) { // a duplicated tab has a copy of the storage
      meeting.resuming = false;
      forget();
      return redraw();
    }
    if (!reloaded) resumed = saved = withoutDevices(saved);
    if (!room.link) room.restore(saved.details);
    privateChat.publicDraft = saved.draft ?? '';
    if (saved.private) privateChat.restore(saved.private);
    devices.muted = saved.muted || !saved.microphone;
    meeting.resume(room, saved.call, saved.chat ?? []);
  }

  /**
   * reopenDevices runs once the seat is back, so that an expired one opens nothing, and a permission prompt cannot cost the seat.
   * @param {Saved} saved
   */
  async function reopenDevices({ microphone, camera }) {
    if (camera && !meeting.self.listener) devices.camera.open();
    if (microphone) await devices.microphone.open();
    if (meeting.entered && !devices.microphone.stream && !devices.microphone.opening) meeting.setMuted(true);
  }

  meeting.on('change', () => {
    if (resumed && meeting.entered) {
      const saved = resumed;
      resumed = undefined;
      reopenDevices(saved);
    }
    save();
  });
  devices.addEventListener('change', save);
  meeting.on('end', forget);
  addEventListener('pagehide', ({ persisted }) => {
    const saved = current();
    if (!saved) return meeting.leave();
    const whole = resumed ? saved : { ...saved, chat: meeting.chat, draft: privateChat.publicDraft, private: privateChat.saved };
    unloaded = true;
    storage.write(persisted ? withoutDevices(whole) : whole);
    meeting.unload();
    lock?.then(release => release?.());
  });
  addEventListener('pageshow', () => unloaded && location.reload()); // from the back/forward cache, without its connections

  if (resumed && resumed.link === room.link) resume(resumed);
  else forget();
}

/** @param {{stream: MediaStream | null, opening: boolean}} capture */
const isOn = ({ stream, opening }) => Boolean(stream) || opening;

/**
 * Somebody who comes back by the history, or restores a closed tab, does not expect to be heard or seen.
 * @param {Saved} saved
 * @returns {Saved}
 */
function withoutDevices(saved) { return { ...saved, microphone: false, camera: false }; }

/**
 * lockSeat returns a function that releases the lock, or nothing if another page has the seat.
 * @param {string} seat
 * @returns {Promise<(() => void) | undefined>}
 */
function lockSeat(seat) {
  return new Promise(resolve => {
    const hold = () => new Promise(release => resolve(() => release(undefined)));
    if (!navigator.locks) return resolve(undefined);
    navigator.locks.request(`conclave.seat.${seat}`, { signal: AbortSignal.timeout(lockTimeout) }, hold).catch(() => resolve(undefined));
  });
}

/** @param {string} key */
function tabStorage(key) {
  /** @type {string | undefined | null} */
  let written = null;
  return {
    /** @returns {Saved | undefined} */
    read() {
      try {
        const saved = JSON.parse(sessionStorage.getItem(key) ?? 'null');
        return saved?.call?.seat ? saved : undefined;
      } catch {
        return undefined;
      }
    },
    /** @param {Saved | undefined} saved */
    write(saved) {
      const text = saved && JSON.stringify(saved);
      if (text === written) return;
      written = text;
      try {
        if (text) sessionStorage.setItem(key, text);
        else sessionStorage.removeItem(key);
      } catch { /* storage is forbidden, or too small for the chat; the previous value stays */ }
    },
  };
}
