import { me } from '../api.js';
import { h } from '../dom.js';
import { t } from '../i18n.js';
import { head } from '../parts.js';
import { Listing } from '../listing.js';
import { customerNote, loadCustomer } from './customerfilter.js';
import { recordings } from './player.js';
import { loadSettings, settingsPanel } from './recordingsettings.js';

const listing = new Listing(t('Search recordings'));

export const every = () => listing.searching ? 0 : 10000;

export const load = (what, customer) => Promise.all([
  listing.load('/recordings', { newest: 'true', customer }), loadCustomer(what, customer), loadSettings(customer),
]);

export const draw = ([page, customer, office]) => [
  head(t('Recordings')),
  customerNote(customer, 'recordings'),
  settingsPanel(office),
  me.role === 'member' && me.sipUser && h('p', { class: 'soft' }, t('Recordings of your phone calls are in your call history.')),
  listing.around(page, h('div', { class: 'panel' }, recordings(page.items, true)),
    office?.recording.allowed ? t('There are no recordings yet.')
      : t('There are no recordings. Moderators start one by pressing ** in a conference, or with the Record button on its page.')),
];
