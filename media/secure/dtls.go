package secure

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"hash"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/pion/dtls/v3"
	"github.com/pion/dtls/v3/pkg/crypto/selfsign"
	"github.com/pion/logging"
	"github.com/pion/srtp/v3"
	"github.com/pion/transport/v5/deadline"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/media/offeranswer"
)

const (
	// handshakeTime bounds a handshake, and how long its last flight is repeated on request.
	handshakeTime = 30 * time.Second
	// flightTime is the first retransmission timeout. The 1 s of RFC 6347 would be audible.
	flightTime = 250 * time.Millisecond
	// maxFlight bounds the queued datagrams in each direction. More are dropped, and retransmitted.
	maxFlight = 32
	// maxRecord keeps datagrams below any path MTU.
	maxRecord = 1000
)

// certificate is shared by the process. Peers check only its fingerprint, so name and dates do not matter.
var certificate = sync.OnceValue(func() tls.Certificate {
	c, err := selfsign.GenerateSelfSigned()
	if err != nil {
		panic(fmt.Errorf("make a certificate for DTLS: %w", err)) // only without random numbers
	}
	return c
})

var hashes = map[string]func() hash.Hash{"sha-256": sha256.New, "sha-384": sha512.New384, "sha-512": sha512.New}

// fingerprint returns a certificate's fingerprint in SDP format (RFC 8122 section 5).
func fingerprint(name string, der []byte) string {
	h := hashes[name]()
	h.Write(der)
	return name + " " + strings.ReplaceAll(fmt.Sprintf("% X", h.Sum(nil)), " ", ":")
}

// Fingerprint returns our certificate's fingerprint.
func (*Channel) Fingerprint() string { return fingerprint("sha-256", certificate().Certificate[0]) }

// handshake is a DTLS handshake in progress. It acts as pion's socket.
type handshake struct {
	in, out chan []byte
	result  chan handshakeResult
	over    context.Context
	end     context.CancelFunc
	reading *deadline.Deadline
	done    bool // the channel has taken the result
}

type handshakeResult struct {
	in      *opener
	out     *sealer
	masters *masters
	err     error
}

func (c *Channel) beginHandshake(p offeranswer.Profile, peer string) {
	h := &handshake{in: make(chan []byte, maxFlight), out: make(chan []byte, maxFlight), result: make(chan handshakeResult, 1),
		reading: deadline.New()}
	h.over, h.end = context.WithTimeout(context.Background(), handshakeTime)
	c.handshake = h
	c.shakes.Go(func() {
		defer h.end()
		if err := contain.Do("DTLS", hclog.Default(), func() error { return h.run(p, peer) }); err != nil {
			select {
			case h.result <- handshakeResult{err: fmt.Errorf("DTLS handshake failed: %w", err)}:
			default:
			}
		}
	})
}

func (c *Channel) endHandshake() {
	if c.handshake != nil {
		c.handshake.end()
		c.handshake = nil
	}
}

// ReceiveHandshake takes a DTLS datagram. It returns false if no handshake is in progress.
func (c *Channel) ReceiveHandshake(record []byte) bool {
	if c.handshake == nil {
		return false
	}
	select {
	case c.handshake.in <- bytes.Clone(record):
	default:
	}
	return true
}

// Flight returns the next handshake datagram to send, or nil. Call it in each tick: it also installs the keys when they are ready.
func (c *Channel) Flight() []byte {
	h := c.handshake
	if h == nil {
		return nil
	}
	select {
	case r := <-h.result:
		h.done = true
		if r.err == nil || c.in == nil {
			c.in, c.out, c.masters, c.failure = r.in, r.out, r.masters, r.err
		}
	default:
	}
	select {
	case record := <-h.out:
		return record
	default:
	}
	if h.done && (c.failure != nil || len(c.in.streams) > 0) {
		c.endHandshake()
	}
	return nil
}

// run performs the handshake, and then lingers, because the peer may have missed our last flight.
func (h *handshake) run(p offeranswer.Profile, peer string) error {
	conn, err := h.open(p, peer)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.HandshakeContext(h.over); errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("timeout: the peer has not completed the handshake within %v; a firewall may be blocking UDP to the ports of --rtp",
			handshakeTime)
	} else if err != nil {
		return err
	}
	keys, err := keysOf(conn, p.Client)
	if err != nil {
		return err
	}
	h.result <- keys
	<-h.over.Done()
	return nil
}

func (h *handshake) open(p offeranswer.Profile, peer string) (*dtls.Conn, error) {
	both := []dtls.Option{
		dtls.WithCertificates(certificate()), dtls.WithMTU(maxRecord), dtls.WithFlightInterval(flightTime),
		dtls.WithSRTPProtectionProfiles(dtls.SRTP_AEAD_AES_128_GCM, dtls.SRTP_AES128_CM_HMAC_SHA1_80, dtls.SRTP_AEAD_AES_256_GCM, dtls.SRTP_AES128_CM_HMAC_SHA1_32),
		dtls.WithLoggerFactory(&logging.DefaultLoggerFactory{DefaultLogLevel: logging.LogLevelDisabled}),
		dtls.WithInsecureSkipVerify(true), // no authority has signed it: the fingerprint vouches for it
		dtls.WithVerifyPeerCertificate(func(chain [][]byte, _ [][]*x509.Certificate) error {
			name, _, _ := strings.Cut(peer, " ")
			if len(chain) == 0 || hashes[name] == nil || !strings.EqualFold(fingerprint(name, chain[0]), peer) {
				return errors.New("the peer's certificate does not match the fingerprint in its SDP")
			}
			return nil
		}),
	}
	var client []dtls.ClientOption
	// A check of ICE has shown that the peer is at its address, and a cookie would cost a round trip.
	server := []dtls.ServerOption{dtls.WithClientAuth(dtls.RequireAnyClientCert), dtls.WithInsecureSkipVerifyHello(p.ICE)}
	for _, o := range both {
		client, server = append(client, o), append(server, o)
	}
	if p.Client {
		return dtls.ClientWithOptions(h, h.LocalAddr(), client...)
	}
	return dtls.ServerWithOptions(h, h.LocalAddr(), server...)
}

// keysOf extracts the SRTP keys from a handshake (RFC 5764 section 4.2).
func keysOf(conn *dtls.Conn, client bool) (a handshakeResult, err error) {
	profile, chosen := conn.SelectedSRTPProtectionProfile()
	state, done := conn.ConnectionState()
	if !chosen || !done {
		return a, errors.New("the peer supports none of our SRTP ciphers")
	}
	config := srtp.Config{Profile: srtp.ProtectionProfile(profile)} // both have the numbers of IANA
	if err := config.ExtractSessionKeysFromDTLS(&state, client); err != nil {
		return a, err
	}
	k := config.Keys
	a = (&masters{config.Profile, slices.Concat(k.LocalMasterKey, k.LocalMasterSalt), slices.Concat(k.RemoteMasterKey, k.RemoteMasterSalt)}).open()
	return a, a.err
}

func (h *handshake) ReadFrom(b []byte) (int, net.Addr, error) {
	select {
	case record := <-h.in:
		return copy(b, record), h.LocalAddr(), nil
	case <-h.reading.Done():
		return 0, nil, context.DeadlineExceeded
	}
}

// WriteTo drops the closing alert of a finished handshake, which would end a browser's media.
func (h *handshake) WriteTo(b []byte, _ net.Addr) (int, error) {
	if h.over.Err() == nil {
		select {
		case h.out <- bytes.Clone(b):
		default:
		}
	}
	return len(b), nil
}

func (h *handshake) SetReadDeadline(t time.Time) error { h.reading.Set(t); return nil }
func (h *handshake) SetDeadline(t time.Time) error     { return h.SetReadDeadline(t) }
func (h *handshake) SetWriteDeadline(time.Time) error  { return nil }
func (h *handshake) LocalAddr() net.Addr               { return &net.UDPAddr{} }
func (h *handshake) Close() error                      { return h.SetReadDeadline(time.Unix(1, 0)) }
