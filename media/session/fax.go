package session

import (
	"encoding/binary"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/sockets"
)

// A peer may send 32 kB or 250 packets of UDPTL a second, and two seconds' worth at once. That is 33,600 bit/s seven times over.
const (
	faxOctetCost  = time.Second / 32000
	faxPacketCost = time.Second / 250
	faxBurst      = 2 * time.Second
)

// Fax carries a session's UDPTL while T.38 has replaced its audio. The engine ticks it, besides the session's mixer.
type Fax struct {
	session *Session
	deliver func(datagram []byte)
	spent   time.Duration // the time up to which the peer has used its rate
}

// NewFax returns a Fax that passes the peer's datagrams to deliver, which must neither block nor retain them.
func NewFax(s *Session, deliver func(datagram []byte)) *Fax {
	return &Fax{session: s, deliver: deliver}
}

// Offer sets whether our offer of T.38 is pending.
func (f *Fax) Offer(pending bool) {
	s := f.session
	s.mu.Lock()
	defer s.mu.Unlock()
	s.place.OfferFax(pending)
}

// Tick delivers what has arrived. It holds no lock then, because the datagrams go to another session.
func (f *Fax) Tick(now time.Duration, by *Traffic) {
	for _, d := range f.receive(now, by) {
		f.deliver(d.Data)
	}
}

func (f *Fax) receive(now time.Duration, by *Traffic) []sockets.Datagram {
	s := f.session
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || !s.agreed.Fax {
		return nil
	}
	arrived := s.place.UDPTL(by.reader(now), by.limit())
	accepted := arrived[:0]
	for _, d := range arrived {
		if f.accept(d, now) {
			accepted = append(accepted, d)
		} else {
			s.stats.Strays++
		}
	}
	return accepted
}

func (f *Fax) accept(d sockets.Datagram, now time.Duration) bool {
	s, b := f.session, d.Data
	lateAudio := len(b) >= headerLength && b[0]>>6 == 2 && s.decode.known && binary.BigEndian.Uint32(b[8:]) == s.decode.ssrc
	before := s.source.locked
	if lateAudio || len(b) > offeranswer.MaxFaxDatagram || !s.source.acceptFax(d.From, binary.BigEndian.Uint16(b), now) {
		return false
	}
	if s.source.locked != before {
		s.updateDemux()
	}
	s.last = now
	spent := max(f.spent, now) + max(faxPacketCost, time.Duration(len(b))*faxOctetCost)
	if spent > now+faxBurst {
		return false
	}
	f.spent = spent
	return true
}

// acceptFax is accept for UDPTL. A fax may send one packet and then wait for the other end, so one is enough from the peer's known hosts.
func (s *source) acceptFax(from netip.AddrPort, sequence uint16, now time.Duration) bool {
	knownHost := from.Addr() == s.peer.Host || from.Addr() == s.peer.Heard
	if knownHost && !s.locked.IsValid() && !s.exact && !s.excludes(from, 0) {
		return s.lock(from, now)
	}
	return s.accept(from, 0, sequence, now)
}

// Send sends a datagram to where audio would go. Any goroutine may call it.
func (f *Fax) Send(datagram []byte) {
	s := f.session
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || !s.agreed.Fax || s.agreed.PeerOnHold || s.clashes || s.last < s.withheld {
		return
	}
	for _, to := range [...]netip.AddrPort{s.source.to, s.source.also} {
		if !to.IsValid() || to.Addr().IsUnspecified() {
			continue
		}
		err := s.place.Send(datagram, to)
		if err != nil {
			s.stats.SendErrors++
		}
	}
}
