// The video of a meeting: a peer connection beside that of the call. The protocol is that of the node's package pagevideo.

import { relayLoopback } from './loopback.js';
import { Source, codec } from './video-source.js';
import { PlayoutDelay } from './video-sync.js';

/** @typedef {import('./video-source.js').Kind} Kind */
/** @typedef {{id: string, kind: Kind}} SourceName */
/** @typedef {SourceName & {stream: MediaStream | null}} Tile A remote source; it has no stream while it is paused. */
/** @typedef {{tiles: number, height: number, stage: null | 'speaker' | SourceName, stageHeight: number, page?: SourceName[]}} View */
/**
 * @typedef {object} Update
 * @property {boolean} available
 * @property {number} serial
 * @property {string} [answer]
 * @property {(SourceName & {slot: number, voiceDelay: number})[]} [tiles]
 * @property {number[]} send
 * @property {string} [speaker]
 * @property {string} [notice]
 */
/** @typedef {EventTarget & {wish(body: string): unknown, audioReceiver?: RTCRtpReceiver, iceServers: RTCIceServer[]}} Line */
/**
 * @typedef {object} Connection
 * @property {RTCPeerConnection} peer
 * @property {Source[]} sources
 * @property {RTCRtpReceiver[]} slots
 * @property {number} workedAt
 * @property {Update} [update] the latest
 */

/** @type {Kind[]} */
const kinds = ['camera', 'screen'];
/** There are more slots than tiles, so that a new source gets one that has been empty for a while. */
const slotCount = 12;
const checkInterval = 1000; // ms
/** A connection that has not worked for so long is replaced. The time grows with each one that fails. */
const connectTimeout = 6000;

/** Video sends the event 'change' when one of its fields has changed. */
export class Video extends EventTarget {
  /** The room has video. */
  available = false;
  /** @type {Tile[]} by priority */
  tiles = [];
  /** The latest speaker other than oneself. */
  speaker = '';
  /** The reason for less video than wanted, or ''. */
  notice = '';

  #line;
  /** @type {Connection | undefined} */
  #connection;
  /** It starts at random, because after a reload the node ignores an offer with the serial of the previous page's. */
  #serial = Math.floor(Math.random() * 2 ** 30);
  #failures = 0;
  /** @type {(MediaStreamTrack | null)[]} by kind */
  #tracks = [null, null];
  /** @type {View} */
  #view = { tiles: 9, height: 180, stage: null, stageHeight: 0 };
  #requested = '';
  #playout = new PlayoutDelay();
  #closing = new AbortController();
  #timer = setInterval(() => this.#check(), checkInterval);

  /** @param {Line} line */
  constructor(line) {
    super();
    this.#line = line;
    const { signal } = this.#closing;
    line.addEventListener('confirmed', () => this.available ? this.#connect() : line.wish('{"video":{}}'), { signal });
    line.addEventListener('video', e => this.#take(/** @type {CustomEvent<Update>} */ (e).detail), { signal });
    line.addEventListener('over', () => this.close(), { signal });
  }

  /** @param {MediaStreamTrack | null} track */
  setCamera(track) {
    this.#tracks[0] = track;
    this.#sync();
  }

  /** @param {MediaStreamTrack | null} track */
  setScreen(track) {
    this.#tracks[1] = track;
    this.#sync();
  }

  /** @param {View} view */
  setView(view) {
    this.#view = view;
    this.#sync();
  }

  close() {
    this.#closing.abort();
    clearInterval(this.#timer);
    this.#connection?.peer.close();
    this.#connection = undefined;
  }

  async #connect() {
    this.#connection?.peer.close();
    const peer = new RTCPeerConnection({ bundlePolicy: 'max-bundle', iceServers: this.#line.iceServers });
    relayLoopback(peer);
    /** @type {Connection} */
    const connection = this.#connection = { peer, sources: [], slots: [], workedAt: performance.now() };
    this.#serial++;
    try {
      connection.sources = kinds.map(kind => new Source(peer, kind));
      const codecs = [...codec('VP8'), ...codec('H264'), ...codec('rtx')];
      for (let i = 0; i < slotCount; i++) {
        const transceiver = peer.addTransceiver('video', { direction: 'recvonly' });
        transceiver.setCodecPreferences(codecs);
        connection.slots.push(transceiver.receiver);
      }
      await peer.setLocalDescription();
      if (connection === this.#connection) this.#sync(peer.localDescription?.sdp); // the node needs no candidates
    } catch (error) {
      console.warn('cannot offer video:', error); // the check tells the user, and tries again
    }
  }

  /** @param {Update} update */
  async #take(update) {
    if (update.available && !this.available) {
      this.available = true;
      this.#connect();
    }
    const connection = this.#connection;
    if (connection && update.serial === this.#serial) {
      const first = !connection.update;
      connection.update = update;
      if (first) {
        await connection.peer.setRemoteDescription({ type: 'answer', sdp: update.answer })
          .catch(error => console.warn('cannot use the video answer:', error));
      }
      this.#sync();
    }
    this.#show();
  }

  /**
   * Tells the node and the encoders what has changed.
   * @param {string} [offer]
   */
  #sync(offer) {
    const connection = this.#connection;
    if (!connection || !offer && !connection.peer.remoteDescription) return;
    connection.sources.forEach((source, i) => {
      source.track = this.#tracks[i];
      if (connection.update) source.send(connection.update.send[i]);
    });
    const { tiles, height, stage, stageHeight, page } = this.#view;
    /** @param {number} pixels are rounded, so that resizing the window does not flood the node */
    const coarse = pixels => 60 * Math.ceil(pixels / 60);
    const view = { tiles, height: coarse(height), stageHeight: stage ? coarse(stageHeight) : 0, pinned: stage === 'speaker' ? null : stage };
    const state = { serial: this.#serial, publish: connection.sources.map(s => s.encodings), view: { ...view, page } };
    if (!offer && JSON.stringify(state) === this.#requested) return;
    this.#requested = JSON.stringify(state);
    this.#line.wish(JSON.stringify({ video: { ...state, offer } }));
  }

  #show() {
    const { update, slots = [] } = this.#connection ?? {};
    this.tiles = (update?.tiles ?? []).map(({ id, kind, slot }) => {
      const track = slots[slot]?.track;
      const same = this.tiles.find(t => t.id === id && t.kind === kind && t.stream?.getTracks()[0] === track);
      return same ?? { id, kind, stream: track ? new MediaStream([track]) : null };
    });
    this.speaker = update?.speaker ?? '';
    this.notice = this.#failures ? 'no-connection' : update?.notice ?? '';
    this.dispatchEvent(new Event('change'));
  }

  async #check() {
    const connection = this.#connection, failures = this.#failures;
    if (!connection) return;
    if (connection.peer.connectionState === 'connected') {
      connection.workedAt = performance.now();
      this.#failures = 0;
    } else if (performance.now() - connection.workedAt > connectTimeout * Math.min(1 + failures, 5)) {
      this.#failures++;
      this.#connect();
    }
    if (failures !== this.#failures) this.#show();
    this.#sync(); // a shared window may have another size
    if (!connection.update?.tiles) return;
    await this.#playout.measure(this.#line.audioReceiver).catch(() => {}); // the call is reconnecting
    for (const { slot, voiceDelay } of connection.update.tiles ?? []) {
      if (slot >= 0) connection.slots[slot].jitterBufferTarget = voiceDelay + this.#playout.value;
    }
  }
}
