// The mailboxes of SIP users: their messages, PINs and greetings.

import { edit, get, me, path, put, remove, request } from '../api.js';
import { button, h, time, word } from '../dom.js';
import { t } from '../i18n.js';
import { head, link, panel } from '../parts.js';
import { field } from '../forms.js';
import { ask, dialog, toast } from '../dialogs.js';
import { Listing } from '../listing.js';
import { displayName, localName } from '../usernames.js';
import { span, telephone } from '../words.js';
import { backTo, customerOf, emptyList, mayChange, officeTabs, pageOf, tabs, titleFor } from './office/frame.js';

/**
 * @typedef {object} Mailbox
 * @property {string} username
 * @property {string} [name]
 * @property {string} [extension]
 * @property {number} new
 * @property {number} heard
 * @property {boolean} hasPin
 * @property {number} [greetingSeconds]
 */

/**
 * @typedef {object} Message
 * @property {string} id
 * @property {string} [from]
 * @property {string} [fromName]
 * @property {string} [fromExtension]
 * @property {string} receivedAt
 * @property {number} lengthSeconds
 * @property {boolean} heard
 * @property {string} [text]
 */

/** @typedef {{page: import('../listing.js').Page<Mailbox>, customer?: import('./office/frame.js').Customer}} List */
/** @typedef {List | {box: Mailbox, messages: Message[], listeners?: string[]}} Data */

export const every = 5000;

/**
 * @param {string} user
 * @param {string[]} parts
 */
const mailboxPath = (user, ...parts) => path('sip-users', user, 'mailbox', ...parts);

const isOwn = () => !location.hash.startsWith('#/voicemail') || me.role === 'user'; // on the page of self/

const mayEdit = () => isOwn() || mayChange();

const listing = new Listing(t('Search mailboxes'));

/**
 * @param {string[]} rest a username, or "of" and a customer
 * @returns {Promise<Data>}
 */
export async function load(...rest) {
  const [user] = rest, customer = await customerOf(rest);
  if (!user || customer) return { customer, page: await listing.load('/mailboxes', { customer: customer?.id }) };
  const [box, messages] = await Promise.all([get(mailboxPath(user)), get(mailboxPath(user, 'messages'))]);
  const shared = isOwn() ? undefined : await get(mailboxPath(user, 'listeners'));
  return { box, messages: messages.items.reverse(), listeners: shared?.listeners.map(localName) };
}

/** @param {Data} data */
export const draw = data => 'page' in data ? drawList(data) : drawMailbox(data.box, data.messages, data.listeners);

/** @type {import('../listing.js').Column<Mailbox>[]} */
const columns = [
  [t('Name'), box => link(path('voicemail', box.username), displayName(box))],
  [t('Extension'), box => box.extension],
  [t('New'), box => box.new > 0 ? word(String(box.new), 'good') : '0'],
  [t('Heard'), box => String(box.heard)],
  [t('Greeting'), box => box.greetingSeconds ? t('Own') : t('Default')],
  [t('PIN'), box => box.hasPin ? t('Set|state') : t('None')],
];

/** @param {List} list */
const drawList = ({ page, customer }) => [
  head(titleFor(t('Voice mail'), customer)),
  tabs(officeTabs, 'voicemail', customer),
  listing.draw(page, columns, emptyList(t('Each SIP user has a mailbox. There are no SIP users yet.'),
    mayChange() && link(pageOf('users', customer) + '/new', t('Add a SIP user'), { class: 'button main' }))),
];

/**
 * @param {Mailbox} box
 * @param {Message[]} messages
 * @param {string[]} [listeners]
 */
function drawMailbox(box, messages, listeners) {
  const user = box.username;
  const greeting = box.greetingSeconds ? t('The user’s own, {length}', { length: span(box.greetingSeconds) }) : t('The default');
  const pin = box.hasPin ? t('Set. With it, the mailbox opens from any phone.') : t('None. Only the user and its listeners open it.');
  return [
    !isOwn() && backTo('/voicemail', t('Voice mail')),
    head(t('Mailbox of {name}', { name: displayName(box) })),
    panel(t('Messages'), messages.length === 0 ? h('p', { class: 'empty' }, t('There are no messages.'))
      : h('ul', { class: 'rows' }, messages.map(message => drawMessage(user, message)))),
    panel(t('Settings'), h('ul', { class: 'rows' },
      row('greeting', t('Greeting'), greeting, [
        Boolean(box.greetingSeconds) && playButton(mailboxPath(user, 'greeting'), t('Hear greeting')),
        mayEdit() && button(t('Upload greeting'), () => uploadGreeting(user)),
        mayEdit() && Boolean(box.greetingSeconds)
          && removeButton(t('Remove greeting'), t('Remove greeting?'), mailboxPath(user, 'greeting'), t('Callers hear the default.')),
      ]),
      listeners && row('listeners', t('Listeners'), listeners.join(', ') || t('None. The mailbox is not shared.'),
        mayEdit() && button(t('Share'), () => share(user, listeners))),
      row('pin', t('PIN'), pin, mayEdit() && [
        button(t('Set PIN'), () => setPIN(user)),
        box.hasPin
          && removeButton(t('Remove PIN'), t('Remove PIN?'), mailboxPath(user, 'pin'), t('The user’s own phones then need none.')),
      ]))),
  ];
}

/**
 * row has room for a player, which a refresh of the page leaves alone.
 * @param {string} key
 * @param {unknown} title
 * @param {unknown} detail
 * @param {unknown} actions
 */
const row = (key, title, detail, actions) => h('li', { key, class: 'recording' },
  h('div', null, h('strong', null, title), h('span', { class: 'soft' }, detail)),
  h('div', { class: 'actions' }, actions),
  h('div', { class: 'player', own: true }));

/**
 * @param {string} user
 * @param {Message} message
 */
function drawMessage(user, message) {
  const at = mailboxPath(user, 'messages', message.id);
  const number = message.fromExtension ?? (message.from ? telephone(message.from) : t('Unknown number'));
  const name = message.fromName ?? (message.fromExtension && message.from);
  const detail = [!message.heard && [word(t('New'), 'good'), ', '], span(message.lengthSeconds), ', ', time(message.receivedAt),
    message.text && [h('br', null), h('q', { dir: 'auto' }, message.text)]];
  const mark = (/** @type {boolean} */ heard) => edit(at, { heard });
  return row(message.id, name ? `${name} (${number})` : number, detail, mayEdit() && [
    playButton(at + '/audio', t('Play'), () => mark(true)),
    button(message.heard ? t('Mark as new') : t('Mark as heard'), () => mark(!message.heard)),
    removeButton(t('Delete'), t('Delete?'), at, t('The message cannot be restored.')),
  ]);
}

/**
 * @param {string} at the path of a WAV file
 * @param {string} label
 * @param {() => Promise<unknown>} [ended]
 */
const playButton = (at, label, ended) => button(label, async (/** @type {{target: HTMLElement}} */ { target }) => {
  const player = target.closest('li')?.querySelector('.player');
  const audio = new Audio(URL.createObjectURL(await (await request('GET', at)).blob()));
  audio.controls = true;
  audio.addEventListener('ended', () => ended?.().catch(error => toast(error.message, true)));
  player?.replaceChildren(audio);
  audio.play().catch(() => {}); // a browser may want another click
  return false;
});

/**
 * @param {string} label
 * @param {string} question
 * @param {string} at
 * @param {string} consequence
 */
const removeButton = (label, question, at, consequence) => button(label, async () => {
  if (!await ask(question, consequence, label, true)) return false;
  await remove(at);
  return true;
});

/**
 * @param {string} user
 * @param {string[]} listeners
 */
async function share(user, listeners) {
  const says = t('User names or extensions, separated by commas. Their phones may have a lamp for the mailbox, and open it.');
  const save = (/** @type {FormData} */ form) =>
    put(mailboxPath(user, 'listeners'), { listeners: String(form.get('listeners')).split(/[\s,]+/).filter(Boolean) });
  const input = field(t('Listeners'), 'listeners', listeners.join(', '), { says });
  if (await dialog(t('Share the mailbox of {name}', { name: localName(user) }), input, t('Save'), false, save)) toast(t('Saved.'));
}

/** @param {string} user */
async function setPIN(user) {
  const attributes = { type: 'password', inputmode: 'numeric', autocomplete: 'off', required: true, says: t('4 to 10 digits.') };
  const save = (/** @type {FormData} */ form) => put(mailboxPath(user, 'pin'), { pin: form.get('pin') });
  const title = t('PIN of {name}', { name: localName(user) });
  if (await dialog(title, field(t('New PIN'), 'pin', '', attributes), t('Save'), false, save)) toast(t('Saved.'));
}

/** @param {string} user */
async function uploadGreeting(user) {
  const attributes = { type: 'file', required: true, accept: 'audio/*,.au,.ulaw,.alaw',
    says: t('WAV, MP3, .au or G.711, up to a minute.') };
  const upload = (/** @type {FormData} */ form) => {
    const file = /** @type {File} */ (form.get('file'));
    return request('POST', mailboxPath(user, 'greeting') + '?' + new URLSearchParams({ file: file.name }), file);
  };
  const title = t('Greeting of {name}', { name: localName(user) });
  if (await dialog(title, field(t('File'), 'file', null, attributes), t('Upload'), false, upload)) {
    toast(t('Uploaded.'));
  }
}
