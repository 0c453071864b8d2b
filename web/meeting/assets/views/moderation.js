// A moderator's controls of the whole conference.

import { confirmed, create, element, field, onSubmit, setText } from '../dom.js';
import { t } from '../i18n.js';
import { toast } from './status.js';

/** Each switch has a command, and the flag by which the node reports its state. */
const switches = /** @type {const} */ ([
  ['mute-all', 'allMuted'], ['lobby', 'lobby'], ['lock', 'locked'], ['sharing', 'sharingRestricted'],
  ['record', 'recording'], ['captions', 'captions'],
]);

/** @param {import('../main.js').Page} page */
export function moderationView({ meeting, panels }) {
  panels.add({ name: 'moderation', title: 'moderation.title', place: 'wide', hidden: () => !meeting.self.moderator });
  const drawSwitches = switches.map(([verb, flag]) => {
    const input = create('input', { id: `switch-${verb}`, type: 'checkbox', role: 'switch' });
    const title = create('span'), hint = create('span', { className: 'soft small' });
    const label = create('label', { className: 'switch' }, create('span', { className: 'name' }, title, hint), input);
    element('switches').append(label);
    input.addEventListener('click', event => {
      event.preventDefault(); // it moves when the node confirms
      meeting.command(verb, { on: !meeting.self[flag] });
    });
    return () => {
      setText(title, t(`moderation.${verb}`));
      setText(hint, t(`moderation.${verb}-hint`));
      input.checked = Boolean(meeting.self[flag]);
      label.hidden = verb === 'record' && !meeting.self.canRecord || verb === 'captions' && !meeting.self.canCaption
        || verb === 'sharing' && !meeting.video?.available;
    };
  });

  onSubmit('call-form', () => {
    const number = field('call-number').value.trim();
    toast(t('moderation.calling', { number }));
    field('call-number').select();
    meeting.command('call', { number });
  });
  meeting.on('result', result => {
    if (result.do === 'call') toast(result.error ? '' : t('people.joined', { name: result.number ?? '' }));
  });
  element('end').addEventListener('click', async () => {
    if (await confirmed(t('moderation.end-question'), t('moderation.end-confirm'))) meeting.command('end');
  });

  return () => {
    for (const draw of drawSwitches) draw();
    element('call-form').hidden = !meeting.self.canCall;
  };
}
