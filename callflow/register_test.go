package callflow

import (
	"context"
	"fmt"
	"net/netip"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/replica"
	testphone "github.com/conclave-voice/conclave/testenv/caller"
)

func TestRegisterFromMemory(t *testing.T) {
	f, clock := newFront(t), clockwork.NewFakeClockAt(time.Now()) // the replica is refreshed only once
	local, err := replica.Open(t.Context(), replica.DefaultConfig(filepath.Join(t.TempDir(), "copy")), f.store, clock, hclog.NewNullLogger())
	f.must(err)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	var running sync.WaitGroup
	running.Go(func() { _ = local.Run(ctx) }) // it has no errors
	t.Cleanup(func() { cancel(); running.Wait(); local.Close() })
	f.must(clock.BlockUntilContext(ctx, 1))
	f.engine.Directory.Logins, f.engine.Directory.Catalogue = local.Logins(), nil // a query would panic
	_, address := listen(t, f.engine)
	server := netip.MustParseAddrPort(address)
	phone, err := testphone.Open(testphone.Options{Address: server.Addr(), Tones: []int{}})
	f.must(err)
	defer phone.Close()
	expect := func(what, user, password, refusal string) {
		t.Helper()
		_, err := phone.Register(ctx, testphone.Account{Server: server, User: user, Password: password})
		if (err == nil) != (refusal == "") || !strings.Contains(fmt.Sprint(err), refusal) {
			t.Errorf("%s: %v, want the refusal %q", what, err, refusal)
		}
	}
	expect("without a rule", "ann", "secret", "403")
	f.rule(1, "", "", store.RuleDigest)
	expect("an unknown user", "ann", "secret", "401")
	account := f.account()
	for _, name := range []string{"ann", "bob", "cat", "dan"} {
		f.user(name, account)
	}
	expect("a new user", "ann", "secret", "")
	f.must(f.store.DeleteSIPUser(ctx, "test", "ann"))
	expect("a removed user", "ann", "secret", "401")

	f.must(f.store.Close())
	expect("without the database", "bob", "secret", "")
	expect("without the database", "cat", "secret", "")
	limits := screening.DefaultGuardConfig().Limits
	for range limits[screening.KindCaller].Free + 1 {
		expect("a wrong password", "bob", "wrong", "401")
	}
	expect("locked out", "bob", "secret", "401")
	for i := range limits[screening.KindNetwork].Free {
		f.engine.admission.Guard.Judge(screening.Login("test", fmt.Sprint(i), server.Addr(), false), false)
	}
	expect("a new phone in a network that is locked out", "dan", "secret", "401")
	expect("a registered phone there", "cat", "secret", "")
}
