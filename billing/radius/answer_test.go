package radius

import (
	"bytes"
	"crypto/hmac"
	"crypto/md5"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	wire "layeh.com/radius"
	"layeh.com/radius/rfc2865"
	"layeh.com/radius/rfc2869"

	"github.com/conclave-voice/conclave/store"
)

// replied returns the datagrams of a request and of its signed response.
func replied(t testing.TB, code wire.Code, fill func(attributes)) (request, answer []byte) {
	t.Helper()
	p := wire.New(wire.CodeAccessRequest, []byte(secret))
	request, err := encode(p)
	if err != nil {
		t.Fatal(err)
	}
	a := p.Response(code)
	a.Add(rfc2869.MessageAuthenticator_Type, make([]byte, md5.Size))
	fill(attributes{a})
	unsigned, err := a.MarshalBinary()
	if err != nil {
		t.Fatal(err)
	}
	mac := hmac.New(md5.New, []byte(secret))
	mac.Write(unsigned)
	a.Set(rfc2869.MessageAuthenticator_Type, mac.Sum(nil))
	if answer, err = a.Encode(); err != nil {
		t.Fatal(err)
	}
	return request, answer
}

func TestForgedAnswers(t *testing.T) {
	request, answer := replied(t, wire.CodeAccessAccept, func(a attributes) { a.vendor(creditTime, "60") })
	if _, err := decode(answer, request, []byte(secret), false); err != nil {
		t.Fatal(err)
	}
	if _, err := decode(append(bytes.Clone(answer), 0, 0), request, []byte(secret), false); err != nil {
		t.Errorf("padding: %v", err)
	}
	for at := range answer {
		b := bytes.Clone(answer)
		b[at] ^= 1
		if _, err := decode(b, request, []byte(secret), true); err == nil {
			t.Errorf("byte %d was changed, and the answer taken", at)
		}
	}
	if _, err := decode(answer, request, []byte("another"), false); !errors.Is(err, errForged) {
		t.Errorf("another secret: %v", err)
	}
}

func TestGrants(t *testing.T) {
	refused := func(code int, message string) error { return &Refusal{code, message} }
	for name, test := range map[string]struct {
		code wire.Code
		fill func(attributes)
		want time.Duration
		err  error
	}{
		"no limit":    {wire.CodeAccessAccept, func(a attributes) {}, Unlimited, nil},
		"credit time": {wire.CodeAccessAccept, func(a attributes) { a.vendor(creditTime, "60") }, time.Minute, nil},
		"the shorter of both": {wire.CodeAccessAccept, func(a attributes) {
			a.vendor(creditTime, "60")
			a.number(rfc2865.SessionTimeout_Type, 30)
		}, 30 * time.Second, nil},
		"no name before the value": {wire.CodeAccessAccept, func(a attributes) { a.cisco(creditTime.kind, "60") }, time.Minute, nil},
		"as AV pair":               {wire.CodeAccessAccept, func(a attributes) { a.cisco(ciscoPair, "h323-credit-time=60") }, time.Minute, nil},
		"toll-free":                {wire.CodeAccessAccept, func(a attributes) { a.vendor(returnCode, "13") }, Unlimited, nil},
		"no time":                  {wire.CodeAccessAccept, func(a attributes) { a.vendor(creditTime, "0") }, 0, refused(12, "")},
		"accepted, but blocked":    {wire.CodeAccessAccept, func(a attributes) { a.vendor(returnCode, "9") }, 0, refused(9, "")},
		"unreadable time":          {wire.CodeAccessAccept, func(a attributes) { a.vendor(creditTime, "-1") }, 0, ErrAnswer},
		"rejected":                 {wire.CodeAccessReject, func(a attributes) { a.text(rfc2865.ReplyMessage_Type, "no") }, 0, refused(0, "no")},
		"a challenge":              {wire.CodeAccessChallenge, func(a attributes) {}, 0, refused(0, "")},
	} {
		request, answer := replied(t, test.code, test.fill)
		p, err := decode(answer, request, []byte(secret), false)
		if err != nil {
			t.Fatal(err)
		}
		g, err := grantOf(p)
		if g.MaxDuration != test.want || !errors.Is(err, test.err) && fmt.Sprint(err) != fmt.Sprint(test.err) {
			t.Errorf("%s: %v, %v; want %v, %v", name, g.MaxDuration, err, test.want, test.err)
		}
	}
}

func TestRefusalsOfMoney(t *testing.T) {
	for code, money := range map[int]bool{0: false, 1: false, 4: true, 6: true, 12: true, 114: true} {
		if errors.Is(&Refusal{Code: code}, store.ErrInsufficientFunds) != money {
			t.Errorf("return code %d is about money: want %v", code, money)
		}
	}
}

// No response, genuine or forged, causes a panic or wrongly grants unlimited time.
func FuzzAnswer(f *testing.F) {
	request, answer := replied(f, wire.CodeAccessAccept, func(a attributes) {
		a.vendor(creditTime, "60")
		a.number(rfc2865.SessionTimeout_Type, 30)
	})
	f.Add(answer)
	f.Add(answer[headerBytes:])
	f.Fuzz(func(t *testing.T, b []byte) {
		if _, err := decode(b, request, []byte(secret), false); err == nil && !bytes.Equal(b[:len(answer)], answer) {
			t.Fatal("a forged answer was taken")
		}
		attributes, err := wire.ParseAttributes(b)
		if err != nil {
			return
		}
		p := &wire.Packet{Code: wire.CodeAccessAccept, Attributes: attributes}
		g, err := grantOf(p)
		if err == nil && (g.MaxDuration <= 0 || g.MaxDuration > 1<<32*time.Second && g.MaxDuration != Unlimited) {
			t.Fatalf("granted %v", g.MaxDuration)
		}
		if err != nil && strings.Contains(err.Error(), "\n") {
			t.Fatalf("the error has several lines: %q", err)
		}
	})
}
