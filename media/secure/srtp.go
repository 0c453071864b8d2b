package secure

import (
	"encoding/binary"
	"fmt"

	"github.com/pion/rtp"
	"github.com/pion/srtp/v3"
)

// Overhead is how many octets sealing adds to RTP at most.
const Overhead = 16

const (
	// replayWindow is how far packets may overtake one another: 2.5 s of them.
	replayWindow = 128
	// maxStreams bounds the SSRCs of a peer, each of which is remembered for as long as its key lasts.
	maxStreams = 256
)

var profiles = map[string]srtp.ProtectionProfile{
	"AES_CM_128_HMAC_SHA1_80": srtp.ProtectionProfileAes128CmHmacSha1_80,
	"AES_CM_128_HMAC_SHA1_32": srtp.ProtectionProfileAes128CmHmacSha1_32,
	"AES_256_CM_HMAC_SHA1_80": srtp.ProtectionProfileAes256CmHmacSha1_80,
	"AES_256_CM_HMAC_SHA1_32": srtp.ProtectionProfileAes256CmHmacSha1_32,
	"AEAD_AES_128_GCM":        srtp.ProtectionProfileAeadAes128Gcm,
	"AEAD_AES_256_GCM":        srtp.ProtectionProfileAeadAes256Gcm,
}

// newContext creates an SRTP context from a master key followed by its salt.
func newContext(p srtp.ProtectionProfile, master []byte, options ...srtp.ContextOption) (*srtp.Context, error) {
	n, err := p.KeyLen()
	if err != nil {
		return nil, err
	}
	if len(master) < n {
		return nil, fmt.Errorf("a key of %d octets is too short", len(master))
	}
	return srtp.CreateContext(master[:n], master[n:], p, options...)
}

// sealer is the sending half.
type sealer struct {
	context *srtp.Context
	header  rtp.Header
}

func newSealer(p srtp.ProtectionProfile, master []byte) (*sealer, error) {
	context, err := newContext(p, master)
	return &sealer{context: context}, err
}

// Seal encrypts an RTP packet in its place, if that has room for Overhead. It is false without keys.
func (c *Channel) Seal(packet []byte) ([]byte, bool) {
	if c.out == nil {
		return nil, false
	}
	sealed, err := c.out.context.EncryptRTP(packet, packet, &c.out.header)
	return sealed, err == nil
}

// SealReport encrypts RTCP.
func (c *Channel) SealReport(packet []byte) ([]byte, bool) {
	if c.out == nil {
		return nil, false
	}
	sealed, err := c.out.context.EncryptRTCP(nil, packet, nil)
	return sealed, err == nil
}

// opener is the receiving half.
type opener struct {
	context   *srtp.Context
	header    rtp.Header
	streams   map[uint32]*stream // of RTP, by SSRC
	reporters int                // SSRCs of RTCP
	spare     *srtp.Context      // for the next restart; may be nil

	// For seek.
	anew  func() (*srtp.Context, error)
	guess uint32
}

func newOpener(p srtp.ProtectionProfile, master, mki []byte) (o *opener, err error) {
	o = &opener{streams: map[uint32]*stream{}, anew: func() (*srtp.Context, error) {
		return newContext(p, master, srtp.SRTPReplayProtection(replayWindow), srtp.SRTCPReplayProtection(replayWindow), srtp.MasterKeyIndicator(mki))
	}}
	o.context, err = o.anew()
	return o, err
}

// Open decrypts an RTP packet into room. It is false if the peer has not sent it, or has before.
func (c *Channel) Open(room, packet []byte) ([]byte, bool) {
	o := c.in
	if o == nil || len(packet) < 12 {
		return nil, false
	}
	timestamp, ssrc := binary.BigEndian.Uint32(packet[4:]), binary.BigEndian.Uint32(packet[8:])
	s := o.streams[ssrc]
	if s == nil {
		return o.begin(room, packet, ssrc, timestamp)
	}
	if !s.isRetired(timestamp) {
		if plain, err := s.context.DecryptRTP(room, packet, &o.header); err == nil {
			s.took(timestamp)
			return plain, true
		}
	}
	return o.restart(s, room, packet, ssrc, timestamp)
}

// begin opens the first packet of an SSRC.
func (o *opener) begin(room, packet []byte, ssrc, timestamp uint32) ([]byte, bool) {
	if len(o.streams) >= maxStreams {
		return nil, false
	}
	plain, err := o.context.DecryptRTP(room, packet, &o.header)
	ok := err == nil
	if !ok && len(o.streams) == 0 {
		plain, ok = o.seek(room, packet, ssrc)
	}
	if ok {
		o.streams[ssrc] = &stream{context: o.context, span: span{timestamp, timestamp}}
	}
	return plain, ok
}

const (
	// maxRollovers is how often the sequence numbers of a call of 90 hours run over.
	maxRollovers = 256
	// guesses is how many counts are tried for one packet.
	guesses = 16
)

// seek opens a packet of a stream that was under way before this node had its key, as after a take-over. SRTP does not tell how often
// its sequence numbers have run over (RFC 3711 section 3.3.1), so the counts are tried in turn.
func (o *opener) seek(room, packet []byte, ssrc uint32) ([]byte, bool) {
	trial, err := o.anew() // so that forged packets leave nothing behind
	if err != nil {
		return nil, false
	}
	for range guesses {
		o.guess = o.guess%maxRollovers + 1
		trial.SetROC(ssrc, o.guess)
		if plain, err := trial.DecryptRTP(room, packet, &o.header); err == nil {
			o.context = trial
			return plain, true
		}
	}
	return nil, false
}

// OpenReport is Open for RTCP.
func (c *Channel) OpenReport(packet []byte) ([]byte, bool) {
	o := c.in
	if o == nil || len(packet) < 8 {
		return nil, false
	}
	ssrc, context := binary.BigEndian.Uint32(packet[4:]), o.context
	if s := o.streams[ssrc]; s != nil { // a restart includes the reports
		context = s.context
	}
	_, known := o.context.Index(ssrc)
	if known = known || context != o.context; !known && o.reporters >= maxStreams {
		return nil, false
	}
	plain, err := context.DecryptRTCP(nil, packet, nil)
	if err == nil && !known {
		o.reporters++
	}
	return plain, err == nil
}
