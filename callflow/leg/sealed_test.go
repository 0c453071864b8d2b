package leg

import (
	"bytes"
	"testing"
)

func TestSRTPKeysAreSealedAgainAfterARotation(t *testing.T) {
	secret := "first"
	keys := func() [][]byte { return [][]byte{[]byte(secret)} }
	l, _ := open(t, from("127.0.0.1"))
	next, _ := open(t, from("127.0.0.1"))
	l.config.ClusterKeys, next.config.ClusterKeys = keys, keys
	const suite = "AES_CM_128_HMAC_SHA1_80"
	if _, err := l.Offer([]byte("v=0\no=- 1 1 IN IP4 127.0.0.1\ns=-\nc=IN IP4 127.0.0.1\nt=0 0\nm=audio 9 RTP/SAVP 0\n" +
		"a=crypto:1 " + suite + " inline:MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5\n")); err != nil {
		t.Fatal(err)
	}
	if first := l.sdp.sealed(); first == nil || !bytes.Equal(first, l.sdp.sealed()) {
		t.Error("the state changes without a reason")
	}
	secret = "second"
	if err := next.Takeover().inherit(l.sdp.sealed()); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(next.media.Secrets().Master(suite), l.media.Secrets().Master(suite)) {
		t.Error("the next node has other keys")
	}
}
