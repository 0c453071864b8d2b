// Commands that the node has not acknowledged. They are repeated until it does, and it executes each one once.

/**
 * @typedef {{do: string, own?: boolean, text?: string, number?: string, file?: string, size?: number, room?: number, on?: boolean,
 *   key?: string, handsOver?: boolean, history?: object[]}} Command
 * @typedef {object} Entry
 * @property {Command & {key: string}} command
 * @property {string} [receiver] that it was last sent to
 */

const maxEntries = 32;
const repeatInterval = 3000; // ms
/** The effect of these would double if a node that has taken the call over executed them again. */
const notIdempotent = ['call', 'breakout'];
/** @type {Record<string, string>} */
const opposites = { 'mute': 'unmute', 'unmute': 'mute', 'raise-hand': 'lower-hand', 'lower-hand': 'raise-hand' };

export class Outbox {
  /** @type {Entry[]} the oldest first */
  entries;
  /** @type {string | undefined} the node's self.receiver; empty if it acknowledges nothing, undefined while it cannot be asked */
  #receiver;
  /** @type {WeakMap<Entry, number>} */
  #sentAt = new WeakMap();
  #timer = setInterval(() => this.#flush(), repeatInterval / 3);
  #send;
  #fail;

  /**
   * @param {(body: string) => boolean} send returns false if there is no call
   * @param {(command: Command, error: string) => void} fail
   * @param {Entry[]} entries from before a reload
   */
  constructor(send, fail, entries = []) {
    this.#send = send;
    this.#fail = fail;
    this.entries = entries;
  }

  /** @param {Command} command */
  add(command) {
    const superseded = [command.do, opposites[command.do]];
    if (command.own) this.entries = this.entries.filter(({ command: old }) => !old.own || !superseded.includes(old.do));
    else if (this.entries.length >= maxEntries) return this.#fail(command, 'offline');
    this.entries.push({ command: { key: crypto.randomUUID(), ...command } });
    this.#flush();
  }

  /** @param {string} verb */
  has(verb) { return this.entries.some(({ command }) => command.do === verb); }

  /** @param {string | undefined} receiver */
  setReceiver(receiver) {
    if (receiver === undefined) this.#sentAt = new WeakMap();
    this.#receiver = receiver;
    this.#flush();
  }

  /**
   * take removes a command. It returns nothing if that has been acknowledged before.
   * @param {string} key
   */
  take(key) {
    const index = this.entries.findIndex(({ command }) => command.key === key);
    return index < 0 ? undefined : this.entries.splice(index, 1)[0].command;
  }

  /** close fails the commands that are left. */
  close() {
    clearInterval(this.#timer);
    for (const { command } of this.entries.splice(0)) this.#fail(command, 'offline');
  }

  #flush() {
    const receiver = this.#receiver, now = performance.now();
    if (receiver === undefined) return;
    for (const entry of [...this.entries]) {
      const { command } = entry;
      if (now - (this.#sentAt.get(entry) ?? -Infinity) < repeatInterval) continue;
      if (!canRepeat(entry, receiver)) {
        this.take(command.key);
        this.#fail(command, 'unconfirmed');
        continue;
      }
      if (!this.#send(command.own && !receiver ? command.do : JSON.stringify(command))) return;
      entry.receiver = receiver;
      this.#sentAt.set(entry, now);
      if (!receiver) this.take(command.key);
    }
  }
}

/**
 * A chat message is idempotent at nodes that know keys, because they derive its id from the key.
 * @param {Entry} entry
 * @param {string} receiver
 */
function canRepeat({ command, receiver: earlier }, receiver) {
  if (command.do === 'react') return !earlier; // it would come too late
  if (!earlier || earlier === receiver) return true;
  return command.do === 'chat' ? Boolean(receiver) : !notIdempotent.includes(command.do);
}
