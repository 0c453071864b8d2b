// Parts that pages are made of, beside those of dom.js.

import { h, button } from './dom.js';
import { icon } from './icons.js';
import { toast } from './dialogs.js';
import { t } from './i18n.js';

/** head is the title of a page, with what can be done there. */
export const head = (title, ...actions) => h('div', { class: 'head' }, h('h1', null, title), h('div', { class: 'actions' }, actions));

/** panel is a part of a page with a title of its own. */
export const panel = (title, ...content) => h('section', { class: 'panel', key: title }, h('h2', null, title), content);

/** facts are terms with what they are: [term, value]. Those without a value are left out. */
export const facts = list => h('dl', null, list.map(([term, value]) => value !== undefined && value !== null && value !== '' && h('div', null, h('dt', null, term), h('dd', null, value))));

/** link leads to another page. */
export const link = (to, text, attributes) => h('a', { href: '#' + to, ...attributes }, text);

/** toClipboard copies a text. Without HTTPS, browsers have only the old way. */
export async function toClipboard(text, done = t('Copied.')) {
  if (navigator.clipboard) await navigator.clipboard.writeText(text);
  else {
    const field = h('textarea', null, text);
    (document.querySelector('dialog[open]') ?? document.body).append(field); // the page behind a dialog cannot be selected
    field.select();
    document.execCommand('copy');
    field.remove();
  }
  toast(done);
  return false;
}

/** copy is a button that copies a text. */
export const copy = (text, label) => button([icon('copy'), h('span', { class: 'hidden' }, label)], () => toClipboard(text), { class: 'plain', title: label });

/** finder is a field that hides what does not have the text in it, of the elements that the selector names. */
export const finder = (label, selector, attributes) => h('label', { class: 'finder' }, h('span', { class: 'hidden' }, label), h('input', { type: 'search', placeholder: label, oninput: ({ target }) => {
  const text = target.value.trim().toLowerCase();
  for (const e of document.querySelectorAll(selector)) e.hidden = !e.textContent.toLowerCase().includes(text);
}, ...attributes }));

/** save has the browser keep a text or a Blob as a file. */
export function save(content, name) {
  const url = URL.createObjectURL(content instanceof Blob ? content : new Blob([content]));
  h('a', { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), 60000);
}
