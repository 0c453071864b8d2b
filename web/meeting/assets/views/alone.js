// Asks a user who is alone whether to stay. The node keeps the time and speaks the question, so a hidden tab needs no timer.

import { element, setText } from '../dom.js';
import { t } from '../i18n.js';

/** @param {import('../main.js').Page} page */
export function aloneView({ meeting, redraw }) {
  const dialog = /** @type {HTMLDialogElement} */ (element('alone'));
  /** @type {string | undefined} the deadline of the question that the user has answered */
  let answered;
  let timer = 0;

  function stay() {
    answered = meeting.self.answerBy;
    meeting.command('stay');
  }

  element('alone-stay').addEventListener('click', stay);
  element('alone-leave').addEventListener('click', () => meeting.leave());
  dialog.addEventListener('cancel', stay); // somebody is there to press Escape
  dialog.addEventListener('keydown', ({ key }) => key === '1' && stay()); // as the spoken question says
  meeting.on('failed', command => {
    if (command.do !== 'stay') return;
    answered = undefined;
    redraw();
  });

  return () => {
    clearTimeout(timer);
    const { answerBy } = meeting.self;
    if (!answerBy || answerBy === answered) return dialog.close();
    const seconds = Math.max(0, Math.round((meeting.answerBy - performance.now()) / 1000));
    setText(element('alone-time'), t('alone.time', { time: `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}` }));
    document.title = t('alone.title');
    if (!dialog.open) dialog.showModal();
    timer = setTimeout(redraw, 1000);
  };
}
