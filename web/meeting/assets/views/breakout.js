// Breakout rooms: the moderator's panel, and where the user is.

import { create, element, field, keyedList, onSubmit, setOptions, setText } from '../dom.js';
import { t } from '../i18n.js';
import { displayName } from './people.js';
import { toast } from './status.js';
import { countdown } from './timetable.js';

/** @typedef {import('../meeting.js').Meeting} Meeting */

const warningTime = 60000; // ms

/** @param {number} room 0 is the main room */
const roomName = room => room ? t('breakout.room', { room }) : t('breakout.main');

/** @param {Meeting} meeting */
const roomNumbers = meeting => Array.from({ length: (meeting.self.rooms ?? 0) + 1 }, (_, room) => room);

/** @type {(meeting: Meeting, room: number, id?: string) => void} */
const move = (meeting, room, id = meeting.self.id) => meeting.command('move', { id, room });

/** @param {Meeting} meeting */
const needsHelp = meeting => meeting.self.moderator ? meeting.everybody.filter(p => p.needsHelp && p.id !== meeting.self.id) : [];

/** @param {import('../main.js').Page} page */
export function breakoutView(page) {
  const { meeting, toolbar } = page;
  const drawPanel = breakoutPanel(page);
  toolbar.add({
    id: 'ask-help', place: 'wide',
    state: () => ({
      icon: 'help', label: t(meeting.self.needsHelp ? 'breakout.cancel-help' : 'breakout.ask-help'), active: meeting.self.needsHelp,
      hidden: !meeting.self.breakoutRoom || meeting.self.moderator,
    }),
    run: () => meeting.command('help', { on: !meeting.self.needsHelp }),
  });
  toolbar.add({
    id: 'leave-room', place: 'menu',
    state: () => ({ icon: 'breakout', label: t('breakout.return'), hidden: !meeting.self.breakoutRoom }),
    run: () => move(meeting, 0),
  });
  element('help-visit').addEventListener('click', () => move(meeting, needsHelp(meeting)[0]?.breakoutRoom ?? 0));
  element('broadcast-stop').addEventListener('click', () => meeting.command('broadcast', { id: meeting.self.id, on: false }));
  let room = 0, warned = false;
  setInterval(() => {
    const ending = Boolean(meeting.closesAt) && meeting.closesAt - performance.now() <= warningTime;
    if (ending && !warned) toast(t('breakout.ending'));
    warned = ending;
    drawTimer(meeting);
  }, 1000);

  return () => {
    const { breakoutRoom = 0, rooms, broadcasts } = meeting.self, [asks] = needsHelp(meeting);
    if (breakoutRoom !== room && meeting.entered) toast(t('breakout.moved', { room: roomName(breakoutRoom) }));
    room = breakoutRoom;
    element('breakout-badge').hidden = !rooms;
    setText(element('breakout-name'), roomName(room));
    element('broadcast-notice').hidden = !broadcasts;
    element('help-notice').hidden = !asks;
    if (asks) setText(element('help-text'), t('breakout.help-needed', { name: asks.name, room: roomName(asks.breakoutRoom ?? 0) }));
    drawTimer(meeting);
    drawPanel();
  };
}

/** @param {Meeting} meeting */
function drawTimer({ closesAt }) {
  setText(element('breakout-timer'), closesAt ? ` · ${countdown(closesAt - performance.now())}` : '');
}

/** @param {import('../main.js').Page} page */
function breakoutPanel({ meeting, panels }) {
  panels.add({
    name: 'breakout', title: 'breakout.title', place: 'menu', hidden: () => !meeting.self.canSplit, badge: () => needsHelp(meeting).length,
  });
  onSubmit('breakout-form', () => {
    const minutes = field('breakout-minutes').value;
    meeting.command('breakout', {
      rooms: field('breakout-count').valueAsNumber, distribute: field('breakout-distribute').checked,
      minutes: minutes ? Number(minutes) : undefined,
    });
    field('breakout-minutes').value = ''; // or the next change would restart the timer
  });
  element('recall').addEventListener('click', () => {
    meeting.command('recall');
    element('panel-title').focus(); // the button is about to disappear
  });
  element('switch-broadcast').addEventListener('click', event => {
    event.preventDefault(); // it moves when the node confirms
    meeting.command('broadcast', { id: meeting.self.id, on: !meeting.self.broadcasts });
  });
  const drawRooms = keyedList(element('breakout-rooms'), () => roomRow(meeting));
  const drawPeople = keyedList(element('breakout-people'), () => assignmentRow(meeting));
  let open = 0;

  return () => {
    if (panels.current !== 'breakout') return;
    const { rooms = 0, broadcasts } = meeting.self;
    if (rooms && rooms !== open) field('breakout-count').valueAsNumber = rooms;
    open = rooms;
    setText(element('breakout-submit'), t(rooms ? 'breakout.apply' : 'breakout.open'));
    element('breakout-open').hidden = !rooms;
    field('switch-broadcast').checked = Boolean(broadcasts);
    drawRooms(roomNumbers(meeting).map(room => ({ id: String(room) })));
    drawPeople(rooms ? meeting.everybody : []);
  };
}

/** @param {Meeting} meeting */
function roomRow(meeting) {
  const name = create('span'), notes = create('span', { className: 'soft small' }), visit = create('button');

  /** @param {{id: string}} item */
  function update({ id }) {
    const room = Number(id), inside = meeting.everybody.filter(p => (p.breakoutRoom ?? 0) === room);
    setText(name, roomName(room));
    setText(notes, t('status.count', { count: inside.length }) + (inside.some(p => p.needsHelp) ? ` · ${t('breakout.needs-help')}` : ''));
    setText(visit, t('breakout.visit'));
    visit.ariaLabel = `${t('breakout.visit')}: ${roomName(room)}`;
    visit.ariaDisabled = String(room === (meeting.self.breakoutRoom ?? 0));
    visit.onclick = () => move(meeting, room);
  }
  return { root: create('li', {}, create('span', { className: 'name' }, name, notes), visit), update };
}

/** @param {Meeting} meeting */
function assignmentRow(meeting) {
  const name = create('bdi', { className: 'name' }), select = create('select');

  /** @param {import('../meeting.js').Person} p */
  function update(p) {
    setText(name, displayName(meeting, p));
    setOptions(select, roomNumbers(meeting).map(room => [String(room), roomName(room)]), String(p.breakoutRoom ?? 0));
    select.ariaLabel = t('breakout.room-of', { name: p.name });
    select.onchange = () => move(meeting, Number(select.value), p.id);
  }
  return { root: create('li', {}, name, select), update };
}
