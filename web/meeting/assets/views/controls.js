// The user's own microphone, camera, screen and hand.

import { element, setText } from '../dom.js';
import { t } from '../i18n.js';
import { toast } from './status.js';

/** @param {import('../main.js').Page} page */
export function controlsView({ meeting, devices, toolbar }) {
  const { camera, screen } = devices;
  const mayShare = () => meeting.self.moderator || !meeting.self.sharingRestricted;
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
    run: () => mayShare() ? screen.toggle() : toast(t('screen.restricted')),
  });
  meeting.on('change', () => {
    if (mayShare() || !screen.stream && !screen.opening) return;
    screen.close(); // or lifting the restriction would show the screen unasked
    toast(t('screen.restricted'));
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
  element('unmute-sound').addEventListener('click', () => {
    meeting.unmuteSharedSound();
    toolbar.focus('mute');
  });

  let before = meeting.self, wasMuted = true;
  /** announceChanges tells the user what others have done. */
  function announceChanges() {
    const { self, muted } = meeting;
    if (before.id && self.id) {
      if (muted && !wasMuted && !before.muted && !devices.muted && !self.silenced) toast(t('unmute.possible'));
      if (self.moderator !== before.moderator) toast(t(self.moderator ? 'status.appointed' : 'status.dismissed'));
    }
    if ((!muted || self.silenced) && element('toast').textContent === t('unmute.possible')) toast('');
    [before, wasMuted] = [self, muted];
  }

  return () => {
    const { muted, silenced } = meeting.self;
    announceChanges();
    element('sharing-notice').hidden = !meeting.sharesSound || !meeting.muted;
    setText(element('sharing-text'), t(muted || silenced ? 'sound.share-muted' : 'sound.share-only'));
    element('unmute-sound').hidden = !muted || Boolean(silenced);
    element('unmute-request').hidden = !meeting.self.asked;
    element('sound-notice').hidden = !devices.soundBlocked;
  };
}
