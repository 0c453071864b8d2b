package screening

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"
	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/internal/telephone"
)

func newGuard(t interface{ Fatal(...any) }, c GuardConfig) (*Guard, *clockwork.FakeClock) {
	clock := clockwork.NewFakeClock()
	g, err := NewGuard(c, clock)
	if err != nil {
		t.Fatal(err)
	}
	return g, clock
}

func number(text string) telephone.Number { return telephone.Country{}.Read(text) }

// caller returns a guesser behind a trusted gateway.
func caller(text string) Guesser { return ByNumber(number(text)).At("main") }

// guess returns how many wrong guesses are counted before the lockout, up to most.
func guess(g *Guard, who Guesser, most int) (counted int) {
	for range most {
		r := g.Judge(who, false)
		if r.Ignored {
			return counted
		}
		counted++
	}
	return counted
}

// A few typos have no consequence; then each failure doubles the lockout, up to the maximum.
func TestLockoutGrows(t *testing.T) {
	g, clock := newGuard(t, DefaultGuardConfig())
	who := caller("491701234567")
	for range 6 {
		if r := g.Judge(who, false); r != (Ruling{}) {
			t.Fatalf("locked out by typing errors: %+v", r)
		}
	}
	for i := range 12 {
		want := min(10*time.Second<<i, time.Hour)
		if r := g.Judge(who, false); r.Locked != want {
			t.Fatalf("failure %d: %+v; want to be locked out for %v", i+7, r, want)
		}
		if r := g.Judge(who, true); !r.Ignored || r.Accepted {
			t.Fatalf("a right guess of who is locked out: %+v", r)
		}
		if g.Locked(caller("491701234568")) {
			t.Fatal("another caller is locked out")
		}
		clock.Advance(want - 1)
		if !g.Locked(who) {
			t.Fatal("let in a nanosecond before the end")
		}
		clock.Advance(1)
		if g.Locked(who) {
			t.Fatal("still locked out at the end")
		}
	}
}

func TestFailuresAreForgotten(t *testing.T) {
	g, clock := newGuard(t, DefaultGuardConfig())
	for range 100 { // one every ten minutes is no attack
		if r := g.Judge(caller("1"), false); r.Locked > 0 || r.Ignored {
			t.Fatal("locked out")
		}
		clock.Advance(10 * time.Minute)
	}
}

// A guesser who has one good code does not get other guesses for free by using it.
func TestSuccessTakesBackOne(t *testing.T) {
	g, _ := newGuard(t, DefaultGuardConfig())
	locked := false
	for range 20 {
		g.Judge(caller("1"), false)
		g.Judge(caller("1"), false)
		locked = locked || !g.Judge(caller("1"), true).Accepted
	}
	if !locked {
		t.Error("two wrong and one right, for ever")
	}
	g, _ = newGuard(t, DefaultGuardConfig())
	for range 100 {
		g.Judge(ByNumber(number("1")), false)
		if !g.Judge(ByNumber(number("1")), true).Accepted {
			t.Fatal("one wrong and one right: locked out")
		}
	}
	if len(g.keys) != 0 {
		t.Errorf("%d keys kept", len(g.keys))
	}
}

// A caller cannot get a new key by changing fields that it controls, and different callers have different keys.
func TestWhoIsCounted(t *testing.T) {
	at := netip.MustParseAddr
	same := map[string][]Guesser{
		"a number": {ByNumber(number("+18665552637")), ByNumber(number("18665552637")), ByNumber(number("+1 866 555-2637")),
			ByNumber(number("%2B18665552637;cpc=ordinary")), ByNumber(number("tel:+1-866-555-2637"))},
		"another":            {ByNumber(number("+18665552638"))},
		"a name":             {ByNumber(number("Alice")), ByNumber(number("alice")), ByNumber(number(" ALICE "))},
		"a user":             {ByUser("r", "alice", at("192.0.2.1")), ByUser("R", "Alice", at("192.0.2.200")), ByUser("r", "alice ", at("::ffff:192.0.2.1"))},
		"the user elsewhere": {ByUser("r", "alice", at("192.0.3.1"))},
		"a user by IPv6":     {ByUser("r", "alice", at("2001:db8:0:12::1")), ByUser("r", "alice", at("2001:db8:0:34:5::1%eth0"))},
		"its neighbour":      {ByUser("r", "alice", at("2001:db8:0:112::1"))},
		"nobody":             {ByNumber(number("anonymous")), ByNumber(number("Restricted")), ByNumber(number("")), ByNumber(number("0000000000"))},
	}
	for one, list := range same {
		for other, others := range same {
			for _, a := range list {
				for _, b := range others {
					if equal := a.self() == b.self(); equal != (one == other) {
						t.Errorf("%s and %s: the same is %v", one, other, equal)
					}
				}
			}
		}
	}
	g, _ := newGuard(t, DefaultGuardConfig())
	for _, who := range same["nobody"] {
		if counted := guess(g, who, 100); counted != 100 {
			t.Errorf("all who withhold their number are locked out after %d wrong codes", counted)
		}
	}
}

func (g Guesser) self() Key {
	if g.Self == nil {
		return Key{}
	}
	return *g.Self
}

// One of a gateway's 1,000 callers guesses and is locked out; adding a plus sign does not help it. The others are unaffected, even when
// they mistype.
func TestOneGuesserOfAGateway(t *testing.T) {
	g, _ := newGuard(t, DefaultGuardConfig())
	got := guess(g, caller("+4989100000"), 1000) + guess(g, caller("4989100000"), 1000) + guess(g, caller("+49 89 100000"), 1000)
	if got != 7 {
		t.Errorf("the guesser got %d guesses", got)
	}
	for i := range 999 {
		who := caller(fmt.Sprint(4989100001 + i))
		if i%10 == 0 && g.Judge(who, false) != (Ruling{}) {
			t.Fatalf("caller %d may not mistype", i)
		}
		if g.Strained(who) || !g.Judge(who, true).Accepted {
			t.Fatalf("caller %d is hindered", i)
		}
	}
}

// A caller who may claim any number is locked out with its network if it claims many, and otherwise alone.
func TestClaimedNumbers(t *testing.T) {
	g, _ := newGuard(t, DefaultGuardConfig())
	from := func(i int, address string) Guesser {
		return ByNetwork(number(fmt.Sprint(49891000+i)), netip.MustParseAddr(address)).At("main")
	}
	if got := guess(g, from(0, "198.51.100.1"), 100); got != 7 {
		t.Errorf("with one number: %d guesses", got)
	}
	if g.Locked(from(1, "198.51.100.1")) {
		t.Error("another number is locked out for one guesser")
	}
	got := 0
	for i := range 100 {
		got += guess(g, from(i, fmt.Sprint("198.51.100.", i)), 1)
	}
	if got > 60 || !g.Locked(from(1000, "198.51.100.200")) {
		t.Errorf("with a number for each: %d guesses", got)
	}
	if g.Locked(from(1, "198.51.101.1")) {
		t.Error("the next network is locked out")
	}
}

// A new number for each guess strains the code space: each caller then gets fewer tries, but the right code still works. That ends with
// the guessing, even if people mistype.
func TestStrainedCodeSpace(t *testing.T) {
	g, clock := newGuard(t, DefaultGuardConfig())
	strained := 0
	for i := range 1000 {
		if g.Judge(caller(fmt.Sprint(1000000+i)), false).Strains {
			strained = i + 1
		}
	}
	if strained != 101 || !g.Strained(caller("491")) || g.Strained(ByNumber(number("491")).At("another")) {
		t.Errorf("strained after %d guesses", strained)
	}
	if got := guess(g, caller("492"), 10); got != 2 {
		t.Errorf("%d tries meanwhile", got)
	}
	if !g.Judge(caller("493"), true).Accepted {
		t.Error("a right code does not count")
	}
	g.Judge(caller("494"), false)
	if !g.Judge(caller("494"), true).Accepted {
		t.Error("nobody may mistype once")
	}
	clock.Advance(10 * time.Minute)
	for i := range 2000 { // one in ten mistypes
		who := caller(fmt.Sprint(2000000 + i))
		if i%10 == 0 {
			g.Judge(who, false)
		}
		g.Judge(who, true)
		clock.Advance(time.Second)
	}
	if g.Strained(caller("491")) {
		t.Error("the code space is strained for ever")
	}
}

// Deliberate failures do not lock out an account's owner, and a phone with a wrong password does not lock out its office. A caller who
// tries many users is locked out.
func TestPasswords(t *testing.T) {
	g, _ := newGuard(t, DefaultGuardConfig())
	office, away := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("198.51.100.1")
	if got := guess(g, Login("r", "alice", away, false), 100); got != 7 {
		t.Errorf("%d guesses at one password", got)
	}
	for i := range 100 {
		g.Judge(Login("r", "alice", netip.AddrFrom4([4]byte{203, 0, byte(i), 1}), false), false)
	}
	if !g.Judge(Login("r", "alice", office, false), true).Accepted {
		t.Error("the owner of the password is locked out")
	}
	guess(g, Login("r", "bob", office, false), 100)
	if !g.Judge(Login("r", "carol", office, false), true).Accepted {
		t.Error("an office is locked out for one telephone")
	}
	for i := range 200 {
		g.Judge(Login("r", fmt.Sprint("user", i), away, false), false)
		g.Judge(Login("r", fmt.Sprint("user", i), office, true), false)
	}
	if !g.Locked(Login("r", "carol", away, false)) {
		t.Error("who tries all users is not locked out")
	}
	if g.Locked(Login("r", "carol", office, true)) {
		t.Error("a gateway is locked out")
	}
}

// A full table forgets the oldest, but none that is locked out.
func TestFullTable(t *testing.T) {
	c := DefaultGuardConfig()
	c.Capacity = 100
	g, _ := newGuard(t, c)
	var locked []Guesser
	for i := range 80 {
		locked = append(locked, ByNumber(number(fmt.Sprint(100+i))))
		guess(g, locked[i], 10)
	}
	for i := range 5000 {
		g.Judge(ByNumber(number(fmt.Sprint(10000+i))), false)
		if len(g.keys) > 100 || g.order.Len() != len(g.keys) {
			t.Fatalf("%d keys, %d in order", len(g.keys), g.order.Len())
		}
	}
	if slices.ContainsFunc(locked, func(who Guesser) bool { return !g.Locked(who) }) {
		t.Error("strangers have pushed out who was locked out")
	}
	if s := g.Stats(); s.Locked != 80 || s.Forgotten != 4980 || s.Wrong != 5560 {
		t.Errorf("%+v", s)
	}
	for i := range 100 {
		guess(g, ByNumber(number(fmt.Sprint(200+i))), 10)
	}
	if s := g.Stats(); s.Locked != 100 || !g.Locked(locked[0]) {
		t.Errorf("when all are locked out: %+v", s)
	}
}

// Nodes that exchange updates count together, so switching nodes gains no tries. A starting node fetches the existing state.
func TestNodesCountTogether(t *testing.T) {
	a, _ := newGuard(t, DefaultGuardConfig())
	b, clock := newGuard(t, DefaultGuardConfig())
	who, got := caller("491"), 0
	tell := func(from, to *Guard) {
		text, err := json.Marshal(from.TakeUpdates())
		var told []Count
		if err := json.Unmarshal(text, &told); err != nil {
			t.Fatal(err)
		}
		to.ApplyUpdates(told)
		if err != nil {
			t.Fatal(err)
		}
	}
	for range 10 {
		got += guess(a, who, 1)
		tell(a, b)
		got += guess(b, who, 1)
		tell(b, a)
	}
	if got != 7 || !a.Locked(who) || !b.Locked(who) {
		t.Errorf("%d guesses", got)
	}
	select {
	case <-a.HasUpdates():
	default:
		t.Error("no signal")
	}
	a.Judge(caller("492"), true)
	if len(a.HasUpdates()) > 0 {
		t.Error("a right code alone is news")
	}
	begins, its := newGuard(t, DefaultGuardConfig())
	begins.Learn(a.KeyStates())
	if !begins.Locked(who) {
		t.Error("a node that begins lets the guesser guess")
	}
	its.Advance(10 * time.Second)
	clock.Advance(10 * time.Second)
	if r, same := begins.Judge(who, false), b.Judge(who, false); r != same || r.Locked != 20*time.Second {
		t.Errorf("the next lock: %+v, elsewhere %+v", r, same)
	}
	b.ApplyUpdates([]Count{{Key: Key{kinds, who.Self.ID}, Wrong: 9}, {Key: Key{KindCaller, "x"}, Wrong: 9}, {Key: *caller("493").Self, Wrong: -9, Right: -9}})
	if b.Locked(caller("493")) {
		t.Error("news that make no sense lock somebody out")
	}
}

// In any order of events, a guesser who never succeeds gets only the free guesses, those that grew the lockout, the leaked ones, and one
// per maximum lockout.
func TestGuessesAreBounded(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		limit := Limit{Free: rapid.IntRange(0, 5).Draw(t, "free"), Leak: time.Duration(rapid.IntRange(1, 600).Draw(t, "leak")) * time.Second, Rights: 1,
			First: time.Duration(rapid.IntRange(1, 20).Draw(t, "first")) * time.Second, Most: time.Duration(rapid.IntRange(20, 4000).Draw(t, "most")) * time.Second}
		c := DefaultGuardConfig()
		c.Limits[KindCaller] = limit
		g, clock := newGuard(t, c)
		guesses, begin := 0, clock.Now()
		for range rapid.IntRange(1, 200).Draw(t, "steps") {
			if r := g.Judge(caller("x"), false); r.Ignored {
				clock.Advance(time.Second)
				continue
			} else if r.Locked > limit.Most {
				t.Fatalf("locked for %v, at most %v", r.Locked, limit.Most)
			}
			guesses++
			clock.Advance(time.Duration(rapid.IntRange(0, 30).Draw(t, "pause")) * time.Second)
		}
		passed := clock.Since(begin)
		if most := limit.ceiling() + int(passed/limit.Leak) + int(passed/limit.Most) + 1; guesses > most {
			t.Fatalf("%d guesses in %v with %+v, at most %d expected", guesses, passed, limit, most)
		}
	})
}

func TestGuardConfigErrors(t *testing.T) {
	for _, change := range []func(*GuardConfig){
		func(c *GuardConfig) { c.Capacity = 0 },
		func(c *GuardConfig) { c.Limits[KindCodeSpace].Leak = 0 },
		func(c *GuardConfig) { c.Limits[KindAccount].Free = -1 },
		func(c *GuardConfig) { c.Limits[KindNetwork].Rights = 0 },
		func(c *GuardConfig) { c.Limits[KindCaller].Most = time.Second },
		func(c *GuardConfig) { c.Limits[KindCaller].Most = 1 << 62 },
	} {
		c := DefaultGuardConfig()
		change(&c)
		if _, err := NewGuard(c, clockwork.NewFakeClock()); err == nil {
			t.Errorf("%+v was taken", c)
		}
	}
}

func TestOutsideCallersOfAMailboxAreLockedOutTogether(t *testing.T) {
	config := DefaultGuardConfig()
	g, err := NewGuard(config, clockwork.NewFakeClock())
	if err != nil {
		t.Fatal(err)
	}
	for range config.Limits[KindCaller].Free + 1 {
		g.Judge(Guesser{}.AtMailbox("acme", "bob", ""), false)
	}
	other, own := ByUser("realm", "eve", netip.Addr{}), ByUser("realm", "bob", netip.Addr{})
	if !g.Locked(other.AtMailbox("acme", "bob", "")) {
		t.Error("another outside caller may go on guessing")
	}
	if g.Locked(own.AtMailbox("acme", "bob", "bob")) || g.Locked(other.AtMailbox("acme", "ann", "")) {
		t.Error("the user's own phone, or another mailbox, is locked out")
	}
}
