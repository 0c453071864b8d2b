package callflow

import (
	"bytes"
	"context"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/loopback"
)

// deskPhone is an endpoint over UDP, without audio. It rings until it is picked up, and shows the requests that it gets.
type deskPhone struct {
	*pair
	signaling.DialogHandler // it gets no request in a dialog but BYE

	user     string
	needs    string // the codec without which it refuses a call
	sip      *signaling.Endpoint
	sdp      []byte
	pickUp   chan struct{}
	requests chan string
}

func (p *pair) unregisteredPhone(user, needs string) *deskPhone {
	d := &deskPhone{pair: p, user: user, needs: needs, pickUp: make(chan struct{}), requests: make(chan string, 100)}
	d.sdp = fmt.Appendf(nil, "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio %d RTP/AVP 0\r\n",
		loopback.Ports(p, 2))
	var err error
	d.sip, err = signaling.Listen(signaling.Config{
		Listen: []signaling.ListenAddr{{Network: "udp", Addr: "127.0.0.1:0"}},
		Observe: func(sent bool, _ netip.AddrPort, raw []byte) {
			if !sent {
				d.requests <- string(raw)
			}
		},
	}, d)
	p.must(err)
	p.run(d.sip.Run)
	return d
}

// deskPhone registers one at node b.
func (p *pair) deskPhone(user, needs string) *deskPhone {
	d, u := p.unregisteredPhone(user, needs), store.SIPUser{Username: user, Realm: "test", AccountID: p.room.AccountID}
	u.HA1MD5, u.HA1SHA256 = screening.HA1(user, "test", "secret")
	p.must(p.store.PutSIPUser(p.Context(), u))
	_, err := d.sip.Registration(signaling.DialRequest{Target: "sip:" + d.node(),
		Credentials: &signaling.Credentials{Username: user, Password: "secret"}}).Renew(p.Context())
	p.must(err)
	return d
}

func (d *deskPhone) node() string { return d.nodes["b"].sip.Addrs()[0].Addr.String() }

func (d *deskPhone) Ended(signaling.End) {}

func (d *deskPhone) ServeInvite(ctx context.Context, in *signaling.Invite) {
	if !bytes.Contains(in.Offer(), []byte(d.needs)) {
		_ = in.Reject(signaling.Rejection{Status: 488})
		return
	}
	_ = in.Ringing()
	select {
	case <-d.pickUp:
		_, _, _ = in.Accept(ctx, d.sdp, d)
	case <-ctx.Done():
	}
}

// gets returns the next request that begins with a method, and has a text.
func (d *deskPhone) gets(method, text string) string {
	d.Helper()
	for timeout := time.After(time.Minute); ; {
		select {
		case request := <-d.requests:
			if strings.HasPrefix(request, method) && strings.Contains(request, text) {
				return request
			}
		case <-timeout:
			d.Fatalf("%s gets no %s with %q", d.user, method, text)
		}
	}
}

// callFromOutside calls a number at node b until stop is called. It has a display name.
func (p *pair) callFromOutside(t *testing.T, number string) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	eve, done := p.unregisteredPhone("eve", ""), make(chan struct{})
	go func() {
		defer close(done)
		dialog, _, err := eve.sip.Dial(ctx, signaling.DialRequest{
			Target: "sip:" + number + "@" + eve.node(), From: signaling.Party{User: "+4930111222", Display: "Eve Smith"}, Offer: eve.sdp,
		}, eve)
		<-ctx.Done()
		if err == nil {
			_ = dialog.Hangup(context.Background(), signaling.Reason{})
		}
	}()
	return func() { cancel(); <-done }
}

func (p *pair) forwardTo(user string) (number string) {
	p.must(p.store.CreateAccessNumber(p.Context(), store.AccessNumber{
		ID: store.NewAccessNumberID(), Number: "498955501", Application: store.ApplicationForward, CustomerID: p.room.CustomerID,
		CodeSpace: "498955501", Forwarding: store.Forwarding{AccountID: p.room.AccountID, Contact: "sip:" + user + "@test"},
	}))
	return "498955501"
}

func TestOtherPhonesLearnOfTheAnswer(t *testing.T) {
	t.Parallel()
	for _, byVerb := range []bool{false, true} {
		for _, answered := range []bool{false, true} {
			t.Run(fmt.Sprintf("dial verb %v, answered %v", byVerb, answered), func(t *testing.T) {
				t.Parallel()
				p, number, colleague := newPair(t, 100*money.Unit), scriptNumber, "cat"
				if byVerb {
					p.scripted(store.Program{Script: `hooks: {/: [{verb: dial, target: [{type: user, name: bob}, {type: user, name: cat}]}]}`})
				} else {
					number, colleague = p.forwardTo("bob"), "bob"
				}
				desk, other := p.deskPhone("bob", ""), p.deskPhone(colleague, "")
				stop := p.callFromOutside(t, number)
				defer stop()
				desk.gets("INVITE", "")
				other.gets("INVITE", "")
				if answered {
					close(desk.pickUp)
				} else {
					stop()
				}
				if cancel := other.gets("CANCEL", ""); strings.Contains(cancel, "Reason: SIP;cause=200") != answered {
					t.Error(cancel)
				}
			})
		}
	}
}

func TestOfferToAPhoneLeavesRoomForAProxy(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	phone := p.deskPhone("bob", "")
	defer p.callFromOutside(t, p.forwardTo("bob"))()
	if invite := phone.gets("INVITE", ""); len(invite) > 1150 || !strings.Contains(invite, "RTP/AVP 0 8 9 ") {
		t.Errorf("%d bytes:\n%s", len(invite), invite)
	}
}

func TestOfferToAPhoneGrowsIfItIsRefused(t *testing.T) {
	t.Parallel()
	const rare = "G726-16"
	p, user := newPair(t, 100*money.Unit), strings.Repeat("b", 60) // which leaves little room for codecs
	phone := p.deskPhone(user, rare)
	defer p.callFromOutside(t, p.forwardTo(user))()
	if first := phone.gets("INVITE", ""); strings.Contains(first, rare) {
		t.Fatalf("the first offer has all codecs:\n%s", first)
	}
	phone.gets("INVITE", rare)
}
