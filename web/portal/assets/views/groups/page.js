// The page of one group, of any kind.

import { all, get, path } from '../../api.js';
import { button } from '../../dom.js';
import { t } from '../../i18n.js';
import { query } from '../../listing.js';
import { facts, head, panel } from '../../parts.js';
import { numbersPanel } from '../numbers/lead.js';
import { createCallLink } from '../office/calllinks.js';
import { backTo, isOperator, mayChange } from '../office/frame.js';
import { Directory } from './directory.js';
import { editGroup, removeGroup, typeName } from './form.js';
import { holidayPanel } from './holidays.js';
import { editHours, hoursFacts, nowPanel } from './hours.js';
import { listOf } from './kinds.js';
import { listTitle } from './lists.js';
import { editMenu, menuFacts } from './menu.js';
import { callerTable, loadStatus, loginHint, memberList, queueFigures } from './status.js';

/** @typedef {import('./form.js').Group} Group */
/** @typedef {Awaited<ReturnType<typeof loadGroup>>} Detail */

/** @type {{of: string, directory: Directory, numbers: any[]} | undefined} They may be long, so a refresh keeps them. */
let lists;
const forget = () => { lists = undefined; };
window.addEventListener('hashchange', forget, { capture: true });

/** @param {string} id */
export async function loadGroup(id) {
  /** @type {[Group, import('./status.js').Status | undefined]} */
  const [group, status] = await Promise.all([get(path('groups', id)), loadStatus(id)]);
  const of = JSON.stringify(group), customer = group.customerId;
  if (lists?.of !== of) {
    const [directory, numbers] = await Promise.all([Directory.of(customer), all('/numbers' + query({ customer }))]);
    lists = { of, directory, numbers };
  }
  return { group, status, ...lists };
}

/** @type {(group: Group, directory: Directory) => unknown[][]} */
function settingsOf(group, directory) {
  if (group.hours) return hoursFacts(group.hours, directory);
  if (group.menu) return menuFacts(group, group.menu, directory);
  const seconds = (/** @type {number | undefined} */ count) => count && t('{count} seconds', { count });
  const withoutAgents = group.fallbackWithoutAgents ? t('Callers do not wait') : t('Callers wait');
  return [
    [t('Type'), typeName(group)], [t('Ring time'), seconds(group.ringSeconds) ?? t('As in the office settings')],
    [t('If nobody answers'), directory.show(group.fallback) ?? t('The call ends')],
    [t('Without agents'), group.kind === 'queue' ? withoutAgents : ''], [t('Longest wait'), seconds(group.maxWaitSeconds)],
    [t('Most waiting callers'), group.maxWaiting], [t('Wrap-up time'), seconds(group.wrapUpSeconds)],
    [t('Position'), group.announcePosition ? t('Announced') : ''], [t('Callback'), group.callback ? t('Offered') : ''],
    [t('Record calls'), group.recordCalls ? t('Always') : ''],
  ];
}

/** @type {(group: Group, status: Detail['status']) => Promise<boolean>} */
function edit(group, status) {
  if (group.hours) return editHours(group);
  return group.menu ? editMenu(group) : editGroup(group, status?.members ?? group.members.map(username => ({ username })));
}

/** @param {Detail} detail */
export function drawGroup({ group, status, directory, numbers }) {
  const queue = group.kind === 'queue';
  return [
    backTo(path(listOf(group)), listTitle(listOf(group))),
    head(group.name, mayChange() && [
      button(t('Call link'), () => createCallLink(group, { to: group.name, name: group.name.slice(0, 50) })),
      button(t('Remove'), () => removeGroup(group, numbers.filter(n => n.groupId === group.id)), { class: 'danger' }),
      button(t('Edit'), () => edit(group, status), { class: 'main' }),
    ]),
    status?.hours && nowPanel(group, status.hours, directory),
    panel(t('Settings'), facts([
      ...settingsOf(group, directory), [t('Extension'), group.extension],
      [t('Account'), group.accountName], ['Customer', isOperator() ? group.customerName : ''],
    ])),
    numbersPanel(group, numbers, forget),
    status?.hours && holidayPanel(group, status.holidays ?? []),
    status && queue && panel(t('Callers'), queueFigures(status), callerTable(status.waiting)),
    status && queue && panel(t('Agents'), memberList(group, status.members), loginHint(status, directory.codes)),
    status && group.kind === 'ring' && panel(t('Members'), memberList(group, status.members)),
  ];
}
