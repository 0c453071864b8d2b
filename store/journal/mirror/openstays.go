package mirror

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/journal/retained"
)

const (
	// watermarkLag is how far a database that has lost nothing may be behind a journal's last shipment.
	watermarkLag = 2 * time.Second
	// askInterval is the pause between two queries for whether a journal has been abandoned.
	askInterval = 3 * time.Second
)

// openStays are the stays that were in progress when a journal fell silent, if the database knows less of them.
type openStays struct {
	of        delivery
	last      Charges
	stays     map[store.ParticipantID]openStay // nil once they are settled
	asked     time.Time
	abandoned bool
}

type openStay struct {
	store.OpenStay
	began time.Duration  // by its sender's uptime
	seen  *time.Duration // the uptime of the last shipment that has followed it without a gap
}

// settle charges the stays if their journal has been abandoned. Call it repeatedly while that is silent.
func (o *openStays) settle(ctx context.Context, config VaultConfig, log *retained.Log, state journal.State, now time.Time) (err error) {
	ctx, cancel := context.WithTimeout(ctx, deliveryTime)
	defer cancel()
	if next := (delivery{log.Last(), state.Resumes}); o.of != next {
		// The database may have lost the verdict, too.
		*o = openStays{abandoned: o.abandoned && o.of.position == next.position}
		if err := o.load(ctx, config, log, state, now); err != nil {
			*o = openStays{}
			return err
		}
		o.of = next
	}
	if len(o.stays) == 0 || now.Sub(o.asked) < askInterval {
		return nil
	}
	o.asked = now
	if !o.abandoned {
		if o.abandoned, err = config.Watermarks.Abandoned(ctx, o.last.journal(), o.last.Until); err != nil || !o.abandoned {
			return err
		}
	}
	var records []store.XDR
	for _, s := range o.stays {
		dead := store.DeadStay{Participant: s.Participant, Reserved: s.Reserved, LastSeen: s.Participant.JoinedAt.Add(*s.seen - s.began)}
		records = append(records, config.Rate(dead, s.RoomName, now, config.Logger))
	}
	for batch := range slices.Chunk(records, deliveredAtOnce) {
		if err := config.Journal.Deliver(ctx, batch); err != nil {
			return err
		}
	}
	config.Logger.Info("settled the calls in progress of a lost journal from their copy", "node", o.last.Node, "stays", len(records))
	o.stays = nil
	return nil
}

func (o *openStays) load(ctx context.Context, config VaultConfig, log *retained.Log, state journal.State, now time.Time) error {
	last, since, err := lastShipment(ctx, config, log, now)
	if err != nil || last.Database != state.Database || last.Until.Sub(since) < watermarkLag {
		return err
	}
	o.last, o.stays = last, map[store.ParticipantID]openStay{}
	var until time.Time
	var seen *time.Duration
	return read(log, last.Until.Add(-2*roundTime-clockMargin), func(c Charges) error {
		// After a gap, the earlier stays are known to have lasted only until it. A repeated shipment is no gap.
		if seen == nil || c.From.After(until) || c.Uptime < *seen {
			seen = new(time.Duration)
		}
		until, *seen = c.Until, c.Uptime
		for _, s := range c.Open {
			o.stays[s.Participant.ID] = openStay{s, c.Uptime - s.Lasted, seen}
		}
		for _, id := range c.Moved {
			delete(o.stays, id)
		}
		records, err := c.records()
		for _, x := range records {
			delete(o.stays, x.ID)
		}
		return err
	})
}
