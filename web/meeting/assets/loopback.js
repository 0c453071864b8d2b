// Firefox ignores a node's loopback ICE candidate, so it gets that of a relay on the same machine instead (localrelay.go).

const loopbackCandidate = / (127\.[\d.]+|::1) (\d+) typ host/;

/**
 * relayLoopback wraps a new connection's setRemoteDescription, because JsSIP has no asynchronous hook for changing a description.
 * @param {RTCPeerConnection} connection
 */
export function relayLoopback(connection) {
  if (!navigator.userAgent.includes('Firefox/')) return;
  const setRemoteDescription = connection.setRemoteDescription.bind(connection);
  let session = '', relayed = '';
  connection.setRemoteDescription = async ({ type, sdp = '' }) => {
    const [candidate, address, port] = loopbackCandidate.exec(sdp) ?? [];
    if (!candidate) return setRemoteDescription({ type, sdp });
    const current = candidate + /a=ice-ufrag:\S+/.exec(sdp); // after an ICE restart the browser has a new socket, and needs a new relay
    if (current !== session) relayed = await openRelay({ address, port: Number(port) }).catch(() => candidate);
    session = current;
    return setRemoteDescription({ type, sdp: sdp.replaceAll(candidate, relayed) });
  };
}

/** @param {{address?: string, port: number}} target */
async function openRelay(target) {
  const headers = { 'Content-Type': 'application/json' };
  const { address, port } = await (await fetch('/join/relay', { method: 'POST', headers, body: JSON.stringify(target) })).json();
  return ` ${address} ${port} typ host`;
}
