import { JsSIP, domain, uriOf } from './jssip.js';

/** @import { Connection } from './connection.js' */

const audioTimeout = 15000; // ms from the answer to a media path
const recoveryTimeout = 45000; // a takeover tries for 40 s
const searchInterval = 500;

/** @type {Record<number, string>} */
const refusals = {
  401: 'The password was not accepted.',
  402: 'The account has no funds left.',
  403: 'That call is not allowed, or the account is blocked or at a limit. Emergency numbers cannot be called from here.',
  404: 'There is no such name or number.',
  408: 'Nobody answers.',
  480: 'Nobody answers, or the phone is not connected.',
  484: 'The number is incomplete.',
  486: 'The line is busy.',
  487: 'Nobody answers.',
  488: 'The other side supports none of this browser’s audio formats.',
  503: 'The phone service cannot make the call now. Try again in a moment.',
  600: 'The line is busy.',
  603: 'The call was declined.',
};

/** @type {Record<string, string>} by the text in the Reason of a BYE */
const endings = { 'no-funds': refusals[402], 'error': 'The phone service has failed.', 'outage': 'The phone service has failed.',
  'media-timeout': 'The connection was lost.', 'peer-lost': 'The connection to the other party was lost.',
  'blocked': 'The account was blocked.', 'time-limit': 'The call has reached its time limit.' };

/** @param {number} status */
const explain = status => refusals[status] ?? `The call has failed (SIP ${status}).`;

/**
 * createAgent returns a JsSIP user agent. Its socket never seems to close, so that calls outlive a reconnection.
 * @param {Connection} connection
 * @param {object} settings
 */
export function createAgent(connection, settings) {
  const socket = {
    via_transport: location.protocol === 'https:' ? 'WSS' : 'WS', url: `ws://${domain}`, sip_uri: `sip:${domain};transport=ws`,
    onconnect() {},
    /** @type {(message: string) => void} */
    ondata() {},
    connect() { this.onconnect(); },
    disconnect() {},
    /** @param {string} message */
    send(message) {
      connection.send(message);
      return true;
    },
  };
  // JsSIP reads only the first challenge, and knows only MD5.
  connection.addEventListener('message', event =>
    socket.ondata(/** @type {MessageEvent} */ (event).data.replace(/^WWW-Authenticate:.*algorithm=SHA.*\r\n/m, '')));
  const agent = new JsSIP.UA({
    sockets: [socket], register: false, session_timers: false, no_answer_timeout: 600, user_agent: 'Conclave softphone', ...settings,
  });
  agent.start();
  return agent;
}

/** openMicrophone throws an error whose message is for the user. */
async function openMicrophone() {
  if (!isSecureContext) throw new Error('Browsers allow the microphone only on HTTPS pages. Open this page with https.');
  try {
    return await navigator.mediaDevices.getUserMedia({ audio: { echoCancellation: true, channelCount: 1 } });
  } catch (cause) {
    throw new Error(/** @type {Error} */ (cause).name === 'NotAllowedError'
      ? 'This page may not use the microphone. Allow it in your browser’s address bar, and try again.'
      : 'No microphone is available. Plug one in, or close the program that uses it, and try again.', { cause });
  }
}

/** Call is one call in either direction. Its event is change. */
export class Call extends EventTarget {
  /** @type {'ringing' | 'calling' | 'alerting' | 'connecting' | 'active' | 'ended'} */
  state = 'calling';
  /** The other party. */
  peer = { name: '', address: '' };
  /** @type {MediaStream | undefined} what it sends */
  audio;
  /** When the call was answered. */
  since = 0;
  transferring = false;
  /** The media path is lost for the moment. */
  interrupted = false;
  /** What has failed last, and how the call has ended if nothing has. Both are for the user. */
  problem = '';
  outcome = '';
  /** @type {any} a JsSIP.RTCSession; none while an outgoing call waits for the microphone */
  #session;
  /** @type {MediaStream | undefined} */
  #microphone;
  #connection;
  #iceServers;
  #timer = 0;
  #searchTimer = 0;

  /**
   * @param {Connection} connection
   * @param {RTCIceServer[]} iceServers
   */
  constructor(connection, iceServers) {
    super();
    this.#connection = connection;
    this.#iceServers = iceServers;
    connection.addEventListener('open', this.#reconnected);
    connection.addEventListener('close', this.#disconnected);
  }

  get muted() { return Boolean(this.#session?.isMuted().audio); }
  get held() { return Boolean(this.#session?.isOnHold().local); }

  /**
   * @param {any} agent
   * @param {string} address
   * @param {string} name
   * @param {string[]} extraHeaders
   */
  async dial(agent, address, name, extraHeaders = []) {
    this.peer = { name, address };
    if (!await this.#openMicrophone()) return this.#end();
    if (!this.#connection.isOpen) return this.#disconnected();
    this.#follow(agent.call(JsSIP.URI.parse(uriOf(address)), { ...this.#media(), extraHeaders }));
    this.#followMedia();
  }

  /** @param {any} session an incoming JsSIP.RTCSession */
  ring(session) {
    const { display_name: name, uri } = session.remote_identity;
    this.peer = { name: name?.replace(/\\(.)/g, '$1') ?? '', address: uri.user ?? '' };
    this.state = 'ringing';
    this.#follow(session);
  }

  /** answer lets the call ring on if there is no microphone, so that the user can still plug one in. */
  async answer() {
    if (this.state !== 'ringing') return;
    this.#update({ state: 'connecting', problem: '' });
    if (!await this.#openMicrophone()) return this.#update({ state: 'ringing' });
    this.#session.answer(this.#media());
    this.#followMedia();
  }

  /** hangUp also cancels and declines. A 603 would stop the user's other phones too. */
  hangUp() { this.#end({ problem: '', outcome: 'Call ended.' }, this.state === 'ringing' ? { status_code: 486 } : {}); }

  toggleMute() {
    if (this.muted) this.#session.unmute();
    else this.#session?.mute();
    this.#update();
  }

  toggleHold() {
    if (this.state !== 'active' || !this.#connection.isOpen) return;
    if (this.held) this.#session.unhold();
    else this.#session.hold();
    this.#update();
  }

  /** @param {string} digit is sent as a telephone event (RFC 4733), in early media too */
  press(digit) {
    const sender = this.#session?.connection?.getSenders()[0]?.dtmf;
    if (sender?.canInsertDTMF) sender.insertDTMF(sender.toneBuffer + digit);
  }

  /** @param {string} address is the target of a blind transfer. The call goes on if that fails. */
  transfer(address) {
    if (this.state !== 'active' || this.transferring) return;
    /** @param {number} status */
    const failed = status => this.#update({ transferring: false, problem: `The transfer has failed. ${explain(status)}` });
    const transfer = this.#session.refer(JsSIP.URI.parse(uriOf(address)));
    transfer.on('requestFailed', (/** @type {any} */ e) => failed(e.response?.status_code ?? 503));
    transfer.on('failed', (/** @type {any} */ e) => failed(e.status_line.status_code));
    transfer.on('accepted', () => queueMicrotask(() => this.#end({ outcome: `Transferred to ${address}.` }))); // after our 200
    this.#update({ transferring: true, problem: '' });
  }

  /** #openMicrophone reports whether the call can go on. */
  async #openMicrophone() {
    try {
      this.#microphone = await openMicrophone();
    } catch (error) {
      this.problem = /** @type {Error} */ (error).message;
      return false;
    }
    if (this.state === 'ended') this.#closeMicrophone();
    return this.state !== 'ended';
  }

  #closeMicrophone() { this.#microphone?.getTracks().forEach(track => track.stop()); }

  #media() { return { mediaStream: this.#microphone, pcConfig: { iceServers: this.#iceServers } }; }

  /** @param {any} session */
  #follow(session) {
    this.#session = session;
    this.#connection.settle();
    session.on('reinvite', () => this.#found());
    session.on('sdp', (/** @type {any} */ e) => { // JsSIP keeps a hold only in its offers
      if (e.originator === 'local' && this.held) e.sdp = e.sdp.replace('a=sendrecv', 'a=sendonly').replace('a=recvonly', 'a=inactive');
    });
    // The node learns our address from the connectivity checks, so no candidate is worth waiting for.
    session.on('icecandidate', (/** @type {any} */ e) => e.ready());
    session.on('progress', (/** @type {any} */ e) => e.originator === 'remote' && this.#update({ state: 'alerting' }));
    session.on('accepted', (/** @type {any} */ e) => {
      const connected = e.response?.hasHeader('P-Asserted-Identity') &&
        JsSIP.NameAddrHeader.parse(e.response.getHeader('P-Asserted-Identity')); // after a pickup
      if (connected) this.peer = { name: connected.display_name ?? '', address: connected.uri.user ?? '' };
      this.#update({ state: 'active', since: Date.now() });
      if (session.connection.connectionState !== 'connected') this.#awaitMedia(audioTimeout, 'Your network blocks the audio.');
    });
    session.on('failed', (/** @type {any} */ e) => this.#failed(e));
    session.on('ended', (/** @type {any} */ e) => {
      const cause = /text="([^"]*)"/.exec(e.message?.getHeader('Reason') ?? '')?.[1] ?? '';
      this.#end({ outcome: 'Call ended.', problem: e.cause === JsSIP.C.causes.BYE ? endings[cause] ?? '' : 'The connection was lost.' });
    });
  }

  /** @param {{ originator: string, message: any }} event */
  #failed({ originator, message }) {
    if (this.#session.direction === 'incoming') {
      const elsewhere = originator === 'remote' && /SIP\s*;\s*cause=200/.test(message?.getHeader('Reason') ?? '');
      return this.#end({ outcome: elsewhere ? 'Answered on another phone.' : `Missed call from ${this.peer.name || this.peer.address}.` });
    }
    const status = message?.status_code;
    const warning = status && /^399 \S+ "(.*\.)"/.exec(message.getHeader('Warning') ?? '')?.[1]; // a sentence is meant for the user
    this.#end({ problem: warning || explain(status ?? 503) });
  }

  #followMedia() {
    const media = /** @type {RTCPeerConnection} */ (this.#session.connection);
    media.addEventListener('track', ({ track }) => this.#update({ audio: new MediaStream([track]) }));
    media.addEventListener('connectionstatechange', () => {
      if (media.connectionState !== 'connected') return;
      clearTimeout(this.#timer);
      this.#update({ interrupted: false });
    });
    // JsSIP would hang up when ICE fails, though another node may be about to take the call over.
    media.addEventListener('iceconnectionstatechange', event => {
      if (this.state !== 'active' || !['disconnected', 'failed'].includes(media.iceConnectionState)) return;
      event.stopImmediatePropagation();
      if (this.interrupted) return;
      this.#update({ interrupted: true });
      this.#awaitMedia(recoveryTimeout, 'The connection was lost.');
      if (this.#connection.isOpen) this.#reconnected();
    }, { capture: true });
  }

  /**
   * @param {number} timeout
   * @param {string} problem
   */
  #awaitMedia(timeout, problem) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#end({ problem }), timeout);
  }

  #reconnected = () => this.#search(performance.now() + recoveryTimeout);

  /**
   * #search moves the dialog to the new WebSocket, as any request does. A node without the call refuses it, and tells the node that
   * takes the call over where we are.
   * @param {number} deadline
   */
  #search(deadline) {
    clearTimeout(this.#searchTimer);
    if (this.state !== 'active' || !this.#connection.isOpen || performance.now() > deadline) return;
    const onSuccessResponse = () => {
      if (this.interrupted && this.#searchTimer) this.#session.renegotiate({ rtcOfferConstraints: { iceRestart: true } });
      this.#found();
    };
    this.#session.sendRequest('OPTIONS', { eventHandlers: { onSuccessResponse } });
    this.#searchTimer = setTimeout(() => this.#search(deadline), searchInterval);
  }

  #found() {
    clearTimeout(this.#searchTimer);
    this.#searchTimer = 0;
    this.#connection.settle();
  }

  /** The transaction of an unanswered call is lost with its WebSocket. */
  #disconnected = () => {
    if (this.state !== 'active') this.#end({ problem: 'The phone service cannot be reached. Check your connection, and try again.' });
  };

  /** @param {Partial<Call>} changes */
  #update(changes = {}) {
    if (this.state === 'ended') return;
    Object.assign(this, changes);
    this.dispatchEvent(new Event('change'));
  }

  /**
   * @param {Partial<Call>} changes
   * @param {object} options of JsSIP's terminate
   */
  #end(changes = {}, options = {}) {
    if (this.state === 'ended') return;
    this.#update({ ...changes, state: 'ended' });
    if (this.#session && !this.#session.isEnded()) this.#session.terminate(options);
    clearTimeout(this.#timer);
    this.#closeMicrophone();
    this.#connection.removeEventListener('open', this.#reconnected);
    this.#connection.removeEventListener('close', this.#disconnected);
  }
}
