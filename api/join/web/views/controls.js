// The user's own microphone, camera, screen and hand.

import { element } from '../dom.js';
import { t } from '../i18n.js';
import { toast } from './status.js';

/** @param {import('../main.js').Page} page */
export function controlsView({ meeting, devices, toolbar }) {
  const { camera, screen } = devices;
  toolbar.add({
    id: 'mute', place: 'bar', key: 'm',
    state: () => meeting.muted
      ? { icon: 'microphoneOff', label: t('toolbar.unmute'), off: true }
      : { icon: 'microphone', label: t('toolbar.mute') },
    run: () => meeting.self.silenced ? toast(t('unmute.forbidden')) : meeting.setMuted(!meeting.muted),
  });
  toolbar.add({
    id: 'camera', place: 'bar', key: 'v',
    state: () => camera.stream
      ? { icon: 'camera', label: t('toolbar.stop-camera') }
      : { icon: 'cameraOff', label: t('toolbar.start-camera'), off: true, hidden: !meeting.canSendVideo },
    run: () => camera.toggle(),
  });
  toolbar.add({
    id: 'screen', place: 'wide', key: 'd',
    state: () => screen.stream
      ? { icon: 'screen', label: t('toolbar.stop-sharing'), active: true }
      : { icon: 'screen', label: t('toolbar.share'), hidden: !meeting.canSendVideo || !navigator.mediaDevices?.getDisplayMedia },
    run: () => screen.toggle(),
  });
  toolbar.add({
    id: 'hand', place: 'bar', key: 'r',
    state: () => ({ icon: 'hand', label: t(meeting.self.hand ? 'toolbar.lower-hand' : 'toolbar.raise-hand'), active: meeting.self.hand }),
    run: () => meeting.toggleHand(),
  });

  for (const id of ['accept', 'decline']) {
    element(id).addEventListener('click', () => {
      meeting.setMuted(id === 'decline');
      toolbar.focus('mute'); // the request is about to disappear
    });
  }
  return () => {
    element('unmute-request').hidden = !meeting.self.asked;
    element('sound-notice').hidden = !devices.soundBlocked;
  };
}
