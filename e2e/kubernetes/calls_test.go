package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/invariants"
	"github.com/conclave-voice/conclave/testenv/kubernetes"
	"github.com/conclave-voice/conclave/testenv/tone"
)

const (
	roomNumber, deskNumber = "4989123456", "4989123457"
	// perSecond is the tariff's 0.60 a minute, and credit the account's 100.00, in the millionths of the database.
	perSecond, credit = 10_000, 100_000_000
	// steady is for how long a tone must be heard.
	steady = 500 * time.Millisecond
	// waitTimeout is far longer than any successful operation.
	waitTimeout = 40 * time.Second
	// longestGap is far longer than a handover, and shorter than the restart of a pod.
	longestGap = 5 * time.Second
	// billTolerance covers rounding to seconds, and a busy machine.
	billTolerance = 3 * time.Second
)

// provision makes a room and a desk phone, each with a number. The room has no sounds, which would mask tones.
func (s *site) provision() {
	for _, args := range []string{
		"customers add Acme",
		"tariffs add Standard --currency EUR",
		"tariffs set-rate Standard 0.60 --first 1 --next 1",
		"tariffs set-rate Standard 0.60 --first 1 --next 1 --service incoming",
		"accounts add acme --customer Acme --tariff Standard --balance 100.00",
		"rules add trust --position 10 --source 10.0.0.0/8",
		"rooms add Weekly --account acme --guest-code 1234567 --entry-sound none --exit-sound none --announce-count=false",
		"numbers add " + roomNumber + " --room Weekly",
		"users set ann --account acme <<<wonderland",
		"numbers add " + deskNumber + " --forward sip:ann@conclave --account acme",
	} {
		s.Shell(s.conclave(podNames[0], args))
	}
}

// party is one end of a call.
type party struct {
	*caller.Call
	name     string // a caller's number
	tone     int
	services []string // that its call is billed for
}

// traffic is a conference with a caller at each pod, and a two-party call.
type traffic struct {
	*site
	phone      *caller.Phone
	room, pair []party
}

func (s *site) sip(pod string) netip.AddrPort {
	address := s.pod(pod).Status.PodIP
	if s.serviceAddresses {
		address = "10.9.0.15" + strings.TrimPrefix(pod, "munich-") // as in upgradeValues
		s.Until(pod+" to serve its address", func() error {
			m, err := s.metrics(pod)
			if err == nil && m["conclave_service_addresses"] == 0 {
				return errors.New("it serves none")
			}
			return err
		})
	}
	return netip.AddrPortFrom(netip.MustParseAddr(address), 5060)
}

// during makes calls, causes an event, and checks what the callers heard and what they pay. Both parties of the two-party call use the
// first pod.
func (s *site) during(what string, event func(*traffic)) {
	phone, err := caller.Open(caller.Options{Listen: s.Operator.ListenUDP, Address: kubernetes.OperatorAddress})
	s.must(err)
	defer phone.Close()
	t := &traffic{site: s, phone: phone}
	for _, name := range podNames {
		t.join(name)
	}
	t.callDesk(podNames[0])
	t.awaitTones()
	began := time.Now()
	event(t)
	s.awaitRest()
	t.awaitTones()
	t.checkGaps(what, began)
	for _, name := range podNames {
		t.join(name)
	}
	t.awaitTones()
	t.hangUp()
	t.checkBills()
}

func (t *traffic) dial(ctx context.Context, at netip.AddrPort, number string, hz int, services ...string) (party, error) {
	t.calls++
	from := fmt.Sprint(4930555000 + t.calls)
	call, err := t.phone.Call(ctx, caller.Dial{To: at, Number: number, From: from, Tone: hz})
	return party{call, from, hz, services}, err
}

func (t *traffic) join(pod string) {
	t.Helper()
	at := t.sip(pod)
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	p, err := t.dial(ctx, at, roomNumber, int(tone.Caller(len(t.room))), "incoming", "conferencing")
	t.must(err)
	t.room = append(t.room, p)
}

func (t *traffic) callDesk(pod string) {
	t.Helper()
	at, desk := t.sip(pod), party{name: "ann", tone: int(tone.Caller(7))}
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	line, err := t.phone.Register(ctx, caller.Account{Server: at, User: desk.name, Password: "wonderland", Tone: desk.tone})
	t.must(err)
	answered := make(chan error)
	go func() {
		var err error
		if desk.Call, err = line.Ringing(ctx); err == nil {
			err = desk.Answer(ctx)
		}
		answered <- err
	}()
	p, err := t.dial(ctx, at, deskNumber, int(tone.Caller(8)), "incoming")
	t.must(err, <-answered)
	t.pair = []party{p, desk}
}

// eachPair calls f for each listener, with each party that it must hear.
func (t *traffic) eachPair(f func(listener, speaker party)) {
	for _, group := range [][]party{t.room, t.pair} {
		for _, listener := range group {
			for _, speaker := range group {
				if listener.Call != speaker.Call {
					f(listener, speaker)
				}
			}
		}
	}
}

func (t *traffic) awaitTones() {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	var all errgroup.Group
	t.eachPair(func(listener, speaker party) {
		all.Go(func() error { return listener.AwaitTone(ctx, speaker.tone, steady) })
	})
	t.must(all.Wait())
}

// checkGaps follows awaitTones, so every gap has ended.
func (t *traffic) checkGaps(what string, since time.Time) {
	t.Helper()
	var worst time.Duration
	t.eachPair(func(listener, speaker party) {
		var longest time.Duration
		var heard time.Time
		line := listener.Timeline()
		for _, span := range line.Heard {
			if span.Tone != speaker.tone || span.To.Before(speaker.Answered()) { // an announcement has bits of any tone
				continue
			}
			if !heard.IsZero() && span.From.After(since) {
				longest = max(longest, span.From.Sub(heard))
			}
			heard = span.To
		}
		if longest > longestGap {
			t.Errorf("%s: %s did not hear %d Hz for %v\n%.4000s", what, listener.name, speaker.tone, longest, line)
		}
		worst = max(worst, longest)
	})
	t.Logf("%s took %v; the longest gap in a tone was %v", what, time.Since(since).Round(time.Second), worst.Round(time.Millisecond))
}

func (t *traffic) callers() []party { return append([]party{t.pair[0]}, t.room...) }

func (t *traffic) hangUp() {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	for _, p := range t.callers() {
		t.must(p.HangUp(ctx))
	}
	select {
	case <-t.pair[1].Done():
	case <-ctx.Done():
		t.Fatal("the desk phone got no BYE")
	}
}

// checkBills compares the usage records with the callers' own clocks. Even the shortest call pays its first interval.
func (t *traffic) checkBills() {
	t.Helper()
	t.Until("all to be settled", t.leftovers)
	for _, p := range t.callers() {
		lasted := p.Over().Sub(p.Answered())
		for _, service := range p.services {
			var records, seconds, amount int
			t.must(t.db.QueryRow(`SELECT count(*), coalesce(sum(duration_s), 0), coalesce(sum(amount), 0) FROM xdr
				WHERE caller = $1 AND service = $2`, p.name, service).Scan(&records, &seconds, &amount))
			if records != 1 || (time.Duration(seconds)*time.Second-lasted).Abs() > billTolerance || amount != max(1, seconds)*perSecond {
				t.Errorf("the call of %s lasted %v, and has %d records for %s, of %d s and %d", p.name, lasted, records, service, seconds, amount)
			}
		}
	}
	var calls, total int
	t.must(t.db.QueryRow("SELECT count(DISTINCT call_id), sum(amount) + (SELECT balance FROM account) FROM xdr").Scan(&calls, &total))
	if calls != t.calls || total != credit {
		t.Errorf("%d calls are billed, want %d; charges and balance add up to %d, want %d", calls, t.calls, total, credit)
	}
	t.Log(t.Shell(t.conclave(podNames[0], "billing verify")))
}

// leftovers returns what the database and the nodes still have of calls.
func (s *site) leftovers() error {
	left, err := invariants.CheckStore(s.Context(), s.db, append(invariants.Always(), invariants.AtRest()...))
	s.must(err)
	for _, name := range podNames {
		m, err := s.metrics(name)
		s.must(err)
		for _, what := range invariants.CheckIdle(m) {
			left = append(left, name+" has "+what)
		}
	}
	if len(left) > 0 {
		return errors.New(strings.Join(left, "\n"))
	}
	return nil
}

// metrics scrapes a pod at the port of its annotation, as Prometheus does.
func (s *site) metrics(name string) (invariants.Metrics, error) {
	p := s.pod(name)
	client := http.Client{Transport: &http.Transport{DialContext: s.Operator.DialContext, DisableKeepAlives: true}, Timeout: waitTimeout}
	response, err := client.Get(fmt.Sprintf("http://%s:%s/metrics", p.Status.PodIP, p.Metadata.Annotations["prometheus.io/port"]))
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	return invariants.ReadMetrics(text)
}
