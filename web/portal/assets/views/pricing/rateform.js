// The dialogs that add, edit, block and remove rates.

import { path, put, remove } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { ask, toast } from '../../dialogs.js';
import { editObject, filled, section } from '../../editor.js';
import { field, lines } from '../../forms.js';
import { query } from '../../listing.js';
import { international, pair, prefixText, serviceField, services, zoneField } from './common.js';
import { FieldError } from '../../fielderrors.js';

/** @typedef {import('../tariffs.js').Tariff} Tariff */
/** @typedef {import('./rates.js').Rate} Rate */
/** @typedef {import('../../editor.js').Field} Field */

/**
 * localTime writes an instant as a datetime-local input takes it.
 * @param {string} instant
 */
function localTime(instant) {
  const at = new Date(instant);
  return new Date(at.getTime() - at.getTimezoneOffset() * 60_000).toISOString().slice(0, 'YYYY-MM-DDThh:mm'.length);
}

/**
 * startField is a time in the browser's time zone.
 * @param {string} says
 * @returns {Field}
 */
export const startField = says => ({
  draw: o => field('Effective from', 'from', o.from && localTime(o.from), { type: 'datetime-local', says: `In your time zone. ${says}` }),
  read: form => ({ from: form.get('from') && new Date(String(form.get('from'))).toISOString() }),
});

/** @type {Field} */
const periodsField = {
  draw: o => lines('Off-peak prices', 'periods', /** @type {Rate} */ (o).periods?.map(p => `${p.when} = ${p.perMinute}`).join('\n'),
    { placeholder: 'mon-fri 20:00-08:00 = 0.02\nsat,sun = 0.01', says: 'One period on each line. The first that matches applies.' }),
  read: form => ({ periods: String(form.get('periods')).split('\n').filter(line => line.trim()).map(readPeriod) }),
};

/** @param {string} line */
function readPeriod(line) {
  const [, when, perMinute] = /^([^=]+)= *(\d+(?:\.\d{1,6})?)$/.exec(line.trim()) ?? [];
  if (!when) {
    throw new FieldError('periods', `Off-peak prices: “${line.trim()}” cannot be read. Write it like mon-fri 20:00-08:00 = 0.02.`);
  }
  return { when: when.trim(), perMinute };
}

const inputs = inputsOf('rates');
const destinationField = inputs.one('name', { autocomplete: 'off' });

/** @type {(name: string, currency: string) => Field[]} */
const inputsWithCurrency = (name, currency) => inputs.section(name, i => i.kind === 'money' && { label: `${i.label} (${currency})` });

/** @param {Tariff} t */
const priceFields = ({ currency }) => [
  destinationField,
  ...inputsWithCurrency('price', currency),
  pair(...inputs.section('intervals')),
  startField('Empty: now. Calls in progress keep their price.'),
  section('Fees, limits and off-peak prices',
    ...inputsWithCurrency('fees', currency),
    pair(...inputs.section('limits', () => ({ placeholder: currency }))),
    pair(...inputs.section('free')),
    periodsField, zoneField('Time zone of the periods')),
];

const ratesOf = (/** @type {Tariff} */ t) => path('tariffs', t.id, 'rates');

const keyOf = (/** @type {Rate} */ r) => ({ service: r.service, prefix: international(r.prefix) });

const noPrice = { perMinute: '0', firstSeconds: 1, nextSeconds: 1 };

/** @param {Tariff} t @param {Rate} r */
const withdraw = (t, r) => remove(ratesOf(t) + query({ ...keyOf(r), from: r.from }));

/**
 * @param {Tariff} t
 * @param {string} [service] the one to preselect
 */
export async function addRate(t, service) {
  const prefix = inputs.one('prefix', { autocomplete: 'off', placeholder: 'All numbers' });
  const initial = { service, firstSeconds: 60, nextSeconds: 60 };
  const added = await editObject('New rate', [serviceField, prefix, ...priceFields(t)], initial, v => put(ratesOf(t), filled(v)), 'Add');
  if (added) toast(`Set the rate for ${prefixText(added.prefix).toLowerCase()}.`);
}

/**
 * editRate changes a scheduled rate. One that is in effect gets a successor, because calls were charged by it.
 * @param {Tariff} t
 * @param {Rate} r
 */
export async function editRate(t, r) {
  const from = r.scheduled ? r.from : undefined;
  const saved = await editObject(`${services[r.service]}: ${prefixText(r.prefix)}`, priceFields(t), { ...r, from }, async values => {
    const sameTime = from && values.from && localTime(values.from) === localTime(from); // the input drops the seconds
    await put(ratesOf(t), filled({ ...values, ...keyOf(r), from: sameTime ? from : values.from }));
    if (from && !sameTime) await withdraw(t, r);
    return true;
  });
  if (saved) toast('Saved.');
}

/** @param {Tariff} t */
export async function blockPrefix(t) {
  const prefix = inputs.one('prefix', { required: true, autocomplete: 'off',
    says: 'Such as +49 900. Outbound calls to it are refused, even if a shorter prefix has a rate.' });
  const blocked = await editObject('Block prefix', [prefix, destinationField, startField('Empty: now.')], {},
    values => put(ratesOf(t), { ...filled(values), ...noPrice, service: 'outgoing', state: 'blocked' }), 'Block');
  if (blocked) toast(`Blocked ${prefixText(blocked.prefix)}.`);
}

/**
 * removeRate withdraws a scheduled rate, or ends one that is in effect.
 * @param {Tariff} t
 * @param {Rate} r
 */
export async function removeRate(t, r) {
  const what = prefixText(r.prefix).toLowerCase();
  if (r.scheduled) {
    if (!await ask(`Withdraw the scheduled change for ${what}?`, 'It will not take effect.', 'Withdraw', true)) return false;
    await withdraw(t, r);
    return toast('Withdrew the scheduled change.');
  }
  const [question, verb] = r.state === 'blocked' ? [`Unblock ${what}?`, 'Unblock'] : [`Remove the rate for ${what}?`, 'Remove'];
  const without = {
    incoming: 'the calls are free', 'on-net': 'the calls are free', video: 'video is free', transcription: 'transcription is free',
  }[r.service] ?? 'the calls are refused';
  const consequence = `From now on, the longest other prefix that matches applies. Without one, ${without}.`;
  if (!await ask(question, consequence, verb, true)) return false;
  await put(ratesOf(t), { ...keyOf(r), ...noPrice, name: r.name, state: 'removed' });
  return toast(r.state === 'blocked' ? `Unblocked ${what}.` : `Removed the rate for ${what}.`);
}
