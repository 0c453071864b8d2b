package sites

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pion/rtp"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
)

const (
	deskPassword        = "a long secret"
	deskTone, trunkTone = 700, 1100
)

// Support knows only who complains. One command at the other site must name the cause.
func TestComplaintsAreAnswered(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	d := newHelpDesk(newWorld(t, 3, 1))

	_, err := d.openPhone("alpha", endpoint.UDP).Register(d.ctx, d.account("anna", "alpha-1", "a wrong secret"))
	if err == nil {
		t.Fatal("a wrong password was accepted")
	}

	silent, listener := d.connect(d.register("ben", "alpha-1", endpoint.NAT, true), "ida", d.register("ida", "beta-1", endpoint.UDP, false))
	fromOutside, lossyPhone := d.connect(d.carrier("Delta", "4969", false), "+4989555100", d.register("clara", "alpha-2", endpoint.UDP, true))
	toOutside, lossyCarrier := d.connect(d.register("david", "beta-1", endpoint.UDP, false), "+49301234567", d.carrier("Echo", "4930", true))
	d.sendWithLoss(11*time.Second, lossyPhone, lossyCarrier)
	d.finds("calls show ben", "The call is in progress. No audio arrived from the phone of ben")
	d.must(listener.HangUp(d.ctx), fromOutside.HangUp(d.ctx), toOutside.HangUp(d.ctx))

	refusedID := d.isRefused(d.register("emma", "alpha-1", endpoint.UDP, false), "+49401234567", d.carrier("Foxtrot", "4940", false), 503)
	d.isRefused(d.register("felix", "beta-1", endpoint.UDP, false), "+492211234567", d.carrier("Golf", "49221", false, "--codecs", "G722"), 488)

	d.do("alpha-1", "tariffs", "set-rate", "Lab", "0.40", "--service", "outgoing", "--number", "49171", "--first", "120", "--connect", "0.10")
	mobiles := d.carrier("Hotel", "4917", false)
	short, _ := d.connect(d.register("hugo", "alpha-1", endpoint.UDP, false), "+491711234567", mobiles)
	d.must(short.AwaitTone(d.ctx, trunkTone, 2*time.Second), short.HangUp(d.ctx))

	// Its NAT lets only the dead node's packets in, and the site has no service address.
	dropped, _ := d.connect(d.register("greta", "alpha-3", endpoint.NAT, false), "+491721234567", mobiles)
	d.must(dropped.AwaitTone(d.ctx, trunkTone, 2*time.Second))
	d.process("alpha-3").Kill()

	d.finds("users registrations anna", "password")
	d.finds("calls show ben", "The phone of ida hung up", "No audio arrived from the phone of ben; we waited for it at "+silent.Remote().String(),
		"It is behind a NAT")
	d.finds("calls show ida --sip", `ben +alpha-1 .*beta-1 .*ida`)
	d.finds("calls show clara", `The audio from the phone of clara was poor: \d\d %`)
	d.finds("calls show 0301234567", `The audio from the callee \+49301234567 \(carrier Echo\) was poor: \d\d %`)
	d.finds("calls show "+refusedID, `The call was not connected: carrier Foxtrot at \S+ responded 503`, "phone of emma")
	d.finds("calls show felix", `carrier Golf .* no common codec or encryption \(we offered G722\)`)
	d.finds("calls show hugo", `charged 0.90 EUR .* billed as 120 s, at 0.40 a minute for the prefix 49171, .* connect fee of 0.10`)
	d.finds("calls show greta", `the failover of the phone of greta .* after the loss of node alpha-3. It is behind a NAT`)
}

// helpDesk is a world with users and carriers, each of which has a phone of its own.
type helpDesk struct{ *world }

func newHelpDesk(w *world) helpDesk {
	rows := "username,account,password,calls out,voice mail\n"
	for name := range strings.FieldsSeq("anna ben clara david emma felix greta hugo ida") {
		rows += name + ",lab," + deskPassword + ",yes,off\n"
	}
	users := filepath.Join(w.TempDir(), "users.csv")
	w.must(os.WriteFile(users, []byte(rows), 0o600))
	w.do("alpha-1", "users", "import", users)
	carriers, err := w.Site("db")
	w.must(err)
	for _, command := range []string{
		"rules edit 10 --source " + carriers.Callers.String() + "/32", "rules add digest --position 20",
		"tariffs set-rate Lab 0.05 --service outgoing", "tariffs set-rate Lab 0 --service incoming", "accounts edit lab --calls-to 49 --calls-price 1",
		"numbers add +4989555100 --account lab --forward sip:clara@conclave",
	} {
		w.do("alpha-1", strings.Fields(command)...)
	}
	return helpDesk{w}
}

// openPhone returns a phone with a socket of its own.
func (w *world) openPhone(site string, kind endpoint.Kind) *caller.Phone {
	options, err := w.PhoneOptions(w.ctx, site, kind)
	w.must(err)
	options.Tones = []int{deskTone, trunkTone}
	phone, err := caller.Open(options)
	w.must(err)
	w.Cleanup(func() { w.must(phone.Close()) })
	return phone
}

func (d helpDesk) account(user, at, password string) caller.Account {
	return caller.Account{Server: d.process(at).At(lab.SIPPort), User: user, Password: password, Tone: deskTone}
}

// register returns a user's phone. If it is mute, it sends no RTP by itself.
func (d helpDesk) register(user, at string, kind endpoint.Kind, mute bool) *caller.Line {
	a := d.account(user, at, deskPassword)
	a.Apart = mute
	line, err := d.openPhone(d.process(at).Site, kind).Register(d.ctx, a)
	d.must(err)
	for _, n := range d.Nodes() {
		d.until(n.Name+" knows the phone of "+user, func() bool { return strings.Contains(d.do(n.Name, "users", "show", user, "-o", "json"), `"phones"`) })
	}
	return line
}

// carrier returns the gateway of a new carrier, which has the route to a prefix.
func (d helpDesk) carrier(name, prefix string, mute bool, flags ...string) *caller.Line {
	phone := d.openPhone("db", endpoint.UDP)
	gateway := phone.Gateway(caller.Account{Server: d.process("beta-1").At(lab.SIPPort), User: "+" + prefix + "7654321", Tone: trunkTone, Apart: mute})
	d.do("alpha-1", append([]string{"carriers", "set", name, phone.Local().String()}, flags...)...)
	d.do("alpha-1", "routes", "add", name, "--number", prefix)
	return gateway
}

func (d helpDesk) connect(from *caller.Line, number string, to *caller.Line) (near, far *caller.Call) {
	d.Helper()
	both, ctx := errgroup.WithContext(d.ctx)
	both.Go(func() (err error) { near, err = from.Call(ctx, number); return err })
	both.Go(func() (err error) {
		if far, err = to.Ringing(ctx); err != nil {
			return err
		}
		return far.Answer(ctx)
	})
	d.must(both.Wait())
	return near, far
}

// isRefused has a carrier refuse a call from every site, and returns the Call-ID of the first attempt.
func (d helpDesk) isRefused(from *caller.Line, number string, by *caller.Line, status int) (callID string) {
	d.Helper()
	ctx, cancel := context.WithCancel(d.ctx)
	var gateway sync.WaitGroup
	gateway.Go(func() {
		for c, err := by.Ringing(ctx); err == nil; c, err = by.Ringing(ctx) {
			callID = cmp.Or(callID, c.ID())
			_ = c.Reject(ctx, status) // the caller may have its response before this one has its ACK
		}
	})
	_, err := from.Call(ctx, number)
	cancel()
	gateway.Wait()
	if _, refused := errors.AsType[*caller.Refused](err); !refused {
		d.Fatalf("the call to %s: %v, want a refusal", number, err)
	}
	return callID
}

// sendWithLoss sends the audio of mute calls, and leaves out three packets of ten.
func (d helpDesk) sendWithLoss(length time.Duration, calls ...*caller.Call) {
	const frame, samples = 20 * time.Millisecond, 160
	tick := time.NewTicker(frame)
	defer tick.Stop()
	for n := range uint16(length / frame) {
		if <-tick.C; n%10%3 == 2 {
			continue
		}
		header := rtp.Header{Version: 2, SSRC: 1, SequenceNumber: n, Timestamp: uint32(n) * samples}
		packet, err := rtp.Packet{Header: header, Payload: bytes.Repeat([]byte{0x20, 0xa0}, samples/2)}.Marshal()
		d.must(err)
		for _, c := range calls {
			_, err := c.Media().WriteToUDPAddrPort(packet, c.Remote())
			d.must(err)
		}
	}
}

// finds waits until the output of a command matches all patterns.
func (d helpDesk) finds(command string, patterns ...string) {
	d.Helper()
	var out string
	defer func() { d.Logf("conclave %s\n%s", command, out) }()
	d.untilAtMost(3*waitTimeout, fmt.Sprintf("%s prints %q", command, patterns), func() bool {
		out, _ = d.operator.Do(d.ctx, d.Lab, "beta-1", strings.Fields(command)...) // it fails until the trace is stored
		return !slices.ContainsFunc(patterns, func(p string) bool { return !regexp.MustCompile(p).MatchString(out) })
	})
}
