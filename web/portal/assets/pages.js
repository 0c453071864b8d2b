// The pages: what the menu shows to whom, and the module of each. doc.go says what a module has to have.

import { t } from './i18n.js';

const manager = ['customer'], customer = ['customer', 'readonly'], operator = ['operator'], all = [...customer, ...operator];
const employee = ['member', 'receptionist'], people = [...all, ...employee];

/** pages are in the order of the menu, under their groups. The first one that somebody may see is where they begin. Those without
 * an icon are not in the menu: others lead there, and parent names the menu entry that is highlighted meanwhile. */
export const pages = Object.entries({
  '': [
    { name: 'home', title: t('Home'), icon: 'home', roles: customer, module: () => import('./views/home.js') },
    { name: 'switchboard', title: t('Switchboard'), icon: 'switchboard', roles: ['receptionist'], module: () => import('./views/switchboard.js') },
    { name: 'home', title: t('Meetings'), icon: 'home', roles: employee, module: () => import('./views/meetings.js') },
    { name: 'cluster', title: 'Cluster', icon: 'cluster', roles: operator, module: () => import('./views/cluster.js') },
    { name: 'journal', title: 'Journal', parent: 'cluster', roles: operator, module: () => import('./views/cluster/journal.js') },
    { name: 'keys', title: 'Keys', parent: 'cluster', roles: operator, module: () => import('./views/cluster/keys.js') },
    { name: 'setup', title: 'Setup', parent: 'cluster', roles: operator, module: () => import('./views/cluster/setup.js') },
  ],
  [t('Phone system')]: [
    { name: 'call-log', title: t('Call log'), icon: 'audit', roles: all, module: () => import('./views/calllog/index.js') },
    { name: 'call-reports', title: t('Call reports'), parent: 'call-log', roles: all, module: () => import('./views/calllog/reports.js') },
    { name: 'users', title: t('SIP users'), icon: 'call', roles: ['readonly', 'operator'], module: () => import('./views/users.js') },
    { name: 'employees', title: t('Employees'), icon: 'people', roles: manager, module: () => import('./views/employees/index.js') },
    { name: 'users', title: t('Employees'), parent: 'employees', roles: manager, module: () => import('./views/employees/moved.js') },
    { name: 'people', title: t('Employees'), parent: 'employees', roles: manager, module: () => import('./views/employees/moved.js') },
    { name: 'voicemail', title: t('Voice mail'), parent: 'users', roles: all, module: () => import('./views/voicemail.js') },
    { name: 'callbacks', title: t('Callbacks'), parent: 'users', roles: all, module: () => import('./views/callbacks.js') },
    { name: 'office', title: t('Office settings'), parent: 'users', roles: all, module: () => import('./views/office.js') },
    { name: 'numbers', title: t('Numbers'), icon: 'number', roles: customer, module: () => import('./views/numbers/index.js') },
    { name: 'hours', title: t('Opening hours'), icon: 'hours', roles: customer, module: () => import('./views/groups.js') },
    { name: 'menus', title: t('Phone menus'), icon: 'keypad', roles: customer, module: () => import('./views/groups.js') },
    { name: 'groups', title: t('Groups and queues'), icon: 'group', roles: customer, module: () => import('./views/groups.js') },
    { name: 'groups', title: 'Call groups', icon: 'group', roles: operator, module: () => import('./views/groups.js') },
    { name: 'queues', title: t('Wallboard'), parent: 'groups', roles: all, module: () => import('./views/queues.js') },
    { name: 'contacts', title: t('Phone book'), icon: 'book', roles: all, module: () => import('./views/contacts.js') },
    { name: 'blocked', title: t('Blocked callers'), parent: 'contacts', roles: all, module: () => import('./views/blocked.js') },
    { name: 'switchboard', title: t('Switchboard'), icon: 'switchboard', roles: customer, module: () => import('./views/switchboard.js') },
    { name: 'applications', title: t('Applications'), icon: 'application', roles: all, module: () => import('./views/applications.js') },
  ],
  [t('Phone')]: [
    { name: 'my-voicemail', title: t('Voice mail'), icon: 'voicemail', roles: ['user'], module: () => import('./views/self/voicemail.js') },
    { name: 'my-calls', title: t('Call history'), icon: 'audit', roles: ['user'], module: () => import('./views/self/calls.js') },
    { name: 'contacts', title: t('Phone book'), icon: 'book', roles: ['user', ...employee], module: () => import('./views/contacts.js') },
    { name: 'my-forwarding', title: t('Forwarding'), icon: 'settings', roles: ['user'], module: () => import('./views/self/forwarding.js') },
    { name: 'my-phone', title: t('My phone'), icon: 'call', roles: ['user'], module: () => import('./views/self/phone.js') },
  ],
  [t('Conferencing')]: [
    { name: 'rooms', title: t('Rooms'), icon: 'room', roles: people, module: () => import('./views/rooms.js') },
    { name: 'conferences', title: t('Conferences'), icon: 'conference', roles: people, module: () => import('./views/conferences.js') },
    { name: 'recordings', title: t('Recordings'), icon: 'recording', roles: people, module: () => import('./views/recordings.js') },
    { name: 'transcripts', title: t('Transcripts'), icon: 'transcript', roles: people, module: () => import('./views/transcripts.js') },
    { name: 'prompts', title: t('Prompts'), icon: 'prompt', roles: all, module: () => import('./views/prompts.js') },
  ],
  [t('Business')]: [
    { name: 'customers', title: 'Customers', icon: 'customer', roles: operator, module: () => import('./views/customers/index.js') },
    { name: 'accounts', title: 'Accounts', parent: 'customers', roles: operator, module: () => import('./views/accounts/index.js') },
    { name: 'numbers', title: 'Access numbers', parent: 'customers', roles: operator, module: () => import('./views/numbers/index.js') },
    { name: 'accounts', title: t('Accounts'), icon: 'customer', roles: customer, module: () => import('./views/accounts/index.js') },
    { name: 'tariffs', title: 'Tariffs', icon: 'tariff', roles: operator, module: () => import('./views/tariffs.js') },
    { name: 'products', title: 'Products', parent: 'tariffs', roles: operator, module: () => import('./views/products.js') },
    { name: 'usage', title: t('Billing'), icon: 'usage', roles: all, module: () => import('./views/usage.js') },
    { name: 'statements', title: t('Statements'), parent: 'usage', roles: all, module: () => import('./views/billing/statements.js') },
    { name: 'revenue', title: 'Revenue', parent: 'usage', roles: operator, module: () => import('./views/billing/revenue.js') },
    { name: 'counts', title: 'Users and numbers', parent: 'usage', roles: operator, module: () => import('./views/billing/counts.js') },
    { name: 'prices', title: t('Prices'), parent: 'accounts', roles: customer, module: () => import('./views/accounts/prices.js') },
    { name: 'prices', title: 'Prices', parent: 'customers', roles: operator, module: () => import('./views/accounts/prices.js') },
    { name: 'spreadsheets', title: t('Spreadsheets'), roles: ['customer', 'operator'], module: () => import('./views/spreadsheets.js') },
  ],
  Network: [
    { name: 'calls', title: 'Calls', icon: 'call', roles: operator, module: () => import('./views/calls.js') },
    { name: 'carriers', title: 'Carriers', icon: 'carrier', roles: operator, module: () => import('./views/carriers.js') },
    { name: 'call-rules', title: 'Call rules', parent: 'carriers', roles: operator, module: () => import('./views/callrules.js') },
    { name: 'push-gateways', title: 'Push gateways', parent: 'carriers', roles: operator, module: () => import('./views/push.js') },
    { name: 'captures', title: 'SIP captures', icon: 'capture', roles: operator, module: () => import('./views/captures.js') },
    { name: 'codecs', title: 'Codecs', icon: 'codec', roles: operator, module: () => import('./views/codecs.js') },
  ],
  [t('Administration')]: [
    { name: 'webhooks', title: t('Webhooks'), icon: 'webhook', roles: all, module: () => import('./views/webhooks.js') },
    { name: 'tokens', title: 'API tokens', icon: 'token', roles: operator, module: () => import('./views/tokens.js') },
    { name: 'people', title: 'People', icon: 'people', roles: operator, module: () => import('./views/people.js') },
    { name: 'personal-data', title: t('Personal data'), icon: 'lock', roles: ['customer', 'operator'], module: () => import('./views/personaldata.js') },
    { name: 'retention', title: t('Retention'), icon: 'hourglass', roles: all, module: () => import('./views/retention.js') },
    { name: 'branding', title: t('Branding'), icon: 'brand', roles: ['customer', 'operator'], module: () => import('./views/branding.js') },
    { name: 'audit', title: t('Audit'), icon: 'audit', roles: ['customer', 'operator'], module: () => import('./views/audit.js') },
    { name: 'account', title: t('My account'), icon: 'settings', roles: all, module: () => import('./views/account.js') },
  ],
  [t('Settings')]: [
    { name: 'account', title: t('My account'), icon: 'settings', roles: employee, module: () => import('./views/account.js') },
  ],
}).flatMap(([group, list]) => list.map(page => ({ ...page, group })));

/** An operator's work begins with conferences, and a company's with its phones. */
const operatorRank = page => page.group === '' ? 0 : page.group === t('Conferencing') ? 1 : 2;

/** pagesOf returns the pages of a session. A person with a phone also has those of a SIP user, unless its role has one of that name. */
export function pagesOf({ role, sipUser }) {
  const own = pages.filter(p => p.roles.includes(role));
  if (role === 'operator') return own.sort((a, b) => operatorRank(a) - operatorRank(b));
  return pages.filter(p => own.includes(p) || sipUser && p.roles.includes('user') && !own.some(other => other.name === p.name));
}
