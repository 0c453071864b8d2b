// Files in the chat: choosing, dropping and pasting them, and the list of transfers.

import { confirmed, create, element, field } from '../dom.js';
import { language, lookUp, t } from '../i18n.js';
import { setIcon } from '../icons.js';
import { Transfer } from '../transfer.js';
import { toast } from './status.js';

/** @typedef {import('../meeting.js').Meeting} Meeting */

const maxAtOnce = 10;
const postInterval = 1000; // ms; the node limits the rate of chat messages
const saveTime = 60_000; // ms for the browser to read a downloaded file

/** @param {import('../main.js').Page} page */
export function filesView({ meeting, panels, privateChat }) {
  const chooser = field('chat-files'), button = field('chat-attach');
  /** @type {Promise<unknown>} */
  let queue = Promise.resolve();

  /** @param {File[]} files */
  function share(files) {
    const { canChat, maxFileSize, breakoutRoom: room, broadcasts: on } = meeting.self;
    if (privateChat.to) return toast(t('private.no-files'));
    if (!canChat) return toast(t('chat.unavailable'));
    if (!maxFileSize) return toast(t('error.files-off'));
    if (files.length > maxAtOnce) return toast(t('files.too-many', { count: maxAtOnce }));
    panels.open('chat');
    for (const file of files) {
      const row = transferRow(meeting, file.name, file.size);
      const post = async () => {
        const receipt = await row.transfer.upload(file);
        row.commit();
        await meeting.request({ do: 'chat', text: file.name, file: receipt, room, on });
      };
      if (!file.size) row.refuse(t('files.empty'));
      else if (file.size > maxFileSize) row.refuse(t('files.too-large', { size: formatSize(maxFileSize) }));
      else queue = queue.then(() => row.run(post)).then(() => new Promise(resolve => setTimeout(resolve, postInterval)));
    }
  }

  button.addEventListener('click', () => chooser.click());
  chooser.addEventListener('change', () => {
    share([...chooser.files ?? []]);
    chooser.value = '';
  });
  element('chat-text').addEventListener('paste', async event => {
    const files = [...event.clipboardData?.files ?? []], types = event.clipboardData?.types ?? [];
    // Office programs add a picture of the copied text.
    if (!files.length || !meeting.self.maxFileSize || types.includes('text/plain') && types.includes('text/html')) return;
    event.preventDefault();
    if (privateChat.to) return toast(t('private.no-files'));
    const names = files.slice(0, maxAtOnce).map(file => file.name).join(', ');
    if (await confirmed(t('files.paste', { names }), t('chat.send'))) share(files); // the user has not seen what the clipboard holds
  });
  // Anywhere on the page, because the browser would otherwise leave the meeting to show the file.
  addEventListener('dragover', event => {
    if (meeting.entered && event.dataTransfer?.types.includes('Files')) event.preventDefault();
  });
  addEventListener('drop', event => {
    if (!meeting.entered || !event.dataTransfer?.files.length) return;
    event.preventDefault();
    share([...event.dataTransfer.files]);
  });
  meeting.on('end', () => {
    for (const close of element('transfers').querySelectorAll('button')) close.click();
    element('transfers').replaceChildren();
  });

  return () => {
    button.hidden = !meeting.self.maxFileSize || Boolean(privateChat.to);
    button.disabled = !meeting.self.canChat;
    setIcon(button, 'attach', t('files.share'));
  };
}

/**
 * fileButton shows a shared file, and downloads it.
 * @param {Meeting} meeting
 * @param {import('../meeting.js').Message} message
 */
export function fileButton(meeting, message) {
  const { text: name, fileSize = 0 } = message, icon = create('span');
  const size = create('span', { className: 'soft small' }, formatSize(fileSize));
  const button = create('button', { className: 'bubble file', title: t('files.download', { name }) },
    icon, create('span', { className: 'name' }, create('bdi', { dir: 'ltr' }, name), size));
  setIcon(icon, 'download');
  button.addEventListener('click', async () => {
    if (button.ariaDisabled) return;
    button.ariaDisabled = 'true';
    const row = transferRow(meeting, name, fileSize);
    await row.run(async () => save(await row.transfer.download(message), name));
    button.ariaDisabled = null;
  });
  return button;
}

/**
 * @param {Blob} content
 * @param {string} name
 */
export function save(content, name) {
  const href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
  create('a', { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), saveTime);
}

/**
 * transferRow lists a transfer until it succeeds, or the user closes it.
 * @param {Meeting} meeting
 * @param {string} name
 * @param {number} size
 */
function transferRow(meeting, name, size) {
  const cancel = new AbortController();
  const bar = create('progress', { max: size || 1, ariaLabel: name }), close = create('button', { className: 'icon' });
  const row = create('li', {}, create('span', { className: 'name small' }, create('bdi', { dir: 'ltr' }, name), bar), close);
  setIcon(close, 'close', t('files.cancel'));
  close.addEventListener('click', () => {
    cancel.abort();
    row.remove();
  });
  element('transfers').append(row);
  row.scrollIntoView({ block: 'nearest' });

  /** @param {string} reason */
  function refuse(reason) {
    bar.replaceWith(create('span', { role: 'alert' }, reason));
    close.disabled = false;
    setIcon(close, 'close', t('dialog.close'));
    row.scrollIntoView({ block: 'nearest' });
    if (row.isConnected && !row.offsetParent) toast(`${name}: ${reason}`); // the panel is closed
  }
  return {
    refuse,
    transfer: new Transfer(meeting, cancel.signal, bytes => { bar.value = bytes; }),
    /** commit marks the point after which the transfer cannot be cancelled. */
    commit() {
      cancel.signal.throwIfAborted();
      close.disabled = true;
    },
    /** @param {() => Promise<void>} work */
    run: work => work().then(() => row.remove(), error => refuse(lookUp(`error.${error.message}`) ?? t('error.file-failed'))),
  };
}

/** @param {number} bytes */
function formatSize(bytes) {
  const [value, unit] = bytes < 2 ** 20 ? [Math.ceil(bytes / 2 ** 10), 'kilobyte'] : [bytes / 2 ** 20, 'megabyte'];
  return value.toLocaleString(language, { style: 'unit', unit, maximumFractionDigits: 1 });
}
