// Rates the connection by the statistics of the call's audio.

const interval = 2000; // ms
/** Loss is averaged over so many intervals, so that the rating does not flicker. */
const windowLength = 5;
/** Silence has few packets, and the loss of one of them means little. */
const minPackets = 100;
const limits = { fair: { loss: 0.02, roundTrip: 300 }, weak: { loss: 0.08, roundTrip: 600 } };

/** @typedef {{sent: number, sentLost: number, received: number, receivedLost: number, roundTrip: number}} Sample */

export class Quality {
  /** The share of lost packets, in the worse direction. */
  loss = 0;
  /** In ms. */
  roundTrip = 0;
  /** @type {Sample[]} */
  #samples = [];
  /** @type {RTCPeerConnection | undefined} */
  #connection;
  #timer;

  /**
   * @param {() => RTCPeerConnection | undefined} connection
   * @param {() => void} measured
   */
  constructor(connection, measured) {
    this.#timer = setInterval(() => this.#measure(connection()).then(measured, () => {}), interval); // it fails during a reconnect
  }

  get rating() {
    return /** @type {const} */ (['weak', 'fair']).find(r => this.loss >= limits[r].loss || this.roundTrip >= limits[r].roundTrip) ?? 'good';
  }

  close() { clearInterval(this.#timer); }

  /** @param {RTCPeerConnection | undefined} connection */
  async #measure(connection) {
    const last = { sent: 0, sentLost: 0, received: 0, receivedLost: 0, roundTrip: 0 };
    (await connection?.getStats())?.forEach(s => {
      if (s.type === 'outbound-rtp') last.sent = s.packetsSent;
      if (s.type === 'remote-inbound-rtp') last.sentLost = s.packetsLost ?? 0;
      if (s.type === 'inbound-rtp') [last.received, last.receivedLost] = [s.packetsReceived, s.packetsLost ?? 0];
      last.roundTrip ||= 1000 * ((s.nominated ? s.currentRoundTripTime : s.roundTripTime) ?? 0);
    });
    this.#samples = connection === this.#connection ? [...this.#samples.slice(-windowLength), last] : [last];
    this.#connection = connection;
    /** @param {keyof Sample} counter */
    const growth = counter => Math.max(0, last[counter] - this.#samples[0][counter]);
    const outbound = growth('sentLost') / Math.max(growth('sent'), growth('sentLost'), minPackets);
    this.loss = Math.max(outbound, growth('receivedLost') / Math.max(growth('received') + growth('receivedLost'), minPackets));
    this.roundTrip = Math.min(...this.#samples.slice(-3).map(s => s.roundTrip));
  }
}
