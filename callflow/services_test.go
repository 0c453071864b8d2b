package callflow

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/store"
)

var (
	assertedUser = regexp.MustCompile(`(?m)^P-Asserted-Identity: .*<sip:([^@;]*)`)
	provisional  = regexp.MustCompile(`^SIP/2.0 (18\d)`)
)

// observe keeps what the handset's display would show of the messages that it gets.
func (h *handset) observe(sent bool, _ netip.AddrPort, raw []byte) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.noteRequest(sent, raw)
	if m := assertedUser.FindSubmatch(raw); m != nil && !sent {
		h.connected = string(m[1])
	}
	if m := provisional.FindSubmatch(raw); m != nil && !sent {
		status, _ := strconv.Atoi(string(m[1]))
		h.progress = append(h.progress, status)
	}
}

// shows waits until a phone shows a party: the latest that was asserted, or else the caller.
func (h *handset) shows(party string) {
	h.Helper()
	h.eventually("a phone shows "+party, func() (is bool) {
		h.set(func() { is = h.connected == party || h.connected == "" && h.caller == party })
		return is
	})
}

func (h *handset) isTold(status int) {
	h.Helper()
	h.eventually(fmt.Sprint("the caller gets ", status), func() (is bool) {
		h.set(func() { is = slices.Contains(h.progress, status) })
		return is
	})
}

// forwardedCall has ann call bob, who forwards the call to cat.
func forwardedCall(when dialplan.ForwardCondition, prepare func(*firm)) func(*firm) (ann, cat *firmLine) {
	return func(f *firm) (ann, cat *firmLine) {
		f.must(f.nodes["a"].forwarding.Forward(f.room.CustomerID, f.user("bob"), when, "cat"))
		prepare(f)
		ann, cat = f.line("ann"), f.registered("cat")
		answered := ann.dial("bob")
		ann.isTold(181)
		cat.awaitRing()
		cat.lift()
		f.must(<-answered)
		return ann, cat
	}
}

// annCallsBob returns when they talk. cat is registered.
func annCallsBob(f *firm) (ann, bob, cat *firmLine) {
	ann, bob, cat = f.line("ann"), f.line("bob"), f.line("cat")
	ann.calls(bob)
	ann.shows("bob")
	return ann, bob, cat
}

// Each service ends with a call between ann and cat, in which both hear and are shown the other. The sections that are missing are
// transfer by instant message (2.6), which phones do by themselves, conferences (2.10, 2.11) and screening (2.13, 2.14), which have
// tests of their own, and automatic redial (2.17), which is not offered.
func TestServicesOfRFC5359(t *testing.T) {
	t.Parallel()
	for name, service := range map[string]func(*firm) (ann, cat *firmLine){
		"2.1 and 2.3 hold with music": func(f *firm) (ann, cat *firmLine) {
			ann, cat = f.line("ann"), f.line("cat")
			answered := ann.rings(cat)
			ann.isTold(180)
			cat.lift()
			f.must(<-answered)
			cat.hold()
			ann.hearsMusic(cat.handset)
			cat.resume()
			return ann, cat
		},
		"2.2 consultation hold": func(f *firm) (ann, cat *firmLine) {
			ann, cat = f.line("ann"), f.line("cat")
			ann.calls(cat)
			cat.hold()
			second, bob := f.line("cat"), f.line("bob")
			second.connect(bob, true)
			second.hangUp(f.ctx)
			bob.awaitBye()
			cat.resume()
			return ann, cat
		},
		"2.4 unattended transfer": func(f *firm) (_, _ *firmLine) {
			ann, bob, cat := annCallsBob(f)
			cat.expect()
			statuses := bob.refer("cat@example.com")
			cat.answers(ann)
			bob.notified(statuses, 200)
			return ann, cat
		},
		"2.5 attended transfer": func(f *firm) (_, _ *firmLine) {
			ann, bob, cat := annCallsBob(f)
			bob.hold()
			second := f.line("bob")
			second.connect(cat, true)
			cat.shows("bob")
			bob.notified(bob.refer(second.replaces()), 200)
			return ann, cat
		},
		"2.5 attended transfer through one of our own numbers": func(f *firm) (_, _ *firmLine) {
			ann, bob, cat := f.line("ann"), f.registered("bob"), f.registered("cat")
			f.addUser("dan", f.room.AccountID)
			f.must(f.nodes["a"].forwarding.Forward(f.room.CustomerID, f.user("dan"), dialplan.ForwardAlways, catsNumber))
			answered := ann.dial("bob")
			bob.answers(ann)
			f.must(<-answered)
			second := f.line("bob")
			answered = second.dial("dan")
			cat.answers(second)
			f.must(<-answered)
			bob.notified(bob.refer(second.replaces()), 200)
			return ann, cat
		},
		"2.7 forwarding, unconditional": forwardedCall(dialplan.ForwardAlways, func(*firm) {}),
		"2.8 forwarding, busy": forwardedCall(dialplan.ForwardBusy, func(f *firm) {
			f.must(f.nodes["a"].forwarding.SetDoNotDisturb(f.room.CustomerID, f.user("bob"), true))
		}),
		"2.9 forwarding, no answer": forwardedCall(dialplan.ForwardNoAnswer, func(f *firm) {
			f.registered("bob")
			_, err := f.store.EditOffice(f.ctx, f.room.CustomerID, func(o *store.Office) error { o.RingTime = 5 * time.Second; return nil })
			f.must(err)
		}),
		"2.12 find me": func(f *firm) (ann, cat *firmLine) {
			f.putGroup("me", "201", store.GroupSettings{Strategy: store.RingInOrder, Members: []string{"bob", "cat"}, RingTime: 5 * time.Second})
			ann, bob, cat := f.line("ann"), f.registered("bob"), f.registered("cat")
			answered := ann.dial("201")
			bob.awaitRing()
			cat.answers(ann)
			f.must(<-answered)
			return ann, cat
		},
		"2.15 park": func(f *firm) (_, _ *firmLine) {
			ann, bob, cat := annCallsBob(f)
			bob.parks("*701")
			f.must(<-cat.dial("*701"))
			return ann, cat
		},
		"2.16 pickup": func(f *firm) (ann, cat *firmLine) {
			ann, cat = f.line("ann"), f.line("cat")
			answered := ann.rings(f.line("bob"))
			f.must(<-cat.dial("**bob"))
			f.must(<-answered)
			return ann, cat
		},
		"2.18 click to dial": func(f *firm) (ann, cat *firmLine) {
			ann, cat = f.registered("ann"), f.registered("cat")
			_, err := f.dialer().Connect(f.ctx, outbound.Connection{Account: f.editAccount(store.AccountEdit{}), First: "ann", Second: "cat", By: "test"})
			f.must(err)
			ann.awaitRing()
			ann.lift()
			cat.answers(ann)
			return ann, cat
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ann, cat := service(newFirm(t))
			ann.hearsAnew(cat.tone)
			cat.hears(ann.tone, true)
			ann.shows("cat")
			cat.shows("ann")
			ann.hangsUpOn(cat)
		})
	}
}

// An outside party learns of no user, and a phone of no withheld number.
func TestConnectedPartyKeepsPrivacy(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	caller, bob, second, cat := f.line(""), f.registered("bob"), f.line("bob"), f.line("cat")
	answered := caller.dial(receptionNumber, signalingHeader("Remote-Party-ID: <sip:"+outsideCaller+"@example.com>;privacy=full"))
	bob.answers(caller)
	f.must(<-answered)
	bob.shows("anonymous")
	second.connect(cat, true)
	bob.notified(bob.refer(second.replaces()), 200)
	cat.shows("anonymous")
	caller.talksTo(cat)
	caller.shows("")
	caller.hangsUpOn(cat)
}

func TestAgentIsShownTheCallerAfterAnAttendedTransfer(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	support := f.putQueue("support", "201", store.GroupSettings{Members: []string{"cat"}})
	caller, bob, second, cat := f.line(""), f.line("bob"), f.line("bob"), f.registered("cat")
	caller.calls(bob)
	f.must(<-second.dial("201"))
	second.hearsMusic(cat.handset)
	bob.notified(bob.refer(second.replaces()), 200)
	caller.hearsMusic(bob.handset)
	f.logIn(support, "cat")
	cat.answers(caller)
	if !strings.HasSuffix(outsideCaller, cat.caller) {
		t.Errorf("the agent's INVITE is from %s", cat.caller)
	}
	caller.hangsUpOn(cat)
}
