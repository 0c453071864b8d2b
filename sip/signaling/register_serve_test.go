package signaling

import (
	"bytes"
	"reflect"
	"strconv"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"
	"pgregory.net/rapid"
)

// quick decides at once.
type quick struct {
	granting
	refusal *Rejection
}

func (q quick) TryRegister(r *Register) ([]Registered, *Rejection, bool) {
	q.asked <- r
	return r.Contacts, q.refusal, true
}

func TestRetransmittedRegisterNeedsNoTransaction(t *testing.T) {
	q := quick{granting: granting{asked: make(chan *Register, 2)}}
	e := serve(t, Config{}, q)
	p := newPeer(t, address0(e, "udp"))
	request := p.request("REGISTER", "", 1, "")
	var responses [2][]byte
	for i := range responses {
		p.send(request)
		text, err := p.wire.read()
		responses[i] = bytes.Clone(text)
		if err != nil {
			t.Fatal(err)
		}
	}
	if len(q.asked) != 1 || e.Stats().ServerTransactions != 0 {
		t.Errorf("%d decisions, %+v", len(q.asked), e.Stats())
	}
	r := <-q.asked
	want := encode(e.response(r.tx.message, 200, "", e.statelessTag(r.tx.message), r.answer(r.Contacts)...))
	if !bytes.Equal(responses[0], want) || !bytes.Equal(responses[1], want) {
		t.Errorf("%q, want %q twice", responses, want)
	}
}

func TestRefusedPhonesReturnAtDifferentTimes(t *testing.T) {
	e := serve(t, Config{}, quick{granting{asked: make(chan *Register, 20)}, &Rejection{Status: 503, RetryAfter: time.Minute}})
	p, pauses := newPeer(t, address0(e, "udp")), map[int]bool{}
	for range 20 {
		p.register(false)
		seconds, _ := strconv.Atoi(p.expect("REGISTER", 503).get("retry-after"))
		pauses[seconds] = true
		if seconds < 60 || seconds > 180 {
			t.Errorf("Retry-After is %d", seconds)
		}
	}
	if len(pauses) == 1 {
		t.Errorf("all get %v", pauses)
	}
}

func TestOfficeWithOldNoncesIsNoScanner(t *testing.T) {
	stale := &Rejection{Status: 401, Headers: []Header{{"WWW-Authenticate", `Digest nonce="new", stale=true`}}}
	e := serve(t, Config{Shun: true}, quick{granting{asked: make(chan *Register, 2*maxRefusals)}, stale})
	p := newPeer(t, address0(e, "udp"))
	for range 2 * maxRefusals {
		p.register(false, `Authorization: Digest nonce="old"`)
		p.expect("REGISTER", 401)
	}
}

func TestResponseCacheIsBounded(t *testing.T) {
	var c responseCache
	const fits = 8 * maxResponseBlocks
	now, text := time.Now(), make([]byte, responseBlock/8)
	for key := range uint64(fits + 8) {
		text[0] = byte(key)
		c.add(key, text, now)
	}
	if len(c.index) != fits || c.find(7, now) != nil || c.find(9, now.Add(grantedTime))[0] != 9 {
		t.Errorf("it has %d responses, or the wrong ones", len(c.index))
	}
	now = now.Add(2 * grantedTime)
	expired := c.find(9, now)
	c.add(0, text, now)
	if expired != nil || len(c.index) != 1 {
		t.Errorf("it has %d responses after their time", len(c.index))
	}
}

func TestPlainURIsParseAsInSipgo(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringMatching(`sip:([aB1+%*:]{0,3}@)?[aB1.*;-]{0,4}(:[0-9+]{0,5})?`).Draw(t, "URI")
		var got, want sip.Uri
		if parsePlainURI(text, &got) && (parseAnyURI(text, &want) != nil || !reflect.DeepEqual(got, want)) {
			t.Fatalf("%#v, want %#v", got, want)
		}
	})
}

func TestPhonesThatRegisterDoNotUseUpTheirAddressRate(t *testing.T) {
	e := serve(t, Config{Limits: Limits{SourceRate: 0.001, SourceBurst: 2}}, quick{granting: granting{asked: make(chan *Register, 10)}})
	for range 10 {
		p := newPeer(t, address0(e, "udp"))
		p.register(false, "Contact: <sip:bob@192.168.1.2>")
		p.expect("REGISTER", 200)
	}
}
