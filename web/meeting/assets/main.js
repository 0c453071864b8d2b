// Wires the page together. A view is a function that sets its elements up, adds its actions and panels, and returns its draw function.

import { Devices } from './devices.js';
import { field } from './dom.js';
import { restoreHistory } from './history.js';
import { translatePage } from './i18n.js';
import { Meeting } from './meeting.js';
import { Panels } from './panels.js';
import { PrivateChat } from './private.js';
import { surviveReloads } from './reload.js';
import { Room } from './room.js';
import { Toolbar } from './toolbar.js';
import { aloneView } from './views/alone.js';
import { bansView } from './views/bans.js';
import { breakoutView } from './views/breakout.js';
import { captionsView } from './views/captions.js';
import { chatView } from './views/chat.js';
import { composerView } from './views/composer.js';
import { connectionView } from './views/connection.js';
import { controlsView } from './views/controls.js';
import { filesView } from './views/files.js';
import { handsView } from './views/hands.js';
import { interpretationView } from './views/interpretation.js';
import { inviteView } from './views/invite.js';
import { keypadView } from './views/keypad.js';
import { leaveView } from './views/leave.js';
import { moderationView } from './views/moderation.js';
import { mutedHintView } from './views/mutedhint.js';
import { peopleView } from './views/people.js';
import { prejoinView } from './views/prejoin.js';
import { reactionsView } from './views/reactions.js';
import { saveChatView } from './views/savechat.js';
import { settingsView } from './views/settings.js';
import { shortcutsView } from './views/shortcuts.js';
import { stageView } from './views/stage.js';
import { statusView } from './views/status.js';
import { timetableView } from './views/timetable.js';
import { keepAwake } from './wakelock.js';

/**
 * @typedef {{room: Room, devices: Devices, meeting: Meeting, toolbar: Toolbar, panels: Panels, privateChat: PrivateChat,
 *   redraw: () => void}} Page
 */

const room = new Room();
const devices = new Devices();
const meeting = new Meeting(devices);
const toolbar = new Toolbar(redraw);
const panels = new Panels(toolbar, redraw);
const privateChat = new PrivateChat(meeting, field('chat-text'));
const page = { room, devices, meeting, toolbar, panels, privateChat, redraw };

// In the order of their buttons.
const views = [
  prejoinView, statusView, controlsView, mutedHintView, peopleView, chatView, moderationView, breakoutView, interpretationView,
  reactionsView, stageView, captionsView,
  handsView, bansView, connectionView, inviteView, keypadView, settingsView, shortcutsView, leaveView, filesView, timetableView,
  aloneView,
  composerView, saveChatView,
].map(view => view(page));

function redraw() {
  panels.draw();
  for (const draw of views) draw();
  toolbar.draw();
}

room.addEventListener('change', redraw);
devices.addEventListener('change', redraw);
meeting.on('change', redraw);
meeting.on('change', () => keepAwake(meeting.calling));
meeting.on('end', () => {
  panels.close();
  for (const dialog of document.querySelectorAll('dialog')) dialog.close();
});
addEventListener('languagechange', redraw);
addEventListener('hashchange', () => meeting.calling || location.reload());
surviveReloads(page);
restoreHistory(meeting);
translatePage();
redraw();
