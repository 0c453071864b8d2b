/** @import { Call } from './call.js' */

/** Calls are a page's calls: the current one, and another that waits or is on hold. Its event is change. */
export class Calls extends EventTarget {
  /** @type {Call | undefined} */
  current;
  /** @type {Call | undefined} */
  other;
  /** What has failed last, and how the last call has ended. Both are for the user. */
  problem = '';
  outcome = '';

  get hasRoom() { return !this.current || this.current.settled && !this.other; }
  get bothSettled() { return Boolean(this.current?.settled && this.other?.settled); }

  /** @param {Call} call needs room */
  add(call) {
    let { state, problem } = call;
    this.problem = this.outcome = '';
    this.other = call;
    if (!this.current || state !== 'ringing') this.#exchange();
    call.addEventListener('change', () => {
      if (call.problem !== problem || call.state === 'ended') this.problem = call.problem;
      const answered = call === this.other && state === 'ringing' && call.state === 'connecting';
      ({ state, problem } = call);
      if (answered) this.#exchange();
      if (state === 'ended') this.#remove(call);
      this.#changed();
    });
    this.#changed();
  }

  swap() {
    if (this.bothSettled) this.#exchange();
  }

  /** connect transfers the party on hold to the current one. */
  connect() {
    if (this.current && this.bothSettled) this.other?.transfer(this.current);
  }

  hangUp() {
    this.other?.hangUp();
    this.current?.hangUp();
  }

  #exchange() {
    [this.current, this.other] = [this.other, this.current];
    this.other?.hold(true);
    this.current?.hold(false);
  }

  /**
   * #remove leaves the remaining call on hold, so that its party does not hear words that were meant for the other.
   * @param {Call} call
   */
  #remove(call) {
    if (call === this.current) this.current = this.other;
    this.other = undefined;
    this.outcome = call.outcome;
  }

  #changed() { this.dispatchEvent(new Event('change')); }
}
