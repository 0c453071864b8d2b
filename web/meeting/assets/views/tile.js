// One participant's camera or screen. Without video it shows an avatar.

import { create, setStream, setText } from '../dom.js';
import { t } from '../i18n.js';
import { setAvatar, setIcon } from '../icons.js';
import { drawHand } from './hands.js';
import { displayName, drawName, drawSignal, isSpeaking } from './people.js';

/**
 * @typedef {object} Source
 * @property {string} id
 * @property {import('../meeting.js').Person} person
 * @property {'camera' | 'screen'} kind
 * @property {boolean} own
 * @property {MediaStream | null} [stream] null while the video is paused, undefined if there is none
 *
 * @typedef {Source & {box: import('../layout.js').Box, large: boolean, pinned: boolean, alone: boolean}} Tile
 */

/**
 * @param {import('../meeting.js').Meeting} meeting
 * @param {(id: string) => void} [togglePin]
 * @param {() => void} [toggleAlone]
 */
export function createTile(meeting, togglePin, toggleAlone) {
  const video = create('video', { autoplay: true, muted: true, defaultMuted: true, playsInline: true, ariaHidden: 'true' });
  const avatar = create('span', { className: 'avatar', ariaHidden: 'true' });
  const name = create('bdi'), muted = create('span', { role: 'img' }), hand = create('span', { className: 'hand', role: 'img' });
  const paused = create('span', { className: 'paused' }), pin = create('button', { className: 'icon pin' });
  const mark = create('span', { className: 'mark', role: 'img' });
  const reaction = create('span', { className: 'reaction', ariaHidden: 'true' }); // reactions.js fills it
  const signal = create('span'), caption = create('p', { className: 'caption' }, muted, name, mark, signal);
  const enlarge = create('button', { className: 'icon enlarge', onclick: toggleAlone });
  const root = create('div', { className: 'tile' }, avatar, video, paused, caption, hand, reaction, pin, enlarge);

  /** @param {Tile} tile */
  function update({ id, person, kind, own, stream, box, large, pinned, alone }) {
    const isCamera = kind === 'camera';
    const label = (/** @type {string} */ who) => isCamera ? who : t('stage.screen', { name: who });
    Object.assign(root.dataset, { participant: person.id, kind, name: person.name });
    root.toggleAttribute('data-self', own);
    root.classList.toggle('large', large);
    root.classList.toggle('speaks', isCamera && isSpeaking(meeting, person));
    root.classList.toggle('lost', Boolean(person.lost));
    place(root, box);
    setStream(video, stream ?? null);
    video.classList.toggle('mirrored', own && isCamera);
    setAvatar(avatar, person.name);
    avatar.hidden = Boolean(stream);
    drawName(name, mark, meeting, person, label);
    drawSignal(signal, person);
    setText(paused, person.lost ? t('stage.lost') : stream === null ? t('stage.paused') : '');
    setIcon(muted, 'microphoneOff', t('people.muted'));
    muted.hidden = !isCamera || !(own ? meeting.muted : person.muted || person.soundOnly);
    drawHand(hand, person);
    hand.hidden = !isCamera || !person.hand;
    setIcon(pin, 'pin', t('stage.pin', { name: label(displayName(meeting, person)) }));
    pin.ariaPressed = String(pinned);
    pin.onclick = () => togglePin?.(id);
    pin.hidden = !togglePin;
    setIcon(enlarge, alone ? 'shrink' : 'fullscreen', t(alone ? 'stage.with-others' : 'stage.alone'));
    enlarge.hidden = !large;
  }
  return { root, update };
}

/**
 * @param {HTMLElement} target
 * @param {import('../layout.js').Box} box
 */
export function place(target, box) {
  for (const [property, pixels] of Object.entries(box)) target.style.setProperty(property, `${Math.round(pixels)}px`);
}
