import { create, element } from './dom.js';

/** offerInstallation links the manifest, which the page of a call link must not have. Chromium then lets a button install the app. */
export function offerInstallation() {
  const button = element('install');
  addEventListener('beforeinstallprompt', (/** @type {any} */ event) => {
    button.hidden = false;
    button.onclick = () => {
      button.hidden = true; // an event can prompt only once
      event.prompt();
    };
  });
  addEventListener('appinstalled', () => { button.hidden = true; });
  document.head.append(create('link', { rel: 'manifest', href: 'app.webmanifest' }));
}
