// The service worker passes clicks on notifications to their page (notifier.js). It handles no requests and has no cache: the phone is
// of no use offline, and so no file can be stale after an upgrade.

/** @type {any} a ServiceWorkerGlobalScope, whose types cannot be loaded together with those of pages */
const worker = self;

worker.addEventListener('install', () => worker.skipWaiting());

// A page cannot learn its own id in another way.
worker.addEventListener('message', (/** @type {any} */ { source }) => source.postMessage({ client: source.id }));

worker.addEventListener('notificationclick', (/** @type {any} */ event) => event.waitUntil(passOn(event)));

/** @param {{ notification: Notification, action: string }} click */
async function passOn({ notification, action }) {
  notification.close();
  const page = await worker.clients.get(notification.data.client);
  page?.postMessage({ tag: notification.tag, action });
  if (action !== 'decline') await (page ? page.focus() : worker.clients.openWindow('./'));
}
