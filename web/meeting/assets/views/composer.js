// Writing a chat message, to everybody or to one person.

import { element, field, onSubmit, setOptions, setText } from '../dom.js';
import { t } from '../i18n.js';

/** @param {import('../main.js').Page} page */
export function composerView({ meeting, panels, privateChat, redraw }) {
  const input = field('chat-text'), select = /** @type {HTMLSelectElement} */ (element('chat-to'));
  let lastSent = '';
  /** @type {import('../private.js').Peer[]} those in the select */
  let listed = [];
  const canSend = () => privateChat.to ? meeting.self.canSignal : meeting.self.canChat;

  meeting.on('failed', ({ do: verb, file, text }) => {
    if (verb === 'chat' && !file) privateChat.publicDraft = [privateChat.publicDraft.trim(), text].filter(Boolean).join('\n');
  });
  meeting.on('result', result => { // a node that acknowledges nothing does not say which message it refuses
    if (result.do === 'chat' && result.error) privateChat.publicDraft ||= lastSent;
  });
  select.addEventListener('change', () => {
    privateChat.choose(listed.find(({ id }) => id === select.value));
    redraw();
  });
  select.addEventListener('blur', redraw);
  onSubmit('chat-form', () => {
    const text = input.value.trim();
    if (!text || privateChat.to && !canSend()) return;
    input.value = '';
    if (privateChat.to) return privateChat.send(privateChat.to, text);
    lastSent = text;
    meeting.command('chat', { text, room: meeting.self.breakoutRoom, on: meeting.self.broadcasts });
  });
  input.addEventListener('keydown', event => {
    if (event.key !== 'Enter' || event.shiftKey || event.isComposing) return;
    event.preventDefault();
    input.form?.requestSubmit();
  });

  function hint() {
    const { rooms, broadcasts, chatHistory } = meeting.self, { to } = privateChat;
    if (meeting.delays(to ? 'private' : 'chat')) return t('chat.delayed');
    if (!canSend()) return t(to ? 'private.unavailable' : 'chat.unavailable');
    if (to) {
      const absent = meeting.count <= meeting.people.length && !meeting.everybody.some(({ id }) => id === to.id);
      return t(absent ? 'private.absent' : 'private.hint', { name: to.name });
    }
    const audience = t(broadcasts ? 'chat.hint-broadcast' : rooms ? 'chat.hint-room' : 'chat.hint');
    return chatHistory ? `${audience} ${t('chat.hint-history')}` : audience;
  }

  function drawRecipients() {
    const { to } = privateChat;
    if (CSS.supports('selector(:open)') && select.matches(':open')) return; // its rows must not shift under the pointer
    // In a large meeting the roster lacks most of those who ask questions.
    const authors = meeting.count > meeting.people.length ? meeting.chat.map(({ from, name }) => ({ id: from, name })) : [];
    const known = new Map([...meeting.everybody, ...authors].map(person => [person.id, person]));
    listed = [...known.values()].filter(person => privateChat.reaches(person));
    if (to && !listed.some(({ id }) => id === to.id)) listed.push(to); // else the select would fall back to everybody
    /** @type {[string, string][]} */
    const options = listed.map(peer => [peer.id, privateChat.nameOf(peer)]);
    setOptions(select, [['', t('private.everybody')], ...options], to?.id ?? '');
    element('chat-recipient').hidden = !to && !meeting.self.canSignal;
  }

  return () => {
    if (panels.current !== 'chat') return;
    drawRecipients();
    // A disabled field would lose the focus, and the rest of a sentence would trigger shortcuts.
    input.readOnly = field('chat-send').disabled = !canSend();
    input.placeholder = input.ariaLabel = t(privateChat.to ? 'private.message' : 'chat.message');
    input.classList.toggle('private', Boolean(privateChat.to));
    setText(element('chat-hint'), hint());
  };
}
