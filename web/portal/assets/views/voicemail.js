// The mailboxes of SIP users: their messages, PINs and greetings.

import { edit, get, me, path, put, remove, request } from '../api.js';
import { button, h, time, word } from '../dom.js';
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

const isOwn = () => me.role === 'user' || Boolean(me.sipUser); // a SIP user sees only its own mailbox

const listing = new Listing('mailboxes');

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
  ['Name', box => link(path('voicemail', box.username), displayName(box))],
  ['Extension', box => box.extension],
  ['New', box => box.new > 0 ? word(String(box.new), 'good') : '0'],
  ['Heard', box => String(box.heard)],
  ['Greeting', box => box.greetingSeconds ? 'Own' : 'Default'],
  ['PIN', box => box.hasPin ? 'Set' : 'None'],
];

/** @param {List} list */
const drawList = ({ page, customer }) => [
  head(titleFor('Voice mail', customer)),
  tabs(officeTabs, 'voicemail', customer),
  listing.draw(page, columns, emptyList('Each SIP user has a mailbox. There are no SIP users yet.',
    mayChange() && link(pageOf('users', customer) + '/new', 'Add a SIP user', { class: 'button main' }))),
];

/**
 * @param {Mailbox} box
 * @param {Message[]} messages
 * @param {string[]} [listeners]
 */
function drawMailbox(box, messages, listeners) {
  const user = box.username;
  const greeting = box.greetingSeconds ? `The user’s own, ${span(box.greetingSeconds)}` : 'The default';
  const pin = box.hasPin ? 'Set. With it, the mailbox opens from any phone.' : 'None. Only the user and its listeners open it.';
  return [
    !isOwn() && backTo('/voicemail', 'Voice mail'),
    head(`Mailbox of ${displayName(box)}`),
    panel('Messages', messages.length === 0 ? h('p', { class: 'empty' }, 'There are no messages.')
      : h('ul', { class: 'rows' }, messages.map(message => drawMessage(user, message)))),
    panel('Settings', h('ul', { class: 'rows' },
      row('greeting', 'Greeting', greeting, [
        Boolean(box.greetingSeconds) && playButton(mailboxPath(user, 'greeting'), 'Hear greeting'),
        mayChange() && button('Upload greeting', () => uploadGreeting(user)),
        mayChange() && Boolean(box.greetingSeconds)
          && removeButton('Remove greeting', mailboxPath(user, 'greeting'), 'Callers hear the default.'),
      ]),
      listeners && row('listeners', 'Listeners', listeners.join(', ') || 'None. The mailbox is not shared.',
        mayChange() && button('Share', () => share(user, listeners))),
      row('pin', 'PIN', pin, mayChange() && [
        button('Set PIN', () => setPIN(user)),
        box.hasPin && removeButton('Remove PIN', mailboxPath(user, 'pin'), 'The user’s own phones then need none.'),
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
  const number = message.fromExtension ?? (message.from ? telephone(message.from) : 'Unknown number');
  const name = message.fromName ?? (message.fromExtension && message.from);
  const detail = [!message.heard && [word('New', 'good'), ', '], span(message.lengthSeconds), ', ', time(message.receivedAt),
    message.text && [h('br', null), h('q', { dir: 'auto' }, message.text)]];
  const mark = (/** @type {boolean} */ heard) => edit(at, { heard });
  return row(message.id, name ? `${name} (${number})` : number, detail, mayChange() && [
    playButton(at + '/audio', 'Play', () => mark(true)),
    button(message.heard ? 'Mark as new' : 'Mark as heard', () => mark(!message.heard)),
    removeButton('Delete', at, 'The message cannot be restored.'),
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
 * @param {string} at
 * @param {string} consequence
 */
const removeButton = (label, at, consequence) => button(label, async () => {
  if (!await ask(`${label}?`, consequence, label, true)) return false;
  await remove(at);
  return true;
});

/**
 * @param {string} user
 * @param {string[]} listeners
 */
async function share(user, listeners) {
  const says = 'User names or extensions, separated by commas. Their phones may have a lamp for the mailbox, and open it.';
  const save = (/** @type {FormData} */ form) =>
    put(mailboxPath(user, 'listeners'), { listeners: String(form.get('listeners')).split(/[\s,]+/).filter(Boolean) });
  const input = field('Listeners', 'listeners', listeners.join(', '), { says });
  if (await dialog(`Share the mailbox of ${localName(user)}`, input, 'Save', false, save)) toast('Saved.');
}

/** @param {string} user */
async function setPIN(user) {
  const attributes = { type: 'password', inputmode: 'numeric', autocomplete: 'off', required: true, says: '4 to 10 digits.' };
  const save = (/** @type {FormData} */ form) => put(mailboxPath(user, 'pin'), { pin: form.get('pin') });
  if (await dialog(`PIN of ${localName(user)}`, field('New PIN', 'pin', '', attributes), 'Save', false, save)) toast('Saved.');
}

/** @param {string} user */
async function uploadGreeting(user) {
  const attributes = { type: 'file', required: true, accept: 'audio/*,.au,.ulaw,.alaw', says: 'WAV, MP3, .au or G.711, up to a minute.' };
  const upload = (/** @type {FormData} */ form) => {
    const file = /** @type {File} */ (form.get('file'));
    return request('POST', mailboxPath(user, 'greeting') + '?' + new URLSearchParams({ file: file.name }), file);
  };
  if (await dialog(`Greeting of ${localName(user)}`, field('File', 'file', null, attributes), 'Upload', false, upload)) {
    toast('Uploaded.');
  }
}
