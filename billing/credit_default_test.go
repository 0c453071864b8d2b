package billing

import (
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// By default an account may spend a quarter of its funds at a site, and a small one 20.00.
func TestOfflineCreditFollowsTheFunds(t *testing.T) {
	own := 6 * money.Unit
	for _, c := range []struct {
		limit   money.Amount
		account store.Account
		want    money.Amount // at one of two nodes
	}{
		{AutoCredit, store.Account{Balance: 10_000 * money.Unit}, 1250 * money.Unit},
		{AutoCredit, store.Account{CreditLimit: 800 * money.Unit}, 100 * money.Unit},
		{AutoCredit, store.Account{Balance: 30 * money.Unit}, 10 * money.Unit},
		{AutoCredit, store.Account{Balance: 2 * money.Unit}, 2 * money.Unit},
		{AutoCredit, store.Account{Balance: 10_000 * money.Unit, OfflineCredit: &own}, 3 * money.Unit},
		{20 * money.Unit, store.Account{Balance: 10_000 * money.Unit}, 10 * money.Unit},
	} {
		credit := NewCredit(c.limit, time.Now, clockwork.NewRealClock())
		credit.Divide(2)
		if credit.available(c.account) != c.want {
			t.Errorf("%s with the setting %s for %+v, want %s", credit.available(c.account), c.limit, c.account, c.want)
		}
	}
}
