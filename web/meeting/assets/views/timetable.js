// The end of a scheduled conference: its time, the warning, and the moderator's extension.

import { element, setText } from '../dom.js';
import { formatTime, t } from '../i18n.js';
import { toast } from './status.js';

const minute = 60000; // ms
const extensionMinutes = 15; // as the key on a phone

/** @param {import('../main.js').Page} page */
export function timetableView({ meeting }) {
  /** The end that was drawn last, and the warning that the user has dismissed. */
  let shownEnd = '', dismissed = '';
  const rest = () => Date.parse(meeting.self.endsAt ?? '') - meeting.now;
  /** A dismissed warning returns for the last minute, and for another end. */
  const warning = () => `${meeting.self.endsAt} ${rest() <= minute}`;

  /** @param {MouseEvent} click */
  function extend({ detail: clicks }) {
    if (clicks < 2) meeting.command('extend', { until: new Date(Date.parse(shownEnd) + extensionMinutes * minute).toISOString() });
  }

  function draw() {
    const { endsAt = '', noticeSeconds = 0, runsOver, moderator } = meeting.self;
    const closes = Boolean(endsAt) && !runsOver, soon = closes && rest() <= 1000 * noticeSeconds;
    const time = endsAt && timeOfDay(endsAt, rest()), notice = element('end-notice');
    if (closes && !soon && Date.parse(endsAt) > Date.parse(shownEnd)) toast(t('end.extended', { time }));
    shownEnd = endsAt;

    const plan = !runsOver ? 'end.at' : rest() > 0 ? 'end.planned' : 'end.running-over';
    element('end-badge').hidden = !endsAt;
    element('end-badge').classList.toggle('soon', soon);
    setText(element('end-badge'), soon ? t('end.in', { time: countdown(rest()) }) : t(plan, { time }));

    const warns = soon && dismissed !== warning();
    if (!warns && notice.contains(document.activeElement)) element('title').focus();
    notice.hidden = !warns;
    setText(element('end-text'), t(rest() <= minute ? 'end.last-minute' : 'end.warning', { time }));
    for (const button of [element('extend'), element('extend-now')]) {
      button.hidden = !closes || !moderator;
      setText(button, t('end.extend', { minutes: extensionMinutes }));
    }
  }

  element('extend').addEventListener('click', extend);
  element('extend-now').addEventListener('click', extend);
  element('end-dismiss').addEventListener('click', () => {
    dismissed = warning();
    draw();
  });
  setInterval(() => shownEnd && draw(), 1000);
  return draw;
}

/**
 * @param {string} time
 * @param {number} rest ms until then
 */
const timeOfDay = (time, rest) =>
  formatTime(time, { weekday: rest > 720 * minute ? 'short' : undefined, hour: 'numeric', minute: '2-digit' });

/** @param {number} rest ms */
export function countdown(rest) {
  const seconds = Math.max(0, Math.round(rest / 1000));
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}
