// Things as a spreadsheet, and back. The address is #/spreadsheets/rooms, or #/spreadsheets/contacts/CUSTOMER.

import { path, request } from '../api.js';
import { h, button, table, word } from '../dom.js';
import { t } from '../i18n.js';
import { head, panel, link, save } from '../parts.js';
import { field, lines as textLines, tick } from '../forms.js';
import { toast } from '../dialogs.js';

export const every = 0;

export const load = () => undefined;

// Each kind has its title, and the page that it belongs to.
const kinds = { rooms: [t('Rooms in a spreadsheet'), '/rooms'], customers: ['Customers in a spreadsheet', '/customers'],
  accounts: ['Accounts in a spreadsheet', '/accounts'], numbers: ['Access numbers in a spreadsheet', '/numbers'],
  'sip-users': ['SIP users in a spreadsheet', '/users'], contacts: [t('Phone book in a spreadsheet'), '/contacts'] };

const outcomes = { new: t('new'), changed: t('changed') };

const most = 200; // lines that are shown

export function draw(_, kind, customer = '') {
  const [title, page] = kinds[kind] ?? kinds[kind = 'rooms'];
  return [
    head(title, link(customer ? page + path('of', customer) : page, t('Back'), { class: 'button' })),
    panel(t('Export'), h('p', null, t('You can edit the file and import it again.')),
      h('div', { class: 'actions' }, button('Excel', () => fetchSheet(kind, 'xlsx', customer), { class: 'main' }),
        button('CSV', () => fetchSheet(kind, 'csv', customer)))),
    panel(t('Import'), h('p', null, t('You see a preview before anything changes.'), ' ',
      t('A line with a new name creates an object, an empty cell changes nothing, and a cell with - clears a value.')),
      kind === 'sip-users' && userOptions(kind),
      kind === 'contacts' && [h('input', { type: 'hidden', name: 'customer', value: customer }),
        h('p', null, t('The first row has the headings: name, company, number and mobile. Exports of Outlook work too.'))],
      columnOptions(kind),
      h('label', null, t('File (xlsx or CSV)'), h('input', { type: 'file', accept: '.xlsx,.csv,.txt,.tsv', onchange: ({ target }) => preview(kind, target) })),
      h('div', { class: 'player', own: true }),
      h('div', { class: 'passwords', own: true })),
  ];
}

async function fetchSheet(kind, format, customer) {
  save(await (await request('GET', `/spreadsheets/${kind}?${new URLSearchParams({ format, customer })}`)).blob(), `${kind}.${format}`);
  return false;
}

/** @param {string} kind */
const previewAgain = kind => async ({ target }) => {
  await preview(kind, target.closest('section').querySelector('[type=file]'));
  return false;
};

/** @param {string} kind */
function userOptions(kind) {
  const onchange = previewAgain(kind);
  return [
    field(t('Account'), 'account', null, { onchange, says: 'For lines that name none, as in the lists of other phone systems.' }),
    field('Prefix of the user names', 'prefix', null, { onchange, says: 'Such as acme-, for a customer without a SIP domain.' }),
  ];
}

/** @param {string} kind */
function columnOptions(kind) {
  const onchange = previewAgain(kind);
  return h('details', null, h('summary', null, t('Other headings')),
    textLines(t('Columns'), 'column', '',
      { onchange, says: t('One a line: the heading of an export, =, and your heading or the column’s number. Such as name=Employee.') }),
    textLines(t('Ignored columns'), 'ignoreColumn', '', { onchange, says: t('One heading or number a line.') }),
    tick(t('No headings'), 'noHeadings', false, { onchange, says: t('The first row has values. Give the columns by number.') }),
    kind === 'sip-users' && field('Realm of the password hashes', 'hashRealm', null,
      { onchange, says: 'For lines that name none. Default: their domain, or asterisk in a list from Asterisk.' }));
}

/**
 * optionsIn returns the query parameters of a section's inputs, one for each line.
 * @param {Element} section
 */
const optionsIn = section => [...section.querySelectorAll('input[name], textarea[name]')].flatMap(input =>
  (input.type === 'checkbox' ? String(input.checked) : input.value).split('\n')
    .map(line => [input.name, line.trim()]).filter(([, value]) => value));

/**
 * withLabels replaces the flags that a message names by the labels of their inputs.
 * @param {string} message
 */
const withLabels = message => message.replace(/\(--column (.*?)\)/, '($1 under “Other headings”)')
  .replace('(--no-headings)', '(under “Other headings”)').replace(/ \(--(account|prefix)\)/, '');

/**
 * offerPasswords adds a download that outlasts further imports, because the node cannot show the passwords again.
 * @param {Element} box
 * @param {string} source the name of the imported file
 * @param {string} csv
 */
function offerPasswords(box, source, csv) {
  const download = button('Download the passwords', () => {
    save('\ufeff' + csv, 'passwords.csv'); // Excel needs the byte order mark to read UTF-8
    return false;
  }, { class: 'main' });
  box.append(h('p', { role: 'alert', class: 'warn' },
    `New users of ${source} have generated passwords. Download them before you leave this page: they are not shown again.`), download);
  download.focus();
}

const send = async (kind, file, query) => (await request('POST', `/spreadsheets/${kind}?${new URLSearchParams(query)}`, file)).json();

/** preview shows what the file would do. */
async function preview(kind, input) {
  const box = input.closest('section').querySelector('[class=player]'), [file] = input.files;
  if (!file) return;
  const options = optionsIn(input.closest('section'));
  box.replaceChildren(h('p', { class: 'wait' }, t('Checking …')));
  try {
    const would = await send(kind, file, [...options, ['dryRun', 'true']]);
    const lines = would.lines.filter(l => l.outcome !== 'same')
      .sort((a, b) => (b.outcome === 'refused') - (a.outcome === 'refused') || a.line - b.line);
    box.replaceChildren(
      h('p', { role: 'status' }, t('{new} new, {changed} changed, {same} as before, {refused} refused.', would)),
      would.ignored.length > 0 && h('p', { class: 'warn' }, t('Not read: {columns}.', { columns: would.ignored.join(', ') })) || '',
      ...(would.warnings ?? []).map(warning => h('p', { class: 'warn' }, t('Warning: {warning}.', { warning: withLabels(warning) }))),
      table(lines.length > most ? t('The first {most} of {count} lines.', { most, count: lines.length }) : '', [
        [t('Line'), l => l.line],
        [t('Name'), l => l.name],
        [t('Result'), l => l.outcome === 'refused' ? word(t('refused'), 'bad') : outcomes[l.outcome]],
        [t('What'), l => l.why ? withLabels(l.why)
          : (l.fields ?? []).map(f => h('div', null, f.name,
            f.secret ? '' : [': ', f.old && [h('s', null, f.old), ' '], f.new || t('nothing')]))],
      ], lines.slice(0, most), t('The file contains no changes.')),
      would.refused > 0 ? h('p', null, t('Correct the refused lines, and choose the file again.')) : lines.length > 0 ? button(t('Import {count} lines', { count: lines.length }), async () => {
        const { passwordFile } = await send(kind, file, options);
        if (passwordFile) offerPasswords(input.closest('section').querySelector('.passwords'), file.name, passwordFile);
        box.replaceChildren();
        input.value = '';
        toast(t('Imported {count} lines.', { count: lines.length }));
        return false;
      }, { class: 'main' }) : '');
  } catch (e) {
    box.replaceChildren(h('p', { role: 'alert', class: 'bad' }, withLabels(e.detail ?? e.message)));
  }
}
