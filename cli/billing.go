package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// ErrLedger: the books do not add up.
var ErrLedger = errors.New("something does not add up")

func billingCommand() *cobra.Command {
	return group("billing", "Show statements and revenue, verify the ledgers, and settle lost nodes", "",
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{showStatement(c), listRevenue(c), listCounts(c), verifyLedgers(c), settleLost(c)}
		})
}

func settleLost(c *connection) *cobra.Command {
	return &cobra.Command{Use: "settle-lost NODE", Short: "Charge the open stays of a node that will not come back", Args: cobra.ExactArgs(1),
		Long: `A node that restarts settles the stays that it left open, and a node that takes over a call in a
failover settles that call's stay. For a node that is gone for good, use this command: its stays
end at its last heartbeat, and their reservations are released. If its disk turns up later, start
the node with it: its journal corrects the records.

Make sure that the node is gone and has not merely lost the database: its calls would still be active.`,
		RunE: c.run(func(t task) error {
			return sendAndPrint[v1.SettledStays](t, http.MethodPost, client.Path("billing", "lost-nodes", t.args[0]), nil)
		})}
}

func verifyLedgers(c *connection) *cobra.Command {
	return &cobra.Command{Use: "verify", Short: "Reconcile balances, reservations and charges", Args: cobra.NoArgs,
		Long: `Compares each account's balance with the sum of its ledger, its reserved funds with its open
stays, and each usage record with its charge. It exits with an error if anything does not add up,
which means that rows were changed or lost in the database. docs/operator/billing.md explains each finding.
It also shows the carrier's books (double entry): each ledger entry debits one of them by the
amount that it credits to an account, and the other way round.`,
		RunE: c.run(func(t task) error {
			var answer bytes.Buffer // of a stream, which may take as long as it does
			if err := t.node.Stream(t, "/billing/audit", nil, &answer); err != nil {
				return err
			}
			var a v1.Audit
			err := json.Unmarshal(answer.Bytes(), &a)
			if err != nil {
				return fmt.Errorf("read the reconciliation result: %w", err)
			}
			if t.json {
				err = t.one(a)
			} else {
				err = showAudit(t, a)
			}
			if len(a.Wrong) > 0 {
				err = errors.Join(err, fmt.Errorf("%w: see above; rows were changed or lost in the database, and docs/operator/billing.md says what to do", ErrLedger))
			}
			if len(a.Lost) > 0 {
				err = errors.Join(err, errors.New("the database has lost records in a failover or a restore: see above, and conclave cluster alarms"))
			}
			return err
		})}
}

func showAudit(t task, a v1.Audit) error {
	t.done("Checked %d accounts and %d usage records; %d discrepancies.", a.Accounts, a.Records, len(a.Wrong))
	for _, loss := range slices.Concat(a.Lost, a.Pending) {
		t.done("%s", loss)
	}
	if len(a.Books) > 0 {
		t.done("")
		err := table(t.printer, each(a.Books), "BOOK CURRENCY SUM", func(b v1.BookSum) []any { return []any{b.Book, b.Currency, b.Sum} })
		if err != nil {
			return err
		}
	}
	if len(a.Wrong) == 0 {
		return nil
	}
	t.done("")
	return table(t.printer, each(a.Wrong), "ACCOUNT RECORD WHAT SAYS SUM", func(d v1.Discrepancy) []any {
		return []any{d.AccountID, d.XDRID, d.What, d.Says, d.Sum}
	})
}
