// The call. When its audio loses its way, ICE is restarted. When that fails, or the socket does, a new call names the old one, and the
// node gives it the same seat.

import { browserID } from './room.js';
import { Servers } from './servers.js';
import { causeOf, createAgent, followAudio, restartICE, sendDigit, sendTrack, warningOf } from './sip.js';
import { Socket, ownServer } from './socket.js';
import { iceServers } from './turn.js';

const socketTimes = { open: 4500, ping: 1500, pong: 3000 }; // ms
const lookEvery = 1500;
const deadAfter = 4000; // without a way for audio
const directFor = 1500; // from the answer until TURN is tried too
const retryAfter = 300;
const thrift = 'usedtx=1;maxplaybackrate=16000'; // wideband, and nothing in silence: a node holds several times as many
const giveUpAfter = 60000; // the node has let the caller go by then

/** Line is one stay in a room. It tells by events: dialing, news, audio, confirmed, video, away, and last of all over. */
export class Line extends EventTarget {
  #seat = crypto.randomUUID();
  #wanted;
  #servers;
  #call; // its id, once the node has told it
  #grant; // of TURN servers, for when UDP does not get through
  #attempt; // the call that is being made, or is up
  #awaySince;
  #heard = false; // audio has had a way
  #over = false;

  /** wanted has room, name, microphone, and link or code; or after a reload, the fields of saved. */
  constructor(wanted) {
    super();
    if (wanted.call) [this.#seat, this.#call, this.#grant, this.#heard] = [wanted.seat, wanted.call, wanted.grant, wanted.heard];
    this.#wanted = wanted;
    this.#servers = new Servers(wanted.servers ?? [ownServer]);
    this.#dial();
  }

  /** wish asks the node for something: mute, unmute, raise-hand, lower-hand. */
  wish(what) {
    const established = Boolean(this.#attempt?.session?.isEstablished());
    if (established) this.#attempt.session.sendInfo('application/conclave-wish', what);
    return established;
  }

  get saved() { return this.#call && { seat: this.#seat, call: this.#call, grant: this.#grant, heard: this.#heard, servers: this.#servers.saved }; }

  unload() {
    this.wish(JSON.stringify({ do: 'unload', dialog: this.#attempt?.dialog }));
    this.#over = true;
    this.#drop();
  }

  /** setMicrophone sends another stream, also after a reconnect. */
  setMicrophone(stream) {
    this.#wanted.microphone = stream;
    sendTrack(this.#attempt?.session, stream.getAudioTracks()[0]);
  }

  /** press sends a DTMF digit. */
  press(digit) { sendDigit(this.#attempt?.session, digit); }

  /** The peer connection of the audio, if the call is up. */
  get connection() { return this.#attempt?.session?.connection; }

  /** The receiver of the mixed audio, if the call is up. */
  get audioReceiver() { return this.#attempt?.session?.connection?.getReceivers()[0]; }

  /** The TURN servers. A first call that gets through without them spares the node the connections to its own. */
  get iceServers() {
    if (this.#attempt?.relays) return iceServers(this.#grant, [this.#attempt.socket.url]);
    return iceServers(this.#grant ?? {}, []);
  }

  leave() {
    const session = this.#attempt?.session;
    this.#over = true;
    if (session && !session.isEnded()) session.terminate();
    this.#end({ left: true });
  }

  #tell(type, detail) { this.dispatchEvent(new CustomEvent(type, { detail })); }

  #dial() {
    this.#tell('dialing');
    const socket = new Socket(this.#servers.next(), socketTimes);
    const agent = createAgent(socket, { uri: 'sip:browser@conclave.invalid', display_name: this.#wanted.name });
    const attempt = this.#attempt = { socket, agent, relays: Boolean(this.#grant) };
    const current = f => e => attempt === this.#attempt && !this.#over && f(e);
    socket.addEventListener('open', current(() => this.#invite(attempt, current)));
    socket.addEventListener('close', current(() => this.#lost()));
    attempt.watch = setInterval(current(() => this.#look(attempt)), lookEvery);
  }

  #invite(attempt, current) {
    const { room, link, code, microphone } = this.#wanted;
    const proof = this.#call ? `Conclave-Call: ${this.#call}` : link ? `Conclave-Link: ${link}` : `Conclave-Code: ${code}`;
    const session = attempt.session = attempt.agent.call(`sip:${room}@conclave.invalid`, {
      mediaStream: microphone, pcConfig: { iceServers: this.iceServers },
      extraHeaders: [`Conclave-Seat: ${this.#seat}`, `Conclave-Browser: ${browserID(room)}`, proof],
    });
    session.on('sdp', e => { if (e.originator === 'local') e.sdp = e.sdp.replace('useinbandfec=1', `$&;${thrift}`); });
    session.on('accepted', ({ response }) => {
      attempt.seeksWay = performance.now();
      attempt.dialog = response.getHeader('Call-ID');
      setTimeout(current(() => this.#tryRelays(attempt)), directFor);
    });
    session.on('newInfo', current(({ originator, info }) => originator === 'remote' && this.#info(info)));
    session.on('confirmed', current(() => this.#tell('confirmed')));
    session.on('failed', current(({ message }) => this.#refused(message)));
    session.on('ended', current(({ originator, message }) => originator === 'remote'
      ? this.#end({ cause: causeOf(message) }) : this.#lost()));
    followAudio(session, {
      audio: current(stream => this.#tell('audio', stream)),
      connected: current(() => {
        this.#heard = true;
        attempt.seeksWay = this.#awaySince = undefined;
        this.#tell('away', false);
      }),
      interrupted: current(() => this.#restart(attempt)),
      failed: current(() => this.#noWay(attempt)),
    });
  }

  /** tryRelays calls again if no check has got through. The first call cannot use TURN, whose credentials come with admission. */
  #tryRelays(attempt) {
    const seeks = ['new', 'checking'].includes(attempt.session.connection.iceConnectionState);
    if (!seeks || attempt.relays || !this.#grant) return;
    this.#drop();
    this.#tell('away', true);
    this.#dial();
  }

  /** restart has audio look for another way within the same call: an ICE restart. If that finds none, look makes a new call. */
  #restart(attempt) {
    if (attempt.seeksWay) return;
    attempt.seeksWay = performance.now();
    this.#tell('away', true);
    if (!restartICE(attempt.session)) this.#noWay(attempt);
  }

  #info({ contentType, body }) {
    if (contentType === 'application/conclave-video+json') this.#tell('video', JSON.parse(body));
    else if (contentType === 'application/conclave-captions+json') this.#tell('captions', JSON.parse(body));
    else this.#news(JSON.parse(body));
  }

  #news(news) {
    this.#call = news.self.call;
    if (news.turn || news.relay) this.#grant = { turn: news.turn, relay: news.relay };
    this.#servers.found(this.#attempt.socket.url, news.standby);
    if (!news.migrate) return this.#tell('news', news);
    this.#servers.leave();
    this.#lost();
  }

  /** look finds audio that finds no way. */
  #look(attempt) {
    const now = performance.now();
    if (attempt.seeksWay && now - attempt.seeksWay > deadAfter * (this.#heard || this.#grant && !attempt.relays ? 1 : 3)) return this.#noWay(attempt);
  }

  /** noWay tries again if audio has had a way before, or a TURN server is yet to be tried. */
  #noWay(attempt) {
    if (this.#heard || this.#grant && !attempt.relays) return this.#lost();
    this.#over = true;
    attempt.session.terminate();
    this.#end({ cause: 'no-media-path' });
  }

  #refused(response) {
    const status = response?.status_code;
    if (!status || this.#call && (status >= 500 || !this.#servers.hadCall(this.#attempt.socket.url))) return this.#lost();
    this.#end({ cause: status === 481 ? 'lost' : status >= 500 ? 'busy' : 'denied', refusal: response.getHeader('Conclave-Refusal'),
      words: warningOf(response) });
  }

  #lost() {
    this.#awaySince ??= performance.now();
    if (!this.#call) return this.#end({ cause: 'unreachable' });
    if (performance.now() - this.#awaySince > giveUpAfter) return this.#end({ cause: 'lost' });
    this.#drop();
    this.#tell('away', true);
    setTimeout(() => this.#over || this.#dial(), retryAfter * (1 + Math.random()));
  }

  /** drop closes the socket first: a BYE would give the seat up. */
  #drop() {
    const attempt = this.#attempt;
    this.#attempt = undefined;
    if (!attempt) return;
    clearInterval(attempt.watch);
    attempt.socket.close();
    attempt.agent.stop();
  }

  #end(why) {
    this.#over = true;
    queueMicrotask(() => this.#drop()); // JsSIP answers a BYE, or sends one, after it has told of the end
    this.#tell('over', why);
  }
}
