package officestate

import (
	"errors"
	"strings"
	"testing"

	"github.com/jonboulle/clockwork"
)

func TestARefusedBatchChangesNothing(t *testing.T) {
	s := open(t, Config{Clock: clockwork.NewFakeClock(), MaxBytes: 3 * recordOverhead})
	table, anns, eves := notes(s), Key{Customer: "acme", Owner: "ann"}, Key{Customer: "acme", Owner: "eve"}
	must(t, table.Put(bobs, "old", never))
	for want, last := range map[error]string{ErrFull: "no room", ErrTooLarge: strings.Repeat("x", MaxValue)} {
		var b Batch
		table.DeleteIn(&b, bobs)
		table.PutIn(&b, anns, "has room", never)
		table.PutIn(&b, eves, last, never)
		if err := b.Write(); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
		expect(t, table, bobs, "old")
		expect(t, table, anns, "")
	}
	var b Batch
	table.DeleteIn(&b, bobs)
	table.PutIn(&b, anns, "has room", never)
	must(t, b.Write())
	expect(t, table, bobs, "")
	expect(t, table, anns, "has room")
}
