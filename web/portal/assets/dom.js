// Elements are made by h and brought into the page by patch, which changes only what is
// different: what has the focus keeps it, and what plays goes on.

import { when } from './words.js';
import { t } from './i18n.js';
import { locale } from './language.js';

/** h makes an element. Attributes that are null, undefined or false are left out; a function, such as
 * onclick, is called as listen says; key names the element among its siblings, so that it stays the same
 * one when others come and go; own leaves what is in it to whoever made it. Children are nodes, text, or
 * lists of these. */
export const h = (tag, attributes, ...children) => make(document.createElement(tag), attributes, children);

/** s makes an element of SVG, likewise. */
export const s = (tag, attributes, ...children) => make(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

function make(e, attributes, children) {
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (value === null || value === undefined || value === false) continue;
    if (typeof value === 'function') (e.on ??= {})[name.slice(2)] = value;
    else if (name === 'key' || name === 'own') e[name] = value;
    else e.setAttribute(name, value === true ? '' : value);
  }
  e.append(...children.flat(Infinity).filter(c => c !== null && c !== undefined && c !== false));
  return e;
}

/** listen passes what happens to elements that h has given a function to run. */
export function listen(run) {
  for (const type of ['click', 'submit', 'change', 'input']) {
    document.addEventListener(type, event => {
      let e = event.target;
      while (e && !e.on?.[type]) e = e.parentElement;
      if (!e) return;
      if (type === 'submit') event.preventDefault();
      run(e.on[type], event, e);
    });
  }
}

/** patch makes the children of have equal to those of want. */
export function patch(have, want) {
  const now = [...want.childNodes], keys = new Set(now.map(n => n.key));
  const named = new Map();
  for (const o of [...have.childNodes]) {
    if (o.key === undefined) continue;
    if (keys.has(o.key)) named.set(o.key, o);
    else o.remove();
  }
  let at = drawn(have.firstChild);
  for (const n of now) {
    const o = n.key === undefined ? at : named.get(n.key);
    if (!o || o.key !== n.key) { have.insertBefore(n, at); continue; }
    if (o !== at) have.insertBefore(o, at);
    at = drawn(o.nextSibling);
    if (o.nodeType !== n.nodeType || o.nodeName !== n.nodeName) o.replaceWith(n);
    else if (o.nodeType === Node.TEXT_NODE) { if (o.data !== n.data) o.data = n.data; }
    else if (!o.own) { o.on = n.on; attributes(o, n); patch(o, n); }
  }
  while (at) { const next = drawn(at.nextSibling); at.remove(); at = next; }
}

/** drawn skips the errors that fielderrors.js has put beside fields, so that they outlast a refresh. */
const drawn = node => node?.className === 'field-error' && node.previousSibling ? drawn(node.nextSibling) : node;

const users = new Set(['open', 'hidden', 'aria-busy']); // attributes that tell what somebody does with an element

function attributes(have, want) {
  if (have.hasAttribute('aria-errormessage')) {
    for (const name of ['aria-invalid', 'aria-errormessage', 'aria-describedby']) want.setAttribute(name, have.getAttribute(name));
  }
  for (const { name } of [...have.attributes]) if (!want.hasAttribute(name) && !users.has(name)) have.removeAttribute(name);
  for (const { name, value } of want.attributes) if (have.getAttribute(name) !== value) have.setAttribute(name, value);
}

/** table makes a table with a row for each item, which a phone shows as a card. A column is [title, item => content, class]. */
export function table(caption, columns, items, empty) {
  if (items.length === 0) return h('p', { class: 'empty' }, empty);
  return h('div', { class: 'scroll' }, h('table', { role: 'table' },
    caption && h('caption', null, caption),
    h('thead', { role: 'rowgroup' }, h('tr', { role: 'row' }, columns.map(([title, , cls]) => h('th', { role: 'columnheader', scope: 'col', class: cls }, title || h('span', { class: 'hidden' }, t('Actions')))))),
    h('tbody', { role: 'rowgroup' }, items.map(item => h('tr', { role: 'row', key: item.id }, columns.map(([title, content, cls]) =>
      h('td', { role: 'cell', class: cls, 'data-title': title }, content(item) ?? '')))))));
}

/** button is one that does something; see app.js for what becomes of it. */
export const button = (text, onclick, attributes) => h('button', { type: 'button', onclick, ...attributes }, text);

/** action is a button that does what the view's function of that name does, with the arguments. */
export const action = (text, name, ...args) => button(text, (event, view) => view.actions[name](...args));

/** source says that an answer is not from the database, and what is missing in it. */
export function source(from) {
  return from && h('p', null, word(t('The database is unavailable.'), 'warn'), ' ', t('This data comes from the nodes.'),
    (from.silent ?? []).map(n => [' ', t('Conferences of node {node} at site {site} are missing: {problem}.', n)]));
}

/** time shows an instant as who looks would write it. */
export const time = text => text ? h('time', { datetime: text, title: new Date(text).toLocaleString(locale(), { dateStyle: 'full', timeStyle: 'long' }) }, when(text)) : '';

/** word shows a state with its colour, which is never all that tells it. */
export function word(text, kind) { return h('span', { class: kind }, text); }
