package fleet

import (
	"fmt"
	"net"
	"net/netip"
	"strings"
)

// onRequest accepts every request. A phone has one call at a time, with G.711.
func (p *phone) onRequest(request string, from netip.AddrPort) {
	response, body := []byte("SIP/2.0 200 OK\r\n"), ""
	for line := range strings.Lines(request) {
		switch name, _, _ := strings.Cut(line, ":"); {
		case name == "To" && !strings.Contains(line, ";tag="):
			response = fmt.Appendf(response, "%s;tag=%s\r\n", strings.TrimSpace(line), p.user)
		case name == "Via", name == "From", name == "To", name == "Call-ID", name == "CSeq":
			response = append(response, line...)
		}
	}
	switch method, _, _ := strings.Cut(request, " "); method {
	case "ACK":
		return
	case "BYE":
		p.stopEcho()
	case "INVITE":
		if p.echo == nil && p.startEcho() != nil {
			p.fleet.Failures.Add(1)
			return
		}
		response = fmt.Appendf(response, "Contact: <sip:%s@%s>\r\nContent-Type: application/sdp\r\n", p.user, p.local)
		body = fmt.Sprintf("v=0\r\no=- 1 1 IN IP4 %[1]s\r\ns=-\r\nc=IN IP4 %[1]s\r\nt=0 0\r\nm=audio %d RTP/AVP 0\r\n",
			p.public.Addr(), portOf(p.echo))
	}
	p.send(fmt.Appendf(response, "Content-Length: %d\r\n\r\n%s", len(body), body), from)
}

// startEcho returns RTP to its sender. It does not pass the NAT.
func (p *phone) startEcho() error {
	socket, err := net.ListenUDP("udp4", net.UDPAddrFromAddrPort(netip.AddrPortFrom(p.public.Addr(), 0)))
	if err != nil {
		return err
	}
	p.echo = socket
	p.fleet.readers.Go(func() {
		const ssrcOffset = 8
		for packet := make([]byte, 1500); ; {
			n, from, err := socket.ReadFromUDPAddrPort(packet)
			if err != nil {
				return
			}
			packet[ssrcOffset]++                               // a source of its own
			_, _ = socket.WriteToUDPAddrPort(packet[:n], from) // as if lost
		}
	})
	return nil
}

func (p *phone) stopEcho() {
	if p.echo != nil {
		p.echo.Close()
		p.echo = nil
	}
}
