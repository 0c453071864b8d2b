// Hands the chat for latecomers back to a node that lacks it after a failover (callflow/browser/history.go).

/** @typedef {import('./meeting.js').Message} Message */

const maxKept = 200; // messages, by a node
const maxBatch = 8000; // bytes
/** A node first gets this many ms to repeat what it has, and at random up to as many more, so that one page's copy spares the others. */
const delay = 2000;

/** @param {import('./meeting.js').Meeting} meeting */
export function restoreHistory(meeting) {
  /** @type {WeakMap<Message, string | undefined>} the self.receiver that is known to have each message */
  const holders = new WeakMap();
  /** @type {string | undefined} */
  let receiver;

  function nextBatch() {
    const missing = meeting.chat.slice(-maxKept).filter(m => m.signature && holders.get(m) !== receiver);
    let bytes = 0;
    return missing.filter((m, i) => (bytes += new Blob([JSON.stringify(m)]).size) <= maxBatch || i === 0);
  }

  /** @param {string | undefined} to */
  async function restore(to) {
    for (let history = nextBatch(); history.length && to === receiver; history = nextBatch()) {
      try {
        await meeting.request({ do: 'history', history });
      } catch (error) {
        if (error instanceof Error && ['unavailable', 'rate-limited'].includes(error.message)) return schedule();
      }
      for (const message of history) holders.set(message, to);
    }
  }

  function schedule() { setTimeout(restore, delay * (1 + Math.random()), receiver); }

  meeting.on('message', message => message.restored || holders.set(message, meeting.self.receiver));
  meeting.on('change', () => {
    if (!meeting.self.canChat || meeting.self.receiver === receiver) return;
    receiver = meeting.self.receiver;
    schedule();
  });
}
