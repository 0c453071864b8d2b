package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/chaos/document"
)

// Servers are the sites of the database's servers at the beginning.
type Servers struct {
	Primary string // empty: at the place [Database]
	Replica string // empty: there is none
	Model   string // empty, or CockroachDB
}

// CockroachDB is the one model that PostgreSQL can follow.
const CockroachDB = "cockroachdb"

// PrimaryAt is the place of the primary.
func (s Servers) PrimaryAt() string { return cmp.Or(s.Primary, Database) }

func (s Servers) String() string {
	var pairs []string
	if s.Primary != "" {
		pairs = append(pairs, "primary: "+s.Primary)
	}
	if s.Replica != "" {
		pairs = append(pairs, "replica: "+s.Replica)
	}
	if s.Model != "" {
		pairs = append(pairs, "model: "+s.Model)
	}
	return "{" + strings.Join(pairs, ", ") + "}"
}

func readServers(r *document.Reader, n *yaml.Node, s *Servers) {
	r.Keys(n, "replica: b", map[string]func(*yaml.Node){
		"primary": document.Scalar(r, &s.Primary, document.Text),
		"replica": document.Scalar(r, &s.Replica, document.Text),
		"model":   document.Scalar(r, &s.Model, document.Text),
	})
	if s.Primary == Database {
		s.Primary = ""
	}
}

func (s Scenario) checkServers() error {
	for _, site := range []string{s.Servers.Primary, s.Servers.Replica} {
		if site != "" && !s.hasSite(site) {
			return fmt.Errorf("a database server at %q, which is no site: there are %s", site, s.siteNames())
		}
	}
	if model := s.Servers.Model; model != "" && (model != CockroachDB || s.Servers.Replica != "") {
		return fmt.Errorf("the database's model %q: there is only %s, and it has no replica", model, CockroachDB)
	}
	if s.Servers.Replica == s.Servers.PrimaryAt() {
		return errors.New("primary and replica are at one site: put them at two, as in: database: {primary: a, replica: b}")
	}
	return nil
}

// OfServers reports whether a fault changes the database's servers. Such faults are carried out one at a time.
func (k Kind) OfServers() bool {
	return slices.Contains([]Kind{Lag, Promote, OldPrimary, Rejoin, Backup, Restore}, k)
}

// GoesBack reports whether a fault may take the database back in time.
func (k Kind) GoesBack() bool { return k == Promote || k == Restore }

// serverState follows the database's servers through the timeline.
type serverState struct {
	replica, oldPrimary, returned, backup bool
	free                                  time.Duration // from when on the next fault may begin
}

func (s Scenario) databaseAtStart() *serverState {
	return &serverState{replica: s.Servers.Replica != ""}
}

// apply changes the state by a step, or returns an error if the step is impossible in this state.
func (d *serverState) apply(f Step) error {
	switch {
	case !f.Kind.OfServers():
		return nil
	case f.At < d.free:
		return fmt.Errorf("faults of the database's servers come one after the other: begin this one at %s or later", Duration(d.free))
	case (f.Kind == Lag || f.Kind == Promote) && d.oldPrimary:
		return errors.New("the replica has been promoted: let the old primary rejoin first")
	case (f.Kind == Lag || f.Kind == Promote) && !d.replica:
		return errors.New("the database has no replica: give it one, as in: database: {replica: b}")
	case f.Kind == OldPrimary && (!d.oldPrimary || d.returned), f.Kind == Rejoin && !d.oldPrimary:
		return errors.New("there is no old primary for that: promote the replica first")
	case f.Kind == Restore && !d.backup:
		return errors.New("there is no backup: take one first, as in: at 5s: backup")
	}
	d.free = f.At + f.After + time.Second
	switch f.Kind {
	case Promote:
		d.oldPrimary, d.returned = true, false
	case OldPrimary:
		d.returned = true
	case Rejoin:
		d.oldPrimary = false
	case Backup:
		d.backup = true
	}
	return nil
}

// PossibleFaults are the faults without those that lack an earlier one, such as a restore without a backup.
func (s Scenario) PossibleFaults() []Step {
	state := s.databaseAtStart()
	return slices.DeleteFunc(slices.Clone(s.Faults), func(f Step) bool { return state.apply(f) != nil })
}
