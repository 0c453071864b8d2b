import { get } from '../api.js';
import { h, table, word } from '../dom.js';

export const load = () => get('/codecs');

const rate = hz => (hz / 1000) + ' kHz';

export function draw(codecs) {
  return [
    h('h1', null, 'Codecs'),
    table('The codecs of this node, most preferred first. The node tests them when it starts.', [
      ['Name', c => c.name],
      ['Audio', c => rate(c.sampleRate), 'number'],
      ['RTP clock', c => rate(c.clockRate), 'number'],
      ['Payload type', c => c.payloadType < 0 ? 'dynamic' : c.payloadType, 'number'],
      ['Frame', c => c.frameMillis + ' ms', 'number'],
      ['By', c => c.backend],
      ['State', c => c.available ? word('on', 'good') : word(c.encodes === c.decodes ? 'off' : c.decodes ? 'decodes only' : 'encodes only', 'warn')],
      ['Reason and remedy', c => c.reason],
    ], codecs, 'This node has no codecs.'),
  ];
}

export const actions = {};
