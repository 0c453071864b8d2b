// Things as a spreadsheet, and back. The address is #/spreadsheets/rooms.

import { request } from '../api.js';
import { h, button, table, word } from '../dom.js';
import { head, panel, link, save } from '../parts.js';
import { field, lines as textLines, tick } from '../forms.js';
import { count } from '../words.js';
import { toast } from '../dialogs.js';

export const every = 0;

export const load = () => undefined;

// Each kind has its name, and the page that it belongs to.
const kinds = { rooms: ['rooms', '/rooms'], customers: ['customers', '/customers'], accounts: ['accounts', '/accounts'],
  numbers: ['access numbers', '/numbers'], 'sip-users': ['SIP users', '/users'] };

const most = 200; // lines that are shown

export function draw(_, kind) {
  const [name, page] = kinds[kind] ?? kinds[kind = 'rooms'];
  return [
    head(`${name[0].toUpperCase()}${name.slice(1)} in a spreadsheet`, link(page, 'Back', { class: 'button' })),
    panel('Export', h('p', null, 'You can edit the file and import it again.'),
      h('div', { class: 'actions' }, button('Excel', () => fetchSheet(kind, 'xlsx'), { class: 'main' }), button('CSV', () => fetchSheet(kind, 'csv')))),
    panel('Import', h('p', null, 'You see a preview before anything changes. A line with a new name creates an object, an empty cell changes nothing, and a cell with - clears a value.'),
      kind === 'sip-users' && userOptions(kind),
      columnOptions(kind),
      h('label', null, 'File (xlsx or CSV)', h('input', { type: 'file', accept: '.xlsx,.csv,.txt,.tsv', onchange: ({ target }) => preview(kind, target) })),
      h('div', { class: 'player', own: true }),
      h('div', { class: 'passwords', own: true })),
  ];
}

async function fetchSheet(kind, format) {
  save(await (await request('GET', `/spreadsheets/${kind}?format=${format}`)).blob(), `${kind}.${format}`);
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
    field('Account', 'account', null, { onchange, says: 'For lines that name none, as in the lists of other phone systems.' }),
    field('Prefix of the user names', 'prefix', null, { onchange, says: 'Such as acme-, for a customer without a SIP domain.' }),
  ];
}

/** @param {string} kind */
function columnOptions(kind) {
  const onchange = previewAgain(kind);
  return h('details', null, h('summary', null, 'Other headings'),
    textLines('Columns', 'column', '',
      { onchange, says: 'One a line: the heading of an export, =, and your heading or the column’s number. Such as name=Employee.' }),
    textLines('Ignored columns', 'ignoreColumn', '', { onchange, says: 'One heading or number a line.' }),
    tick('No headings', 'noHeadings', false, { onchange, says: 'The first row has values. Give the columns by number.' }),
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
  box.replaceChildren(h('p', { class: 'wait' }, 'Checking …'));
  try {
    const would = await send(kind, file, [...options, ['dryRun', 'true']]);
    const lines = would.lines.filter(l => l.outcome !== 'same')
      .sort((a, b) => (b.outcome === 'refused') - (a.outcome === 'refused') || a.line - b.line);
    box.replaceChildren(
      h('p', { role: 'status' }, `${would.new} new, ${would.changed} changed, ${would.same} as before, ${would.refused} refused.`),
      would.ignored.length > 0 && h('p', { class: 'warn' }, `Not read: ${would.ignored.join(', ')}.`) || '',
      ...(would.warnings ?? []).map(warning => h('p', { class: 'warn' }, `Warning: ${withLabels(warning)}.`)),
      table(lines.length > most ? `The first ${most} of ${count(lines.length, 'line')}.` : '', [
        ['Line', l => l.line],
        ['Name', l => l.name],
        ['Result', l => l.outcome === 'refused' ? word('refused', 'bad') : l.outcome],
        ['What', l => l.why ? withLabels(l.why)
          : (l.fields ?? []).map(f => h('div', null, f.name,
            f.secret ? '' : [': ', f.old && [h('s', null, f.old), ' '], f.new || 'nothing']))],
      ], lines.slice(0, most), 'The file contains no changes.'),
      would.refused > 0 ? h('p', null, 'Correct the refused lines, and choose the file again.') : lines.length > 0 ? button(`Import ${count(lines.length, 'line')}`, async () => {
        const { passwordFile } = await send(kind, file, options);
        if (passwordFile) offerPasswords(input.closest('section').querySelector('.passwords'), file.name, passwordFile);
        box.replaceChildren();
        input.value = '';
        toast(`Imported ${count(lines.length, 'line')}.`);
        return false;
      }, { class: 'main' }) : '');
  } catch (e) {
    box.replaceChildren(h('p', { role: 'alert', class: 'bad' }, withLabels(e.message)));
  }
}
