// The verdict on a call, and its legs with their audio and Call-IDs.

import { path } from '../api.js';
import { h, table, word } from '../dom.js';
import { panel, link } from '../parts.js';

/**
 * @typedef {{grade: string, score?: {mos: number, loss: number}}} Direction
 * @typedef {{sipCallId: string, carrier?: string, address?: string, status?: number}} Dialog
 * @typedef {object} Leg
 * @property {string} id
 * @property {string} kind
 * @property {string} party
 * @property {string} sipCallId
 * @property {string} source
 * @property {number} [sipStatus]
 * @property {string} [answeredAt]
 * @property {Dialog[]} [dialogs]
 * @property {{codec?: string, inbound: Direction, outbound: Direction}} audio
 */

/**
 * @param {{verdict: string, notes?: string[], legs: Leg[], moreLegs?: boolean}} call
 * @param {(leg: Leg) => Node | string} outcome
 */
export function story({ verdict, notes, legs, moreLegs }, outcome) {
  return [
    panel('What happened', h('p', { class: 'verdict' }, verdict), notes && h('ul', null, notes.map(note => h('li', null, note)))),
    panel('Legs', table(moreLegs ? 'The call has more legs than these.' : 'Each leg links to its steps.', [
      ['Party', (/** @type {Leg} */ leg) => link(path('calls', leg.id), party(leg))],
      ['Outcome', outcome],
      ['Audio from it', (/** @type {Leg} */ leg) => audio(leg, leg.audio.inbound)],
      ['Audio to it', (/** @type {Leg} */ leg) => audio(leg, leg.audio.outbound)],
      ['Codec', (/** @type {Leg} */ leg) => leg.audio.codec],
      ['Call-ID', dialogs],
    ], legs, '')),
  ];
}

/** @param {Leg} leg */
const party = leg => leg.party.replace(/^the /, '') + (leg.kind === 'internal' ? ' (internal)' : '');

/**
 * @param {Leg} leg
 * @param {Direction} direction
 */
function audio(leg, { grade, score }) {
  if (!leg.answeredAt || leg.kind === 'internal') return '';
  if (grade === 'unknown') return grade;
  const figures = grade !== 'stopped' && score && `MOS ${score.mos.toFixed(1)}, ${Math.round(100 * score.loss)}\u00a0% loss`;
  return h('div', null, word(grade, grade === 'good' ? 'good' : 'bad'), figures && h('div', { class: 'soft' }, figures));
}

/** @param {Leg} leg */
function dialogs(leg) {
  if (leg.kind === 'internal') return '';
  const all = leg.dialogs ?? [{ sipCallId: leg.sipCallId, address: leg.source, status: leg.sipStatus }];
  return h('div', null, all.map(d => [
    h('code', { class: 'call-id' }, d.sipCallId),
    h('div', { class: 'soft' }, [d.carrier, d.address, d.status].filter(Boolean).join(' · ')),
  ]));
}
