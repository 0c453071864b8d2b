// The state of the meeting, from the node's updates (package callflow/browser), and the commands to the node.

import { Line } from './line.js';
import { Outbox } from './outbox.js';
import { Quality } from './quality.js';
import { mix, silence } from './sound.js';
import { Video } from './video.js';

/**
 * @typedef {'muted' | 'silenced' | 'asked' | 'hand' | 'waits' | 'inLobby' | 'moderator' | 'canRecord' | 'canCall' | 'canChat'
 *   | 'listener' | 'whispers' | 'canSplit' | 'canRestrict' | 'canCaption' | 'uncaptioned' | 'lastModerator'} OwnFlag
 * @typedef {'recording' | 'captions' | 'locked' | 'allMuted' | 'lobby' | 'sharingRestricted'} ConferenceFlag
 * @typedef {{breakoutRoom?: number, broadcasts?: boolean, needsHelp?: boolean, language?: string, interprets?: boolean}} Placement
 * @typedef {{call?: string, room?: string, id?: string, rooms?: number, closesAt?: string, languages?: string, receiver?: string}
 *   & {endsAt?: string, noticeSeconds?: number, runsOver?: boolean}
 *   & Chatting & Placement & Partial<Record<OwnFlag | ConferenceFlag, boolean>>} Self
 * @typedef {{id: string, name: string, turn?: number} & Placement
 *   & Partial<Record<'host' | 'muted' | 'silenced' | 'listener' | 'hand' | 'inLobby' | 'lost' | 'weak' | 'soundOnly', boolean>>} Person
 * @typedef {{id: string, name: string, unrecognizable?: boolean}} Ban
 * @typedef {{id: string, from: string, name: string, text: string, at: string, fileSize?: number, group?: number, broadcast?: boolean,
 *   signature?: string}} Message
 * @typedef {Message & {kind: 'private' | 'reaction'}} Signal a message that no node keeps; it may come twice
 * @typedef {{maxFileSize?: number, answerBy?: string, canSignal?: boolean, chatHistory?: boolean, chatSince?: string}} Chatting
 * @typedef {Message & {final?: boolean}} Caption a later one with the same id replaces it
 * @typedef {{do: string, key?: string, number?: string, error?: string, text?: string, ticket?: string}} Result
 * @typedef {{self: Self, people?: Person[], count: number, speaking?: string[], chat?: Message[], results?: Result[],
 *   signals?: Signal[], banned?: Ban[], now?: string}} Update
 * @typedef {{left?: boolean, cause?: string, refusal?: string, words?: string}} Ending
 * @typedef {import('./outbox.js').Command} Command
 * @typedef {{seat: string, call: string, name: string, outbox: import('./outbox.js').Entry[]}} SavedCall
 * @typedef {{change: undefined, message: Message & {restored?: boolean}, captions: Caption[], result: Result, done: Command,
 *   failed: Command & {error?: string}, signal: Signal, ending: undefined, end: Ending}} Events
 */

export const maxMessages = 500;

/** Meeting lasts as long as the page, through any number of calls. */
export class Meeting {
  /** @type {Self} */
  self = {};
  /** @type {Person[]} those in the user's breakout room, or in the main room */
  people = [];
  /** @type {Person[]} for a moderator, also those in the other rooms; without those in the lobby */
  everybody = [];
  /** @type {Person[]} */
  lobby = [];
  /** @type {Ban[]} for a moderator */
  banned = [];
  count = 0;
  /** When a user who is asked whether to stay is disconnected, by performance.now(). */
  answerBy = 0;
  /** When the breakout rooms close, by performance.now(); 0 without a timer. */
  closesAt = 0;
  /** The node's clock minus performance.now(). */
  #clockOffset = performance.timeOrigin;
  /** @type {string[]} */
  speaking = [];
  connected = false;
  /** False while the call joins the conference, or moves to another focus. */
  seated = false;
  /** True from a reload until the node has accepted or refused the saved call. */
  resuming = false;
  /** @type {Video | undefined} */
  video;
  /** @type {Quality | undefined} */
  quality;
  /** @type {ReturnType<typeof mix> | undefined} of the microphone and a shared tab */
  #mix;
  #reportedStatus = '';
  /** @type {Line | undefined} */
  #line;
  /** @type {Outbox | undefined} */
  #outbox;
  /** @type {Map<string | undefined, (result: Result) => void>} by the keys of their commands */
  #requests = new Map();
  #name = '';
  /** @type {Map<string, Message>} by id */
  #chat = new Map();
  /** @type {Message[]} from before a reload; they are shown once the page knows its participant */
  #restored = [];
  /** @type {{microphone?: MediaStream, camera?: MediaStreamTrack | null, screen?: MediaStreamTrack | null}} */
  #sent = {};
  #devices;
  #events = new EventTarget();

  /** @param {import('./devices.js').Devices} devices */
  constructor(devices) {
    this.#devices = devices;
    devices.addEventListener('change', () => this.#sendTracks());
  }

  /** The node's time in ms, because the browser's clock may be wrong. */
  get now() { return performance.now() + this.#clockOffset; }

  get calling() { return Boolean(this.#line); }

  /** Whether the node has accepted the call. The user may still have to wait in the lobby. */
  get entered() { return Boolean(this.self.call); }

  get canSendVideo() { return Boolean(this.video?.available && !this.self.listener); }

  /** An unmute that waits for the connection shows at once, so that the user expects it and can take it back. */
  get muted() { return Boolean(this.#devices.muted || this.self.silenced || this.self.muted && !this.delays('unmute')); }

  /** While a tab's sound is shared, the user's mute only disables the microphone's track. A mute at the node silences both. */
  get sharesSound() { return Boolean(this.#devices.screen.stream?.getAudioTracks().length); }

  /** Those with a raised hand, the earliest first. */
  get hands() { return this.people.filter(p => p.hand).sort((a, b) => (a.turn ?? Infinity) - (b.turn ?? Infinity)); }

  get chat() { return [...this.#restored, ...this.#chat.values()]; }

  /** @returns {SavedCall | undefined} */
  get savedCall() {
    const saved = this.#line?.saved;
    return saved && { ...saved, name: this.#name, outbox: this.#outbox?.entries ?? [] };
  }

  /**
   * delays reports whether a command waits for the connection.
   * @param {string} verb
   */
  delays(verb) { return !this.connected && Boolean(this.#outbox?.has(verb)); }

  /**
   * @template {keyof Events} Type
   * @param {Type} type
   * @param {(detail: Events[Type]) => void} listener
   */
  on(type, listener) { listen(this.#events, type, listener); }

  /**
   * @param {import('./room.js').Room} room
   * @param {string} name
   */
  join({ id, link, code }, name) { this.#call({ room: id, link, code, name }); }

  /**
   * resume continues the call that the page had before a reload.
   * @param {import('./room.js').Room} room
   * @param {SavedCall} saved
   * @param {Message[]} chat
   */
  resume({ id }, { outbox, ...saved }, chat) {
    this.#restored = chat;
    this.#call({ room: id, ...saved }, outbox);
  }

  /**
   * @param {{room?: string, link?: string, code?: string, name: string}} wanted
   * @param {import('./outbox.js').Entry[]} [unsent]
   */
  #call(wanted, unsent) {
    const microphone = this.#devices.microphone.stream ?? silence();
    const line = this.#line = new Line({ ...wanted, microphone });
    const outbox = this.#outbox = new Outbox(body => line.wish(body), (command, error) => this.#fail(command, { error }), unsent);
    this.#name = wanted.name;
    // Commands wait for the new dialog's first update, which may come from another node, and before the event confirmed.
    listen(line, 'dialing', () => outbox.setReceiver(undefined));
    listen(line, 'confirmed', () => { this.#reportedStatus = ''; });
    this.quality = new Quality(() => line.connection, () => {
      this.#reportStatus();
      this.#emit('change');
    });
    this.video = new Video(line);
    this.video.addEventListener('change', () => this.#emit('change'));
    listen(line, 'audio', stream => this.#devices.play(stream));
    listen(line, 'news', update => this.#update(update));
    listen(line, 'captions', captions => this.#emit('captions', captions));
    listen(line, 'over', ending => this.#end(ending));
    listen(line, 'away', away => {
      this.connected = !away;
      this.#emit('change');
    });
    this.#sent = { microphone, camera: null, screen: null };
    this.#sendTracks();
  }

  leave() { this.#line?.leave(); }

  /** unload closes the connections, and leaves the call to the next page. */
  unload() {
    this.video?.close();
    this.#line?.unload();
    this.#devices.close();
  }

  /**
   * setMuted is for the user's own choice, which also answers an unmute request.
   * @param {boolean} muted
   */
  async setMuted(muted) {
    const { microphone } = this.#devices;
    if (!muted && !microphone.stream) await microphone.open();
    this.#devices.muted = muted || !microphone.stream;
    if (this.#devices.muted && this.sharesSound && !this.self.asked) return;
    this.#send({ do: this.#devices.muted ? 'mute' : 'unmute', own: true });
  }

  /** unmuteSharedSound lifts a mute at the node, and keeps the microphone off. */
  unmuteSharedSound() {
    if (!this.muted || this.self.silenced) return;
    this.#devices.muted = true;
    this.#send({ do: 'unmute', own: true });
  }

  toggleHand() { this.#send({ do: this.self.hand ? 'lower-hand' : 'raise-hand', own: true }); }

  /** @param {string} digit */
  press(digit) { this.#line?.press(digit); }

  /**
   * @param {string} verb
   * @param {{id?: string, on?: boolean, number?: string, text?: string, language?: string, room?: number, rooms?: number,
   *   minutes?: number, distribute?: boolean, soft?: boolean, handsOver?: boolean, key?: string, until?: string}} [parameters]
   */
  command(verb, parameters) { this.#send({ do: verb, ...parameters }); }

  /**
   * request sends a command whose outcome only the caller learns. A refusal is an error with the code as its message.
   * @param {Command} command
   */
  async request(command) {
    if (!this.#outbox) throw new Error('offline');
    const key = crypto.randomUUID();
    /** @type {Result} */
    const result = await new Promise(resolve => {
      this.#requests.set(key, resolve);
      this.#send({ ...command, key });
    });
    this.#requests.delete(key);
    if (result.error) throw new Error(result.error);
    return result;
  }

  /** @param {Command} command */
  #send(command) {
    this.#outbox?.add(command);
    this.#emit('change');
  }

  /**
   * @param {Command} command
   * @param {{error?: string, text?: string}} why
   */
  #fail(command, { error, text }) {
    const settle = this.#requests.get(command.key);
    if (settle) return settle({ do: command.do, error });
    this.#emit('failed', { ...command, error });
    this.#emit('result', { do: command.do, number: command.number, error, text });
  }

  /** @param {Result} result */
  #result(result) {
    if (result.do === 'status') return; // an older node does not know it
    if (!result.key) return this.#emit('result', result);
    const command = this.#outbox?.take(result.key);
    const settle = this.#requests.get(result.key);
    if (settle) return settle(result);
    if (command && result.error) this.#fail(command, result);
    else if (command) this.#emit('done', command);
  }

  /** @param {Message & {restored?: boolean}} message */
  #message(message) {
    this.#chat.set(message.id, message);
    if (this.#chat.size > maxMessages) this.#chat.delete([...this.#chat.keys()][0]);
    this.#emit('message', message);
  }

  /** @param {Signal[]} signals */
  #signals(signals) {
    for (const signal of signals) this.#emit('signal', signal);
    const received = signals.filter(({ kind }) => kind === 'private').map(({ id }) => id);
    if (received.length) this.#line?.wish(JSON.stringify({ do: 'received', received }));
  }

  #sendTracks() {
    if (!this.#line) return;
    const { microphone, camera, screen } = this.#devices;
    const [sent, next] = [this.#sent, { microphone: microphone.stream ?? silence(), camera: camera.track, screen: screen.track }];
    this.#sent = next;
    if (next.camera !== sent.camera) this.video?.setCamera(next.camera);
    if (next.screen !== sent.screen) this.video?.setScreen(next.screen);
    this.#reportStatus();
    const soundChanged = next.screen !== sent.screen && (this.sharesSound || this.#mix);
    if (next.microphone === sent.microphone && !soundChanged) return;
    this.#mix?.close();
    this.#mix = screen.stream && this.sharesSound ? mix(next.microphone, screen.stream) : undefined;
    this.#line.setMicrophone(this.#mix?.stream ?? next.microphone);
    if (soundChanged && this.sharesSound) this.unmuteSharedSound();
    else if (!microphone.stream || soundChanged && this.#devices.muted) this.setMuted(true);
  }

  #reportStatus() {
    const status = { weak: this.quality?.rating === 'weak', soundOnly: this.sharesSound && this.#devices.muted };
    const body = JSON.stringify({ do: 'status', status });
    if (body !== this.#reportedStatus && this.#line?.wish(body)) this.#reportedStatus = body;
  }

  /** @param {Update} update */
  #update({ self, people, banned = [], count, speaking = [], chat = [], signals = [], results = [], now }) {
    this.resuming = false;
    this.seated = Boolean(self.id);
    if (self.answerBy && now) this.answerBy = performance.now() + Date.parse(self.answerBy) - Date.parse(now);
    if (this.seated || !this.self.id) this.self = self; // keep the tiles and badges during a move
    Object.assign(this, { count, speaking });
    if (now) this.#clockOffset = Date.parse(now) - performance.now();
    if (this.seated) this.closesAt = self.closesAt && now ? performance.now() + Date.parse(self.closesAt) - Date.parse(now) : 0;
    if (people || !count) { // an unchanged roster is left out, and so is an empty one
      this.everybody = people?.filter(p => !p.inLobby) ?? [];
      const room = this.everybody.find(p => p.id === self.id)?.breakoutRoom;
      this.people = this.everybody.filter(p => !self.moderator || p.breakoutRoom === room || p.broadcasts);
      this.lobby = people?.filter(p => p.inLobby) ?? [];
      this.banned = banned;
    }
    if (this.#devices.muted && !this.sharesSound && self.id && !self.muted) this.#line?.wish('mute');
    for (const capture of [this.#devices.camera, this.#devices.screen]) {
      if (self.listener && (capture.stream || capture.opening)) capture.close(); // else a promotion would show the user unasked
    }
    if (this.seated) for (const message of this.#restored.splice(0)) this.#message({ ...message, restored: true });
    for (const message of chat) this.#message(message);
    this.#signals(signals);
    for (const result of results) this.#result(result);
    this.#outbox?.setReceiver(this.seated ? self.receiver ?? '' : undefined);
    this.#emit('change');
  }

  /** @param {Ending} ending */
  #end(ending) {
    if (ending.cause === 'ejected' && this.self.inLobby) ending.cause = 'not-admitted';
    if (ending.cause === 'ejected' && !this.self.id && !this.resuming) ending.cause = 'banned';
    if (ending.cause === 'closed' && this.self.id) ending.cause = 'time-up';
    if (this.resuming && ending.cause === 'lost') ending.cause = 'seat-expired';
    this.resuming = false;
    this.video?.close();
    this.#outbox?.close();
    this.quality?.close();
    this.#mix?.close();
    this.#line = this.video = this.quality = this.#mix = this.#outbox = undefined;
    this.#emit('ending'); // the last moment at which the call's state can be read
    this.#chat.clear();
    this.#restored = [];
    Object.assign(this, { self: {}, people: [], everybody: [], lobby: [], count: 0, closesAt: 0, speaking: [], connected: false });
    this.#devices.close();
    this.#emit('end', ending);
    this.#emit('change');
  }

  /**
   * @template {keyof Events} Type
   * @param {Type} type
   * @param {Events[Type]} [detail]
   */
  #emit(type, detail) { this.#events.dispatchEvent(new CustomEvent(type, { detail })); }
}

/**
 * @param {EventTarget} target
 * @param {string} type
 * @param {(detail: any) => void} listener
 */
function listen(target, type, listener) {
  target.addEventListener(type, event => listener(/** @type {CustomEvent} */ (event).detail));
}
