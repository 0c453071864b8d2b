// The screen before and after a call.

import { element, field, onSubmit, setStream, setText } from '../dom.js';
import { formatTime, lookUp, t } from '../i18n.js';
import { setAvatar, setIcon } from '../icons.js';
import { preference, remember } from '../preferences.js';

/** @param {import('../main.js').Page} page */
export function prejoinView({ room, devices, meeting, redraw }) {
  /** @type {import('../meeting.js').Ending | undefined} */
  let ending;
  let preparing = false, hasJoined = false;
  const name = () => field('name').value.replace(/\s+/g, ' ').trim();

  /** @param {boolean} withMicrophone */
  async function join(withMicrophone) {
    room.code = field('code').value.normalize('NFKC').replace(/\D/g, '');
    if (!room.link || !room.details?.open) await room.load();
    if (room.refusal) return field('code').select();
    if (room.details?.open === false) {
      ending = { cause: 'closed' };
      return;
    }
    if (!withMicrophone) devices.muted = true;
    else if (!devices.microphone.stream) {
      const opened = devices.microphone.open();
      redraw();
      await opened;
      if (!devices.microphone.stream) return;
    }
    if (!room.nameInLink) remember('name', name());
    meeting.join(room, name());
  }

  function problem() {
    if (preparing || meeting.calling || ending?.cause === 'time-up') return '';
    if (devices.problem) return t(devices.problem);
    return lookUp(`refusal.${room.refusal ?? ending?.refusal}`) ?? ending?.words ?? lookUp(`ending.${ending?.cause}`) ?? '';
  }

  function status() {
    if (preparing || meeting.calling || meeting.resuming) return t(devices.microphone.opening ? 'prejoin.permission' : 'status.joining');
    if (ending?.cause === 'time-up') return t('end.reached');
    return ending && !problem() ? t(ending.left ? 'prejoin.left' : 'prejoin.ended') : '';
  }

  onSubmit('join-form', async ({ submitter }) => {
    if (preparing || meeting.calling) return;
    preparing = true;
    ending = devices.problem = undefined;
    redraw();
    await join(submitter !== element('listen')).finally(() => { preparing = false; });
    redraw();
  });
  meeting.on('end', how => {
    ending = how;
    if (how.cause === 'time-up' || how.cause === 'closed') room.load(); // for the next start
    redraw(); // the form is hidden while a call resumes
    element('join').focus();
  });
  room.addEventListener('change', () => room.details?.video === false && devices.camera.close());
  room.addEventListener('change', () => { if (room.details?.open && ending?.cause === 'closed') ending = undefined; });
  element('preview-mute').addEventListener('click', () => { devices.muted = !devices.muted; });
  element('preview-camera').addEventListener('click', () => devices.camera.toggle());
  element('name').addEventListener('input', redraw);
  Object.assign(field('name'), { value: room.nameInLink || preference('name'), readOnly: Boolean(room.nameInLink) });
  element('code-field').hidden = field('code').disabled = Boolean(room.link);
  if (room.link) room.load();

  return () => {
    hasJoined ||= meeting.entered;
    element('prejoin').hidden = meeting.entered;
    setStream(/** @type {HTMLVideoElement} */ (element('preview')), meeting.entered ? null : devices.camera.stream);
    if (meeting.entered) return;
    element('join-form').hidden = element('setup').hidden = meeting.resuming;
    document.title = room.details?.name ?? t('prejoin.title');
    setText(element('prejoin-title'), document.title);
    setText(element('prejoin-status'), status());
    setText(element('problem'), problem());
    setText(element('schedule'), scheduleText(room.details, ending));
    setText(element('join'), t(hasJoined ? 'prejoin.rejoin' : 'prejoin.join'));
    setText(element('join-hint'), t(devices.muted ? 'prejoin.hint-muted' : 'prejoin.hint'));
    element('join').classList.toggle('main', room.details?.open !== false);
    element('listen').hidden = !devices.problem?.startsWith('microphone.');
    element('preview-camera').hidden = room.details?.video === false;
    setAvatar(element('preview-face'), `${name()} (browser)`);
    drawToggles(devices);
  };
}

/** @param {import('../devices.js').Devices} devices */
function drawToggles({ muted, camera: { stream } }) {
  setIcon(element('preview-mute'), muted ? 'microphoneOff' : 'microphone', t(muted ? 'toolbar.unmute' : 'toolbar.mute'));
  setIcon(element('preview-camera'), stream ? 'camera' : 'cameraOff', t(stream ? 'toolbar.stop-camera' : 'toolbar.start-camera'));
  element('preview-mute').classList.toggle('off', muted);
  element('preview-camera').classList.toggle('off', !stream);
}

/**
 * @param {import('../room.js').Details} [details]
 * @param {import('../meeting.js').Ending} [ending]
 */
function scheduleText(details, ending) {
  if (!details || details.open) return '';
  if (!details.start) return t('prejoin.over');
  const day = formatTime(details.start, { dateStyle: 'full' });
  const key = ending?.cause === 'time-up' ? 'prejoin.next' : 'prejoin.starts';
  return t(key, { day, time: formatTime(details.start, { hour: 'numeric', minute: '2-digit', timeZoneName: 'short' }) });
}
