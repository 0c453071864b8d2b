// How the meeting page and the softphone use JsSIP. A session is a JsSIP.RTCSession.

import { relayLoopback } from './loopback.js';

/** JsSIP is loaded by a script element, and its bundle has no type declarations. */
export const JsSIP = /** @type {any} */ (globalThis).JsSIP;

/** For how many ms a failed offer is repeated. A takeover tries for 40 s. */
const offerTimeout = 45000;

export const viaTransport = location.protocol === 'https:' ? 'WSS' : 'WS';

/**
 * createAgent returns a user agent. Its transport never seems to close, so that the page decides what becomes of the calls.
 * @param {EventTarget & { send: (message: string) => void }} transport has the message events of a Socket
 * @param {object} settings
 */
export function createAgent(transport, settings) {
  const socket = {
    via_transport: viaTransport, url: `ws://${location.hostname}`, sip_uri: `sip:${location.hostname};transport=ws`,
    onconnect() {},
    /** @type {(message: string) => void} */
    ondata() {},
    connect() { this.onconnect(); },
    disconnect() {},
    /** @param {string} message */
    send(message) {
      transport.send(message);
      return true;
    },
  };
  transport.addEventListener('message', event => socket.ondata(/** @type {MessageEvent} */ (event).data
    .replace(/\r\nWWW-Authenticate:.*algorithm=SHA.*/, '') // JsSIP reads only the first challenge, and knows only MD5
    .replace(/^SIP\/2\.0 491/, 'SIP/2.0 500'))); // it would repeat the request with its old CSeq; see repeatFailedOffers
  const agent = new JsSIP.UA({ sockets: [socket], register: false, session_timers: false, ...settings });
  agent.start();
  return agent;
}

/**
 * followAudio reports the media path of a session that has just called or answered.
 * @param {any} session
 * @param {{ audio: (stream: MediaStream) => void, connected: () => void, interrupted: () => void, failed: () => void }} on
 */
export function followAudio(session, on) {
  const media = /** @type {RTCPeerConnection} */ (session.connection);
  relayLoopback(media);
  // The node learns our address from the connectivity checks, so no candidate is worth waiting for.
  session.on('icecandidate', (/** @type {any} */ e) => e.ready());
  media.addEventListener('track', ({ track }) => on.audio(new MediaStream([track])));
  media.addEventListener('connectionstatechange', () => {
    if (media.connectionState === 'connected') on.connected();
    if (media.connectionState === 'failed') on.failed();
  });
  media.addEventListener('iceconnectionstatechange', event => {
    if (media.iceConnectionState === 'disconnected') on.interrupted();
    if (media.iceConnectionState !== 'failed') return;
    event.stopImmediatePropagation(); // JsSIP would hang up, though the call may yet recover
    on.failed();
  }, { capture: true });
}

/**
 * repeatFailedOffers keeps a call whose re-INVITE fails, which JsSIP would end at once. During a failover, a re-INVITE may cross the
 * node's own, be lost, or reach a node that does not have the call yet.
 * @param {any} session
 */
export function repeatFailedOffers(session) {
  const sendRequest = session.sendRequest.bind(session), sendOffer = session._sendReinvite.bind(session);
  session.sendRequest = (/** @type {string} */ method, /** @type {any} */ options) => {
    if (method !== 'INVITE') return sendRequest(method, options);
    const failed = options.eventHandlers.onErrorResponse;
    Object.assign(options.eventHandlers, { onDialogError: failed, onRequestTimeout: failed, onTransportError: failed });
    return sendRequest(method, options);
  };
  session._sendReinvite = (/** @type {any} */ options) => {
    const deadline = performance.now() + offerTimeout;
    const attempt = () => {
      if (session.isEnded()) return;
      if (session.isReadyToReOffer()) sendOffer({ ...options, eventHandlers: { ...options.eventHandlers, failed } });
      else failed();
    };
    const failed = () => {
      if (performance.now() < deadline) setTimeout(attempt, glareDelay(session));
      else if (!session.isEnded()) options.eventHandlers.failed();
    };
    attempt();
  };
}

/**
 * abandonOffer fails a re-INVITE that was sent by a former WebSocket. JsSIP would wait for its answer, and refuse the node's offers.
 * @param {any} session
 */
export function abandonOffer(session) {
  if (!session._dialog?.uac_pending_reply) return;
  for (const transaction of Object.values(session._ua._transactions.ict)) {
    if (transaction.request.call_id === session._dialog.id.call_id) transaction.onTransportError();
  }
}

/**
 * glareDelay returns the pause of RFC 3261 section 14.1 in ms, which lets the called side go first.
 * @param {any} session
 */
const glareDelay = session => session.direction === 'outgoing' ? 2100 + 1900 * Math.random() : 2000 * Math.random();

/**
 * @param {any} session
 * @returns {boolean} false while another offer is pending
 */
export const restartICE = session => session.renegotiate({ rtcOfferConstraints: { iceRestart: true } });

/**
 * @param {any} session
 * @returns {RTCRtpSender | undefined}
 */
const senderOf = session => session?.connection?.getSenders()[0];

/**
 * @param {any} session may be undefined
 * @param {MediaStreamTrack} track
 */
export function sendTrack(session, track) {
  senderOf(session)?.replaceTrack(track).catch(() => {}); // the connection has closed meanwhile
}

/**
 * sendDigit sends a telephone event (RFC 4733), in early media too.
 * @param {any} session may be undefined
 * @param {string} digit
 */
export function sendDigit(session, digit) {
  const dtmf = senderOf(session)?.dtmf;
  if (dtmf && dtmf.canInsertDTMF !== false) dtmf.insertDTMF(dtmf.toneBuffer + digit); // older Firefox lacks canInsertDTMF
}

/** @param {any} bye */
export const causeOf = bye => /text="([^"]*)"/.exec(bye?.getHeader('Reason') ?? '')?.[1];

/** @param {any} response */
export const warningOf = response => /^399 \S+ "(.*)"/.exec(response?.getHeader('Warning') ?? '')?.[1];
