package sqlstore

import (
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

func TestErasureSieveMissesNoNotation(t *testing.T) {
	onErasing(t, func(f erasing) {
		numbers := []string{"+49 30 / 12 34-56", "(4930) 1.2(34)5.6", "%2B4930%20123%20456", "4930\u00a012\u202f34–56", "+4930123(0)456",
			"*72004930123456", `"\u003c4930123456"`, "tel:+49-30-1-2-3-4-5-6"}
		names := []string{"to sip:a_b!c@example.com", "*99a_b!c"}
		// The first ones pass the sieve in vain, and the others fill whole ranges.
		others := append([]string{"+4940123456", "a_b!cd"}, slices.Repeat([]string{"1a2b3c4d5e6 axb!c"}, 2*3*sievedPages)...)
		b := f.call("+4930999999", "Bob", t0)
		b.Steps = nil
		for _, text := range slices.Concat(numbers, names, others, numbers, names) {
			step := store.CallStep{CallID: b.Calls[0].ID, Seq: int64(len(b.Steps) + 1), At: t0, Step: "transfer", Detail: text}
			b.Steps = append(b.Steps, step)
		}
		f.deliver(b)
		user := personal.Salt("salt").User(f.account.CustomerID, "", "a_b!c")
		for want, s := range map[int]personal.Subject{2 * len(numbers): f.eve(), 2 * len(names): user} {
			scan := personalScan{s: f.s, table: recordTables[0], subject: s, limit: personalPage}
			read, err := scan.read(f.Context(), scan.table.columns(), nil)
			f.must(err)
			e := f.erase(s, false)
			if len(read) != want+1 || e.Counts["trace-steps"] != want || e.Clues != nil || e.Subject.Clues != nil {
				f.Errorf("%d rows have come to the node for %d: %+v", len(read), want, e)
			}
		}
	})
}
