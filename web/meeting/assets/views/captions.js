// Live captions below the tiles.

import { create, element, setText } from '../dom.js';
import { t } from '../i18n.js';
import { preference, remember } from '../preferences.js';
import { displayName } from './people.js';

const maxLines = 3;
const lineDuration = 12000; // ms

/** @param {import('../main.js').Page} page */
export function captionsView({ meeting, toolbar }) {
  const box = element('captions');
  /** @type {Map<string, {line: HTMLElement, timer: number}>} by id, the oldest first */
  const shown = new Map();
  const wanted = () => preference('captions') !== 'hidden';
  toolbar.add({
    id: 'show-captions', place: 'wide',
    state: () => ({
      icon: 'captions', label: t(wanted() ? 'captions.hide' : 'captions.show'), active: wanted(), hidden: !meeting.self.captions,
    }),
    run: () => remember('captions', wanted() ? 'hidden' : ''),
  });

  /** @param {string} id */
  function remove(id) {
    clearTimeout(shown.get(id)?.timer);
    shown.get(id)?.line.remove();
    shown.delete(id);
  }

  /** @param {import('../meeting.js').Caption} caption */
  function show({ id, from, name, text, final }) {
    const speaker = meeting.people.find(p => p.id === from) ?? { id: from, name }; // the roster has full numbers for moderators
    const line = create('p', { className: final ? '' : 'interim' },
      create('bdi', {}, displayName(meeting, speaker)), ': ', create('span', { dir: 'auto' }, text));
    const earlier = shown.get(id);
    clearTimeout(earlier?.timer);
    if (earlier) earlier.line.replaceWith(line);
    else box.append(line);
    shown.set(id, { line, timer: setTimeout(() => remove(id), lineDuration) });
    [...shown.keys()].slice(0, -maxLines).forEach(remove);
  }

  meeting.on('captions', captions => captions.forEach(show));
  meeting.on('end', () => [...shown.keys()].forEach(remove));

  return () => {
    element('transcribing').hidden = !meeting.self.captions;
    setText(element('transcribing'), t(meeting.self.uncaptioned ? 'status.uncaptioned' : 'status.transcribing'));
    box.hidden = !wanted() || !meeting.self.captions;
  };
}
