// The form for a room's settings: for a new one, a copy, and one that there is.

import { get, edit, isEmployee, me, path } from '../api.js';
import { h } from '../dom.js';
import { t } from '../i18n.js';
import { head, link } from '../parts.js';
import { field, lines, choice, group, fold, tick, changed } from '../forms.js';
import { toast } from '../dialogs.js';
import { picker } from '../editor.js';
import { query } from '../listing.js';
import { describe, defaults, inputs, read } from './roomfields.js';
import { codeSpaceField, codeSpaces, followAccount, noNumber } from './numbers/codespaces.js';
import { createRoom, untilDone } from './rooms/create.js';
import { repeats, tomorrow } from './rooms/times.js';

const manyAccounts = 50; // from which the account is searched for, not selected
const digits = { pattern: '[0-9]{4,12}', title: t('Enter 4 to 12 digits.'), inputmode: 'numeric', autocomplete: 'off' };

/** load reads the room that is edited or copied, if there is one. A customer's id limits the accounts that are offered. */
export async function load(id, customer) {
  const [room, described, { items: accounts }] = await Promise.all([id && get(path('rooms', id)), describe(),
    isEmployee() ? { items: [] } : get('/accounts' + query({ customer, limit: String(manyAccounts) }))]);
  const spaces = accounts.length > 0 ? await codeSpaces((room || accounts[0]).customerId) : [];
  return { room: room || { name: '', ...defaults(described.fields), ...untilDone }, described, customer, accounts, spaces };
}

export function draw({ room, described, customer, accounts, spaces }, old) {
  if (!old && accounts.length === 0 && !isEmployee()) return [head(t('New room')), h('p', { class: 'empty' },
    t('There is no account yet that could pay for a room.'), ' ', me.role === 'operator' && link('/accounts/new', t('Add an account')))];
  const copied = !old && room.id, s = room.schedule, keys = room.keys;
  const pressed = action => Object.entries(keys ?? {}).filter(([, a]) => a === action).map(([key]) => key).join(' ');
  const section = (name, ...layout) => inputs(described.fields, room, name, ...layout);
  return [
    head(old ? t('Edit {name}', { name: room.name }) : copied ? t('Copy of {name}', { name: room.name }) : t('New room')),
    h('form', { class: 'sheet', key: 'room', onchange: followAccount, onsubmit: ({ target }) => keep(target, room, old, described) },
      group(t('The room'),
        field(t('Name'), 'name', copied ? t('{name} (copy)', { name: room.name }) : room.name,
          { required: true, maxlength: 255, autofocus: !old }),
        accounts.length >= manyAccounts && !old && picker(t('Paid by'), 'account', { path: '/accounts', filters: { customer } },
          { required: true }).draw({}),
        accounts.length > 1 && accounts.length < manyAccounts && !old && choice(t('Paid by'), 'account', room.accountId ?? accounts[0].id,
          accounts.map(a => [a.id, a.name]).sort(([, a], [, b]) => a.localeCompare(b))),
        accounts.length === 1 && !old && h('input', { type: 'hidden', name: 'account', value: accounts[0].id }),
        !isEmployee() && (!old || room.codeSpace === noNumber) && codeSpaceField(spaces, room.codeSpace),
        isEmployee() && old && tick(t('Replace the access codes'), 'newCodes', false,
          { says: t('All earlier invitations and links stop working.') }),
        !isEmployee() && h('div', { class: 'pair' },
          field(t('Code for guests'), 'guestCode', old && room.guestCode,
            { ...digits, says: t('4 to 12 digits. Empty: a new one is chosen.') }),
          field(t('Code for moderators'), 'hostCode', old && room.hostCode,
            { ...digits, says: t('Moderators can mute, remove and record.') }))),
      group(t('When it is open'),
        h('label', { class: 'pick' }, h('input', { type: 'radio', name: 'open', value: 'always', checked: !s }), t('At any time')),
        h('label', { class: 'pick' }, h('input', { type: 'radio', name: 'open', value: 'planned', checked: Boolean(s) }),
          t('For planned conferences')),
        h('div', { class: 'planned' },
          h('div', { class: 'pair' },
            field(t('First conference'), 'start', s?.start ?? tomorrow(), { type: 'datetime-local' }),
            field(t('Duration (minutes)'), 'minutes', (s?.lengthSeconds ?? 3600) / 60,
              { 'data-field': 'lengthSeconds', type: 'number', min: 1, max: 10080 })),
          h('div', { class: 'pair' },
            choice(t('Repeat'), 'repeat', s?.repeat ?? '',
              !s?.repeat || repeats.some(([rule]) => rule === s.repeat) ? repeats : [...repeats, [s.repeat, s.repeat]]),
            field(t('Last date'), 'until', s?.until, { type: 'date', says: t('Leave it empty to repeat without end.') })),
          field(t('Time zone'), 'zone', s?.zone ?? Intl.DateTimeFormat().resolvedOptions().timeZone, { list: 'zones' }),
          h('datalist', { id: 'zones' }, Intl.supportedValuesOf('timeZone').map(z => h('option', { value: z }))),
          lines(t('Except on'), 'except', s?.except?.join('\n'), { rows: 2, says: t('Dates without a conference, one in each line.') }),
          h('div', { class: 'pair' },
            field(t('Open before the start (minutes)'), 'early', (s?.earlySeconds ?? 600) / 60,
              { 'data-field': 'earlySeconds', type: 'number', min: 0, max: 1440 }),
            field(t('Warn before the end (minutes)'), 'warning', (s?.warningSeconds ?? 300) / 60,
              { 'data-field': 'warningSeconds', type: 'number', min: 0, max: 10080, says: t('0: nobody is told.') })),
          section('schedule')),
        field(t('Ask somebody who is alone whether to stay after (minutes)'), 'alone', Number((room.aloneSeconds / 60).toFixed(2)) || '',
          { 'data-field': 'aloneSeconds', type: 'number', min: 0, max: 1440, step: 'any',
            says: t('Without an answer, the call ends. Empty: nobody is asked.') })),
      fold(t('Who can do what'), section('access', 'moderated', 'guestRole', 'maxParticipants', ['endGraceSeconds', 'lostGraceSeconds'])),
      fold(t('What people hear'), section('audio', ['entrySound', 'exitSound']),
        field(t('Language channels for interpreters'), 'interpretation', room.interpretation?.join(', '),
          { says: t('Such as es, fr. Empty: none.') })),
      fold(t('Video'), section('video')),
      fold(t('Recording'), section('recording', 'recording.mode', 'recording.announce', 'recording.tracks',
        ['recording.format', 'recording.retentionDays'])),
      fold(t('Dial-out'),
        lines(t('Call when a conference begins'), 'calls', room.calls?.map(n => '+' + n).join('\n'),
          { says: t('Telephone numbers, one in each line. The account pays.') }),
        section('calls')),
      fold(t('Keypad commands'),
        h('label', { class: 'pick' }, h('input', { type: 'radio', name: 'keys', value: 'usual', checked: !keys }), t('Default keys')),
        h('label', { class: 'pick' }, h('input', { type: 'radio', name: 'keys', value: 'own', checked: Boolean(keys) }), t('Custom keys')),
        h('div', { class: 'own' }, described.keys.map(k => field(
          k.moderator ? t('{action} (moderators)', { action: t(k.label) }) : t(k.label), 'key-' + k.action,
          keys ? pressed(k.action) : k.defaultKey,
          { pattern: '[0-9*# ]*', title: t('Use only digits, * and #.'), autocomplete: 'off' })))),
      !isEmployee() && fold(t('Sites'), section('placement')),
      h('div', { class: 'actions stay' }, h('button', { class: 'main' }, old ? t('Save') : t('Create room')),
        link(old ? path('rooms', room.id) : '/rooms', t('Cancel'), { class: 'button' }))),
  ];
}

const list = text => text.split(/[\n,;]/).map(item => item.trim()).filter(Boolean);

/** settings reads the form, as the API wants it. */
function settings(form, room, described) {
  const f = form.elements, text = name => f[name].value.trim();
  const code = name => f[name] ? text(name) || 'random' : f.newCodes?.checked ? 'random' : undefined;
  return {
    name: text('name'), guestCode: code('guestCode'), hostCode: code('hostCode'), codeSpace: f.codeSpace?.value,
    ...read(described.fields, room, form),
    aloneSeconds: Math.round(f.alone.value * 60),
    interpretation: list(text('interpretation')),
    calls: list(text('calls')), keys: keysOf(f, room, described.keys), schedule: plan(f, room.schedule),
  };
}

function keysOf(f, room, actions) {
  if (f.keys.value === 'usual') return room.keys ? {} : undefined;
  return Object.fromEntries(actions.flatMap(({ action }) =>
    f['key-' + action].value.split(' ').filter(Boolean).map(key => [key, action])));
}

function plan(f, old) {
  if (f.open.value === 'always') return old ? { start: '' } : undefined;
  return { start: f.start.value, zone: f.zone.value, lengthSeconds: f.minutes.value * 60, repeat: f.repeat.value,
    until: f.until.value || old?.until && '', except: list(f.except.value),
    earlySeconds: f.early.value * 60, warningSeconds: f.warning.value * 60 };
}

async function keep(form, room, old, described) {
  const wanted = settings(form, room, described);
  let kept = room;
  if (old) {
    const what = changed({ interpretation: [], runOver: false, aloneSeconds: 0, chatHistory: false, ...room,
      calls: (room.calls ?? []).map(n => '+' + n),
      schedule: room.schedule && { except: [], ...room.schedule } }, wanted);
    if (what) kept = await edit(path('rooms', room.id), { version: room.version, ...what });
  } else {
    kept = await createRoom({ account: form.elements.account?.value, ...wanted, homeSite: wanted.homeSite || undefined });
  }
  const warnings = (kept.warnings ?? []).map(warning => ' ' + t('Warning: {warning}.', { warning })).join('');
  toast((old ? t('Saved {name}.', { name: kept.name }) : t('{name} is ready.', { name: kept.name })) + warnings);
  location.hash = path('rooms', kept.id);
  return false;
}
