// The queue of raised hands, and the notice of a new one.

import { create, element, keyedList, setText } from '../dom.js';
import { t } from '../i18n.js';
import { setIcon } from '../icons.js';
import { displayName } from './people.js';

/** @typedef {import('../meeting.js').Person} Person */

const noticeDuration = 8000; // ms

/** @param {import('../main.js').Page} page */
export function handsView({ meeting, panels, redraw }) {
  /** @type {Set<string>} */
  let known = new Set();
  let noticeTimer = 0;

  /** @param {string} [id] of a participant; without it, all hands are lowered */
  function lower(id) {
    meeting.command('lower', { id });
    element('panel-title').focus(); // the button is about to disappear
  }

  function endNotice() {
    noticeTimer = 0;
    redraw();
  }

  const drawQueue = keyedList(element('hands'), () => {
    const badge = create('span', { className: 'hand', role: 'img' }), name = create('bdi', { className: 'name' }), button = create('button');
    /** @param {Person} p */
    function update(p) {
      drawHand(badge, p);
      setText(name, displayName(meeting, p));
      setText(button, t('hands.lower'));
      button.ariaLabel = `${t('hands.lower')}: ${name.textContent}`;
      button.hidden = !meeting.self.moderator;
      button.onclick = () => lower(p.id);
    }
    return { root: create('li', {}, badge, name, button), update };
  }, true);
  setIcon(element('hands-icon'), 'hand');
  element('hands-view').addEventListener('click', () => panels.open('people'));
  element('lower-all').addEventListener('click', () => lower());

  return () => {
    const { hands, self } = meeting, others = hands.filter(p => p.id !== self.id);
    if (others.some(p => !known.has(p.id))) {
      clearTimeout(noticeTimer);
      noticeTimer = setTimeout(endNotice, noticeDuration);
    }
    known = new Set(others.map(p => p.id));
    element('hands-notice').hidden = !noticeTimer || !others.length || panels.current === 'people';
    if (others.length) setText(element('hands-text'), t('hands.raised', { count: others.length, name: others[0].name }));
    if (panels.current !== 'people') return;
    element('hands-section').hidden = !hands.length;
    element('lower-all').hidden = !self.moderator;
    drawQueue(hands);
  };
}

/**
 * drawHand shows a hand with its place in the queue.
 * @param {HTMLElement} badge
 * @param {Person} person
 */
export function drawHand(badge, { turn }) {
  setIcon(badge, 'hand', turn ? t('hands.turn', { turn }) : t('people.hand'));
  badge.dataset.turn = String(turn ?? '');
}
