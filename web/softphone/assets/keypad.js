// The twelve keys: in a call they send DTMF, and before it they type the number.

import { create, element, field } from './dom.js';
import { preference, remember } from './preferences.js';

export const digits = [...'123456789*0#'];

/** @param {(digit: string) => void} press */
export const createKeys = press => digits.map(digit => create('button', { type: 'button', onclick: () => press(digit) }, digit));

/** connectDialPad never focuses the number's field, because a phone would open its own keyboard over the pad. */
export function connectDialPad() {
  const number = field('number'), pad = element('dial-pad'), wanted = field('show-dial-pad');
  /** @param {string} text replaces the selection. An empty one acts as Backspace */
  const type = text => {
    const end = number.selectionEnd ?? 0, start = number.selectionStart ?? 0;
    number.setRangeText(text, text || start < end ? start : Math.max(0, start - 1), end, 'end');
    number.dispatchEvent(new Event('change'));
  };
  pad.prepend(...createKeys(type));
  element('dial-plus').addEventListener('click', () => type('+'));
  element('dial-erase').addEventListener('click', () => type(''));
  for (const key of pad.querySelectorAll('button')) key.tabIndex = -1; // a keyboard types into the field
  pad.addEventListener('mousedown', event => event.preventDefault()); // so that Enter still calls

  wanted.checked = preference('dial-pad') !== 'off';
  pad.hidden = !wanted.checked;
  wanted.addEventListener('change', () => {
    remember('dial-pad', wanted.checked ? 'on' : 'off');
    pad.hidden = !wanted.checked;
  });
}
