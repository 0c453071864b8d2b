package callflow

import (
	"context"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/tone"
)

const (
	// receptionNumber is forwarded to the user bob, at the cost of the first account.
	receptionNumber = "5550801"
	// catsNumber is forwarded to the user cat likewise.
	catsNumber    = "5550802"
	outsideCaller = "+4940555123"
	firmPassword  = "secret"
	ringback      = 425 // Hz
)

// firm is a customer with two accounts and some SIP users, whose phones use node a. Only bob's calls are paid by the second account,
// and only bob may call outside numbers.
type firm struct {
	*pair
	ctx         context.Context
	bobsAccount store.AccountID
	lines       int
}

func newFirm(t *testing.T, settings ...nodeSetting) *firm {
	f := &firm{pair: newPair(t, 100*money.Unit, settings...), bobsAccount: store.NewAccountID()}
	var cancel context.CancelFunc
	f.ctx, cancel = context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	f.focus.Store(&store.Place{Site: "here", Node: "a"})
	second := f.editAccount(store.AccountEdit{})
	second.ID, second.Name = f.bobsAccount, "second"
	f.must(f.store.CreateAccount(f.ctx, second, "test"))
	f.addUser("bob", f.bobsAccount)
	f.addUser("ann", f.room.AccountID)
	f.addUser("cat", f.room.AccountID)
	for number, user := range map[string]string{receptionNumber: "bob", catsNumber: "cat"} {
		f.must(f.store.CreateAccessNumber(f.ctx, store.AccessNumber{
			ID: store.NewAccessNumberID(), Number: number, Application: store.ApplicationForward, CodeSpace: number, Language: "en",
			CustomerID: f.room.CustomerID, Forwarding: store.Forwarding{AccountID: f.room.AccountID, Contact: "sip:" + user + "@test"},
		}))
	}
	return f
}

func (f *firm) addUser(name string, account store.AccountID) {
	u := store.SIPUser{Username: name, Realm: "test", AccountID: account, CallsOut: name == "bob" || name == "eve"}
	u.HA1MD5, u.HA1SHA256 = screening.HA1(name, "test", firmPassword)
	f.must(f.store.PutSIPUser(f.ctx, u))
}

func (f *firm) askForPasswords(number string) {
	f.must(f.store.CreateCallRule(f.ctx, store.CallRule{ID: store.NewRuleID(), Position: 0, Called: number, Action: store.RuleDigest}))
}

// rolesInTheRoom returns the roles of the participants of the stored room.
func (f *firm) rolesInTheRoom() (roles []store.Role) {
	host := f.nodes["a"].host
	id := host.Running(conference.Query{Room: f.room.ID})[0].Row.ID
	events, err := conference.History(host.Running(conference.Query{Conference: id})[0].Events)
	f.must(err)
	for _, m := range roster.Replay(events).Members() {
		roles = append(roles, m.Role)
	}
	return roles
}

// firmLine is one call of a user's phone, or an outside phone if it has no user. Each has its own tone.
type firmLine struct {
	*handset
	firm *firm
	user string
	tone float64
}

func (f *firm) line(user string) *firmLine {
	f.lines++
	return &firmLine{f.handset(f.lines-1, 0), f, user, tone.Caller(f.lines - 1)}
}

// expect makes the line the only one that a call to its user, or to an outside number, rings. It returns what to dial.
func (l *firmLine) expect() (dial string, done func()) {
	f := l.firm
	if l.user == "" {
		f.phone.set(l.sip.Addrs()[0].Addr.String())
		return personNumber, func() {}
	}
	r := l.sip.Registration(signaling.DialRequest{Target: "sip:" + f.nodes["a"].sip.Addrs()[0].Addr.String(),
		Credentials: &signaling.Credentials{Username: l.user, Password: firmPassword}})
	_, err := r.Renew(f.ctx)
	f.must(err)
	return l.user, func() { f.must(r.End(f.ctx)) }
}

// dial begins a call. The channel delivers its outcome.
func (l *firmLine) dial(number string, headers ...signaling.Header) <-chan error {
	offer, err := l.LocalOffer()
	l.must(err)
	r := signaling.DialRequest{
		Target: "sip:" + number + "@" + l.nodes["a"].sip.Addrs()[0].Addr.String(), From: signaling.Party{User: outsideCaller}, Offer: offer,
		Headers: headers,
	}
	if l.user != "" {
		r.From.User, r.Credentials = l.user, &signaling.Credentials{Username: l.user, Password: firmPassword}
	}
	result := make(chan error, 1)
	go func() {
		dialog, answer, err := l.sip.Dial(l.firm.ctx, r, l.handset)
		l.dialog = dialog
		if err == nil {
			err = l.RemoteAnswer(answer)
		}
		result <- err
	}()
	return result
}

// rings calls another line, and returns when that rings.
func (l *firmLine) rings(callee *firmLine) <-chan error {
	l.Helper()
	number, done := callee.expect()
	defer done()
	if l.user == "" {
		number = map[string]string{"bob": receptionNumber, "cat": catsNumber}[callee.user]
	}
	result := l.dial(number)
	callee.awaitRing()
	return result
}

func (l *firmLine) awaitRing() {
	l.Helper()
	receive(l.firm, l.rang, "a phone rings")
}

func (l *firmLine) awaitBye() {
	l.Helper()
	receive(l.firm, l.ended, "a call ends")
}

func receive[T any](f *firm, c <-chan T, what string) (v T) {
	f.Helper()
	select {
	case v = <-c:
	case <-f.ctx.Done():
		f.Fatal("never: ", what)
	}
	return v
}

// calls returns when another line has answered.
func (l *firmLine) calls(callee *firmLine) {
	l.Helper()
	result := l.rings(callee)
	callee.lift()
	l.must(<-result)
}

// connect sets up a call between two lines, in either direction.
func (l *firmLine) connect(other *firmLine, calling bool) {
	l.Helper()
	if calling {
		l.calls(other)
	} else {
		other.calls(l)
	}
	l.hears(other.tone, true)
}

func (l *firmLine) hold()   { l.renegotiate(l.firm.ctx, "PCMU", offeranswer.SendOnly) }
func (l *firmLine) resume() { l.renegotiate(l.firm.ctx, "PCMU", offeranswer.SendRecv) }

func (l *firmLine) talksTo(other *firmLine) {
	l.Helper()
	l.hears(other.tone, true)
	other.hears(l.tone, true)
}

// refer sends a REFER, and expects the first NOTIFY. The channel delivers the final status.
func (l *firmLine) refer(target string) <-chan int {
	l.Helper()
	statuses, err := l.dialog.Refer(l.firm.ctx, signaling.Contact{URI: "sip:" + target})
	l.must(err)
	l.notified(statuses, 100)
	return statuses
}

func (l *firmLine) notified(statuses <-chan int, want int) {
	l.Helper()
	if got := receive(l.firm, statuses, "a NOTIFY"); got != want {
		l.Fatalf("the NOTIFY says %d, want %d", got, want)
	}
}

// replaces returns the target of a REFER that names the line's call, which may still ring.
func (l *firmLine) replaces() string {
	l.Helper()
	own := l.sip.Addrs()[0].Addr
	c := l.findCall("a", func(c *call.Call) bool { return c.Leg.Dialog() != nil && c.Leg.Dialog().State().Peer == own })
	st := c.Leg.Dialog().State()
	return "x@example.com?Replaces=" + url.QueryEscape(st.CallID+";to-tag="+st.LocalTag+";from-tag="+st.RemoteTag)
}

// hangsUpOn ends a call, and expects that nothing is left.
func (l *firmLine) hangsUpOn(other *firmLine) {
	l.Helper()
	l.hangUp(l.firm.ctx)
	other.awaitBye()
	l.nothingLeft()
}

// outsideCall waits for the usage record of a call to an outside number.
func (f *firm) outsideCall(number string) (x store.XDR) {
	f.Helper()
	f.eventually("the call has its record", func() bool {
		all := f.xdrs()
		i := slices.IndexFunc(all, func(x store.XDR) bool { return x.Service == store.ServiceOutgoing && "+"+x.Called == number })
		if i >= 0 {
			x = all[i]
		}
		return i >= 0
	})
	return x
}

// finalResponse is a peer that refuses each call with a status, as soon as it gets one.
type finalResponse struct {
	rang     chan bool
	statuses chan int
}

func (r finalResponse) ServeInvite(ctx context.Context, in *signaling.Invite) {
	_ = in.Ringing()
	r.rang <- true
	select {
	case status := <-r.statuses:
		_ = in.Reject(signaling.Rejection{Status: status})
	case <-ctx.Done():
	}
}

// refusingCarrier takes the calls to secondNumber.
func (f *firm) refusingCarrier(t *testing.T) finalResponse {
	r := finalResponse{make(chan bool, 8), make(chan int, 8)}
	_, address := listen(t, r)
	f.second.set(address)
	return r
}
