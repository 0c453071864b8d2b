import { uriOf } from './address.js';
import { devices, microphoneProblem, openMicrophone } from './headset.js';
import { JsSIP, causeOf, followAudio, restartICE, sendDigit, sendTrack, warningOf } from './sip.js';
import { playChime, silence } from './sound.js';
import { iceServers } from './turn.js';
import { unreachable } from './words.js';

/** @import { Connection } from './connection.js' */

const audioTimeout = 15000; // ms from the answer to a media path
const recoveryTimeout = 45000; // a takeover tries for 40 s
const searchInterval = 500;
const holdRetry = 200;

/** @type {Record<number, string>} */
const refusals = {
  401: 'Your sign-in was not accepted.',
  402: 'The account has no funds left.',
  403: 'That call is not allowed, or the account is blocked or at a limit. In an emergency, use another phone.',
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
  'blocked': 'The account was blocked.', 'time-limit': 'The call has reached its time limit.',
  'no-media-path': 'Your network blocks the audio.' };

const noEmergencyAudio = 'The emergency service cannot hear you. Keep this call open, and also call from another phone.';

/** @param {number} status */
const explain = status => refusals[status] ?? `The call has failed (SIP ${status}).`;

/** @param {any} header a JsSIP.NameAddrHeader */
const partyOf = ({ display_name: name, uri }) => ({ name: name?.replace(/\\(.)/g, '$1') ?? '', address: uri.user ?? '' });

/** Call is one call in either direction. Its event is change. */
export class Call extends EventTarget {
  /** @type {'ringing' | 'calling' | 'alerting' | 'refused' | 'connecting' | 'active' | 'ended'} refused: the node still announces why */
  state = 'calling';
  /** The other party. */
  peer = { name: '', address: '' };
  /** @type {MediaStream | undefined} what it sends */
  audio;
  /** When the call was answered. */
  since = 0;
  /** @type {import('./turn.js').Grant} */
  grant;
  transferring = false;
  /** As the user wants it. The node may not know yet. */
  held = false;
  /** An emergency call or its callback. The page never gives it up, because the service can still act on it. */
  emergency = false;
  /** The media path is lost for the moment. */
  interrupted = false;
  /** What has failed last, and how the call has ended if nothing has. Both are for the user. */
  problem = '';
  outcome = '';
  /** @type {any} a JsSIP.RTCSession; none while an outgoing call waits for the microphone */
  #session;
  /** @type {{ source: MediaStreamTrack, copy: MediaStreamTrack } | undefined} a copy, because JsSIP disables it during a hold */
  #sent;
  #offersHold = false;
  #holdTimer = 0;
  #connection;
  #timer = 0;
  #searchTimer = 0;

  /**
   * @param {Connection} connection
   * @param {Call['grant']} grant
   */
  constructor(connection, grant) {
    super();
    this.#connection = connection;
    this.grant = grant;
    connection.addEventListener('open', this.#reconnected);
    connection.addEventListener('close', this.#disconnected);
    devices.addEventListener('change', this.#followMicrophone);
  }

  get name() { return this.peer.name || this.peer.address || 'Unknown caller'; }
  get incoming() { return this.#session?.direction === 'incoming'; }
  get settled() { return this.state === 'active' && !this.transferring; }

  /** @param {string} name is shown unless the party has one by now */
  suggestName(name) {
    if (!this.peer.name && !this.since) this.#update({ peer: { ...this.peer, name } });
  }

  /**
   * @param {any} agent
   * @param {string} address
   * @param {string} name
   * @param {string[]} extraHeaders
   */
  async dial(agent, address, name, extraHeaders = []) {
    if (this.outcome || this.problem) return; // a visitor's call has ended before the socket was open
    this.#update({ peer: { name, address } });
    const open = await openMicrophone();
    if (!open || this.state === 'ended') return this.#end({ problem: microphoneProblem() });
    if (!this.#connection.isOpen) return this.#disconnected();
    this.#follow(agent.call(JsSIP.URI.parse(uriOf(address)), { ...this.#media(), extraHeaders }));
    this.#followMedia();
  }

  /**
   * @param {any} session an incoming JsSIP.RTCSession
   * @param {any} invite its request
   */
  ring(session, invite) {
    this.emergency = invite.getHeader('Priority') === 'psap-callback';
    this.peer = partyOf(session.remote_identity);
    this.state = 'ringing';
    this.#follow(session);
    // The switchboard answers by a NOTIFY in the early dialog, which JsSIP would refuse.
    const receive = session.receiveRequest.bind(session);
    session.receiveRequest = (/** @type {any} */ request) => {
      if (request.method !== 'NOTIFY' || request.getHeader('Event') !== 'talk') return receive(request);
      this.#answerRemotely(request);
    };
  }

  /** @param {any} notify */
  async #answerRemotely(notify) {
    await this.answer();
    if (this.state === 'ringing' || this.state === 'ended') return notify.reply(480, 'No Microphone');
    notify.reply(200);
    playChime(); // the microphone must not open unnoticed
  }

  /** answer lets the call ring on if there is no microphone, so that the user can still plug one in. */
  async answer() {
    if (this.state !== 'ringing') return;
    this.#update({ state: 'connecting', problem: '' });
    const open = await openMicrophone();
    if (!open || this.#session.isEnded()) return this.#update({ state: 'ringing', problem: microphoneProblem() });
    this.#session.answer(this.#media());
    this.#followMedia();
  }

  /** hangUp also cancels and declines. A 603 would stop the user's other phones too. */
  hangUp() { this.#end({ problem: '', outcome: 'Call ended.' }, this.state === 'ringing' ? { status_code: 486 } : {}); }

  /** @param {boolean} held */
  hold(held) {
    if (this.state !== 'active') return;
    this.#update({ held });
    this.#followMicrophone();
    this.#offerHold();
  }

  /** #offerHold tells the node, as soon as that can be reached and no other offer is pending. */
  #offerHold() {
    clearTimeout(this.#holdTimer);
    if (this.state !== 'active' || this.held === this.#session.isOnHold().local) return;
    if (!this.#offersHold && this.#connection.isOpen && !this.#searchTimer) {
      this.#offersHold = this.#session[this.held ? 'hold' : 'unhold']({}, () => { this.#offersHold = false; });
    }
    this.#holdTimer = setTimeout(() => this.#offerHold(), holdRetry);
  }

  /** @param {string} digit */
  press(digit) { sendDigit(this.#session, digit); }

  /** @param {string | Call} target is an address, or for an attended transfer our call with it. The calls go on if it fails. */
  transfer(target) {
    if (!this.settled) return;
    const blind = typeof target === 'string', outcome = `Transferred to ${blind ? target : target.name}.`;
    /** @param {number} status */
    const failed = status => {
      if (!blind) target.#update({ outcome: '' });
      this.#update({ transferring: false, problem: `The transfer has failed. ${explain(status)}` });
    };
    const uri = JsSIP.URI.parse(uriOf(blind ? target : target.peer.address || 'anonymous'));
    const transfer = this.#connection.isOpen && this.#session.refer(uri, blind ? {} : { replaces: target.#asReplaced() });
    if (!transfer) return failed(503);
    transfer.on('requestFailed', (/** @type {any} */ e) => failed(e.response?.status_code ?? 503));
    transfer.on('failed', (/** @type {any} */ e) => failed(e.status_line.status_code));
    transfer.on('accepted', () => queueMicrotask(() => this.#end({ outcome }))); // after our 200
    if (!blind) target.outcome = outcome; // the node ends that call
    this.#update({ transferring: true, problem: '' });
  }

  /** #asReplaced returns what JsSIP reads of a session for Replaces. An incoming session itself would give it the wrong tags. */
  #asReplaced() {
    const { call_id, local_tag, remote_tag } = this.#session._dialog.id;
    return { _request: { call_id }, _to_tag: remote_tag, _from_tag: local_tag };
  }

  /** #track returns the call's copy of the current microphone. */
  #track() {
    const source = devices.microphone.track ?? silence().getAudioTracks()[0];
    if (source !== this.#sent?.source) {
      this.#sent?.copy.stop();
      this.#sent = { source, copy: source.clone() };
    }
    return this.#sent.copy;
  }

  #followMicrophone = () => {
    if (!this.#session?.connection) return;
    const track = this.#track();
    track.enabled = !devices.muted && !this.held;
    this.#session[track.enabled ? 'unmute' : 'mute']({ audio: true }); // or JsSIP would enable it after a hold
    sendTrack(this.#session, track);
  };

  #media() {
    return { mediaStream: new MediaStream([this.#track()]), pcConfig: { iceServers: iceServers(this.grant, this.#connection.urls) } };
  }

  /** @param {any} message may name the other party, as after a pickup or a transfer */
  #identify(message) {
    const asserted = message?.hasHeader('P-Asserted-Identity') && JsSIP.NameAddrHeader.parse(message.getHeader('P-Asserted-Identity'));
    if (asserted) this.#update({ peer: partyOf(asserted) });
  }

  /** @param {any} session */
  #follow(session) {
    this.#session = session;
    this.#connection.settle();
    session.on('reinvite', () => this.#found());
    for (const type of ['reinvite', 'update']) session.on(type, (/** @type {any} */ e) => this.#identify(e.request));
    session.on('sdp', (/** @type {any} */ e) => { // JsSIP keeps a hold only in its offers
      if (e.originator !== 'local' || !session.isOnHold().local) return;
      e.sdp = e.sdp.replace('a=sendrecv', 'a=sendonly').replace('a=recvonly', 'a=inactive');
    });
    session.on('progress', (/** @type {any} */ e) => {
      if (e.originator === 'remote' && this.state !== 'refused') this.#update({ state: 'alerting' });
    });
    // That event has only the first response with SDP, but a later one may say that an emergency call has failed.
    const receive = session._receiveInviteResponse.bind(session);
    session._receiveInviteResponse = (/** @type {any} */ response) => {
      if (response.status_code < 200 && response.hasHeader('Conclave-Emergency')) this.#followEmergency(response);
      receive(response);
    };
    session.on('accepted', (/** @type {any} */ e) => {
      this.#identify(e.response);
      this.#followMicrophone();
      this.#update({ state: 'active', since: Date.now() });
      if (session.connection.connectionState !== 'connected') this.#awaitMedia(audioTimeout, endings['no-media-path']);
    });
    session.on('failed', (/** @type {any} */ e) => this.#failed(e));
    session.on('ended', (/** @type {any} */ e) => {
      const problem = e.cause === JsSIP.C.causes.BYE ? endings[causeOf(e.message) ?? ''] ?? '' : 'The connection was lost.';
      this.#end({ outcome: this.outcome || 'Call ended.', problem });
    });
  }

  /** @param {any} response a provisional one */
  #followEmergency(response) {
    const problem = warningOf(response);
    this.#update(problem ? { emergency: true, state: 'refused', problem } : { emergency: true });
  }

  /** @param {{ originator: string, message: any }} event */
  #failed({ originator, message }) {
    if (this.incoming) {
      const elsewhere = originator === 'remote' && /SIP\s*;\s*cause=200/.test(message?.getHeader('Reason') ?? '');
      return this.#end({ outcome: elsewhere ? 'Answered on another phone.' : `Missed call from ${this.name}.` });
    }
    const warning = warningOf(message);
    this.#end({ problem: warning?.endsWith('.') ? warning : explain(message?.status_code ?? 503) }); // a sentence is meant for the user
  }

  #followMedia() {
    const connected = () => {
      clearTimeout(this.#timer);
      this.#update({ interrupted: false, ...this.problem === noEmergencyAudio && { problem: '' } });
    };
    const interrupted = () => { // another node may be about to take the call over
      if (this.state !== 'active' || this.interrupted) return;
      this.#update({ interrupted: true });
      this.#awaitMedia(recoveryTimeout, 'The connection was lost.');
      if (this.#connection.isOpen) this.#reconnected();
    };
    followAudio(this.#session, { audio: audio => this.#update({ audio }), connected, interrupted, failed: interrupted });
  }

  /**
   * @param {number} timeout
   * @param {string} problem
   */
  #awaitMedia(timeout, problem) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.emergency ? this.#update({ problem: noEmergencyAudio }) : this.#end({ problem }), timeout);
  }

  #reconnected = () => this.#search(performance.now() + recoveryTimeout);

  /**
   * #search moves the dialog to the new WebSocket, as any request does. A node without the call refuses it, and tells the node that
   * takes the call over where we are.
   * @param {number} deadline
   */
  #search(deadline) {
    clearTimeout(this.#searchTimer);
    this.#searchTimer = 0;
    if (this.state !== 'active' || !this.#connection.isOpen || performance.now() > deadline) return;
    const onSuccessResponse = () => {
      if (this.interrupted && this.#searchTimer) restartICE(this.#session);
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
    if (this.state !== 'active') this.#end({ problem: unreachable });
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
    devices.removeEventListener('change', this.#followMicrophone);
    this.#update({ ...changes, state: 'ended' });
    if (this.#session && !this.#session.isEnded()) this.#session.terminate(options);
    clearTimeout(this.#timer);
    this.#sent?.copy.stop();
    this.#connection.removeEventListener('open', this.#reconnected);
    this.#connection.removeEventListener('close', this.#disconnected);
  }
}
