// Replaces a page's camera and screen by test cards, and reads those of others back from its tiles.
//
// A card has three bands: its colour, a frame counter as 12 black or white blocks, and noise, which makes the encoder use its bitrate.

/**
 * @param {string} camera a colour as three bits for red, green and blue; the screen has the opposite one
 * @param {number} height of the camera's picture
 */
export function install(camera, height) {
  const devices = navigator.mediaDevices, ask = devices.getUserMedia.bind(devices);
  devices.getUserMedia = async wanted => wanted?.video ? card(camera, height, 12) : ask(wanted);
  devices.getDisplayMedia = async () => card(camera.replace(/./g, bit => String(1 - Number(bit))), 720, 5);
  setInterval(look, 100);
  return { moving, pictures, report };
}

const counterBits = 12;

/** @type {(width: number, height: number) => CanvasRenderingContext2D} */
const canvas = (width, height) => /** @type {CanvasRenderingContext2D} */ (
  Object.assign(document.createElement('canvas'), { width, height }).getContext('2d', { willReadFrequently: true }));

/**
 * @param {string} colour
 * @param {number} height
 * @param {number} rate in frames a second
 */
function card(colour, height, rate) {
  const width = height * 16 / 9, pen = canvas(width, height), stream = pen.canvas.captureStream();
  let frame = 0;
  const timer = setInterval(() => {
    if (!stream.active) clearInterval(timer);
    pen.fillStyle = `#${colour.replaceAll('1', 'e')}`;
    pen.fillRect(0, 0, width, height);
    for (let bit = 0; bit < counterBits; bit++) {
      pen.fillStyle = frame >> bit & 1 ? 'white' : 'black';
      pen.fillRect(bit * width / counterBits, height * 0.6, width / counterBits, height * 0.2);
    }
    for (let i = 0; i < 40; i++) {
      pen.fillStyle = `hsl(${360 * Math.random()} 80% 50%)`;
      pen.fillRect(width * Math.random(), height * (0.82 + 0.15 * Math.random()), height / 20, height / 20);
    }
    frame++;
  }, 1000 / rate);
  return stream;
}

/**
 * @typedef {object} Picture
 * @property {string} name on its tile
 * @property {number} height
 * @property {number} counter
 * @property {number} changes of the counter since the last long freeze
 * @property {number} changedAt
 * @property {number} freeze the longest time without a change, in ms
 */

/** @type {Record<string, Picture>} by colour */
const pictures = {};
/** A picture that has not changed for so long has stopped. */
const stillTime = 1500; // ms
const eye = canvas(counterBits, 5);

function look() {
  const now = performance.now();
  for (const tile of document.querySelectorAll('[data-participant]:not([data-self])')) {
    const video = tile.querySelector('video'), name = tile.getAttribute('data-name') ?? '';
    if (!video?.srcObject || video.readyState < video.HAVE_CURRENT_DATA) continue;
    eye.drawImage(video, 0, 0, counterBits, 5);
    const { data } = eye.getImageData(0, 0, counterBits, 5);
    /** @type {(x: number, y: number, channel: number) => number} */
    const bit = (x, y, channel) => data[4 * (y * counterBits + x) + channel] >> 7;
    const colour = [0, 1, 2].map(channel => bit(6, 1, channel)).join('');
    const counter = name.endsWith('(browser)') ? Array.from({ length: counterBits }, (_, x) => bit(x, 3, 1) << x).reduce((a, b) => a + b)
      : video.getVideoPlaybackQuality().totalVideoFrames; // a phone's picture has only a colour
    const last = pictures[colour] ?? { counter: -1, changes: 0, changedAt: now, freeze: 0 }, still = now - last.changedAt;
    if (counter === last.counter) continue;
    const changes = counter > last.counter && still < stillTime ? last.changes + 1 : 0;
    pictures[colour] = { name, height: video.videoHeight, counter, changes, changedAt: now, freeze: Math.max(last.freeze, still) };
  }
}

/**
 * Returns the colours whose counters have advanced so often.
 * @param {number} changes
 */
function moving(changes) {
  return Object.keys(pictures).filter(c => pictures[c].changes >= changes && performance.now() - pictures[c].changedAt < stillTime).sort();
}

/**
 * Describes the pictures and the streams, for a test that has failed.
 * @param {RTCPeerConnection[]} connections
 */
async function report(connections = []) {
  const fields = ['type', 'mid', 'rid', 'active', 'frameHeight', 'framesPerSecond', 'targetBitrate', 'qualityLimitationReason', 'packetsSent',
    'packetsReceived', 'packetsLost', 'framesReceived', 'framesDecoded', 'keyFramesEncoded', 'keyFramesDecoded', 'nackCount', 'pliCount'];
  const stats = await Promise.all(connections.filter(c => c.connectionState === 'connected').map(c => c.getStats()));
  const lines = [`at ${Math.round(performance.now())}: ${JSON.stringify(pictures)}`];
  for (const all of stats) {
    all.forEach(s => s.kind === 'video' && s.mid && (s.packetsSent || s.packetsReceived) && lines.push(JSON.stringify(s, fields)));
  }
  return lines.join('\n');
}
