package call

// Mobility is the prospect of Failover.Shed for a call.
type Mobility uint8

const (
	// Immobile calls are not offered to another node: a hairpin, a meeting page, or a caller who would lose something.
	Immobile Mobility = iota
	// BehindNAT calls are offered, but another node is unlikely to reach their endpoints.
	BehindNAT
	// Mobile calls have no known obstacle.
	Mobile
)

// Mobility must run on the call's turn.
func (c *Call) Mobility() Mobility {
	switch f := &c.Failover; {
	case !f.owner().Movable(f.facts()) || f.Recovery != nil || !c.Emit(CanMove{}):
		return Immobile
	case c.Leg.Dialog().State().BehindNAT && f.handover.otherFlow() == PhoneFlow{}:
		return BehindNAT
	}
	return Mobile
}
