package sites

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/frontdoor"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// page is a browser at the public location, and the phone that it talks with.
type page struct {
	*browser.Browser
	own     int // its tone
	partner participant
	hangUp  string // its button
}

// openPhonePage opens an address of alpha-1 by way of a load balancer, and lets the page call a colleague.
func (b *bench) openPhonePage(address string, colleague *caller.Line, dial func(*browser.Browser)) page {
	b.Helper()
	there, err := b.Callers(lab.Public)
	b.must(err)
	door, _ := frontdoor.Open(b.T, there, b.process(victim).URL(), b.process("alpha-1").URL())
	p := page{Browser: browser.SpeakingIn(b.T, there, nearTone), own: nearTone, partner: participant{tone: farTone}, hangUp: "Hang up"}
	p.Open(strings.Replace(address, b.process("alpha-1").URL(), "http://"+door, 1))
	p.Listen()
	dial(p.Browser)
	ctx, cancel := context.WithTimeout(b.ctx, waitTimeout)
	defer cancel()
	p.partner.Call, err = colleague.Ringing(ctx)
	b.must(err)
	b.must(p.partner.Answer(ctx))
	b.stays++
	return p
}

// openPages returns a meeting page, a softphone and the page of a call link, with their calls at the victim.
func (b *bench) openPages(kind endpointKind) []page {
	b.Helper()
	b.do("alpha-1", "rules", "add", "digest", "--position", "5", "--transport", "ws")
	meeting := page{Browser: b.meet("Ann", browser.Red, 180, lab.Public, victim, "alpha-1"), own: int(tone.Caller(0)), hangUp: "Leave"}
	meeting.Toggle("camera") // off, for two cores
	meeting.partner = b.call(b.farNode)
	user, colleague := b.addUser(), b.colleagues[kind.name]
	link := strings.TrimSpace(b.do("alpha-1", "office", "link", "Lab", kind.number(twoParty)))
	return []page{
		meeting,
		b.openPhonePage(b.process("alpha-1").URL()+"/phone/", colleague, func(p *browser.Browser) {
			p.Type("#user", user)
			p.Type("#password", password+"\r")
			p.Shows("Ready for calls.")
			p.Type("#number", kind.number(twoParty)+"\r")
		}),
		b.openPhonePage(link, colleague, func(p *browser.Browser) { p.Type("#visitor", "Cleo\r") }),
	}
}

func TestStandbyOfPagesAtThreeSites(t *testing.T) { testStandbyOfPages(t, 2, 1, 1) }
func TestStandbyOfPagesAtTwoSites(t *testing.T)   { testStandbyOfPages(t, 2, 1) }

// The same three calls outlive their node and partitions, and then go round the ring of sites.
func testStandbyOfPages(t *testing.T, nodes ...int) {
	testenv.Long(t)
	tr := &trial{bench: newStandbyBench(t, standbyKinds[:1], lab.Spec{}, []string{"--site-hold-down", "3s"}, nodes...)}
	pages, sites := tr.openPages(standbyKinds[0]), names[:len(nodes)]
	talkAt := func(site, after string) {
		t.Helper()
		began := time.Now()
		for _, p := range pages {
			tr.heard([]participant{p.partner}, participant{tone: p.own})
			p.Hears(float64(p.partner.tone))
		}
		tr.took(after+": three pages are checked", time.Since(began))
		want := len(pages)
		if site == tr.process(tr.farNode).Site {
			want *= 2
		}
		tr.until("the calls are at "+site+" alone", func() bool {
			return tr.legs() == 2*len(pages) && tr.sumAt(site, "calls") == want
		})
	}
	talkAt("alpha", "no fault")
	softphone := pages[1]
	softphone.Click("main", "Hold")
	softphone.HearsNone(farTone)
	tr.pass(time.Second) // its checkpoint
	tr.process(victim).Kill()
	tr.until("the calls have failed over", func() bool { return tr.sumAt("alpha", "failover_calls_moved_total") == len(pages) })
	pages[2].Hears(farTone)
	tr.pass(time.Second) // for audio that must not come
	softphone.HearsNone(farTone)
	softphone.Click("main", "Resume")
	talkAt("alpha", "their node is killed")
	tr.must(tr.process(victim).Restart(tr.ctx))
	for _, o := range siteOutages(sites[1:]...) {
		if o.keepsCalls {
			tr.awaitRest()
			o.cause(tr)
			talkAt("alpha", o.name)
		}
	}
	tr.awaitCopy(len(pages))
	tr.killSite("alpha")
	talkAt("beta", "their site is killed")
	tr.restartSite("alpha")
	tr.awaitRest()
	tr.freezeSite("beta")
	tr.awaitRest()
	for _, p := range pages {
		tr.heard([]participant{p.partner}, participant{tone: p.own})
		p.Hears(float64(p.partner.tone))
	}
	tr.until("each call has one owner", func() bool { return tr.legs() == 2*len(pages) })
	for _, p := range pages {
		p.Click("main", p.hangUp)
	}
	tr.hangUp(pages[0].partner)
	tr.finish()
}
