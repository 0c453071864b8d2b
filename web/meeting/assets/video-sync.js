// Lip sync. A browser synchronizes one picture with one voice, but the node mixes all voices into one stream. So the page holds
// each picture back by the time that its voice spends in the nodes and in this browser.

/** Measures how long audio takes from the network to the loudspeaker. */
export class PlayoutDelay {
  /** @type {Map<string, {total: number, count: number}>} */
  #last = new Map();
  /** The latest result, in ms. */
  value = 60;

  /** @param {RTCRtpReceiver | undefined} receiver */
  async measure(receiver) {
    let buffer = NaN, device = 0;
    (await receiver?.getStats())?.forEach(s => {
      if (s.type === 'inbound-rtp') buffer = this.#mean(s.id, s.jitterBufferDelay, s.jitterBufferEmittedCount);
      if (s.type === 'media-playout') device = this.#mean(s.id, s.totalPlayoutDelay, s.totalSamplesCount) || 0;
    });
    if (buffer > 0) this.value = Math.min(Math.round(1000 * (buffer + device)), 1000);
  }

  /**
   * Returns the mean of a sum since the last time.
   * @param {string} id
   * @param {number} total
   * @param {number} count
   */
  #mean(id, total, count) {
    const last = this.#last.get(id) ?? { total: 0, count: 0 };
    this.#last.set(id, { total, count });
    return (total - last.total) / (count - last.count);
  }
}
