// Saves the chat as a text file, during a call and after it. Such files get passed on, so a private chat has one of its own.

import { create, element, field, keyedList, setText } from '../dom.js';
import { formatTime, t } from '../i18n.js';
import { setIcon } from '../icons.js';
import { translateMark } from '../language.js';
import { maxMessages } from '../meeting.js';
import { save } from './files.js';

/**
 * @typedef {object} Chat
 * @property {string} id of the other party; empty for the public chat
 * @property {string} name of the other party
 * @property {string} room
 * @property {import('./chat.js').Message[]} messages
 * @property {boolean} partial older messages may have been dropped
 */

/** @param {import('../main.js').Page} page */
export function saveChatView({ room, meeting, panels, privateChat }) {
  const button = field('chat-save');
  /** @type {Chat[]} those of the last call */
  let lastChats = [];

  /**
   * @param {import('../private.js').Peer} [peer]
   * @returns {Chat}
   */
  function chatWith(peer) {
    const messages = peer ? privateChat.messages.filter(message => message.peer.id === peer.id) : meeting.chat;
    const partial = (peer ? privateChat.messages : messages).length >= maxMessages;
    const name = peer ? privateChat.nameOf(peer) : '';
    return { id: peer?.id ?? '', name, room: meeting.self.room ?? room.details?.name ?? '', messages, partial };
  }

  const drawLastChats = keyedList(element('last-chats'), () => {
    const root = create('button');
    /** @param {Chat} chat */
    function update(chat) {
      setText(root, chat.id ? t('private.save-with', { name: chat.name }) : t('chat.save'));
      root.onclick = () => saveChat(chat, meeting.now);
    }
    return { root, update };
  });

  button.addEventListener('click', () => saveChat(chatWith(privateChat.to), meeting.now));
  meeting.on('ending', () => {
    const peers = new Map(privateChat.messages.map(({ peer }) => [peer.id, peer]));
    const chats = [undefined, ...peers.values()].map(chatWith).filter(chat => chat.messages.length);
    if (chats.length || meeting.self.id) lastChats = chats; // a refused attempt to join again loses nothing
  });

  return () => {
    element('last-chats').hidden = !lastChats.length;
    drawLastChats(lastChats);
    if (panels.current !== 'chat') return;
    button.disabled = !chatWith(privateChat.to).messages.length;
    setIcon(button, 'download', t(privateChat.to ? 'private.save' : 'chat.save'));
  };
}

/**
 * @param {Chat} chat
 * @param {number} now in ms
 */
function saveChat({ id, name, room, messages, partial }, now) {
  const sorted = messages.sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
  const title = `${room} - ${id ? t('private.title', { name }) : t('chat.title')}`;
  const day = new Date(now - new Date().getTimezoneOffset() * 60_000).toISOString().slice(0, 10);
  const notes = partial ? [t('chat.saved-partly')] : [];
  save(new Blob([[title, ...notes, ...sorted.map(entry)].join('\n\n'), '\n']), `${title} ${day}.txt`);
}

/**
 * entry indents the text, so that none of its lines can pass for another's message.
 * @param {import('./chat.js').Message} message
 */
function entry({ at, name, text, fileSize, delivery, group, broadcast }) {
  const heading = [formatTime(at, { dateStyle: 'medium', timeStyle: 'long' }), translateMark(name),
    group && !broadcast && t('chat.saved-breakout'), delivery && t(`private.${delivery}`)];
  const lines = (fileSize ? t('chat.saved-file', { name: text }) : text).split(/\r\n|[\n\r\u2028\u2029]/);
  return [heading.filter(Boolean).join(' · '), ...lines].map(line => line.replace(/(?!\t)\p{Cc}/gu, ' ')).join('\n    ');
}
