// Two ways to check the routes: a test call, and an explanation of where a number would go.

import { get, path, post } from '../../api.js';
import { dialog } from '../../dialogs.js';
import { h, table, word } from '../../dom.js';
import { editObject, filled, picker, text } from '../../editor.js';
import { query } from '../../listing.js';
import { facts, link } from '../../parts.js';
import { number } from '../../words.js';
import { prefixText } from '../pricing/common.js';

/** @typedef {{carrier: string, outcome: string, sipStatus?: number, reason?: string}} Attempt */
/** @typedef {{carrier: string, prefix: string, priority: number, perMinute?: string}} Way */

/** @type {Record<string, string>} */
const outcomes = {
  answered: 'Answered', busy: 'Busy', 'no-answer': 'No answer', declined: 'Declined', 'no-such-number': 'No such number', failed: 'Failed',
};

/** @type {import('../../listing.js').Column<Attempt>[]} */
const attemptColumns = [
  ['Carrier', a => a.carrier],
  ['Result', a => outcomes[a.outcome] ?? a.outcome],
  ['Response', a => [a.sipStatus, a.reason].filter(Boolean).join(' '), 'cause'],
];

/** @param {string} [carrier] its name; without one, the routes choose */
export async function testCall(carrier) {
  const fields = [
    text('Number to call', 'number', { type: 'tel', required: true, maxlength: 64, autocomplete: 'off',
      says: 'The callee hears a test announcement. The result appears when the call ends, after up to a minute.' }),
    text('Caller ID', 'from', { type: 'tel', maxlength: 64, says: 'Optional. Some carriers accept only your own numbers.' }),
    picker('Carrier', 'carrier', { path: '/carriers' }, { placeholder: 'Chosen by the routes' }),
  ];
  const call = await editObject('Test call', fields, { carrier }, values => post('/test-calls', filled(values)), 'Call');
  if (!call) return;
  const answered = call.outcome === 'answered';
  await dialog('Result of the test call', [
    h('p', null, word(outcomes[call.outcome], answered ? 'good' : 'bad')),
    answered && facts([['Codec', call.codec], ['RTP packets', `${number(call.received)} received, ${number(call.sent)} sent`]]),
    answered && call.received === 0 && h('p', { class: 'warn' }, 'No audio arrived. Check the firewall and the node’s public address.'),
    table('', attemptColumns, call.attempts, 'No carrier was tried.'),
    call.callId && h('p', null, link(path('calls', call.callId), 'Show the SIP messages')),
  ], 'Close');
}

/** @type {import('../../listing.js').Column<Way>[]} */
const wayColumns = [
  ['Carrier', w => w.carrier],
  ['Route', w => prefixText(w.prefix)],
  ['Priority', w => w.priority, 'number'],
  ['Cost per minute', w => w.perMinute ?? 'Unknown', 'number'],
];

export async function explainDestination() {
  const fields = [
    text('Number', 'destination', { required: true, maxlength: 256, autocomplete: 'off',
      says: 'As it would be dialled. No call is made.' }),
    picker('Calling account', 'account', { path: '/accounts' }, { says: 'Optional. Also checks its restrictions and its tariff.' }),
    picker('Or calling SIP user', 'user', { path: '/sip-users', name: user => user.username }),
  ];
  const answer = await editObject('Explain a number', fields, {}, async ({ destination, ...caller }) => {
    const found = await get(path('dial-plan', destination) + query(caller));
    const ways = found.kind === 'carrier' ? (await get(path('ways', found.target))).items : [];
    return { ...found, destination, ways };
  }, 'Explain');
  if (!answer) return;
  await dialog(`A call to ${answer.destination}`, [
    h('p', null, answer.allowed ? word('Allowed: ', 'good') : word('Refused: ', 'bad'), answer.explanation),
    answer.callerId && h('p', null, `Caller ID: ${answer.callerId}`),
    answer.ways.length > 0 && table('The carriers, in the order in which they are tried.', wayColumns, answer.ways),
  ], 'Close');
}
