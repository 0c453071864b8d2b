import { element, field, setText } from './dom.js';
import { t } from './i18n.js';
import { language } from './language.js';
import { preference, remember } from './preferences.js';

/** @import { Call } from './call.js' */
/** @import { Calls } from './calls.js' */

const supported = isSecureContext && 'Notification' in window;

const isOn = () => Notification.permission === 'granted' && preference('notifications') !== 'off';

/** Notifier shows a system notification while a call rings and the user is in another window. */
export class Notifier {
  #calls;
  /** @type {{ registration: ServiceWorkerRegistration, client: string } | undefined} client is the worker's id for this page */
  #worker;
  /** @type {string | undefined} identifies the notification that is wanted */
  #text;
  /** @type {Notification[]} */
  #shown = [];
  #queue = Promise.resolve(); // the ringing may end before its notification is there

  /** @param {Calls} calls */
  constructor(calls) {
    this.#calls = calls;
    if (!supported) return;
    calls.addEventListener('change', () => this.#follow());
    for (const type of ['focus', 'blur']) addEventListener(type, () => this.#follow());
    document.addEventListener('visibilitychange', () => this.#follow());
    connectChoice();
    this.#startWorker().catch(() => {}); // as with a self-signed certificate; #show can do without it on a computer
  }

  async #startWorker() {
    const { serviceWorker } = navigator;
    await serviceWorker.register('worker.js');
    const registration = await serviceWorker.ready;
    serviceWorker.onmessage = ({ data }) => {
      if (data.client) this.#worker = { registration, client: data.client };
      else this.#act(data);
    };
    registration.active?.postMessage('identify');
  }

  /** @param {{ tag: string, action: string }} click */
  #act({ tag, action }) {
    const call = this.#ringing;
    if (!call || tag !== call.id) return;
    if (action === 'answer') call.answer();
    if (action === 'decline') call.hangUp();
  }

  get #ringing() { return [this.#calls.current, this.#calls.other].find(call => call?.state === 'ringing'); }

  #follow() {
    const call = isOn() && (document.hidden || !document.hasFocus()) ? this.#ringing : undefined;
    const text = call && `${call.id} ${call.name} ${call.detail}`;
    if (text === this.#text) return;
    this.#text = text;
    this.#close(); // at once, because the page may be closing
    this.#queue = this.#queue.then(async () => {
      if (!call || text !== this.#text) return;
      this.#shown = await this.#show(call).catch(() => []); // the page still rings
      if (text !== this.#text) this.#close();
    });
  }

  #close() {
    for (const notification of this.#shown.splice(0)) notification.close();
  }

  /**
   * #show prefers the service worker: only its notifications have buttons, and Android has no others.
   * @param {Call} call
   */
  async #show(call) {
    const title = t('call.from', { name: call.name });
    const options = { tag: call.id, body: call.detail, lang: language, icon: 'icon-192.png', requireInteraction: true };
    if (!this.#worker) return [Object.assign(new Notification(title, options), { onclick: () => window.focus() })];
    const { registration, client } = this.#worker;
    const actions = [{ action: 'answer', title: t('call.answer') }, { action: 'decline', title: t('call.decline') }];
    const withButtons = { ...options, actions, data: { client } };
    await registration.showNotification(title, withButtons);
    return registration.getNotifications({ tag: call.id });
  }
}

/** connectChoice asks for the permission only after a click: browsers suppress other requests, and remember a refusal for good. */
function connectChoice() {
  const draw = () => {
    const blocked = Notification.permission === 'denied' && preference('notifications') === 'on';
    element('notify-offer').hidden = Notification.permission !== 'default' || preference('notifications') === 'off';
    field('notify').checked = isOn();
    setText(element('notify-note'), blocked ? t('notify.blocked') : '');
  };
  const choose = async (/** @type {boolean} */ on) => {
    remember('notifications', on ? 'on' : 'off');
    if (on) await Notification.requestPermission();
    draw();
  };
  element('notify-choice').hidden = false;
  element('notify').addEventListener('change', () => choose(field('notify').checked));
  element('notify-allow').addEventListener('click', () => choose(true));
  element('notify-decline').addEventListener('click', () => choose(false));
  for (const type of ['focus', 'languagechange']) addEventListener(type, draw);
  draw();
}
