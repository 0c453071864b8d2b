import { get, put, path } from '../api.js';
import { h, table, time, word, button, source } from '../dom.js';
import { head, panel, facts, link } from '../parts.js';
import { count, number, since, span } from '../words.js';
import { dialog, toast } from '../dialogs.js';
import { icon } from '../icons.js';
import { query } from '../listing.js';
import { acknowledge, drainOptions, overrideProbes, removeNode } from './cluster/commands.js';
import { checklist } from './cluster/setup.js';
import { tabs } from './cluster/tabs.js';
import { map } from './map.js';
import { plot, legend, lately } from './plot.js';

export const every = 5000;

const keep = 30_000; // ms, for which the load that was read is fresh enough
let history, readAt = 0;

export async function load(site) {
  const overview = get('/cluster');
  if (site) return { ...await overview, site };
  const setup = get('/setup').catch(problem => ({ problem })); // the alarms matter most while the database is unavailable
  if (Date.now() - readAt > keep) {
    history = lately(await get('/cluster/load'));
    readAt = Date.now();
  }
  return { ...await overview, setup: await setup, history, running: await get('/conferences?newest=true&withoutCalls=true&limit=6') };
}

export const draw = data => data.site ? one(data) : overview(data);

function overview({ sites, alarms, setup, history, running }) {
  const nodes = sites.flatMap(s => s.members), names = history.sites.map(s => s.site);
  const series = what => history.sites.map(s => [s.site, s[what]]);
  return [
    head('Cluster'),
    tabs('cluster'),
    alarms.length > 0 ? wrong(alarms) : verdict(setup),
    setup.complete === false && checklist(setup),
    panel('Sites', map(sites)),
    panel('Load history', h('div', { class: 'graphs' },
      plot('People in conferences', series('participants'), history.from),
      plot('Calls', series('calls'), history.from),
      plot('Conferences', series('conferences'), history.from),
      plot('Audio load', series('audio'), history.from, { apart: true, unit: ' %' })), legend(names),
      history.silent?.length > 0 && h('p', { class: 'soft' }, `Without ${history.silent.map(n => n.node).join(', ')}: unreachable.`)),
    panel('Conferences', source(running.fromNodes), table('Active conferences, newest first.', [
      ['Room', c => [link(path('conferences', c.id), c.roomName), c.kind === 'local' ? [' ', word('local: its home site is unreachable', 'warn')] : '']],
      ['Node', c => `${c.focus.node}, ${c.focus.site}`],
      ['For', c => since(c.startedAt)],
    ], running.items, 'No active conferences.'), running.next && h('p', null, link('/conferences', 'All conferences'))),
    panel('Nodes', nodeTable(nodes)),
  ];
}

const well = text => h('p', { class: 'well', key: 'well' }, icon('fine'), text);

/** verdict is for a cluster without alarms. A node of an earlier release has no checklist, and answers 404. */
function verdict({ complete, problem }) {
  if (complete || problem?.status === 404) return well('All is well.');
  return problem && h('p', { class: 'warn' }, `The setup could not be checked: ${problem.message}`);
}

/** wrong tells what is, and what helps. */
const wrong = alarms => alarms.length === 0 ? well('No alarms.') :
  h('section', { class: 'alarms', key: 'alarms', 'aria-label': 'Alarms' }, alarms.map(a => h('div', { class: a.severe ? 'alarm severe' : 'alarm', key: a.what },
    icon('alarm'), h('div', null, h('strong', null, a.what),
      h('p', null, a.since && [h('span', { class: 'soft' }, 'For ', since(a.since), '. ')], remedy(a)),
      a.code === 'database-went-back' && button('Acknowledge', acknowledge)))));

/** remedy names the portal's buttons in place of the commands that they replace. */
const remedy = alarm => alarm.do.replace('conclave cluster alarms --acknowledge', 'acknowledge this alarm.')
  .replace(/conclave nodes remove \S+$/, 'remove it in the list of nodes.')
  .replace(/conclave sites auto \S+$/, 'choose “Override probes” on the site’s page.')
  .replace('Run conclave journal show against this node', 'Open the Journal tab at this node');

function state(n) {
  if (n.revoked) return word('revoked', 'bad');
  if (n.outdated) return word('outdated', 'bad');
  if (!n.alive) return [word('down', 'bad'), ' for ', since(n.since)];
  if (n.draining) return word('draining', 'warn');
  if (n.problem) return h('span', { class: 'warn', title: n.problem }, 'unreachable from here');
  return word(n.ready === 'ready' ? 'in service' : n.ready, n.ready === 'ready' ? 'good' : 'warn');
}

const nodeTable = (nodes, more = [['Site', n => link(path('cluster', n.site), n.site)]]) => table('As reported by each node.', [
  ['Node', n => h('strong', { class: 'nowrap' }, n.node)],
  ['State', state],
  ['People', n => !n.alive ? '' : n.capacity ? [h('meter', { value: n.participants, max: n.capacity, high: .9 * n.capacity, 'aria-hidden': 'true' }), ` ${number(n.participants)} of ${number(n.capacity)}`] : number(n.participants), 'number'],
  ['Calls', n => n.alive && !n.problem ? number(n.calls) : '', 'number'],
  ...more,
  ['Release', n => n.version],
  ['', n => h('div', { class: 'actions' },
    n.draining ? button('Return to service', () => drain(path('nodes', n.node), n.node, false))
      : n.alive && button('Drain', () => drain(path('nodes', n.node), n.node, true)),
    !n.alive && button('Remove', () => removeNode(n.node), { class: 'danger' }))],
], nodes.map(n => ({ ...n, id: `${n.site} ${n.node}` })), 'No node is known.');

/** drain takes a node or a site out of use, after it has shown what becomes of callers; or into use again. */
async function drain(what, name, draining, options = {}) {
  const effects = draining && preview(await get(what + '/draining' + query({ to: options.to })), name, options.withinSeconds);
  if (effects && await dialog(`Drain ${name}?`, effects, 'Drain', true) === null) return false;
  await put(what + '/draining', { draining, ...options });
  toast(draining ? `${name} is draining.` : `${name} is back in service.`);
}

async function drainSite(site, sites) {
  const standalone = sites.length === 1 && sites[0].nodes === 1;
  const options = standalone ? {} : await drainOptions(site, sites.map(s => s.site).filter(other => other !== site));
  return options ? drain(path('sites', site), site, true, options) : false;
}

const most = 5; // conferences that are named

function preview({ moves, stays, calls, silent = [] }, name, deadline) {
  const left = stays.slice(most);
  return h('ul', { class: 'preview' },
    h('li', null, `${name} takes no new calls.`),
    moves.map(m => h('li', null, h('strong', null, count(m.conferences, 'conference')), ` with ${count(m.participants, 'person', 'people')} ${m.conferences === 1 ? 'moves' : 'move'} to ${m.to.node}, ${m.to.site}, without an audio gap.`)),
    stays.slice(0, most).map(c => h('li', null, h('strong', null, c.room), ` with ${count(c.participants, 'person', 'people')} stays until it ends: ${c.why}.`)),
    left.length > 0 && h('li', null, `So do ${count(left.length, 'more conference')}.`),
    calls > 0 && h('li', null, `${count(calls, 'call')} that came in here ${calls === 1 ? 'continues' : 'continue'} `
      + 'at another node of the site if possible, or else here. Stop it when none is left.'),
    deadline > 0 && h('li', null, word(`Calls that remain after ${span(deadline)} are ended.`, 'warn')),
    silent.map(n => h('li', null, word(`Node ${n.node} did not report its conferences.`, 'warn'))));
}

function one({ sites, alarms, site }) {
  const s = sites.find(s => s.site === site);
  if (!s) return [head(site), h('p', { class: 'empty' }, 'There is no such site.')];
  const views = s.views.map(v => ({ ...v, id: `${v.from.site} ${v.from.node}` }));
  return [
    head(s.site, !s.own && button('Override probes', () => overrideProbes(s)),
      s.drain ? button('Return to service', () => drain(path('sites', s.site), s.site, false))
        : button('Drain', () => drainSite(s.site, sites))),
    wrong(alarms.filter(a => !a.site || a.site === s.site)),
    panel('Site', facts([
      ['Conferences', number(s.conferences)],
      ['Calls', number(s.calls)],
      ['Nodes', `${s.alive} of ${s.nodes} up`],
      ['Draining', s.drain && (s.drain.to ? `Its rooms are at ${s.drain.to}` : 'Its conferences stay until they end')],
      ['Drain deadline', s.drain?.until && time(s.drain.until)],
      ['Raft', s.raft && [s.raft.leader ? `Leader: ${s.raft.leader}` : word('No leader', 'bad'), `; voters: ${s.raft.voters.join(', ')}`]],
    ])),
    standbyPanel(s.members.map(n => n.continuity?.standby).find(Boolean)),
    panel('Nodes', nodeTable(s.members, [
      ['Database', n => n.store === 'away' ? word('away', 'bad') : n.store],
      ['Journal backlog', n => number(n.journalRecords ?? 0), 'number'],
      ['Lag', n => n.journalLagSeconds ? span(n.journalLagSeconds) : '', 'number'],
      ['Dead letters', n => n.deadLetters ? word(number(n.deadLetters), 'bad') : 0, 'number'],
    ])),
    sites.length > 1 && panel('Reachability from other sites', table('A link can fail in one direction only.', [
      ['From', v => `${v.from.node}, ${v.from.site}`],
      ['Verdict', v => [word(v.verdict, { up: 'good', down: 'bad' }[v.verdict] ?? 'warn'), v.mode === 'auto' ? '' : ', set by an operator']],
      ['For', v => v.since && since(v.since)],
      ['Round trip', v => (v.probes ?? []).map(p => `${p.node} ${Math.round(p.roundTripMs ?? 0)} ms`).join(', ')],
      ['Why', v => v.why],
    ], views, 'No other site probes this one.')),
  ];
}

/** @param {{site: string, problem?: string, calls: number, lagSeconds: number, room?: number, refusingTrunks?: string[]}} [s] */
function standbyPanel(s) {
  return s && panel('Standby site', facts([['Site', s.site], ...s.problem ? [['Problem', word(s.problem, 'bad')]] : [
    ['Call legs in its copy', number(s.calls)],
    ['Age of the copy', `${s.lagSeconds.toFixed(1)} s`],
    ['Room for callers', s.room === undefined ? 'No limit' : word(number(s.room), s.room < s.calls ? 'bad' : 'good')],
    ['Trunks that refuse it', s.refusingTrunks ? word(s.refusingTrunks.join(', '), 'bad') : 'None'],
  ]]));
}
