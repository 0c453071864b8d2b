// The dial-in numbers, before and in the call, and the link for guests.

import { create, element } from '../dom.js';
import { t } from '../i18n.js';
import { toast } from './status.js';

/** @param {import('../main.js').Page} page */
export function inviteView({ room, panels }) {
  function fill() {
    for (const id of ['prejoin-dial-in', 'room-dial-in']) element(id).replaceChildren(...room.details ? dialIn(room.details) : []);
  }

  panels.add({
    name: 'invite', title: 'invite.title', place: 'menu', hidden: () => !room.details?.guestCode && !room.details?.numbers.length,
  });
  room.addEventListener('change', fill);
  addEventListener('languagechange', fill);
  element('copy-link').addEventListener('click', () => {
    const link = `${location.origin}${location.pathname}#${room.details?.guestCode}`; // the page's own address may be a moderator's
    navigator.clipboard.writeText(link).then(() => toast(t('invite.copied')), () => toast(link));
  });
  return () => { element('copy-link').hidden = !room.details?.guestCode; };
}

/** @param {import('../room.js').Details} details */
function dialIn({ numbers, guestCode }) {
  if (!numbers.length) return [];
  const rows = numbers.map(({ dial, written, country, noCode }) => create('li', {},
    create('a', { href: `tel:${dial}${guestCode && !noCode ? `,,${guestCode}%23` : ''}` }, written),
    create('span', { className: 'soft small' }, [country, noCode && t('invite.no-code')].filter(Boolean).join(' · '))));
  const code = create('p', { className: 'soft small', hidden: numbers.every(n => n.noCode) },
    guestCode ? t('invite.code', { code: guestCode }) : t('invite.ask-code'));
  return [create('h2', {}, t('invite.by-phone')), create('ul', {}, ...rows), code];
}
