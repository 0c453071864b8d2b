// Uploads and downloads of the chat's files (package callflow/browser/chatfiles).

/** Transfer is one upload or download. Its errors have the node's code as their message. */
export class Transfer {
  #meeting;
  #signal;
  #progress;

  /**
   * @param {import('./meeting.js').Meeting} meeting
   * @param {AbortSignal} signal
   * @param {(bytes: number) => void} progress
   */
  constructor(meeting, signal, progress) {
    this.#meeting = meeting;
    this.#signal = signal;
    this.#progress = progress;
  }

  /**
   * @param {File} file
   * @returns {Promise<string>} the receipt, for a chat message
   */
  async upload(file) {
    this.#signal.throwIfAborted();
    const { ticket = '' } = await this.#meeting.request({ do: 'upload', text: file.name, size: file.size });
    const response = await this.#exchange(ticket, file);
    return JSON.parse(await response.text()).receipt;
  }

  /** @param {import('./meeting.js').Message} message */
  async download({ id, fileSize }) {
    const { ticket = '' } = await this.#meeting.request({ do: 'download', file: id });
    const content = await this.#exchange(ticket);
    if (content.size !== fileSize) throw new Error('file-failed');
    return content;
  }

  /**
   * @param {string} ticket
   * @param {File} [file]
   * @returns {Promise<Blob>}
   */
  async #exchange(ticket, file) {
    this.#signal.throwIfAborted();
    const request = new XMLHttpRequest(); // fetch does not report the progress of an upload
    request.open(file ? 'POST' : 'GET', '/join/chat/file');
    request.setRequestHeader('Conclave-Ticket', ticket);
    request.responseType = 'blob';
    (file ? request.upload : request).onprogress = (/** @type {ProgressEvent} */ event) => this.#progress(event.loaded);
    this.#signal.addEventListener('abort', () => request.abort());
    request.send(file);
    await new Promise(resolve => request.addEventListener('loadend', resolve));
    if (request.status === 200) return request.response;
    if (request.status === 413) throw new Error('file-size'); // from a proxy
    const refused = request.response?.type === 'application/json';
    throw new Error(refused ? JSON.parse(await request.response.text()).error : 'file-failed');
  }
}
