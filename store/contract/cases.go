package contract

import (
	"context"
	"slices"

	"github.com/conclave-voice/conclave/store"
)

// T is the part of testing.T that a case uses.
type T interface {
	Context() context.Context
	Helper()
	Failed() bool
	Logf(format string, args ...any)
	Error(args ...any)
	Errorf(format string, args ...any)
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

// test checks the one behaviour that it is named for.
type test struct {
	name string
	run  func(*fixture)
}

// Case is one behaviour. Run needs an empty, migrated store.
type Case struct {
	Name string
	Run  func(T, store.Store)
}

// Cases returns all.
func Cases() (all []Case) {
	for _, c := range slices.Concat(catalogueTests, removalTests, tariffTests, carrierTests, callbackTests, applicationTests, promptTests,
		peopleTests, scopeTests, roomTests, codeTests, conferenceTests, callTests, correctionTests, brandTests, officeTests, accountTests,
		retentionTests,
		listTests, stayTests, xdrTests, feedTests, batchTests, openingTests, leaseTests, reportTests, nodeTests, recordingTests,
		transcriptTests, webhookTests, trailTests, officeRecordTests, limitedScopeTests, blockTests, generalTests) {
		all = append(all, Case{c.name, func(t T, s store.Store) { c.run(newFixture(t, s)) }})
	}
	return all
}
