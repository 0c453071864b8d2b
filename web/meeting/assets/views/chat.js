// The chat.

import { create, element, field, onSubmit, setText } from '../dom.js';
import { formatTime, t } from '../i18n.js';
import { splitLinks } from '../links.js';
import { maxMessages } from '../meeting.js';
import { fileButton } from './files.js';
import { displayName } from './people.js';
import { toast } from './status.js';

const previewLength = 100;

/** @param {import('../main.js').Page} page */
export function chatView({ meeting, panels }) {
  const log = element('messages'), input = field('chat-text');
  /** @type {Map<string, HTMLElement>} by id, because the node may repeat and reorder messages */
  const shown = new Map();
  let unread = 0, lastSent = '', height = 0;
  panels.add({ name: 'chat', title: 'chat.title', place: 'bar', key: 'c', badge: () => unread });
  new ResizeObserver(() => { // the list of transfers must not push the last message out of view
    if (log.clientHeight < height) log.scrollTop += height - log.clientHeight;
    height = log.clientHeight;
  }).observe(log);

  meeting.on('message', message => {
    if (shown.has(message.id)) return;
    const own = message.from === meeting.self.id;
    const atEnd = log.scrollHeight - log.scrollTop - log.clientHeight < 40;
    const bubble = message.fileSize ? fileButton(meeting, message) : textBubble(message.text);
    const row = render(bubble, message.at, displayName(meeting, { id: message.from, name: message.name }), own);
    const later = [...log.querySelectorAll('time')].find(time => Date.parse(time.dateTime) > Date.parse(message.at));
    shown.set(message.id, log.insertBefore(row, later?.closest('.message') ?? null));
    if (shown.size > maxMessages) {
      const [[id, oldest]] = shown;
      oldest.remove();
      shown.delete(id);
    }
    if (own || atEnd) log.scrollTop = log.scrollHeight;
    if (own || message.restored || panels.current === 'chat') return;
    unread++;
    const characters = [...message.text];
    toast(`${message.name}: ${characters.slice(0, previewLength).join('')}${characters.length > previewLength ? '…' : ''}`);
  });
  meeting.on('failed', command => {
    if (command.do === 'chat' && !command.file) input.value = [input.value.trim(), command.text].filter(Boolean).join('\n');
  });
  meeting.on('result', result => { // a node that acknowledges nothing does not say which message it refuses
    if (result.do === 'chat' && result.error) input.value ||= lastSent;
  });
  meeting.on('end', () => {
    shown.clear();
    log.replaceChildren();
    unread = 0;
  });
  onSubmit('chat-form', () => {
    if (!input.value.trim()) return;
    lastSent = input.value.trim();
    input.value = '';
    meeting.command('chat', { text: lastSent, room: meeting.self.breakoutRoom, on: meeting.self.broadcasts });
  });
  input.addEventListener('keydown', event => {
    if (event.key !== 'Enter' || event.shiftKey || event.isComposing) return;
    event.preventDefault();
    input.form?.requestSubmit();
  });

  return () => {
    if (panels.current !== 'chat') return;
    if (unread) {
      toast(''); // the preview would cover the panel on a phone
      log.scrollTop = log.scrollHeight;
    }
    unread = 0;
    // A disabled field would lose the focus, and the rest of a sentence would trigger shortcuts.
    input.readOnly = field('chat-send').disabled = !meeting.self.canChat;
    input.placeholder = t('chat.message');
    const { canChat, rooms, broadcasts } = meeting.self;
    const hint = broadcasts ? 'chat.hint-broadcast' : rooms ? 'chat.hint-room' : 'chat.hint';
    setText(element('chat-hint'), t(meeting.delays('chat') ? 'chat.delayed' : canChat ? hint : 'chat.unavailable'));
  };
}

/** @param {string} text */
function textBubble(text) {
  const parts = splitLinks(text)
    .map((part, i) => i % 2 ? create('a', { href: part, target: '_blank', rel: 'noopener noreferrer', dir: 'ltr' }, part) : part);
  return create('p', { className: 'bubble', dir: 'auto' }, ...parts);
}

/**
 * @param {HTMLElement} bubble
 * @param {string} at
 * @param {string} sender
 * @param {boolean} own
 */
function render(bubble, at, sender, own) {
  const time = create('time', { dateTime: at }, formatTime(at, { timeStyle: 'short' }));
  return create('div', { className: own ? 'message own' : 'message' },
    create('p', { className: 'soft small' }, create('bdi', {}, sender), ' · ', time), bubble);
}
