package session

import (
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/media/demux"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/secure"
	"github.com/conclave-voice/conclave/media/sockets"
)

// encryption is the state of a session that is or was encrypted.
type encryption struct {
	*secure.Channel
	handshakeFrom netip.AddrPort // set if it differs from the SDP's address
}

func (e *encryption) keyed() bool { return e != nil && e.Ready() }

// HadPath reports whether audio could ever pass in a session. With DTLS that takes a handshake, and so packets in both directions.
func (s *Session) HadPath() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.source.hadPath || s.encryption.keyed()
}

// channel returns the encryption state, creating it on first use. The lock is held.
func (s *Session) channel() *encryption {
	if s.encryption == nil {
		s.encryption = &encryption{Channel: secure.New()}
	}
	return s.encryption
}

func (s *Session) encrypted() bool {
	return s.encryption != nil && s.agreed.Profile.Keying != offeranswer.Plain
}

// Secrets returns the encryption parameters for our SDP.
func (s *Session) Secrets() offeranswer.Secrets { return secrets{s} }

type secrets struct{ *Session }

func (s secrets) Master(suite string) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.channel().Master(suite)
}

func (s secrets) Fingerprint() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.channel().Fingerprint()
}

func (s secrets) ICE(peer offeranswer.Credentials) offeranswer.Credentials {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.channel().ICE(peer)
}

// ExportKeys returns the keys for failover, or nil if the session is unencrypted.
func (s *Session) ExportKeys() []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.encrypted() {
		return nil
	}
	return s.encryption.ExportKeys()
}

// ImportKeys restores the result of ExportKeys. Call it before the first offer.
func (s *Session) ImportKeys(keys []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.channel().ImportKeys(keys)
}

// KeyingError returns an error if the key exchange has failed, which leaves an encrypted session without audio.
func (s *Session) KeyingError() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.encrypted() {
		return nil
	}
	return s.encryption.Failure()
}

// decrypt returns the RTP packet in a datagram, valid until the next one, or false if it has none.
func (s *Session) decrypt(d sockets.Datagram, now time.Duration, by *Traffic) (packet []byte, ok bool) {
	switch {
	case !s.encrypted():
		return d.Data, true
	case demux.IsSTUN(d.Data):
		s.check(d, now)
	case demux.IsDTLS(d.Data):
		s.receiveHandshake(d)
	default:
		if packet, ok = s.encryption.Open(by.plain[:0], d.Data); !ok {
			s.stats.Strays++
		}
	}
	return packet, ok
}

// check answers an ICE check. Only the peer knows the password, so a valid check proves its address.
func (s *Session) check(d sockets.Datagram, now time.Duration) {
	response, chosen := s.encryption.Check(d.Data, d.From, now)
	if response == nil {
		s.stats.Strays++
		return
	}
	if chosen && s.agreed.Profile.ICE && d.From != s.source.signalled {
		s.source.arm(d.From, now)
		s.updateDemux()
	}
	_ = s.place.Send(response, d.From) // the peer retries
}

// receiveHandshake processes a DTLS datagram. Behind a NAT it is the peer's first packet.
func (s *Session) receiveHandshake(d sockets.Datagram) {
	stray := s.source.exact && d.From != s.source.signalled && d.From != s.source.previous || s.source.excludes(d.From, 0)
	if stray || !s.encryption.ReceiveHandshake(d.Data) {
		s.stats.Strays++
	} else if !s.source.exact {
		s.encryption.handshakeFrom = d.From
	}
}

// sendFlight sends our part of the handshake.
func (s *Session) sendFlight() {
	to := s.encryption.handshakeFrom
	if !to.IsValid() {
		to = s.source.to
	}
	for record := s.encryption.Flight(); record != nil; record = s.encryption.Flight() {
		if !to.Addr().IsUnspecified() {
			_ = s.place.Send(record, to) // DTLS retransmits
		}
	}
}

// reportable reports whether RTCP can be sent. On a separate port it would need its own handshake (RFC 5764 section 4.1).
func (s *Session) reportable() bool {
	if s.agreed.Fax {
		return false
	}
	return !s.encrypted() || s.encryption.Ready() && (s.agreed.Mux || s.agreed.Profile.Keying != offeranswer.DTLS)
}
