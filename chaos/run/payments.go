package run

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/system"
)

const paymentTimeout = 20 * time.Second

// paymentKinds take turns.
var paymentKinds = []string{"top-up", "top-up", "refund", "top-up", "adjust"}

// paymentPaths has the resource of an account that takes each kind.
var paymentPaths = map[string]string{"top-up": "top-ups", "refund": "refunds", "adjust": "adjustments"}

// payWhileTalking returns when the scenario's time is over, with the payments that it has made. The sites take turns.
// A payment that fails is not repeated, because that would hide its loss.
func (r *runner) payWhileTalking(ctx context.Context, choose func(string, *rand.Rand) system.Node) []history.Payment {
	var payments []history.Payment
	if r.Payments > 0 {
		payments = make([]history.Payment, r.Lasts/r.Payments)
	}
	var paying sync.WaitGroup
	defer paying.Wait()
	random, began := rand.New(rand.NewPCG(r.Seed, 0)), time.Now()
	for i := range payments {
		sleep(ctx, time.Until(began.Add(time.Duration(i)*r.Payments)))
		if ctx.Err() != nil {
			return payments[:i]
		}
		node := choose(r.Sites[i%len(r.Sites)].Name, random).Name
		paying.Go(func() { payments[i] = r.pay(ctx, i, node) })
	}
	sleep(ctx, time.Until(began.Add(r.Lasts)))
	return payments
}

func (r *runner) pay(ctx context.Context, nth int, node string) history.Payment {
	ctx, cancel := context.WithTimeout(ctx, paymentTimeout)
	defer cancel()
	const cent = 10_000
	p := history.Payment{Kind: paymentKinds[nth%len(paymentKinds)], Node: node, Sent: time.Now(),
		Entry: history.Entry{Reason: fmt.Sprintf("payment %d", nth+1), Amount: int64(100+nth) * cent}}
	entry := admin.Fields{"id": uuid.Must(uuid.NewV7()), "amount": money(p.Amount), "reason": p.Reason}
	if err := r.system.API(node).Do(ctx, admin.Post(admin.Path("/accounts/%s/%s", r.name, paymentPaths[p.Kind]), entry)); err != nil {
		p.Failure = err.Error()
		r.database.waive(p.Reason)
	}
	if p.Kind == "refund" {
		p.Amount = -p.Amount
	}
	return p
}
