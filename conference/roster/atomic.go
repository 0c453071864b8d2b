package roster

import "github.com/conclave-voice/conclave/internal/fault"

// Atomically runs several commands so that all take effect, or none. It tries them on a copy of the roster first, so they must change
// nothing but the roster that they are given.
func (r *Roster) Atomically(commands func(*Roster) ([]Event, error)) ([]Event, error) {
	if !fault.Planted(fault.BatchPartial) {
		if _, err := commands(r.clone()); err != nil {
			return nil, err
		}
	}
	return commands(r)
}

// clone copies the members, which are all that an event changes in place.
func (r *Roster) clone() *Roster {
	c := *r
	c.members, c.byID, c.programs, c.inLobby = nil, nil, 0, 0
	for _, m := range r.members {
		c.add(new(*m))
	}
	return &c
}
