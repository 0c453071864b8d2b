package e2e

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// Ann sends and Ben watches. The operator lifts the account's limits one by one, and then Ann's node is killed.
func TestVideoIsLimitedAndBilled(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 8*time.Minute)
	c := startClusterOf(t, ctx, videoPorts, []string{"a1", "a2", "a3"})
	n, ingress := c.nodes["a1"], c.nodes["a2"]
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.06", "--service", "video", "--first", "1", "--next", "1")
	command(t, ctx, n, "accounts", "edit", "acme-1", "--video=false")
	join := func(caller int, name, address string) *browser.Browser {
		b := browser.Speaking(t, tone.Caller(caller))
		b.Open(strings.Replace(linkTo(t, ctx, n, "Weekly", "--name", name), n.API(), address, 1))
		b.Listen()
		b.Film(browser.Red, 180)
		b.Click("main", "Join")
		return b
	}
	door, _ := frontDoor(t, ingress.API(), c.nodes["a3"].API())
	ann, ben := join(0, "Ann", "http://"+door), join(1, "Ben", n.API())
	ann.Toggle("camera")
	ann.Shows("Video is turned off")

	allowed := time.Now()
	command(t, ctx, n, "accounts", "edit", "acme-1", "--video", "--max-video-participants", "1")
	ben.Shows("reached its video limit")
	ben.Sees()
	ben.Hears(tone.Caller(0))
	command(t, ctx, n, "accounts", "edit", "acme-1", "--max-video-participants", "0")
	ben.Sees(browser.Red)
	if table := command(t, ctx, n, "conferences", "quality", "Weekly"); strings.Count(table, "kbit/s") != 2 {
		t.Errorf("the live quality:\n%s", table)
	}

	ingress.Kill9()
	killed := time.Now()
	ann.Holds(`connections.length >= 4 && connections.at(-1).getStats().then(s => [...s.values()].some(s => s.framesSent > 36))`)
	ben.Sees(browser.Red)
	ann.Click("main", "Leave")
	ben.Click("main", "Leave")
	c.balanced()
	command(t, ctx, n, "billing", "verify")

	var records []v1.XDR
	must(t, n.Read(ctx, &records, "xdrs", "list"))
	t.Log(command(t, ctx, n, "xdrs", "list"))
	chargedUntil := map[string]time.Time{"Ann (browser)": allowed, "Ben (browser)": allowed}
	for _, x := range slices.DeleteFunc(records, func(x v1.XDR) bool { return x.Service != "video" || x.BilledSeconds == 0 }) {
		if x.StartedAt.Before(chargedUntil[x.Caller]) || x.Amount != money.Amount(x.BilledSeconds)*money.MustParse("0.001") {
			t.Errorf("charged twice or wrongly: %+v", x)
		}
		chargedUntil[x.Caller] = x.EndedAt
	}
	for caller, until := range chargedUntil {
		if !until.After(killed) {
			t.Errorf("%s is charged until %v, and has had video after %v", caller, until, killed)
		}
	}
	portalShowsVideo(t, ctx, n)
}

func portalShowsVideo(t *testing.T, ctx context.Context, n *node.Node) {
	a := signInOfficeAdmin(t, ctx, n)
	a.Evaluate("location.hash = '#/usage'")
	a.Shows("By room", "Video")
	a.inspect("video-usage")
	a.Evaluate("location.hash = '#/statements'")
	a.Shows("Video", "periods")
	a.inspect("video-statement")

	var token struct{ Secret string }
	var account v1.Account
	must(t, n.Read(ctx, &token, "tokens", "add", "desk", "--role", "operator"))
	must(t, n.Read(ctx, &account, "accounts", "show", "acme-1"))
	a.Click("nav", "Sign out")
	a.Click("form", "Use an API token")
	a.Type("#token", token.Secret+"\r")
	a.Shows("Tariffs")
	a.Evaluate("location.hash = '#/accounts/" + account.ID + "'")
	a.Click("main", "Edit settings")
	a.Type("[name=maxVideoParticipants]", "7")
	a.Evaluate("document.querySelector('[name=video]').click()")
	a.confirm("Save")
	must(t, n.Read(ctx, &account, "accounts", "show", "acme-1"))
	if account.Video || account.MaxVideo != 7 {
		t.Errorf("after the edit in the portal: %+v", account)
	}
}

func TestVideoIsNotChargedInAParkSlot(t *testing.T) {
	testenv.Long(t)
	ctx, o := within(t, 3*time.Minute), videoPorts
	o.Faulty = os.Getenv("CONCLAVE_FAULT") != ""
	n := node.Start(t, o)
	must(t, n.WaitReady(ctx))
	command(t, ctx, n, "tariffs", "set-rate", "Demo conferencing", "0.06", "--service", "video", "--first", "1", "--next", "1")
	addUser(t, ctx, n, "ann", "conf1234")
	addUser(t, ctx, n, "bob", "conf1234")
	ann := deskPhone(t, ctx, 0, "ann", n.SIP(), baresip.Options{Camera: baresip.Red})
	bob := deskPhone(t, ctx, 1, "bob", n.SIP(), baresip.Options{Camera: baresip.Blue, Answers: true})
	must(t, ann.Call(ctx, "bob", n.SIP()))
	seeEachOther(t, ctx, ann, bob)
	for range 25 { // the meter samples once a second, which is ten pictures
		_, err := ann.Picture(ctx)
		must(t, err)
	}
	must(t, bob.Transfer(ctx, "sip:*701@"+n.SIP()))
	_, err := bob.Closed(ctx)
	must(t, err)
	must(t, ann.HearsNone(ctx, 8*time.Second, tone.Caller(1)))
	hungUp := time.Now()
	must(t, ann.Hangup(ctx))
	noCalls(t, ctx, n)
	records := await(t, ctx, "both have their video records", func() (records []v1.XDR, ok bool) {
		must(t, n.Read(ctx, &records, "xdrs", "list"))
		records = slices.DeleteFunc(records, func(x v1.XDR) bool { return x.Service != "video" })
		return records, len(records) >= 2
	})
	for _, x := range records {
		if hungUp.Sub(x.EndedAt) < 4*time.Second {
			t.Errorf("video is charged until %v before the hang-up: %+v", hungUp.Sub(x.EndedAt), x)
		}
	}
}
