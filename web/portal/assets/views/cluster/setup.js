// The first-run checklist: a page of its own, and the top of the cluster's overview while a step is open.

import { edit, get, path } from '../../api.js';
import { dialog } from '../../dialogs.js';
import { button, h } from '../../dom.js';
import { icon } from '../../icons.js';
import { head, link } from '../../parts.js';
import { addRate } from '../pricing/rateform.js';
import { tabs } from './tabs.js';

/**
 * @typedef {object} Step
 * @property {string} id
 * @property {string} title
 * @property {'open' | 'done' | 'skipped'} state
 * @property {boolean} optional
 * @property {string} [missing]
 * @property {string} [problem]
 * @property {string} [do]
 * @property {string} [command]
 */

/** @typedef {{complete: boolean, steps: Step[]}} Setup */

/** @type {Record<string, [address: string, label: string] | undefined>} by what is missing. Node settings have no form */
const forms = {
  carrier: ['/carriers/new', 'Add a carrier'],
  route: ['/carriers', 'Add a route'],
  'call-rule': ['/call-rules/new', 'Add a call rule'],
  number: ['/numbers/new', 'Add a number'],
  tariff: ['/tariffs/new', 'Add a tariff'],
  rate: ['/tariffs', 'Add rates'],
  customer: ['/customers/new', 'Add a customer'],
  account: ['/accounts/new', 'Add an account'],
  room: ['/rooms/new', 'Create a room'],
  'conferencing-rate': ['/tariffs', 'Add a rate'],
  'emergency-route': ['/carriers', 'Add an emergency route'],
  location: ['/customers', 'Open the customers'],
  'callback-number': ['/numbers/new', 'Add a number'],
  'caller-id': ['/accounts', 'Open the accounts'],
  'phone-rule': ['/call-rules/new', 'Add a rule for phones'],
  call: ['/rooms', 'Open the rooms'],
  'browser-rule': ['/call-rules/new', 'Add a rule for browsers'],
  protection: ['/retention', 'Set the period'],
};

export const every = 5000;

/** @returns {Promise<Setup>} */
export const load = () => get('/setup');

/** @param {Setup} setup */
export const draw = setup => [head('Cluster'), tabs('setup'), checklist(setup),
  h('p', null, button('Check references', showWarnings))];

/** showWarnings runs only on request, because the node reads the whole configuration for it. */
async function showWarnings() {
  /** @type {{items: {kind: string, name: string, customer?: string, problem: string}[]}} */
  const { items } = await get('/setup/warnings');
  const lines = items.map(w =>
    h('p', null, h('strong', null, `${w.kind} ${w.name}`), w.customer && ` of ${w.customer}`, `: ${w.problem}.`));
  await dialog('References', lines.length > 0 ? lines : h('p', null, 'Everything that the settings refer to exists.'), 'Close');
}

/** @param {Setup} setup */
export function checklist({ complete, steps }) {
  const needed = steps.filter(s => s.state !== 'skipped'), done = needed.filter(s => s.state === 'done').length;
  const next = steps.find(s => s.state === 'open');
  return h('section', { class: 'panel', key: 'checklist' },
    h('div', { class: 'head' }, h('h2', null, complete ? 'The setup is finished' : 'Finish the setup'),
      h('p', { class: 'soft' },
        h('progress', { value: done, max: needed.length, 'aria-hidden': 'true' }), ` ${done} of ${needed.length} done`)),
    h('ol', { class: 'checklist' }, steps.map((step, i) => row(step, i + 1, step === next))));
}

/**
 * @param {Step} step
 * @param {number} position
 * @param {boolean} next
 */
function row(step, position, next) {
  const form = forms[step.missing ?? ''], open = step.state === 'open';
  const skip = (/** @type {string} */ label) => button(label, () => edit('/setup', { step: step.id, skipped: open }),
    { class: 'plain', 'aria-label': `${label}: ${step.title}` });
  return h('li', { class: step.state, key: step.id },
    h('span', { class: 'step', 'aria-hidden': 'true' }, step.state === 'done' ? icon('fine') : position),
    h('div', null, h('strong', null, step.title), open && h('p', { class: 'soft' }, `${step.problem} ${step.do}`)),
    h('div', { class: 'actions' },
      !open && h('span', { class: 'soft' }, step.state === 'done' ? 'Done' : 'Skipped'),
      step.state === 'skipped' && skip('Undo'),
      open && step.optional && skip('Skip'),
      open && form && formControl(step, form, next)));
}

/** @type {(step: Step, form: [address: string, label: string], next: boolean) => unknown} */
function formControl({ missing, command }, [address, label], next) {
  if (address === '/tariffs') return button(label, () => openRates(missing === 'conferencing-rate'), { class: next && 'main' });
  const transport = command?.match(/--transport (\w+)/)?.[1]; // only the node knows whether browsers reach it by TLS
  return link(address + (transport ? path(transport) : ''), label, { class: next ? 'button main' : 'button' });
}

/**
 * openRates skips the list of tariffs if there is only one.
 * @param {boolean} conferencing
 */
async function openRates(conferencing) {
  const { items } = await get('/tariffs?limit=2');
  if (items.length === 1 && conferencing) return addRate(items[0], 'conferencing');
  location.hash = items.length === 1 ? path('tariffs', items[0].id) : '/tariffs';
  return false;
}
