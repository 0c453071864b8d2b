// Wires the page together. A view is a function that sets its elements up, adds its actions and panels, and returns its draw function.

import { Devices } from './devices.js';
import { translatePage } from './i18n.js';
import { Meeting } from './meeting.js';
import { Panels } from './panels.js';
import { surviveReloads } from './reload.js';
import { Room } from './room.js';
import { Toolbar } from './toolbar.js';
import { aloneView } from './views/alone.js';
import { breakoutView } from './views/breakout.js';
import { captionsView } from './views/captions.js';
import { chatView } from './views/chat.js';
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
import { settingsView } from './views/settings.js';
import { shortcutsView } from './views/shortcuts.js';
import { stageView } from './views/stage.js';
import { statusView } from './views/status.js';
import { keepAwake } from './wakelock.js';

/** @typedef {{room: Room, devices: Devices, meeting: Meeting, toolbar: Toolbar, panels: Panels, redraw: () => void}} Page */

const room = new Room();
const devices = new Devices();
const meeting = new Meeting(devices);
const toolbar = new Toolbar(redraw);
const panels = new Panels(toolbar, redraw);

// In the order of their buttons.
const views = [
  prejoinView, statusView, controlsView, mutedHintView, reactionsView,
  peopleView, chatView, moderationView, breakoutView, interpretationView, stageView, captionsView,
  handsView, connectionView, inviteView, keypadView, settingsView, shortcutsView, leaveView, filesView,
  aloneView,
].map(view => view({ room, devices, meeting, toolbar, panels, redraw }));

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
surviveReloads({ room, devices, meeting, toolbar, panels, redraw });
translatePage();
redraw();
