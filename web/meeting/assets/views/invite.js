// The dial-in numbers, before and in the call, and the link for guests.

import { create, element, field } from '../dom.js';
import { t } from '../i18n.js';
import { toast } from './status.js';

/** @param {import('../main.js').Page} page */
export function inviteView({ room, panels }) {
  function fill() {
    for (const id of ['prejoin-dial-in', 'room-dial-in']) element(id).replaceChildren(...room.details ? dialIn(room.details) : []);
    field('guest-link').value = `${location.origin}${location.pathname}#${room.details?.guestCode}`; // the page's own may be a moderator's
  }

  panels.add({
    name: 'invite', title: 'invite.title', place: 'top', hidden: () => !room.details?.guestCode && !room.details?.numbers.length,
  });
  room.addEventListener('change', fill);
  addEventListener('languagechange', fill);
  element('guest-link').addEventListener('focus', () => field('guest-link').select());
  element('copy-link').addEventListener('click', () => {
    navigator.clipboard.writeText(field('guest-link').value).then(() => toast(t('invite.copied')), () => element('guest-link').focus());
  });
  return () => { element('link-field').hidden = element('copy-link').hidden = !room.details?.guestCode; };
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
