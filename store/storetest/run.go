package storetest

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/contract"
)

// Run runs the cases of the contract, some of them at once. open gives an empty, migrated store for each.
func Run(t *testing.T, open func(t *testing.T) store.Store) {
	for _, c := range contract.Cases() {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			c.Run(t, open(t))
		})
	}
}
