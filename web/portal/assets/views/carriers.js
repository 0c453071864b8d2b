import { get, edit, path } from '../api.js';
import { h, table, time, word, button } from '../dom.js';
import { head, link, panel } from '../parts.js';
import { ask, toast } from '../dialogs.js';
import { removeObject } from '../editor.js';
import { Listing } from '../listing.js';
import { money, number } from '../words.js';
import { testCall } from './carriers/checks.js';
import { drawFigures, figuresPage, figuresPanel, loadFigures } from './carriers/figures.js';
import { addCarrier, editCarrier } from './carriers/form.js';
import { routesPanel } from './carriers/routes.js';
import { actions, formAtNew, networkTabs, tabs } from './pricing/common.js';

export const every = 5000;

export const open = formAtNew(addCarrier);

const listing = new Listing('Search carriers');

export async function load(what, id, hours) {
  if (what === 'figures' && id) return { charts: await loadFigures(id, hours), hours };
  const [carriers, routes, usage, figures] = await Promise.all([listing.load('/carriers'), get('/routes'),
    get('/carrier-usage?from=' + thisMonth()), loadFigures()]);
  return { carriers, routes: routes.items, usage: usage.items, figures };
}

const thisMonth = () => new Date().toISOString().slice(0, 8) + '01T00:00:00Z';

function state(c) {
  if (c.off) return word('off', 'warn');
  if (c.state.restsSince) return [word('down', 'bad'), ' since ', time(c.state.restsSince), `: ${c.state.problem}`];
  if (c.register && !c.state.registered) return [word('not registered', 'bad'), c.state.problem && `: ${c.state.problem}`];
  if (!c.register && !c.state.reached) return [word('not confirmed', 'soft'), c.state.problem && `: ${c.state.problem}`];
  return word(c.register ? 'registered' : 'works', 'good');
}

/**
 * audio says whether the carrier's audio is encrypted.
 * @param {{transport: string, sip?: {srtp?: string}}} c
 */
function audio(c) {
  const keying = c.sip?.srtp ?? (c.transport === 'tls' ? 'sdes' : 'off');
  return keying === 'off' ? 'RTP' : `SRTP (${keying.toUpperCase()})`;
}

export const draw = data => data.charts ? drawFigures(data.charts, data.hours) : drawList(data);

const drawList = ({ carriers, routes, usage, figures }) => [
  head('Carriers', button('New carrier', addCarrier, { class: 'main' })),
  tabs('/carriers', networkTabs),
  panel('Carriers', listing.draw(carriers, [
    ['Carrier', c => h('div', null, link(figuresPage(c.id), c.name),
      c.tariffId && h('small', null, link(path('tariffs', c.tariffId), c.tariffName)))],
    ['Address', c => `${c.address} ${c.transport}${c.sip?.proxy ? ` via ${c.sip.proxy}` : ''}`],
    ['Audio', audio],
    ['State', state],
    ['Calls', c => c.atOnce ? `${c.state.calls} of ${c.atOnce}` : c.state.calls, 'number nowrap'],
    ['', c => actions(button('Test', () => testCall(c.name)), button('Edit', () => editCarrier(c.id)),
      button(c.off ? 'Switch on' : 'Switch off', () => use(c, c.off)),
      button('Remove', () => removeObject(c.name, path('carriers', c.id), 'Its routes are removed too. Active calls continue.')))],
  ], ['A carrier is a SIP trunk for your outbound calls. ', link('/carriers/new', 'Add the first carrier'), '.'],
  'Their state and calls are as this node sees them.')),
  figuresPanel(figures),
  routesPanel(routes),
  panel('This month', table('Cost and revenue of calls.', [
    ['Carrier', u => u.carrier],
    ['Calls', u => number(u.calls), 'number'],
    ['Minutes', u => number(Math.ceil(u.durationSeconds / 60)), 'number'],
    ['Charged', u => money(u.charged, u.currency), 'number'],
    ['Cost', u => u.cost === undefined ? 'not known' : money(u.cost, u.costCurrency), 'number'],
    ['Margin', u => u.margin === undefined ? '' : money(u.margin, u.currency), 'number'],
  ], usage, 'No outbound calls this month.')),
];

async function use(c, on) {
  if (!on && !await ask(`Switch ${c.name} off?`, 'It gets no new calls. Active calls continue.', 'Switch off', true)) return false;
  await edit(path('carriers', c.id), { off: !on });
  toast(`Switched ${c.name} ${on ? 'on' : 'off'}.`);
}
