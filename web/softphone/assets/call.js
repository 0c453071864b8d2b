import { uriOf } from './address.js';
import { devices, microphoneProblem, openMicrophone } from './headset.js';
import { fromNode, t } from './i18n.js';
import { translateMark } from './language.js';
import { JsSIP, abandonOffer, causeOf, followAudio, repeatFailedOffers, restartICE, sendDigit, sendTrack, warningOf } from './sip.js';
import { playChime, silence } from './sound.js';
import { iceServers } from './turn.js';

/** @import { Connection } from './connection.js' */
/** @import { Destination } from './destination.js' */
/** @import { Key } from './i18n.js' */

const audioTimeout = 15000; // ms from the answer to a media path
const recoveryTimeout = 45000; // a takeover tries for 40 s
const searchInterval = 500;
const holdRetry = 200;
const recorderType = 'application/conclave-recording+json';

/** @type {Record<number, Key>} */
const refusals = {
  401: 'refusal.sign-in',
  402: 'refusal.funds',
  403: 'refusal.forbidden',
  404: 'refusal.unknown',
  408: 'refusal.no-answer',
  480: 'refusal.unavailable',
  484: 'refusal.incomplete',
  486: 'refusal.busy',
  487: 'refusal.no-answer',
  488: 'refusal.codecs',
  503: 'refusal.later',
  600: 'refusal.busy',
  603: 'refusal.declined',
};

/** @type {Record<string, Key>} by the text in the Reason of a BYE */
const endings = { 'no-funds': refusals[402], 'error': 'ending.failure', 'outage': 'ending.failure',
  'media-timeout': 'ending.lost', 'peer-lost': 'ending.peer-lost',
  'blocked': 'ending.blocked', 'time-limit': 'ending.time-limit', 'alone': 'ending.alone',
  'no-media-path': 'ending.no-audio' };

/** @param {number} status */
const explain = status => t(refusals[status] ?? 'refusal.status', { status });

/** @param {any} header a JsSIP.NameAddrHeader */
const partyOf = ({ display_name: name, uri }) => ({ name: name?.replace(/\\(.)/g, '$1') ?? '', address: uri.user ?? '' });

/** Call is one call in either direction. Its event is change. */
export class Call extends EventTarget {
  /** @type {'ringing' | 'calling' | 'alerting' | 'refused' | 'connecting' | 'active' | 'ended'} refused: the node still announces why */
  state = 'calling';
  id = /** @type {string} */ (JsSIP.Utils.newUUID());
  /** The other party. */
  peer = { name: '', address: '' };
  /** @type {MediaStream | undefined} what it sends */
  audio;
  /** When the call was answered. */
  since = 0;
  /** @type {import('./turn.js').Grant} */
  grant;
  transferring = false;
  /** As the node has last reported it. */
  recorder = { recording: false, canStart: false, canStop: false };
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
  /** @type {{ address: string, name: string, detail: string } | undefined} */
  #label;
  #unheard = ''; // the problem of an emergency call without audio, in the language in which it was shown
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

  get name() {
    const { name, address } = this.peer;
    return translateMark(name !== address && name || this.#peerLabel?.name || address) || t('call.unknown');
  }

  /** The party's extension or number, unless the name is just that. */
  get detail() {
    const detail = this.#peerLabel?.detail ?? this.peer.address;
    return translateMark(detail) === this.name ? '' : detail;
  }

  get #peerLabel() { return this.#label?.address === this.peer.address ? this.#label : undefined; }
  get incoming() { return this.#session?.direction === 'incoming'; }
  get settled() { return this.state === 'active' && !this.transferring; }

  /** @param {{ address: string, name: string, detail: string }} label is the directory's, and counts while the party has that address */
  setLabel(label) {
    if (label.address !== this.peer.address) return;
    this.#label = label;
    this.#update();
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
    this.#update({ peer: partyOf(session.remote_identity), state: 'ringing' });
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
  hangUp() { this.#end({ problem: '', outcome: t('ending.normal') }, this.state === 'ringing' ? { status_code: 486 } : {}); }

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

  /**
   * record does what a desk phone's Record key does. JsSIP's sendInfo would end the call if a node failed at that moment.
   * @param {boolean} on
   */
  record(on) {
    if (this.state !== 'active') return;
    const failed = () => this.#update({ problem: t(on ? 'recording.not-started' : 'recording.not-stopped') });
    if (!this.#connection.isOpen) return failed();
    this.#update({ problem: '' });
    this.#session.sendRequest('INFO', { extraHeaders: [`Record: ${on ? 'on' : 'off'}`],
      eventHandlers: { onErrorResponse: failed, onDialogError: failed, onRequestTimeout: failed, onTransportError: failed } });
  }

  /** @param {Destination | Call} target is a call for an attended transfer. The calls go on if it fails. */
  transfer(target) {
    if (!this.settled) return;
    const blind = !(target instanceof Call), address = blind ? target.address : target.peer.address || 'anonymous';
    const outcome = t('transfer.done', { name: target.name || address });
    /** @param {number} status */
    const failed = status => {
      if (!blind) target.#update({ outcome: '' });
      this.#update({ transferring: false, problem: `${t('transfer.failed')} ${explain(status)}` });
    };
    const uri = JsSIP.URI.parse(uriOf(address));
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
    repeatFailedOffers(session);
    session.on('reinvite', () => this.#found());
    for (const type of ['reinvite', 'update']) session.on(type, (/** @type {any} */ e) => this.#identify(e.request));
    session.on('newInfo', (/** @type {any} */ { originator, info }) => {
      if (originator === 'remote' && info.contentType === recorderType) this.#update({ recorder: JSON.parse(info.body) });
    });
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
      const ending = e.cause === JsSIP.C.causes.BYE ? endings[causeOf(e.message) ?? ''] : 'ending.lost';
      this.#end({ outcome: this.outcome || t('ending.normal'), problem: ending ? t(ending) : '' });
    });
  }

  /** @param {any} response a provisional one */
  #followEmergency(response) {
    const problem = fromNode(warningOf(response) ?? '');
    this.#update(problem ? { emergency: true, state: 'refused', problem } : { emergency: true });
  }

  /** @param {{ originator: string, message: any }} event */
  #failed({ originator, message }) {
    if (this.incoming) {
      const elsewhere = originator === 'remote' && /SIP\s*;\s*cause=200/.test(message?.getHeader('Reason') ?? '');
      return this.#end({ outcome: elsewhere ? t('ending.elsewhere') : t('ending.missed', { name: this.name }) });
    }
    const warning = warningOf(message); // a sentence is meant for the user
    this.#end({ problem: warning?.endsWith('.') ? fromNode(warning) : explain(message?.status_code ?? 503) });
  }

  #followMedia() {
    const connected = () => {
      clearTimeout(this.#timer);
      this.#update({ interrupted: false, ...this.problem === this.#unheard && { problem: '' } });
    };
    const interrupted = () => { // another node may be about to take the call over
      if (this.state !== 'active' || this.interrupted) return;
      this.#update({ interrupted: true });
      this.#awaitMedia(recoveryTimeout, 'ending.lost');
      if (this.#connection.isOpen) this.#search(performance.now() + recoveryTimeout);
    };
    followAudio(this.#session, { audio: audio => this.#update({ audio }), connected, interrupted, failed: interrupted });
  }

  /**
   * @param {number} timeout
   * @param {Key} ending
   */
  #awaitMedia(timeout, ending) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      if (!this.emergency) return this.#end({ problem: t(ending) });
      this.#unheard = t('emergency.unheard');
      this.#update({ problem: this.#unheard });
    }, timeout);
  }

  #reconnected = () => {
    if (this.state === 'active') abandonOffer(this.#session);
    this.#search(performance.now() + recoveryTimeout);
  };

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
    if (this.state !== 'active') this.#end({ problem: t('status.unreachable') });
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
