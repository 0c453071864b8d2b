// The heading with its badges, and passing notices.

import { element, setText } from '../dom.js';
import { lookUp, t } from '../i18n.js';

const toastDuration = 7000; // ms

/**
 * @param {string} id of an element
 * @returns {(text: string) => void} shows a text there for some seconds, in place of the previous one
 */
function toaster(id) {
  let timer = 0;
  return text => {
    setText(element(id), text);
    clearTimeout(timer);
    timer = setTimeout(() => setText(element(id), ''), toastDuration);
  };
}

export const toast = toaster('toast');
/** A failed command has a place of its own, so that no other notice replaces it before it is read. */
const errorToast = toaster('error-toast');

/** @param {import('../main.js').Page} page */
export function statusView({ meeting, devices }) {
  devices.addEventListener('problem', () => meeting.entered && devices.problem && toast(t(devices.problem)));
  meeting.on('result', ({ error, text, number }) => {
    if (error) errorToast((number ? `${number}: ` : '') + (lookUp(`error.${error}`) ?? text ?? t('error.failed')));
  });
  meeting.on('end', () => {
    toast('');
    errorToast('');
  });

  return () => {
    const { self, count, entered } = meeting;
    const entering = entered && element('room').hidden;
    element('room').hidden = !entered;
    if (!entered) return;
    document.title = self.room ?? '';
    setText(element('title'), document.title);
    setText(element('status'), statusText(meeting) + (self.silenced ? ` ${t('status.silenced')}` : ''));
    setText(element('count'), count ? t('status.count', { count }) : '');
    setText(element('video-notice'), videoNotice(meeting, devices));
    element('recording').hidden = !self.recording;
    element('locked').hidden = !self.locked;
    setText(element('waiting'), self.inLobby || self.waits || !meeting.connected ? statusText(meeting) : '');
    if (entering) element('title').focus();
  };
}

/** @param {import('../meeting.js').Meeting} meeting */
function statusText({ self, seated, connected }) {
  if (!seated) return t('status.joining');
  if (!connected) return t('status.connecting');
  if (self.inLobby) return t('status.lobby');
  return t(self.waits ? 'status.waiting' : 'status.in');
}

/**
 * @param {import('../meeting.js').Meeting} meeting
 * @param {import('../devices.js').Devices} devices
 */
function videoNotice({ self, video, connected }, { camera }) {
  if (self.whispers) return t('status.whispering');
  if (!connected) return ''; // the notices assume that audio works
  if (camera.stream && !video?.available) return t('video.unavailable');
  return lookUp(`video.${video?.notice}`) ?? '';
}
