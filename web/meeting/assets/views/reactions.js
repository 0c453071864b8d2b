// Reactions: the choice of one, and those of the last seconds. Equal ones share a label, so that a crowd cannot fill the screen.

import { create, element, keyedList, setText } from '../dom.js';
import { dropdown } from '../dropdown.js';
import { lookUp, t } from '../i18n.js';
import { displayName } from './people.js';
import { preferenceSwitch } from './settings.js';
import { toast } from './status.js';

/** The node accepts only these names (callflow/browser/reactions.go). */
const emoji = { yes: '👍', applause: '👏', heart: '❤️', laughter: '😂', surprise: '😮', celebration: '🎉', no: '👎' };
const names = /** @type {Name[]} */ (Object.keys(emoji));
const duration = 6000; // ms

/**
 * @typedef {keyof typeof emoji} Name
 * @typedef {{id: Name, senders: string}} Label
 */

/** @param {import('../main.js').Page} page */
export function reactionsView(page) {
  const { meeting, redraw } = page, enabled = preferenceSwitch('show-reactions', redraw);
  const drawPicker = picker(page), drawLabels = keyedList(element('reactions'), createLabel);
  /** @type {Map<string, {id: string, name: string, reaction: Name, timer: number}>} each participant's latest */
  const current = new Map();
  let announcedAt = -Infinity;

  /** @param {string} id of a participant */
  function forget(id) {
    clearTimeout(current.get(id)?.timer);
    current.delete(id);
  }

  function drawCurrent() {
    const labels = names.flatMap(id => {
      const all = [...current.values()].filter(r => r.reaction === id), first = all.find(r => r.id === meeting.self.id) ?? all[0];
      if (!first) return [];
      const name = displayName(meeting, first);
      return { id, senders: all.length > 1 ? t('reactions.several', { name, count: all.length - 1 }) : name };
    });
    drawLabels(labels);
    for (const tile of element('stage').querySelectorAll('[data-kind=camera]')) {
      const reaction = current.get(tile.getAttribute('data-participant') ?? '')?.reaction;
      setText(/** @type {Element} */ (tile.querySelector('.reaction')), reaction ? emoji[reaction] : '');
    }
    if (labels.length && performance.now() - announcedAt < duration) return; // a screen reader must not drown the meeting
    if (labels.length) announcedAt = performance.now();
    setText(element('reactions-spoken'), labels.slice(0, 3).map(l => `${l.senders}: ${t(`reaction.${l.id}`)}.`).join(' '));
  }

  meeting.on('signal', ({ kind, from, name, text }) => {
    const reaction = names.find(known => known === text);
    if (kind !== 'reaction' || !reaction || !enabled.checked && from !== meeting.self.id) return;
    forget(from);
    const timer = setTimeout(() => {
      forget(from);
      drawCurrent();
    }, duration);
    current.set(from, { id: from, name, reaction, timer });
  });
  meeting.on('end', () => [...current.keys()].forEach(forget));

  return () => {
    drawPicker();
    drawCurrent();
  };
}

/** @param {import('../main.js').Page} page */
function picker({ meeting, toolbar }) {
  /** @param {Name} name */
  async function send(name) {
    if (!meeting.connected || !meeting.seated) return toast(t('reactions.offline')); // later it would be a reaction to something else
    await meeting.request({ do: 'react', text: name }).catch(({ message: code }) => {
      if (!meeting.entered || code === 'unconfirmed') return;
      toast(code === 'rate-limited' ? t('reactions.busy') : lookUp(`error.${code}`) ?? t('error.failed'));
    });
  }

  const buttons = names.map(name => create('button', { className: 'icon', onclick: () => send(name) }, emoji[name]));
  toolbar.add({
    id: 'react', place: 'wide', key: 'e',
    state: () => ({ icon: 'reaction', label: t('reactions.send'), hidden: !meeting.self.canSignal }),
  });
  element('reaction-picker').append(...buttons);
  dropdown(element('react'), element('reaction-picker'), () => toolbar.focus('react'));
  return () => names.forEach((name, i) => { buttons[i].title = buttons[i].ariaLabel = t(`reaction.${name}`); });
}

function createLabel() {
  const symbol = create('span', { className: 'reaction', role: 'img' }), text = create('bdi');
  /** @param {Label} label */
  function update({ id, senders }) {
    setText(symbol, emoji[id]);
    symbol.ariaLabel = t(`reaction.${id}`);
    setText(text, senders);
  }
  return { root: create('p', {}, symbol, text), update };
}
