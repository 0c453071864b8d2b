// A form whose fields are in the address: #/calls/search/number=2637. So a search can be sent to somebody, and the
// browser's way back leads to it.

import { h } from '../dom.js';
import { path } from '../api.js';
import { t } from '../i18n.js';

const search = 'search';

/** asked is what an address asks for; undefined if it is about something else. */
export const asked = (what, query) => what === search ? new URLSearchParams(query) : what ? undefined : new URLSearchParams();

/** searchTo is the address of a search. */
const searchTo = (page, query) => '#' + path(page, search, query.toString());

/** field is one of the form: text, a day, or one of some choices: [value, words]. */
export const field = (query, name, label, attributes, choices) => h('label', null, label, choices
  ? h('select', { name, key: name + query }, choices.map(([value, words]) => h('option', { value, selected: value === (query.get(name) ?? '') }, words)))
  : h('input', { name, value: query.get(name), key: name + query, autocomplete: 'off', ...attributes }));

/** form is that of a page. */
export const form = (page, ...fields) => h('form', { class: 'search panel', role: 'search', onsubmit: (event) => {
  const query = new URLSearchParams([...new FormData(event.target)].map(([name, value]) => [name, value.trim()]).filter(([, value]) => value));
  const to = query.size ? searchTo(page, query) : '#' + path(page);
  if (location.hash === to) return true;
  location.hash = to;
  return false;
} }, fields, h('button', { class: 'main' }, t('Search')));

/** span has the API's from and to for the days of a search, each whole, by the clock of who looks. */
export function span(query) {
  const q = new URLSearchParams(query);
  const day = (name, plus) => {
    const text = q.get(name);
    if (!text) return;
    const at = new Date(text + 'T00:00');
    at.setDate(at.getDate() + plus);
    q.set(name, at.toISOString());
  };
  day('from', 0);
  day('to', 1);
  return q;
}
