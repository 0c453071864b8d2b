package callflow

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
)

func hoursTo(open, closed string) store.GroupSettings {
	return store.GroupSettings{Kind: store.GroupHours, Hours: &store.OpeningHours{Zone: "UTC", Open: open, Closed: closed}}
}

func menuOf(choices map[string]string, fallback string) store.GroupSettings {
	return store.GroupSettings{Kind: store.GroupMenu, Fallback: fallback, Menu: &store.Menu{Greeting: "custom-none", Choices: choices}}
}

// The open destination closes a loop, so the closed one takes the call.
func TestOpeningHoursEndALoopAndPay(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	f.putGroup("main", "200", hoursTo("branch", ""))
	branch := f.putGroup("branch", "201", hoursTo("main", ""))
	f.line("ann").isRefused(480, "main")

	branch.Hours.Closed = "*99bob"
	f.must(f.store.PutGroup(f.ctx, branch))
	leaving := f.line("")
	f.must(<-leaving.dial(groupNumber))
	leaving.hangUp(f.ctx)

	branch.Hours.Closed, branch.AccountID = personNumber, f.bobsAccount
	f.must(f.store.PutGroup(f.ctx, branch))
	caller, outside := f.line("ann"), f.registered("")
	answered := caller.dial("main")
	outside.answers(caller)
	f.must(<-answered)
	caller.hangsUpOn(outside)
	if x := f.outsideCall(personNumber); x.AccountID != f.bobsAccount {
		t.Errorf("the account of the opening hours has not paid: %+v", x)
	}
}

func TestMenuPaysForAnOutsideNumber(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	f := newFirm(t)
	menu := f.putGroup("menu", "200", menuOf(map[string]string{"1": "removed"}, personNumber))
	menu.AccountID = f.bobsAccount
	menu.Menu.Timeout = time.Second
	f.must(f.store.PutGroup(f.ctx, menu))
	caller, outside := f.line("ann"), f.registered("")
	f.must(<-caller.dial("menu"))
	outside.answers(caller)
	caller.hangsUpOn(outside)
	if x := f.outsideCall(personNumber); x.AccountID != f.bobsAccount {
		t.Errorf("the menu's account has not paid: %+v", x)
	}
}

// A wrong key, and one whose user has no phone, leave the caller in the menu. The next leads to a submenu, and then to a ring group.
func TestCallerChoosesAgain(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	f := newFirm(t)
	f.chargeIncoming()
	f.putGroup("menu", "200", menuOf(map[string]string{"1": "cat", "2": "notice"}, ""))
	f.putGroup("notice", "201", menuOf(nil, "sales"))
	f.putGroup("sales", "202", store.GroupSettings{Members: []string{"bob"}})
	caller, bob := f.line(""), f.registered("bob")
	f.must(<-caller.dial(groupNumber))
	caller.press("71")
	f.eventually("the menu takes a key again", func() bool {
		caller.press("2")
		return len(bob.rang) > 0
	})
	caller.set(func() { caller.keys = nil }) // the rest would be sent in place of its voice
	bob.answers(caller)
	bob.hangsUpOn(caller)
	f.paidOneIncomingCall()
}

func TestLoopOfAnnouncementsEnds(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	f := newFirm(t)
	f.chargeIncoming()
	f.putGroup("main", "200", hoursTo("notice", ""))
	f.putGroup("notice", "201", menuOf(nil, "main"))
	caller := f.line("")
	f.must(<-caller.dial(groupNumber))
	caller.awaitBye()
	f.paidOneIncomingCall()
}

func TestLoopThroughAQueueEnds(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	for name, back := range map[string]store.GroupSettings{
		"hours": hoursTo("support", ""), "menu": menuOf(nil, "support"), "ring group": {Fallback: "support"},
		"queue": {Kind: store.GroupQueue, MaxWait: time.Second, Fallback: "support"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFirm(t)
			f.chargeIncoming()
			f.putGroup("back", "201", back)
			f.waitsIn(f.putQueue("support", "200", store.GroupSettings{MaxWait: time.Second, Fallback: "back"})).awaitBye()
			f.paidOneIncomingCall()
		})
	}
}
