// The REST API, asked as who has signed in: by a cookie, or with a token that is kept for this tab.

import { t } from './i18n.js';

const key = 'conclave-token';

export const token = {
  get: () => sessionStorage.getItem(key),
  set: secret => sessionStorage.setItem(key, secret),
  forget: () => sessionStorage.removeItem(key),
};

/** me is who has signed in: what GET /session answers. */
export let me;
export const signedIn = session => { me = session; };

/** isEmployee tells whether that is a member or a receptionist, who has only its own rooms. */
export const isEmployee = () => me.role === 'member' || me.role === 'receptionist';

/** Refused is an answer of 400 or more. Its message is for the user, and its detail is the API's own text. See problems.js for reasons. */
export class Refused extends Error {
  /**
   * @param {number} status
   * @param {string} message
   * @param {import('./problems.js').Reason[]} reasons
   */
  constructor(status, message, reasons = [], detail = message) {
    super(message);
    this.status = status;
    this.reasons = reasons;
    this.code = reasons[0]?.code;
    this.detail = detail;
  }
}

/** signsIn tells whether a request works without a session, so that its 401 is about the credentials in it. */
const signsIn = (method, path) => /^\/session\/(sip-user|provider|link|forgotten)$/.test(path) || path === '/session' && method !== 'GET';

/** guard is set by session.js. Requests wait for ready; renew resolves to true if the user has signed in again. */
export const guard = { ready: async () => {}, renew: async () => false };

/** request is send within the session: if that has ended, it may wait for a new sign-in, and then repeats. */
export async function request(method, path, body) {
  if (signsIn(method, path)) return send(method, path, body);
  await guard.ready();
  try {
    return await send(method, path, body);
  } catch (e) {
    if (e.status !== 401 || !await guard.renew()) throw e;
    return send(method, path, body);
  }
}

/** send asks the API, and returns what fetch does, unless that was refused. A body is sent as JSON, or as it is if it is a file. */
export async function send(method, path, body, secret = token.get()) {
  const headers = {};
  if (secret) headers.Authorization = 'Bearer ' + secret;
  const file = body instanceof Blob;
  if (body !== undefined) headers['Content-Type'] = file ? 'application/octet-stream' : 'application/json';
  const answer = await fetch('/api/v1' + path, { method, headers, body: file ? body : JSON.stringify(body), cache: 'no-store' })
    .catch(cause => { throw new Error(t('The server cannot be reached. Check your connection.'), { cause }); });
  if (answer.ok) return answer;
  const problem = await answer.json().catch(() => null);
  if (!problem?.detail) throw new Refused(answer.status, t('The server has answered with error {status}. Try again later.', answer));
  throw (await import('./problems.js')).refusalOf(answer.status, problem);
}

async function ask(method, path, body) {
  const text = await (await request(method, path, body)).text();
  return text === '' ? null : JSON.parse(text);
}

/** path joins parts, none of which can become two. */
export const path = (...parts) => parts.map(p => '/' + encodeURIComponent(p)).join('');

export const get = p => ask('GET', p);
export const post = (p, body = {}) => ask('POST', p, body);
export const put = (p, body) => ask('PUT', p, body);
export const edit = (p, body) => ask('PATCH', p, body);
export const remove = p => ask('DELETE', p);

/** all reads a list to its end, but not more than most items. */
export async function all(p, most = 1000) {
  const items = [];
  for (let after = ''; ;) {
    const page = await get(p + (p.includes('?') ? '&' : '?') + 'limit=500' + (after && '&after=' + encodeURIComponent(after)));
    items.push(...page.items);
    after = page.next ?? '';
    if (!after || items.length >= most) return items;
  }
}
