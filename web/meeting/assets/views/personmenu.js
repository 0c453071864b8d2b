// What the user can do with one participant.

import { confirmed, create, setText } from '../dom.js';
import { dropdown } from '../dropdown.js';
import { t } from '../i18n.js';
import { setIcon } from '../icons.js';
import { askToRemove } from './bans.js';

/**
 * @typedef {import('../meeting.js').Meeting} Meeting
 * @typedef {import('../meeting.js').Person} Person
 * @typedef {{icon: import('../icons.js').Icon, label: import('../i18n.js').Key, hidden?: boolean, run: () => unknown}} Item
 */

/**
 * @param {Meeting} meeting
 * @param {Person} person
 * @returns {Item[]}
 */
function itemsFor(meeting, { id, name, host, silenced, listener }) {
  const appoint = async () => {
    if (await confirmed(t('people.appoint-question', { name }), t('people.appoint'), 'main')) meeting.command('moderator', { id });
  };
  return [
    host
      ? { icon: 'person', label: 'people.dismiss', run: () => meeting.command('listener', { id, on: false }) }
      : { icon: 'moderation', label: 'people.appoint', run: appoint },
    { icon: 'microphoneOff', label: 'people.silence', hidden: host || silenced, run: () => meeting.command('mute', { id, on: true }) },
    {
      icon: listener ? 'camera' : 'cameraOff', label: listener ? 'people.promote' : 'people.demote',
      hidden: host || !meeting.video?.available, run: () => meeting.command('listener', { id, on: !listener }),
    },
    { icon: 'remove', label: 'people.remove', run: () => askToRemove(meeting, { id, name, host }) },
  ];
}

/** @param {import('../main.js').Page} page */
export function personMenu({ meeting, panels, privateChat }) {
  const button = create('button', { className: 'icon' }), list = create('div');
  const root = create('div', { className: 'person-menu' }, button, list);
  /** @type {HTMLButtonElement[]} */
  const entries = [];
  dropdown(button, list);

  /** @param {Person} person */
  function update(person) {
    const write = () => {
      privateChat.choose(person);
      panels.open('chat');
    };
    /** @type {Item[]} */
    const items = [
      { icon: 'chat', label: 'private.write', hidden: !privateChat.reaches(person), run: write },
      ...itemsFor(meeting, person).map(item => ({ ...item, hidden: item.hidden || !meeting.self.moderator })),
    ];
    root.hidden = items.every(item => item.hidden) || person.id === meeting.self.id;
    if (root.hidden) return;
    setIcon(button, 'more', t('people.options', { name: person.name }));
    items.forEach(({ icon, label, hidden = false, run }, i) => {
      entries[i] ??= list.appendChild(create('button', { className: 'action' }, create('span'), create('span')));
      const [symbol, text] = entries[i].querySelectorAll('span');
      setIcon(symbol, icon);
      setText(text, t(label));
      Object.assign(entries[i], { hidden, onclick: run });
    });
  }
  return { root, update };
}
