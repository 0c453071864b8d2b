package caller

import (
	"context"
	"fmt"
	"net/netip"
	"regexp"
)

var (
	faxStream   = regexp.MustCompile(`(?s)c=IN IP4 (\S+).*m=image ([1-9]\d*) udptl t38`)
	audioStream = regexp.MustCompile(`(?s)m=audio (\d+).*`)
	eventParts  = regexp.MustCompile(` \d+(\r\na=rtpmap:.*\n)a=rtpmap:.*\na=fmtp:.*\n`)
)

// OfferFax replaces the audio with T.38 at the same socket, or returns to audio. The phone needs Habits.T38.
func (c *Call) OfferFax(ctx context.Context, on bool) error {
	c.mu.Lock()
	c.setFax(on)
	c.mu.Unlock()
	err := c.reinvite(ctx, false)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.setFax(c.remote.fax)
	return err
}

// Faxes reports whether the call has T.38.
func (c *Call) Faxes() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.remote.fax
}

// setFax is called with mu held, as are the methods below.
func (c *Call) setFax(on bool) {
	if on != c.fax {
		c.fax = on
		c.version++
	}
}

// understand also reads T.38, which the strict parser does not know.
func (c *Call) understand(body []byte) (remote, error) {
	found := faxStream.FindSubmatch(body)
	if found == nil || !c.phone.options.T38 {
		return understand(body, c.Codec())
	}
	media, err := netip.ParseAddrPort(fmt.Sprintf("%s:%s", found[1], found[2]))
	return remote{media: media, direction: sendRecv, fax: true}, err
}

// forFax changes our description as a fax adapter does.
func (c *Call) forFax(description string) string {
	switch {
	case c.fax:
		return audioStream.ReplaceAllString(description, "m=image $1 udptl t38\r\na=T38FaxVersion:0\r\na=T38MaxBitRate:14400\r\n"+
			"a=T38FaxRateManagement:transferredTCF\r\na=T38FaxMaxDatagram:1000\r\na=T38FaxUdpEC:t38UDPRedundancy\r\n")
	case c.phone.options.NoEvents:
		return eventParts.ReplaceAllString(description, "$1")
	}
	return description
}
