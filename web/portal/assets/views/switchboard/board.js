// The state of a customer's switchboard, which follows the socket's events.

import { Socket } from '../../socket.js';
import { addLogged } from '../calllog/recent.js';

/** @typedef {import('./conversations.js').Call} Call */
/** @typedef {{username: string, extension?: string, name?: string, status: string, note?: string}} Colleague */
/** @typedef {{id: string, name: string, extension?: string, kind: 'ring' | 'queue'}} Group */
/** @typedef {{username: string, loggedIn: boolean, status: string}} Agent */
/** @typedef {Group & {members: Agent[], waiting: {callId: string, since: string}[]}} Queue */
/** @typedef {{id: string, at: string, from: string, to: string, seconds?: number}} EndedCall */

const maxItems = 5000; // of a list
const maxRecent = 8;
const gatherTime = 150; // ms in which the events of one change arrive
const alertTime = 700; // ms in which a phone says whether it can be answered
// Agents' logins, a phone's hold and new users have no events.
const callsEvery = 3000, directoryEvery = 60000; // ms

/** Runs a task one at a time. Requests during a run cause one more. */
class Refresher {
  #running = false;
  #again = false;
  #task;

  /** @param {() => Promise<void>} task must not reject */
  constructor(task) { this.#task = task; }

  async request() {
    this.#again = true;
    if (this.#running) return;
    this.#running = true;
    while (this.#again) {
      await new Promise(done => setTimeout(done, gatherTime));
      this.#again = false;
      await this.#task();
    }
    this.#running = false;
  }
}

export class Board {
  /** @type {Map<string, Colleague>} by user name */
  colleagues = new Map();
  /** @type {Group[]} */
  groups = [];
  /** @type {Queue[]} */
  queues = [];
  /** @type {Call[] | undefined} undefined until they are first listed */
  calls;
  /** @type {EndedCall[]} the newest first */
  recent = [];
  /** Whether a node has not responded, so that calls may be missing. */
  partial = false;
  /** @type {Record<string, string>} why a list is out of date, by its name */
  problems = {};

  /** @type {Map<string, Colleague> | undefined} presence events that a list in progress may predate */
  #overtaking;
  /** @type {Set<string>} ids of the hairpins seen that have not ended */
  #hairpins = new Set();
  #calls = new Refresher(() => this.#load('calls', () => this.#loadCalls()));
  #directory = new Refresher(async () => {
    await Promise.all([this.#load('colleagues', () => this.#loadColleagues()), this.#load('groups', () => this.#loadGroups())]);
    await this.#load('recent', () => addLogged(this, maxRecent));
  });
  #timers;
  #onChange;

  /** @param {() => void} onChange */
  constructor(onChange) {
    this.#onChange = onChange;
    this.socket = new Socket(['call', 'participant', 'queue', 'presence'], message => this.#receive(message), onChange);
    this.#timers = [setInterval(() => this.refresh(), callsEvery), setInterval(() => this.#directory.request(), directoryEvery)];
  }

  close() {
    this.#timers.forEach(clearInterval);
    this.#onChange = () => {};
    this.socket.close();
  }

  /** Lists the calls and queues again. */
  refresh() { this.#calls.request(); }

  /** @param {import('../../socket.js').StreamMessage} message */
  #receive({ type, timestamp = '', data }) {
    if (type === 'stream.cursor') return;
    if (type === 'stream.ready' || type === 'stream.lost') this.#directory.request();
    if (type === 'presence.changed') {
      this.#setPresence(data);
      this.#overtaking?.set(data.username, data);
    }
    if (type === 'call.ended' && !this.#hairpins.delete(data.callId) && data.direction === 'in') {
      const ended = { id: data.callId, at: timestamp, from: data.from, to: data.to, seconds: data.seconds };
      this.recent = [ended, ...this.recent].slice(0, maxRecent);
    }
    if (type === 'presence.changed' || type === 'stream.ready') this.#onChange();
    this.refresh();
  }

  /** @param {Colleague} presence */
  #setPresence({ username, status, note }) {
    const colleague = this.colleagues.get(username);
    if (colleague) Object.assign(colleague, { status, note });
    else this.#directory.request();
  }

  /**
   * @param {string} name
   * @param {() => Promise<void>} load
   */
  async #load(name, load) {
    if (!this.socket.live) return; // stream.ready will ask again
    try {
      await load();
      delete this.problems[name];
    } catch (error) {
      this.problems[name] = /** @type {Error} */ (error).message;
    }
    this.#onChange();
  }

  /**
   * @param {string} command
   * @returns {Promise<{items: any[], partial: boolean}>}
   */
  async #list(command) {
    const items = [];
    let after = '', partial = false;
    do {
      const page = await this.socket.send({ command, params: { limit: 500, after } });
      items.push(...page.items);
      partial ||= Boolean(page.partial);
      after = page.next;
    } while (after && items.length < maxItems);
    return { items, partial };
  }

  async #loadColleagues() {
    const overtaking = this.#overtaking = new Map();
    const { items } = await this.#list('list-presence').finally(() => { this.#overtaking = undefined; });
    this.colleagues = new Map(items.map(colleague => [colleague.username, colleague]));
    overtaking.forEach(presence => this.#setPresence(presence));
  }

  async #loadGroups() {
    this.groups = (await this.#list('list-groups')).items;
    this.refresh();
  }

  async #loadCalls() {
    const queues = Promise.all(this.groups.filter(group => group.kind === 'queue').map(group => this.#loadQueue(group)));
    const [{ items, partial }, found] = await Promise.all([this.#list('list-live-calls'), queues]);
    const known = new Set(this.calls?.map(call => call.id));
    if (items.some(call => call.state === 'ringing' && !call.answerable && !known.has(call.id))) setTimeout(() => this.refresh(), alertTime);
    [this.calls, this.partial, this.queues] = [items, partial, found.flat()];
    for (const call of items) if (call.hairpinCallId && call.direction === 'in') this.#hairpins.add(call.id);
  }

  /**
   * @param {Group} group
   * @returns {Promise<Queue[]>} empty if the group has been removed
   */
  async #loadQueue(group) {
    try {
      return [{ ...group, ...await this.socket.send({ command: 'get-group-status', params: { group: group.id } }) }];
    } catch (error) {
      if (/** @type {{status?: number}} */ (error).status === 404) return [];
      throw error;
    }
  }
}
