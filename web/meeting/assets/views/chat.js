// The chat's panel, and its list of messages.

import { create, element, setText } from '../dom.js';
import { formatTime, t } from '../i18n.js';
import { splitLinks } from '../links.js';
import { maxMessages } from '../meeting.js';
import { fileButton } from './files.js';
import { displayName } from './people.js';
import { toast } from './status.js';

/** @typedef {import('../meeting.js').Message & Partial<import('../private.js').PrivateMessage>} Message public or private */

const previewLength = 100;

/** @param {import('../main.js').Page} page */
export function chatView(page) {
  const { meeting, panels, privateChat } = page, log = element('messages');
  /** @type {Map<string, {root: HTMLElement, update: () => void}>} by id, because the node may repeat and reorder messages */
  const publicRows = new Map();
  /** @type {typeof publicRows} apart, so that a busy chat does not displace them */
  const privateRows = new Map();
  let unread = 0, height = 0;
  panels.add({ name: 'chat', title: 'chat.title', place: 'bar', key: 'c', badge: () => unread });
  new ResizeObserver(() => { // the list of transfers must not push the last message out of view
    if (!height) log.scrollTop = log.scrollHeight;
    else if (log.clientHeight < height) log.scrollTop += height - log.clientHeight;
    height = log.clientHeight;
  }).observe(log);

  /** @param {Message} message */
  function show(message) {
    const rows = message.peer ? privateRows : publicRows;
    if (rows.has(message.id)) return;
    const own = message.peer ? message.from !== message.peer.id : message.from === meeting.self.id;
    const atEnd = log.scrollHeight - log.scrollTop - log.clientHeight < 40;
    const row = messageRow(page, message, own);
    const later = [...log.querySelectorAll('time')].find(time => Date.parse(time.dateTime) > Date.parse(message.at));
    log.insertBefore(row.root, later?.closest('.message') ?? null);
    rows.set(message.id, row);
    if (rows.size > maxMessages) {
      const [[id, oldest]] = rows;
      oldest.root.remove();
      rows.delete(id);
    }
    if (own || atEnd) log.scrollTop = log.scrollHeight;
    if (own || message.restored || panels.current === 'chat') return;
    unread++;
    preview(meeting, message);
  }

  meeting.on('message', show);
  privateChat.onMessage = show;
  meeting.on('end', () => {
    publicRows.clear();
    privateRows.clear();
    log.replaceChildren();
    unread = 0;
  });

  return () => {
    if (panels.current !== 'chat') return;
    for (const row of privateRows.values()) row.update();
    if (unread) {
      toast(''); // the preview would cover the panel on a phone
      log.scrollTop = log.scrollHeight;
    }
    unread = 0;
  };
}

/**
 * preview leaves out the text of a private message, because the screen may be shared.
 * @param {import('../meeting.js').Meeting} meeting
 * @param {Message} message
 */
function preview(meeting, { from, name, text, at, peer }) {
  const author = displayName(meeting, { id: from, name }), characters = [...text];
  if (peer) return toast(t('private.from', { name: author }));
  if (Date.parse(at) < Date.parse(meeting.self.chatSince ?? at)) return;
  toast(`${author}: ${characters.slice(0, previewLength).join('')}${characters.length > previewLength ? '…' : ''}`);
}

/** @param {string} text */
function textBubble(text) {
  const parts = splitLinks(text)
    .map((part, i) => i % 2 ? create('a', { href: part, target: '_blank', rel: 'noopener noreferrer', dir: 'ltr' }, part) : part);
  return create('p', { className: 'bubble', dir: 'auto' }, ...parts);
}

/**
 * @param {import('../main.js').Page} page
 * @param {Message} message
 * @param {boolean} own
 */
function messageRow({ meeting, panels, privateChat }, message, own) {
  const { peer, at } = message, author = create('bdi', {}, displayName(meeting, { id: message.from, name: message.name }));
  const time = create('time', { dateTime: at }, formatTime(at, { timeStyle: 'short' }));
  const bubble = message.fileSize ? fileButton(meeting, message) : textBubble(message.text);
  const root = create('div', { className: own ? 'message own' : 'message' },
    create('p', { className: 'soft small' }, author, ' · ', time), bubble);
  if (!peer) return { root, update() {} };

  const reply = () => {
    privateChat.choose(peer);
    panels.open('chat');
  };
  const footer = root.appendChild(own ? create('p', { className: 'small' }) : create('button', { className: 'small', onclick: reply }));
  const update = () => {
    const { delivery } = message;
    setText(author, t(own ? 'private.to' : 'private.from', { name: privateChat.nameOf(peer) }));
    setText(footer, own ? t(`private.${delivery ?? 'delivered'}`) : t('private.reply'));
    footer.classList.toggle('failed', delivery === 'undelivered' || delivery === 'unconfirmed');
  };
  root.classList.add('private');
  update();
  return { root, update };
}
