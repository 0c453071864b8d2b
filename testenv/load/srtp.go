package load

import (
	"crypto/rand"
	"encoding/base64"
	"errors"
	"strings"

	"github.com/pion/srtp/v3"
)

// suite is the most widely supported SRTP suite, and the most expensive.
const suite, keyLength, saltLength = "AES_CM_128_HMAC_SHA1_80", 16, 14

// keys are a call's SRTP contexts; nil: plain RTP.
type keys struct{ ours, nodes *srtp.Context }

// encrypted is an offer that demands SRTP, with a new key.
func encrypted(offer string) string {
	master := make([]byte, keyLength+saltLength)
	rand.Read(master)
	return strings.Replace(offer, "RTP/AVP", "RTP/SAVP", 1) + "a=crypto:1 " + suite + " inline:" + base64.StdEncoding.EncodeToString(master) + "\r\n"
}

// keysOf reads the keys from an offer and its answer.
func keysOf(offer, answer string) (*keys, error) {
	ours, err := keyIn(offer)
	nodes, bad := keyIn(answer)
	return &keys{ours, nodes}, errors.Join(err, bad)
}

func keyIn(description string) (*srtp.Context, error) {
	_, rest, _ := strings.Cut(description, suite+" inline:")
	text, _, _ := strings.Cut(rest, "\r\n")
	master, err := base64.StdEncoding.DecodeString(text)
	if err != nil || len(master) != keyLength+saltLength {
		return nil, errors.New("the SDP has no key for " + suite)
	}
	return srtp.CreateContext(master[:keyLength], master[keyLength:], srtp.ProtectionProfileAes128CmHmacSha1_80)
}

// seal encrypts a packet in place, and returns its new length.
func (k *keys) seal(packet []byte) int {
	if k != nil {
		packet, _ = k.ours.EncryptRTP(packet, packet, nil) // our own packet is valid
	}
	return len(packet)
}

// open decrypts a packet in place. It returns nil if authentication fails.
func (k *keys) open(packet []byte) []byte {
	if k != nil {
		packet, _ = k.nodes.DecryptRTP(packet, packet, nil)
	}
	return packet
}
