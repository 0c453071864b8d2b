// The TURN servers for a network that blocks UDP. The softphone shares this file.

/**
 * @typedef {object} Grant What a node tells a caller whom it has admitted (package turn).
 * @property {RTCIceServer} [turn] the operator's servers
 * @property {{username: string, credential: string}} [relay] for the server on the nodes' HTTPS port
 */

/**
 * iceServers names the built-in server with TLS, for firewalls that insist on it, and without, because browsers take no self-signed
 * certificate for TURN. The media is encrypted either way.
 * @param {Grant} grant
 * @param {string[]} sockets the URLs of the WebSockets at which the call may be
 * @returns {RTCIceServer[]}
 */
export function iceServers({ turn, relay }, sockets) {
  if (!relay) return turn ? [turn] : [];
  return sockets.map(socket => {
    const { hostname, port } = new URL(socket);
    return { ...relay, urls: ['turn', 'turns'].map(scheme => `${scheme}:${hostname}:${port || 443}?transport=tcp`) };
  });
}
