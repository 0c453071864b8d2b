// The Leave button. It warns a moderator whose leaving would end the conference, and offers to hand over.

import { element, setOptions } from '../dom.js';
import { t } from '../i18n.js';
import { displayName } from './people.js';

/** @param {import('../main.js').Page} page */
export function leaveView({ meeting, toolbar }) {
  const dialog = /** @type {HTMLDialogElement} */ (element('leave-dialog'));
  const successor = /** @type {HTMLSelectElement} */ (element('successor'));

  function leave() {
    if (!meeting.self.lastModerator) return meeting.leave();
    dialog.returnValue = '';
    dialog.showModal();
  }

  toolbar.add({ id: 'leave', place: 'end', state: () => ({ icon: 'leave', label: t('toolbar.leave') }), run: leave });
  dialog.addEventListener('close', () => {
    if (dialog.returnValue === 'leave') meeting.leave();
    if (dialog.returnValue === 'hand-over') meeting.command('moderator', { id: successor.value, handsOver: true });
    dialog.returnValue = '';
  });
  meeting.on('done', command => command.handsOver && meeting.leave());

  return () => {
    if (!dialog.open) return;
    const others = [...meeting.everybody, ...meeting.lobby].filter(p => p.id !== meeting.self.id);
    const chosen = others.find(p => p.id === successor.value) ?? others[0];
    setOptions(successor, others.map(p => [p.id, displayName(meeting, p)]), chosen?.id ?? '');
    element('successor-field').hidden = element('hand-over').hidden = !chosen;
  };
}
