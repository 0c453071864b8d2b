package signaling

import "time"

// keepAliveInterval is below the 30 s after which Linux and many routers forget a UDP flow.
const keepAliveInterval = 20 * time.Second

// KeepAlive keeps the NAT of a UDP peer open for our requests, such as a BYE or the re-INVITE of a failover. A peer that is not registered
// here may send no SIP for the whole call. A firewall does not show in the peer's messages, so the caller says whether to assume one.
// Call it about once a second.
func (d *Dialog) KeepAlive(assumeFirewall bool) {
	now := d.endpoint.config.Clock.Now()
	d.mu.Lock()
	f, isUDP := d.flow.(*udpFlow)
	if d.keptAlive.IsZero() {
		d.keptAlive = now
	}
	due := isUDP && (assumeFirewall || f.source.nat) && d.early == nil && now.Sub(d.keptAlive) >= keepAliveInterval
	if due {
		d.keptAlive = now
	}
	d.mu.Unlock()
	if due {
		_ = f.write([]byte("\r\n\r\n")) // a failure shows at the next request
	}
}
