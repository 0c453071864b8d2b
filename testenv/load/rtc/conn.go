package rtc

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	random "math/rand/v2"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pion/dtls/v3"
	"github.com/pion/dtls/v3/pkg/crypto/selfsign"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/srtp/v3"
	"github.com/pion/stun/v4"
)

// Connectivity checks are repeated about as often as by Chromium: until the first response, and afterwards.
const checkInterval, consentInterval = 50 * time.Millisecond, 2500 * time.Millisecond

// Conn is one bundled connection. Call Open, Describe, Connect, Start and Close, in this order.
type Conn struct {
	socket       *socket
	certificate  tls.Certificate
	ours, theirs credentials
	checkedAt    time.Time
	reached      bool // a check has succeeded

	in, out *srtp.Context
	early   [][]byte
	packet  rtp.Packet
	header  rtp.Header
	buffer  [1500]byte

	closing chan struct{}
	running sync.WaitGroup
}

// credentials are those of ICE.
type credentials struct{ ufrag, password string }

// Handler is the media of a connection. One goroutine calls its methods, and only they may send.
type Handler interface {
	RTP(p *rtp.Packet, arrived time.Time)
	RTCP(p rtcp.Packet)
	Tick(now time.Time)
}

// Open opens a socket at an IPv4 address of this machine. The server must have a candidate at the same address.
func Open(host netip.Addr) (*Conn, error) {
	certificate, err := selfsign.GenerateSelfSigned()
	if err != nil {
		return nil, fmt.Errorf("create a DTLS certificate: %w", err)
	}
	s, err := openSocket(host)
	if err != nil {
		return nil, err
	}
	return &Conn{socket: s, certificate: certificate, ours: credentials{rand.Text()[:8], rand.Text()}, closing: make(chan struct{})}, nil
}

// Media is a media section of SDP. Its mid is its index.
type Media struct {
	Kind, Formats string
	Attributes    []string
}

// Describe returns an offer or an answer.
func (c *Conn) Describe(media ...Media) string {
	var b strings.Builder
	line := func(format string, values ...any) { fmt.Fprintf(&b, format+"\r\n", values...) }
	host, port, mids := c.socket.local.Addr(), c.socket.local.Port(), ""
	fingerprint := strings.ReplaceAll(fmt.Sprintf("% X", sha256.Sum256(c.certificate.Certificate[0])), " ", ":")
	for i := range media {
		mids += " " + strconv.Itoa(i)
	}
	line("v=0\r\no=- %d 1 IN IP4 %s\r\ns=-\r\nt=0 0\r\na=group:BUNDLE%s", port, host, mids)
	for i, m := range media {
		line("m=%s %d UDP/TLS/RTP/SAVPF %s\r\nc=IN IP4 %s\r\na=mid:%d\r\na=rtcp-mux", m.Kind, port, m.Formats, host, i)
		line("a=ice-ufrag:%s\r\na=ice-pwd:%s\r\na=fingerprint:sha-256 %s\r\na=setup:active", c.ours.ufrag, c.ours.password, fingerprint)
		if i == 0 {
			line("a=candidate:1 1 udp 2130706431 %s %d typ host\r\na=end-of-candidates", host, port)
		}
		for _, a := range m.Attributes {
			line("a=%s", a)
		}
	}
	return b.String()
}

// find returns the group of a pattern's first match in SDP, or "".
func find(sdp, pattern string) string {
	if match := regexp.MustCompile("(?i)" + pattern).FindStringSubmatch(sdp); match != nil {
		return match[1]
	}
	return ""
}

// Connect completes ICE and DTLS with the server whose SDP is given.
func (c *Conn) Connect(ctx context.Context, sdp string) error {
	host := c.socket.local.Addr().String()
	port, err := strconv.Atoi(find(sdp, `a=candidate:\S+ 1 udp \d+ `+regexp.QuoteMeta(host)+` (\d+)`))
	if err != nil {
		return fmt.Errorf("the server has no candidate at %s:\n%s", host, sdp)
	}
	if err := c.socket.connect(port); err != nil {
		return fmt.Errorf("connect to the server's candidate: %w", err)
	}
	c.theirs = credentials{find(sdp, `a=ice-ufrag:(\S+)`), find(sdp, `a=ice-pwd:(\S+)`)}
	for !c.reached {
		if ctx.Err() != nil {
			return fmt.Errorf("wait for a STUN response: %w", ctx.Err())
		}
		c.check(checkInterval)
		c.takeSTUN(c.socket.await(checkInterval))
	}
	if err := c.handshake(ctx); err != nil {
		return fmt.Errorf("DTLS handshake: %w", err)
	}
	return nil
}

// check sends a connectivity check, unless the last one is younger than interval.
func (c *Conn) check(interval time.Duration) {
	if time.Since(c.checkedAt) < interval {
		return
	}
	c.checkedAt = time.Now()
	c.socket.send(stun.MustBuild(stun.TransactionID, stun.BindingRequest, stun.NewUsername(c.theirs.ufrag+":"+c.ours.ufrag),
		stun.RawAttribute{Type: stun.AttrICEControlling, Value: []byte{255, 255, 255, 255, 255, 255, 255, 255}},
		stun.RawAttribute{Type: stun.AttrPriority, Value: []byte{110, 255, 255, 255}}, stun.RawAttribute{Type: stun.AttrUseCandidate},
		stun.NewShortTermIntegrity(c.theirs.password), stun.Fingerprint).Raw)
}

// takeSTUN also answers checks, which Janus makes even as a lite server.
func (c *Conn) takeSTUN(b []byte) {
	var m stun.Message
	switch from := c.socket.remote; {
	case stun.Decode(b, &m) != nil:
	case m.Type == stun.BindingSuccess:
		c.reached = true
	case m.Type == stun.BindingRequest:
		c.socket.send(stun.MustBuild(&m, stun.BindingSuccess, &stun.XORMappedAddress{IP: from.Addr().AsSlice(), Port: int(from.Port())},
			stun.NewShortTermIntegrity(c.ours.password), stun.Fingerprint).Raw)
	}
}

// handshake offers one SRTP cipher, so that all servers do the same work. It trusts the server, which the tool has started.
func (c *Conn) handshake(ctx context.Context) error {
	lent := &dtlsSocket{socket: c.socket, stun: c.takeSTUN}
	defer context.AfterFunc(ctx, func() { lent.Close() })()
	conn, err := dtls.ClientWithOptions(lent, lent.LocalAddr(), dtls.WithCertificates(c.certificate), dtls.WithInsecureSkipVerify(true),
		dtls.WithSRTPProtectionProfiles(dtls.SRTP_AEAD_AES_128_GCM), dtls.WithFlightInterval(checkInterval))
	if err != nil {
		return err
	}
	defer conn.Close()
	err = conn.HandshakeContext(ctx)
	state, _ := conn.ConnectionState()
	lent.Close() // before conn, whose close_notify would end the media
	if err != nil {
		return err
	}
	config := srtp.Config{Profile: srtp.ProtectionProfileAeadAes128Gcm}
	if err := config.ExtractSessionKeysFromDTLS(&state, true); err != nil {
		return err
	}
	in, inErr := srtp.CreateContext(config.Keys.RemoteMasterKey, config.Keys.RemoteMasterSalt, config.Profile)
	out, outErr := srtp.CreateContext(config.Keys.LocalMasterKey, config.Keys.LocalMasterSalt, config.Profile)
	c.in, c.out, c.early = in, out, lent.early
	return errors.Join(inErr, outErr)
}

// Start periodically passes the handler the received packets and then a tick. The phase is random, as among real clients.
func (c *Conn) Start(interval time.Duration, h Handler) {
	c.running.Go(func() {
		for _, b := range c.early {
			c.deliver(b, time.Now(), h)
		}
		time.Sleep(random.N(interval))
		ticker := time.NewTicker(interval)
		defer ticker.Stop()
		for {
			for b, arrived := c.socket.receive(); b != nil; b, arrived = c.socket.receive() {
				c.deliver(b, arrived, h)
			}
			h.Tick(time.Now())
			c.check(consentInterval)
			select {
			case <-c.closing:
				return
			case <-ticker.C:
			}
		}
	})
}

// deliver drops what it cannot decrypt or parse, which then counts as lost.
func (c *Conn) deliver(b []byte, arrived time.Time, h Handler) {
	switch {
	case len(b) < 12 || !isSRTP(b[0]):
		c.takeSTUN(b)
	case b[1] >= 192 && b[1] < 224: // RFC 5761 section 4
		plain, _ := c.in.DecryptRTCP(b, b, nil)
		packets, _ := rtcp.Unmarshal(plain)
		for _, p := range packets {
			h.RTCP(p)
		}
	default:
		if plain, err := c.in.DecryptRTP(b, b, &c.header); err == nil && c.packet.Unmarshal(plain) == nil {
			h.RTP(&c.packet, arrived)
		}
	}
}

// SendRTP sends a packet.
func (c *Conn) SendRTP(p *rtp.Packet) {
	if n, err := p.MarshalTo(c.buffer[:]); err == nil {
		c.send(c.out.EncryptRTP(c.buffer[:n], c.buffer[:n], &c.header))
	}
}

// SendRTCP sends a compound packet.
func (c *Conn) SendRTCP(packets ...rtcp.Packet) {
	if b, err := rtcp.Marshal(packets); err == nil {
		c.send(c.out.EncryptRTCP(c.buffer[:0], b, nil))
	}
}

func (c *Conn) send(b []byte, err error) {
	if err == nil {
		c.socket.send(b)
	}
}

// Close stops the handler and closes the socket.
func (c *Conn) Close() {
	close(c.closing)
	c.running.Wait()
	c.socket.close()
}
