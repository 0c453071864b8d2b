// The import of a price list: the file and its options. The node reads the file, once for the preview and once to apply it.

import { path, Refused, request } from '../../api.js';
import { toast } from '../../dialogs.js';
import { h } from '../../dom.js';
import { checkbox, drawFields, filled, integer, list, readFields, section, select, text } from '../../editor.js';
import { field } from '../../forms.js';
import { head, link } from '../../parts.js';
import { count } from '../../words.js';
import { actions, pair, serviceField, zoneField } from './common.js';
import { changeCount, columnLabels, drawPreview, withLabels } from './preview.js';
import { startField } from './rateform.js';

/** @typedef {import('../tariffs.js').Tariff} Tariff */
/** @typedef {import('./preview.js').Report} Report */

const columnFields = pair(...Object.entries(columnLabels).map(([name, label]) => text(label, 'column-' + name)));

const fields = [
  serviceField,
  checkbox('Replace all rates of this service', 'replace',
    { says: 'Removes the prefixes that the list leaves out. Blocked prefixes stay blocked.' }),
  section('Options',
    pair(
      integer('First interval (s)', 'first', { min: 1, max: 86400, placeholder: 'As in the list' }),
      integer('Next intervals (s)', 'next', { min: 1, max: 86400, placeholder: 'As in the list' })),
    startField('Empty: the list’s dates, or else now.'),
    pair(
      select('Date order', 'days', [['', 'Detect'], ['day-first', 'Day first: 31/01/2027'], ['month-first', 'Month first: 01/31/2027']]),
      zoneField('Time zone of the list')),
    pair(
      text('Price unit', 'unit', { maxlength: 64, placeholder: 'As in the heading', says: 'Such as cents/min or USD/sec.' }),
      text('Worksheet', 'sheet', { maxlength: 255, placeholder: 'The first with prices' })),
    text('Missing country code', 'countryCode', { maxlength: 4, says: 'Such as 1 or 49, for a list whose prefixes have none.' }),
    list('Ignored columns', 'ignoreColumn', { rows: 2, says: 'Their headings or numbers, separated by commas.' })),
  section('Columns', {
    draw: o => [h('p', { class: 'soft' }, 'If a column is not recognized, enter its heading or its number.'), columnFields.draw(o)],
    read: form => ({
      column: Object.entries(filled(columnFields.read(form))).map(([name, at]) => `${name.slice('column-'.length)}=${at}`),
    }),
  }),
];

/** @param {Tariff} tariff */
export function importPage(tariff) {
  const file = field('Price list', 'file', undefined, {
    type: 'file', required: true, accept: '.xlsx,.csv,.tsv,.txt',
    says: `An Excel or CSV file with prices in ${tariff.currency}, of up to 250,000 prefixes and 32 MB.`,
    // Choosing the same file again, after a correction, must count as a change.
    onclick: (/** @type {{target: HTMLInputElement}} */ { target }) => { target.value = ''; return false; },
    onchange: (/** @type {{target: HTMLInputElement}} */ { target }) => target.form?.requestSubmit(),
  });
  const onsubmit = (/** @type {{target: HTMLFormElement}} */ { target }) => preview(tariff, target);
  const oninput = () => resultBox().replaceChildren(); // a preview holds only for its own options
  return [
    head(`Import into ${tariff.name}`, link(path('tariffs', tariff.id), 'Back to the rates', { class: 'button' })),
    h('form', { class: 'panel', key: 'form', onsubmit, oninput }, file, drawFields(fields, { service: 'outgoing' }),
      actions(h('button', null, 'Preview'), h('span', { class: 'soft' }, 'Nothing changes until you confirm the preview.'))),
    h('div', { class: 'import-result', own: true, key: 'result' }),
  ];
}

const resultBox = () => /** @type {HTMLElement} */ (document.querySelector('.import-result'));

/**
 * @param {Tariff} tariff
 * @param {File} file
 * @param {import('../../editor.js').Values} options
 * @returns {Promise<Report>}
 */
async function send(tariff, file, options) {
  const parameters = new URLSearchParams(Object.entries(options).flatMap(([name, value]) => [value].flat().map(one => [name, one])));
  try {
    return await (await request('POST', `${path('tariffs', tariff.id, 'rates', 'import')}?${parameters}`, file)).json();
  } catch (e) {
    const unsent = 'The file could not be sent, or the node did not answer. If you have edited the file, choose it again.';
    throw new Error(e instanceof Refused ? withLabels(e.detail) : unsent, { cause: e });
  }
}

/**
 * @param {Tariff} tariff
 * @param {HTMLFormElement} form
 */
async function preview(tariff, form) {
  const entered = new FormData(form), file = /** @type {File} */ (entered.get('file')), options = filled(readFields(fields, entered));
  const waiting = h('p', { role: 'status', class: 'wait' }, 'Reading the list …');
  resultBox().replaceChildren(waiting);
  /** @param {Report} report */
  const apply = async report => {
    await send(tariff, file, { ...options, expect: report.digest, skipUnread: report.refused.count > 0 });
    toast(`Imported ${count(changeCount(report), 'change')} into ${tariff.name}.`);
    if (form.isConnected) location.hash = path('tariffs', tariff.id);
    return false;
  };
  const shown = await send(tariff, file, { ...options, dryRun: true }).then(
    report => drawPreview(report, tariff.currency, options.replace, () => apply(report)),
    e => [h('p', { role: 'alert', class: 'panel bad' }, e.message)]);
  waiting.replaceWith(...shown); // does nothing if the options have changed meanwhile
  if (shown[0].isConnected) shown[0].scrollIntoView({ block: 'nearest' });
  return false;
}
