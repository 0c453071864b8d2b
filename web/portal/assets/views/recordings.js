import { h } from '../dom.js';
import { head } from '../parts.js';
import { Listing } from '../listing.js';
import { customerNote, loadCustomer } from './customerfilter.js';
import { recordings } from './player.js';

const listing = new Listing('recordings');

export const every = () => listing.searching ? 0 : 10000;

export const load = (what, customer) => Promise.all([listing.load('/recordings', { newest: 'true', customer }), loadCustomer(what, customer)]);

export const draw = ([page, customer]) => [
  head('Recordings'),
  customerNote(customer, 'recordings'),
  listing.around(page, h('div', { class: 'panel' }, recordings(page.items, true)),
    'There are no recordings. Moderators start one by pressing ** in a conference, or with the Record button on its page.'),
];
