package session

import (
	"fmt"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/media/demux"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/sockets"
)

// Addr is where this session receives RTP.
func (s *Session) Addr() netip.AddrPort {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.place.Addr()
}

// AdvertisedAddr returns the RTP address to signal to peers at these addresses. Without peers, it returns Addr.
func (s *Session) AdvertisedAddr(peers ...netip.Addr) netip.AddrPort {
	at := s.Addr()
	return netip.AddrPortFrom(s.ports.Service.Advertised(s.ports.Public, at.Addr(), peers...), at.Port())
}

// SSRC returns the SSRC of the outbound stream.
func (s *Session) SSRC() uint32 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.encode.header.SSRC
}

// Prefer makes MatchFamily choose a service address over the node's own one of that family. The zero value means none.
func (s *Session) Prefer(service netip.Addr) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.service = service
}

// Service returns the address of Prefer or OpenAt.
func (s *Session) Service() netip.Addr {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.service
}

// MatchFamily moves the session to the node's address in the peer's address family. Packets in flight to the old address are lost. On an
// error the session does not move.
func (s *Session) MatchFamily(peer netip.Addr) error {
	own, ok := s.ports.Facing(peer)
	if !ok {
		return fmt.Errorf("this node has no address in the family of %s", peer)
	}
	if service := s.Service(); service.IsValid() && service.Is4() == own.Is4() {
		own = service
	}
	if own == s.Addr().Addr() {
		return nil
	}
	place, err := s.ports.Open(own, demux.Peer{})
	if err != nil {
		return err
	}
	return s.moveTo(place)
}

// ChoosePort finds the port for a peer that has made an offer. Call it before writing the answer, and then Apply. It may wait up to
// timeout; after an error with a non-zero timeout, the session is unusable.
func (s *Session) ChoosePort(offered offeranswer.Media, timeout time.Duration) error {
	s.mu.Lock()
	place, peer, first := s.place, s.peer(), s.decode.rate == 0
	stays := s.closed || heldByAddress(&offered) || offered.Remote == peer.Signalled && !s.clashes
	peer.Signalled, peer.RTCP, peer.SSRC = offered.Remote, offered.RemoteRTCP, offered.RemoteSSRC
	peer.Source, peer.Previous = netip.AddrPort{}, netip.AddrPort{}
	if offered.Profile.ICE { // its ICE checks identify it
		peer = demux.Peer{Ufrag: s.channel().Ufrag()}
	}
	s.mu.Unlock()
	// Within a call, the port changes only if it must: not all phones follow.
	if stays || !first && place.Fit(peer) <= demux.Likely {
		return nil
	}
	better, err := s.ports.Place(place, peer, timeout)
	if err != nil || better == place {
		return err
	}
	return s.moveTo(better)
}

func (s *Session) moveTo(place *sockets.Endpoint) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		place.Close()
		return errClosed
	}
	s.interrupt()
	s.settle()
	s.place.Close()
	s.place, s.source.locked, s.source.previous = place, netip.AddrPort{}, netip.AddrPort{}
	return nil
}

// Clashes reports whether audio is blocked both ways, because the peer is indistinguishable from another call's at the same port.
func (s *Session) Clashes() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.clashes && s.agreed.Direction.Sends()
}

// peer describes the peer for demultiplexing.
func (s *Session) peer() demux.Peer {
	from := &s.source
	p := demux.Peer{Host: from.peer.Host, Heard: from.peer.Heard, HeardSSRC: from.peer.SSRC, Exact: from.exact, Fax: s.agreed.Fax,
		Signalled: from.signalled, Source: from.locked, Previous: from.previous, RTCP: s.agreed.RemoteRTCP, SSRC: s.agreed.RemoteSSRC,
		Events: [2]uint8{s.agreed.DTMF, s.agreed.Offered().DTMF}}
	if s.agreed.Profile.ICE {
		p.Ufrag, p.SSRC = s.encryption.Ufrag(), 0
		if from.nowhere() {
			p.Signalled = netip.AddrPort{}
		}
	}
	return p
}

// updateDemux is called when the result of peer has changed.
func (s *Session) updateDemux() {
	s.place.Expect(s.peer())
	s.clashes = s.place.Clashes()
}
