// The keypad, for the room's DTMF commands.

import { create, element, setText } from '../dom.js';

const digits = [...'123456789*0#'];
const maxShown = 16;

/** @param {import('../main.js').Page} page */
export function keypadView({ meeting, panels }) {
  /** @param {string} digit */
  function press(digit) {
    meeting.press(digit);
    setText(element('digits'), (element('digits').textContent + digit).slice(-maxShown));
  }

  panels.add({ name: 'keypad', title: 'keypad.title', place: 'menu', key: 'k' });
  element('keys').append(...digits.map(digit => create('button', { onclick: () => press(digit) }, digit)));
  element('panel').addEventListener('keydown', ({ key, repeat, ctrlKey, metaKey }) => {
    if (panels.current === 'keypad' && digits.includes(key) && !repeat && !ctrlKey && !metaKey) press(key);
  });
  return () => {
    if (panels.current !== 'keypad') setText(element('digits'), '');
  };
}
