package tenants

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
)

// statedTime is that of the manual, with the default journal-retention.
const statedTime = 72 * time.Hour

func TestAnErasedNumberIsNowhere(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	for name, nodes := range map[string][]string{"cluster": {"a1", "a2"}, "standalone": {"a1"}} {
		t.Run(name+" restored after journal-retention", func(t *testing.T) {
			t.Parallel()
			s := newSubject(install(t, nodes...))
			s.makeCalls()
			restore := s.backUp()
			s.erase()
			s.isGoneInTime()
			s.booksAddUp()
			restore()
			s.isGoneInTime()
			s.command("cluster", "alarms", "--acknowledge") // that the journals do not reach back to the backup
			s.booksAddUp()
		})
		t.Run(name+" restored within it", func(t *testing.T) {
			t.Parallel()
			s := newSubject(install(t, nodes...))
			withoutCalls := s.backUp()
			s.makeCalls()
			withCalls := s.backUp()
			s.erase()
			withCalls()
			s.leavesTheDatabase()
			withoutCalls() // the journals bring them back
			s.isGoneInTime()
			s.booksAddUp()
		})
	}
}

// subject is a person outside, who talks with a firm.
type subject struct {
	*installation
	firm        *firm
	person      *party
	search      *search
	month, sums string
	cursor      string // of the events, before the first call
}

func newSubject(in *installation) *subject {
	s := &subject{installation: in, firm: in.firm(), person: in.outsider(), month: time.Now().UTC().Format("2006-01")}
	s.search = in.newSearch(strings.TrimPrefix(s.person.name, "+49"))
	for _, secret := range in.secrets {
		s.search.addSecret(secret)
	}
	s.firm.price("conferencing", "0.05")
	s.firm.price("incoming", "0.01")
	for message := range s.events(s.ctx) {
		var ready struct{ Cursor string }
		s.must(json.Unmarshal(message, &ready))
		s.cursor = ready.Cursor
		break
	}
	return s
}

func (s *subject) events(ctx context.Context) iter.Seq2[[]byte, error] {
	api, err := client.New(s.node.API(), s.node.Token())
	s.must(err)
	return api.Events(ctx, url.Values{"cursor": {s.cursor}})
}

func (s *subject) makeCalls() {
	f := s.firm
	hooks := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	s.Cleanup(hooks.Close)
	s.send(f.token, "POST /webhooks", `{"url":%q,"events":["call.ended","participant.joined","participant.left"]}`, hooks.URL)
	for _, calls := range []func(*firm, *party){refusedCalls, roomCalls, officeCalls, leaveMessages, applicationCalls, callbacks} {
		calls(f, s.person)
		f.records()
	}
	s.sums = s.statement()
	places := []string{`a1/journal/\w+\.segment`, `a1/journal/delivered/\S+$`, "delivered/.* base64 envelope gzip", "a1/radius/", "a1/office.db",
		"a1/voicemail/", "events"}
	if s.database == nil {
		places = append(places, "a1/conclave.db")
	} else {
		places = append(places, "table xdr", "table office_record", "a2/office.db", "a2/voicemail/", "a2/journal-copies/",
			"a2/cluster/raft/raft.db envelope zstd")
	}
	s.comesTrue("the search finds the number", func() (missing []string) {
		found := slices.Sorted(maps.Keys(s.everywhere()))
		s.Log("before the erasure:", strings.Join(found, ", "))
		return slices.DeleteFunc(slices.Clone(places), func(p string) bool { return slices.ContainsFunc(found, regexp.MustCompile(p).MatchString) })
	})
}

func refusedCalls(f *firm, p *party) {
	p.isRefused("+49301110000", 404)
	number := f.number(`"customerId":%q`, f.id)
	_, err := f.openPhone(f.host).Call(f.ctx, caller.Dial{To: f.sip, Number: number, From: p.name})
	if err == nil {
		f.Fatal("a caller without a password is admitted")
	}
	c := p.dial(number)
	f.must(c.Press("999999#"))
	id := f.liveCall(inbound).ID
	f.await("the code is wrong", func() bool { _, trace := f.ask("", "GET /calls/"+id, ""); return strings.Contains(trace, `"wrong"`) })
	f.hangUp(c)
}

func roomCalls(f *firm, p *party) {
	room, number := f.room()
	meet := func(c *caller.Call) {
		colleague := f.user().dial(number)
		f.must(colleague.AwaitTone(f.ctx, outsideTone, 200*time.Millisecond))
		f.hangUp(c)
		f.hangUp(colleague)
		f.records()
	}
	meet(p.dial(number))
	f.command("rooms", "edit", room, "--record", "always", "--record-tracks")
	meet(p.dial(number))
	f.during(func() error { _, err := f.node.Command(f.ctx, "rooms", "call", room, p.name); return err }, func() {
		c := p.answer()
		f.must(c.Press("1"))
		meet(c)
	})
}

func officeCalls(f *firm, p *party) {
	ann, bob, other := f.user(), f.user(), f.outsider()
	number := f.numberOf(ann.name)
	end := func(near, far *caller.Call) { f.hangUp(near); f.ended(far) }
	end(ann.calls(p.name, p))

	near, far := p.calls(number, ann)
	f.send(f.token, "POST /calls/"+f.liveCall(inbound).ID+"/record", `{"on":true}`)
	f.must(far.AwaitTone(f.ctx, outsideTone, time.Second))
	end(near, far)

	near, far = p.calls(number, ann)
	end(near, f.transfers(far, bob.name, bob))
	near, far = other.calls(number, ann)
	end(near, f.transfers(far, p.name, p))

	near, far = p.calls(number, ann)
	f.must(far.Transfer(f.ctx, "*701"))
	far = bob.dial("*701")
	f.must(far.AwaitTone(f.ctx, outsideTone, 200*time.Millisecond))
	end(near, far)

	end(p.calls(f.queue(bob), bob))
	f.forward(ann, other.name)
	end(p.calls(number, other))
	f.forward(ann, p.name)
	end(other.calls(number, p))
	f.forward(ann, "")
}

func leaveMessages(f *firm, p *party) {
	voiceMail := func(from *party) *party {
		u := f.user()
		f.send("", "PATCH /sip-users/"+u.name, `{"voiceMail":"on"}`)
		f.must(u.line.Unregister(f.ctx))
		number := f.numberOf(u.name)
		c := from.dial(number)
		f.must(c.Press("#"))
		f.must(c.AwaitNoTone(f.ctx, phoneTone, 4*time.Second))
		f.hangUp(c)
		f.await("the message is there", func() bool { return len(list[made](f.world, "", "/sip-users/"+u.name+"/mailbox/messages")) > 0 })
		f.command("numbers", "remove", number, "--yes")
		return u
	}
	absent := voiceMail(p)
	_, err := p.line.Send(f.ctx, "MESSAGE", absent.name, "hello", "Content-Type: text/plain")
	f.must(err)
	_, err = f.user().line.Send(f.ctx, "MESSAGE", p.name, "hello", "Content-Type: text/plain")
	f.must(err)

	moved := voiceMail(f.outsider()) // no erasure deletes this message
	f.send("", "PATCH /sip-users/"+moved.name, `{"account":%q}`, f.firm().account)
	f.send("", "DELETE /sip-users/"+moved.name, "")
}

func applicationCalls(f *firm, p *party) {
	bob := f.user()
	near, _ := p.calls(f.script(`{"verb":"dial","target":[{"type":"user","name":%q}]}`, bob.name), bob)
	f.hangUp(near)
	other := f.outsider()
	f.send(f.token, "POST /accounts/"+f.account+"/connections", `{"from":%q,"to":%q}`, p.name, other.name)
	near = p.answer()
	other.answer()
	f.hangUp(near)
}

func callbacks(f *firm, p *party) {
	const number = "+4930555"
	other := f.outsider()
	f.command("numbers", "add", number, "--callback")
	f.command("callbacks", "set", p.name, "--account", f.account, "--to", other.name)
	_, _ = p.try(number) // it is never answered
	near := p.answer()
	other.answer()
	f.hangUp(near)
	f.command("callbacks", "remove", p.name) // an erasure keeps the configuration
}

func (s *subject) erase() {
	id := s.send("", "POST /erasures", `{"number":%q}`, s.person.name).ID
	s.await("the erasure is done", func() bool {
		_, erasure := s.ask("", "GET /erasures/"+id, "")
		return strings.Contains(erasure, `"done"`)
	})
}

func (s *subject) statement() string {
	var statement v1.Statement
	s.must(s.node.Read(s.ctx, &statement, "billing", "statement", s.firm.name, "--month", s.month))
	sums, err := json.Marshal(statement.Totals)
	s.must(err)
	return string(sums)
}

func (s *subject) inDatabase() findings {
	found := findings{}
	for _, path := range []string{"/calls?limit=200", "/xdrs?limit=200"} {
		status, text := s.ask("", "GET "+path, "")
		s.search.bytes(found, path, []byte(text))
		if status != http.StatusOK {
			found[path] = text
		}
	}
	if s.database != nil {
		sql, err := s.database.SQL(s.dsn)
		s.must(err)
		s.search.dump(found, sql)
	}
	return found
}

func (s *subject) everywhere() findings {
	found := s.inDatabase()
	reading, cancel := context.WithTimeout(s.ctx, 2*time.Second) // the stream has no end
	defer cancel()
	for event := range s.events(reading) {
		s.search.bytes(found, "events", event)
	}
	for name, n := range s.nodes {
		s.search.directory(found, name, n.DataDir())
		clips, err := filepath.Glob(filepath.Join(n.DataDir(), "voicemail", "*"))
		s.must(err)
		if len(clips) > 0 {
			found[name+"/voicemail/"] = fmt.Sprint(clips)
		}
	}
	return found
}

func (s *subject) leavesTheDatabase() {
	s.Helper()
	s.comesTrue("the number has left the database", func() []string {
		found := s.inDatabase()
		delete(found, "table change") // it ages out within the stated time
		return found.lines()
	})
}

func (s *subject) isGoneInTime() {
	s.Helper()
	s.leavesTheDatabase()
	s.pass(statedTime)
	s.comesTrue("the number is nowhere", func() []string { return s.everywhere().lines() })
}

func (s *subject) booksAddUp() {
	s.Helper()
	out, err := s.node.Command(s.ctx, "billing", "verify")
	if err != nil {
		s.Errorf("%v\n%s", err, out)
	}
	if sums := s.statement(); sums != s.sums {
		s.Errorf("the statement has %s, and had %s", sums, s.sums)
	}
}

// comesTrue waits for work that goes by timers, which the clock's steps do not hurry.
func (s *subject) comesTrue(what string, objections func() []string) {
	s.Helper()
	ctx, cancel := context.WithTimeout(s.ctx, 90*time.Second)
	defer cancel()
	var left []string
	for range pacing.Every(ctx, pacing.Real, 3*time.Second) {
		left = objections()
		if len(left) == 0 {
			return
		}
	}
	s.Errorf("%s: not so:\n%s", what, strings.Join(left, "\n"))
}
