// A camera or a screen as it is sent: up to three sizes in VP8, and one in H.264 for phones that have nothing else. Only the layers
// that somebody watches are encoded.

/** @typedef {'camera' | 'screen'} Kind */
/** @typedef {{maxBitrate: number, maxFramerate: number}} Budget */
/** @typedef {{transceiver: RTCRtpTransceiver, index: number, codec: string, scale: number, budget: Budget}} Layer */

/** @type {Record<Kind, {vp8: Budget[], h264: Budget, h264Height: number}>} */
const budgets = {
  camera: {
    vp8: [{ maxBitrate: 110e3, maxFramerate: 15 }, { maxBitrate: 450e3, maxFramerate: 30 }, { maxBitrate: 1400e3, maxFramerate: 30 }],
    h264: { maxBitrate: 350e3, maxFramerate: 20 },
    h264Height: 360,
  },
  screen: {
    vp8: [{ maxBitrate: 180e3, maxFramerate: 5 }, { maxBitrate: 1200e3, maxFramerate: 15 }],
    h264: { maxBitrate: 350e3, maxFramerate: 5 },
    h264Height: 720,
  },
};

/** Browsers encode a first, second and third size only from pictures of so many pixels. */
const pixelsForSizes = [0, 480 * 270, 960 * 540];

/**
 * Returns a codec as the node forwards it, or nothing if the browser cannot both encode and decode it.
 * @param {'VP8' | 'H264' | 'rtx'} name
 */
export function codec(name) {
  /** @param {RTCRtpCodec} c */
  const fits = c => c.mimeType === `video/${name}` &&
    (name !== 'H264' || ['packetization-mode=1', 'profile-level-id=42e0'].every(p => c.sdpFmtpLine?.includes(p)));
  if (!RTCRtpSender.getCapabilities('video')?.codecs.some(fits)) return [];
  return RTCRtpReceiver.getCapabilities('video')?.codecs.filter(fits).slice(0, 1) ?? [];
}

export class Source {
  #kind;
  #vp8;
  #h264;
  /** @type {MediaStreamTrack | null} */
  #track = null;
  #applied = '';
  #applying = Promise.resolve();

  /**
   * @param {RTCPeerConnection} connection
   * @param {Kind} kind
   */
  constructor(connection, kind) {
    /** @type {(name: 'VP8' | 'H264', sendEncodings: RTCRtpEncodingParameters[]) => RTCRtpTransceiver} */
    const add = (name, sendEncodings) => {
      const transceiver = connection.addTransceiver('video', { direction: 'sendonly', sendEncodings });
      transceiver.setCodecPreferences([...codec(name), ...codec('rtx')]);
      return transceiver;
    };
    this.#kind = kind;
    this.#vp8 = add('VP8', budgets[kind].vp8.map((_, i) => ({ rid: String(i), active: false })));
    this.#h264 = codec('H264').length ? add('H264', [{ active: false }]) : undefined;
  }

  /** @param {MediaStreamTrack | null} track */
  set track(track) {
    this.#track = track;
    if (track && this.#kind === 'screen') track.contentHint = 'detail';
  }

  /** The layers, as they are declared to the node. */
  get encodings() {
    return this.#layers().map(({ transceiver, index, codec, scale, budget }) => ({
      mid: transceiver.mid, rid: codec === 'VP8' ? String(index) : '', codec,
      height: Math.round(this.#size().height / scale), bitrate: budget.maxBitrate,
    }));
  }

  /**
   * Encodes some of the layers, and pauses the others.
   * @param {number} wanted a bit for each
   */
  send(wanted) {
    const layers = this.#layers(), track = this.#track;
    const state = JSON.stringify([wanted, track?.id, this.encodings]);
    if (state === this.#applied) return;
    this.#applied = state;
    this.#applying = this.#applying.then(async () => {
      for (const transceiver of this.#h264 ? [this.#vp8, this.#h264] : [this.#vp8]) {
        const { sender } = transceiver, parameters = sender.getParameters();
        parameters.encodings.forEach((encoding, index) => {
          const at = layers.findIndex(l => l.transceiver === transceiver && l.index === index), layer = layers[at];
          Object.assign(encoding, layer?.budget, { active: at >= 0 && Boolean(wanted >> at & 1), scaleResolutionDownBy: layer?.scale ?? 1 });
        });
        await sender.setParameters(parameters);
        const source = parameters.encodings.some(e => e.active) ? track : null;
        if (sender.track !== source) await sender.replaceTrack(source);
      }
    }).catch(() => { this.#applied = ''; }); // the next call tries again
  }

  #size() {
    const { width, height } = this.#track?.getSettings() ?? {};
    return { width: width || 640, height: height || 360 };
  }

  /** @returns {Layer[]} */
  #layers() {
    if (!this.#track) return [];
    const { vp8, h264, h264Height } = budgets[this.#kind], { width, height } = this.#size();
    const sizes = vp8.filter((_, i) => width * height >= pixelsForSizes[i]);
    const layers = sizes.map((budget, index) => ({
      transceiver: this.#vp8, index, codec: 'VP8', scale: 2 ** (sizes.length - 1 - index), budget,
    }));
    if (this.#h264) layers.push({ transceiver: this.#h264, index: 0, codec: 'H264', scale: Math.max(1, height / h264Height), budget: h264 });
    return layers;
  }
}
