package storage

import (
	"path/filepath"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/office/personaldata"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store/personal"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// ErasuresDir has the tombstones, in the data directory.
const ErasuresDir = "erasures"

// OpenPersonalData sets PersonalData, once the other holders of such data exist.
func (s *System) OpenPersonalData(office *officestate.State, inMemory ...personal.Holder) {
	rows := sqlstore.NewPersonalData(s.Store, s.config.Place.Node)
	s.PersonalData = backend.PersonalData{Store: rows, Eraser: personal.NewEraser(personal.Config{
		Dir: filepath.Join(s.config.DataDir, ErasuresDir), Store: rows,
		Holders:  append([]personal.Holder{personaldata.Holder(office), s.Journal.DeadLetterHolder()}, inMemory...),
		Restored: office.Reconcile, Available: func() bool { return !s.Breaker.Open() }, Confirm: s.Failover.Confirm,
		Clock: s.config.Clock, Logger: s.config.Logger.Named("erasure"),
	})}
}
