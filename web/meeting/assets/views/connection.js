// The indicator of the user's own connection, and its panel.

import { element, setText } from '../dom.js';
import { language, t } from '../i18n.js';

/** @param {import('../main.js').Page} page */
export function connectionView({ meeting, panels }) {
  const rating = () => meeting.connected && meeting.quality ? meeting.quality.rating : 'lost';
  panels.add({
    name: 'connection', title: 'connection.title', place: 'top',
    look() {
      const now = rating();
      return { icon: now === 'good' ? 'connection' : now, label: t(`connection.${now}`) };
    },
  });

  return () => {
    element('show-connection').dataset.rating = element('rating').dataset.rating = rating();
    if (panels.current !== 'connection' || !meeting.quality) return;
    const { loss, roundTrip } = meeting.quality;
    setText(element('rating'), t(`connection.${rating()}`));
    setText(element('round-trip'), meeting.connected ? `${Math.round(roundTrip)} ms` : '–');
    setText(element('loss'), meeting.connected ? loss.toLocaleString(language, { style: 'percent', maximumFractionDigits: 1 }) : '–');
    element('connection-advice').hidden = rating() === 'good';
  };
}
