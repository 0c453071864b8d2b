// Saves the chat as a text file. Such files get passed on, so a private chat has one of its own.

import { field } from '../dom.js';
import { formatTime, t } from '../i18n.js';
import { setIcon } from '../icons.js';
import { translateMark } from '../language.js';
import { maxMessages } from '../meeting.js';
import { save } from './files.js';

/** @param {import('../main.js').Page} page */
export function saveChatView({ meeting, panels, privateChat }) {
  const button = field('chat-save');
  const messages = () => privateChat.to ? privateChat.messages.filter(({ peer }) => peer.id === privateChat.to?.id) : meeting.chat;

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

  button.addEventListener('click', () => {
    const { to } = privateChat, sorted = messages().sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
    const title = `${meeting.self.room} - ${to ? t('private.title', { name: to.name }) : t('chat.title')}`;
    const day = new Date(meeting.now - new Date().getTimezoneOffset() * 60_000).toISOString().slice(0, 10);
    const notes = (to ? privateChat.messages : sorted).length < maxMessages ? [] : [t('chat.saved-partly')];
    save(new Blob([[title, ...notes, ...sorted.map(entry)].join('\n\n'), '\n']), `${title} ${day}.txt`);
  });

  return () => {
    if (panels.current !== 'chat') return;
    button.disabled = !messages().length;
    setIcon(button, 'download', t(privateChat.to ? 'private.save' : 'chat.save'));
  };
}
