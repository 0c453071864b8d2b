// The tabs of the menu entry Cluster.

import { h } from '../../dom.js';
import { link } from '../../parts.js';

const titles = { cluster: 'Overview', journal: 'Journal', keys: 'Keys', setup: 'Setup' };

/** @param {keyof typeof titles} current */
export const tabs = current => h('nav', { class: 'views', 'aria-label': 'Cluster', key: 'tabs' },
  Object.entries(titles).map(([name, title]) => link('/' + name, title, { 'aria-current': name === current && 'page' })));
