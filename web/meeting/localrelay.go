package meeting

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/api/forwarded"
)

// LocalRelayPattern is the route of a Service.
const LocalRelayPattern = "POST /join/relay"

const (
	maxRelays    = 64
	maxRelayBody = 256
	maxDatagram  = 2048
	idleTimeout  = 30 * time.Second // a browser checks consent every 5 s (RFC 7675)
)

// LocalRelays lets Firefox reach the media ports of a node that listens on loopback only, such as that of conclave dev.
//
// Firefox gathers no loopback ICE candidates, and never pairs its others with a remote loopback candidate. So the page (assets/loopback.js)
// asks for a UDP relay at another address of this machine, and uses that as the node's candidate.
//
// The node stays closed to the network: only this machine can ask for a relay or send through one, and it leads only to a media port.
type LocalRelays struct {
	isMedia func(netip.AddrPort) bool
	ctx     context.Context
	cancel  context.CancelFunc
	slots   chan struct{} // one for each running relay
}

// candidate is the body of the request and of the response.
type candidate struct {
	Address netip.Addr `json:"address"`
	Port    uint16     `json:"port"`
}

// NewLocalRelays returns a service whose relays lead to the loopback addresses that isMedia accepts.
func NewLocalRelays(isMedia func(netip.AddrPort) bool) *LocalRelays {
	ctx, cancel := context.WithCancel(context.Background())
	return &LocalRelays{isMedia, ctx, cancel, make(chan struct{}, maxRelays)}
}

// Close ends all relays and waits for them. It must be called once.
func (s *LocalRelays) Close() {
	s.cancel()
	for range maxRelays {
		s.slots <- struct{}{}
	}
}

func (s *LocalRelays) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var c candidate
	// Another site's page cannot send this content type.
	if r.Header.Get("Content-Type") != "application/json" || json.NewDecoder(http.MaxBytesReader(w, r.Body, maxRelayBody)).Decode(&c) != nil {
		http.Error(w, `send application/json with "address" and "port"`, http.StatusBadRequest)
		return
	}
	client, _ := netip.ParseAddrPort(r.RemoteAddr) // the zero address is refused
	target := netip.AddrPortFrom(c.Address, c.Port)
	if !client.Addr().IsLoopback() || forwarded.Header(r.Header) != "" || !c.Address.IsLoopback() || !s.isMedia(target) {
		http.Error(w, "a relay leads only from this machine to the node's media ports on loopback", http.StatusForbidden)
		return
	}
	at, err := s.start(target)
	if err != nil {
		http.Error(w, "open a relay: "+err.Error(), http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(candidate{at.Addr(), at.Port()}) // fails only if the client has gone
}

func (s *LocalRelays) start(target netip.AddrPort) (netip.AddrPort, error) {
	r, err := openRelay(target)
	if err != nil {
		return netip.AddrPort{}, err
	}
	select {
	case s.slots <- struct{}{}:
	default:
		r.close()
		return netip.AddrPort{}, fmt.Errorf("%d are in use", maxRelays)
	}
	go func() {
		r.run(s.ctx)
		<-s.slots
	}()
	return r.front.LocalAddr().(*net.UDPAddr).AddrPort(), nil
}

// relay connects one socket of a browser, at front, to one port of the node, at back.
type relay struct {
	front, back *net.UDPConn
	local       []netip.Addr
}

func openRelay(target netip.AddrPort) (r relay, err error) {
	// The front is IPv4, because Linux drops IPv4 packets from outside that claim a local source.
	if r.local, err = localAddresses(true); err != nil {
		return r, err
	}
	// The back is not on loopback either: the node's STUN responses name it, and Firefox discards those that name a loopback address.
	sources, err := localAddresses(target.Addr().Is4())
	if err != nil {
		return r, err
	}
	if r.front, err = net.ListenUDP("udp4", &net.UDPAddr{IP: r.local[0].AsSlice()}); err != nil {
		return r, err
	}
	if r.back, err = net.DialUDP("udp", &net.UDPAddr{IP: sources[0].AsSlice()}, net.UDPAddrFromAddrPort(target)); err != nil {
		r.front.Close()
	}
	return r, err
}

func (r relay) close() {
	r.front.Close()
	r.back.Close()
}

// run serves the first local sender until it falls silent.
func (r relay) run(ctx context.Context) {
	var replies sync.WaitGroup
	defer replies.Wait()
	defer r.close()
	defer context.AfterFunc(ctx, r.close)()
	var browser netip.AddrPort
	packet := make([]byte, maxDatagram)
	for heard := time.Now(); r.front.SetReadDeadline(heard.Add(idleTimeout)) == nil; {
		n, from, err := r.front.ReadFromUDPAddrPort(packet)
		if err != nil {
			return
		}
		if !browser.IsValid() && slices.Contains(r.local, from.Addr()) {
			browser = from
			replies.Go(func() { r.reply(from) })
		}
		if from == browser {
			heard = time.Now()
			_, _ = r.back.Write(packet[:n]) // a failure is packet loss
		}
	}
}

func (r relay) reply(to netip.AddrPort) {
	packet := make([]byte, maxDatagram)
	for {
		n, err := r.back.Read(packet)
		if err != nil { // the relay or the node's port is closed
			return
		}
		_, _ = r.front.WriteToUDPAddrPort(packet[:n], to)
	}
}

// localAddresses returns this machine's addresses of one family, without loopback and link-local ones.
func localAddresses(ipv4 bool) (local []netip.Addr, err error) {
	all, err := net.InterfaceAddrs()
	for _, a := range all {
		if p, err := netip.ParsePrefix(a.String()); err == nil && p.Addr().Is4() == ipv4 && p.Addr().IsGlobalUnicast() {
			local = append(local, p.Addr())
		}
	}
	if err == nil && len(local) == 0 {
		err = errors.New("this machine has no suitable address besides loopback; connect it to a network")
	}
	return local, err
}
