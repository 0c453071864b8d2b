package store

import "fmt"

// Nodes' records are validated less strictly than user input, because a call that took place must be stored. These checks catch bugs.

func (r NodeRun) Validate() error {
	if r.StartedAt.IsZero() {
		return invalid("start of the run", r.StartedAt, "it must be set")
	}
	return needed("node", r.Node)
}

func (c Conference) Validate() error {
	if c.Kind != KindMain && c.Kind != KindLocal {
		return invalid("kind of conference", c.Kind, "write main or local")
	}
	if c.StartedAt.IsZero() {
		return invalid("start of the conference", c.StartedAt, "it must be set")
	}
	return first(
		identified("conference id", c.ID),
		identified("room of the conference", c.RoomID),
		identified("customer of the conference", c.CustomerID),
		identified("account of the conference", c.AccountID),
		epoch(c.Epoch))
}

// ValidateStay checks a stay.
func ValidateStay(p Participant) error {
	if p.JoinedAt.IsZero() {
		return invalid("joining time", p.JoinedAt, "it must be set")
	}
	return first(
		identified("participant id", p.ID),
		inConference(p),
		identified("customer of the participant", p.CustomerID),
		identified("account of the participant", p.AccountID),
		epoch(p.Epoch),
		wholeSeconds("first interval", p.Rate.First, 0),
		wholeSeconds("next interval", p.Rate.Next, 0),
		currency(p.Currency),
		p.Leg.validate())
}

// inConference: only the stay of a call or of an extra service may be in none.
func inConference(p Participant) error {
	if p.ConferenceID == "" && (p.Rate.Service == ServiceOutgoing || p.Rate.Service == ServiceIncoming || p.Rate.Service.Extra()) {
		return nil
	}
	return identified("conference of the participant", p.ConferenceID)
}

func (l Leg) validate() error {
	switch {
	case l.IsZero():
		return nil
	case l.Since.IsZero():
		return invalid("answer of the voice call", l.Since, "it must be set")
	case l.Rate == nil:
		return invalid("rate of the voice call", "", "it must be set")
	}
	return first(l.Rate.Service.validate(), wholeSeconds("first interval", l.Rate.First, 0), wholeSeconds("next interval", l.Rate.Next, 0))
}

func (c Call) Validate() error {
	if c.StartedAt.IsZero() {
		return invalid("start of the call", c.StartedAt, "it must be set")
	}
	return identified("call id", c.ID)
}

// ValidateXDR checks a usage record, and that of its voice call.
func ValidateXDR(x XDR) error {
	if x.Leg != nil {
		if err := ValidateXDR(*x.Leg); err != nil {
			return fmt.Errorf("voice call of the stay: %w", err)
		}
		if x.Leg.Leg != nil || x.Leg.ID == x.ID || x.Leg.AccountID != x.AccountID || x.Leg.Currency != x.Currency {
			return invalid("xDR of the voice call", x.Leg.ID, "it needs an id of its own, and the stay's account and currency")
		}
	}
	if x.Amount < 0 {
		return invalid("amount of the xDR", x.Amount, "it must be 0 or more; corrections are ledger entries of their own")
	}
	if x.EndedAt.IsZero() {
		return invalid("end of the stay", x.EndedAt, "it must be set")
	}
	return first(
		identified("xDR id", x.ID),
		bounded("amount of the xDR", x.Amount),
		epoch(x.Epoch),
		wholeSeconds("duration", x.Duration, 0),
		wholeSeconds("waiting time", x.Waited, 0),
		wholeSeconds("billed time", x.Billed, 0),
		wholeSeconds("first interval", x.Rate.First, 0),
		wholeSeconds("next interval", x.Rate.Next, 0),
		currency(x.Currency),
		x.Inbound.validate("inbound"),
		x.Outbound.validate("outbound"),
		object("quality", x.Quality))
}

func (s Score) validate(direction string) error {
	switch {
	case s == Score{}:
		return nil
	case s.MOS < 100 || s.MOS > 500 || s.WorstMOS < 100 || s.WorstMOS > 500:
		return invalid(direction+" MOS", s, "in hundredths, it is 100 to 500, or 0 for not known")
	case s.Loss < 0 || s.Loss > 10_000:
		return invalid(direction+" loss", s.Loss, "in ten-thousandths, it is 0 to 10000")
	}
	return nil
}

func (e LedgerEntry) Validate() error {
	switch e.Kind {
	case EntryUsage, EntryTopUp, EntryRefund, EntryAdjustment, EntryCorrection:
	default:
		return invalid("kind of ledger entry", e.Kind, "write usage, top-up, refund, adjustment or correction")
	}
	return first(bounded("amount of the ledger entry", e.Amount), identified("ledger entry id", e.ID), identified("account of the ledger entry", e.AccountID))
}

func (e ConferenceEvent) Validate() error {
	if e.Seq < 1 {
		return invalid("sequence number of the event", e.Seq, "it counts from 1")
	}
	return first(needed("kind of event", e.Kind), object("detail of the event", e.Detail))
}

func (t CallStep) Validate() error {
	if t.Seq < 1 {
		return invalid("sequence number of the step", t.Seq, "it counts from 1")
	}
	return needed("step", t.Step)
}

// maxPage and defaultPage are the maximum and default page sizes.
const maxPage, defaultPage = 1000, 100

// Size returns the page's maximum number of rows. A limit out of range is an error, because a client would mistake a clamped page for the
// last.
func (p Page) Size() (int, error) {
	switch {
	case p.Limit == 0:
		return defaultPage, nil
	case p.Limit < 0 || p.Limit > maxPage:
		return 0, invalid("page limit", p.Limit, "it must be 1 to 1000, or 0 for 100")
	}
	return p.Limit, nil
}
