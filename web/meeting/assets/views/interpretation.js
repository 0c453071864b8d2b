// Language channels: the one that the user hears, and for moderators who interprets.

import { create, element, keyedList, setOptions, setText } from '../dom.js';
import { language, t } from '../i18n.js';
import { displayName } from './people.js';

/** @typedef {import('../meeting.js').Meeting} Meeting */

/** @param {string} tag */
function languageName(tag) {
  try {
    return new Intl.DisplayNames(language, { type: 'language' }).of(tag) ?? tag;
  } catch { // the browser is stricter about tags than the node
    return tag;
  }
}

/** @type {(meeting: Meeting, none: string) => [string, string][]} */
const choices = ({ self }, none) => ['', ...self.languages?.split(',') ?? []].map(tag => [tag, tag ? languageName(tag) : none]);

/** @param {import('../main.js').Page} page */
export function interpretationView({ meeting, panels }) {
  panels.add({ name: 'interpretation', title: 'interpretation.title', place: 'wide', hidden: () => !meeting.self.languages });
  const channel = /** @type {HTMLSelectElement} */ (element('channel'));
  channel.addEventListener('change', () => meeting.command('language', { id: meeting.self.id, language: channel.value }));
  const drawInterpreters = keyedList(element('interpreters'), () => interpreterRow(meeting));

  return () => {
    const { language: own = '', interprets, breakoutRoom, broadcasts, moderator } = meeting.self;
    const status = meeting.muted ? 'interpretation.standby' : 'interpretation.on-air';
    setText(element('interpreter-notice'), interprets && !breakoutRoom && !broadcasts ? t(status, { language: languageName(own) }) : '');
    if (panels.current !== 'interpretation') return;
    element('channel-field').hidden = Boolean(interprets);
    setText(element('interpretation-hint'), t(interprets ? status : 'interpretation.hint', { language: interprets ? languageName(own) : '' }));
    setOptions(channel, choices(meeting, t('interpretation.original')), own);
    element('interpreters-section').hidden = !moderator;
    drawInterpreters(moderator ? meeting.everybody.filter(p => !p.listener) : []);
  };
}

/** @param {Meeting} meeting */
function interpreterRow(meeting) {
  const name = create('bdi', { className: 'name' }), select = create('select');

  /** @param {import('../meeting.js').Person} p */
  function update(p) {
    setText(name, displayName(meeting, p));
    setOptions(select, choices(meeting, t('interpretation.none')), p.language ?? '');
    select.ariaLabel = t('interpretation.into', { name: p.name });
    select.onchange = () => meeting.command('language', { id: p.id, language: select.value, on: Boolean(select.value) });
  }
  return { root: create('li', {}, name, select), update };
}
