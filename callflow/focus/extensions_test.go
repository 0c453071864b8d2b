package focus

import (
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

func TestExtensionOutlastsARestartUntilItsEnd(t *testing.T) {
	clock, file := clockwork.NewFakeClockAt(time.Now()), filepath.Join(t.TempDir(), "office.db")
	var state *officestate.State
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	open := func() {
		var err error
		state, err = officestate.Open(officestate.Config{File: file, Clock: clock, Logger: hclog.NewNullLogger()})
		must(err)
	}
	e := Extensions{State: func() *officestate.State { return state }}
	extended, ended := &store.Room{ID: "extended", CustomerID: "acme"}, &store.Room{ID: "ended", CustomerID: "acme"}
	timetable := roster.Timetable{End: clock.Now().UnixMilli(), ExtendedTo: clock.Now().Add(roster.ExtensionStep).UnixMilli()}

	open()
	must(e.Set(extended, timetable))
	must(e.Set(ended, timetable))
	must(e.Set(ended, roster.Timetable{}))
	must(state.Close())
	open()
	defer state.Close()
	if got, none := e.Get(extended), e.Get(ended); got != timetable || none != (roster.Timetable{}) {
		t.Errorf("after a restart: %+v and %+v", got, none)
	}
	clock.Advance(roster.ExtensionStep)
	if got := e.Get(extended); got != (roster.Timetable{}) {
		t.Errorf("after its end: %+v", got)
	}
}

// Records of the office state travel between nodes.
func TestRecordFormat(t *testing.T) {
	wiretest.Check(t, "testdata/office.golden", map[string]reflect.Type{"conference-extension": reflect.TypeFor[roster.Timetable]()})
}
