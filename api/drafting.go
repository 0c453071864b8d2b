package api

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// draft is a [store.Draft] with the settings that edits depend on, and their effects outside the store.
type draft struct {
	store.Draft
	editSettings

	rescheduled []store.Room      // whose schedules have changed
	limited     []store.AccountID // whose credit limits are lower
	renamed     []renaming
}

type editSettings struct {
	place            store.Place
	country          telephone.Country
	realm            string
	phoneServer      string
	customerSIPUsers int
	checkRecognition func() error
	now              func() time.Time
}

// drafter runs edits on drafts of the store, so that their lookups share round trips and their writes take one.
type drafter struct {
	store       Drafts
	settings    editSettings
	control     conferenceControl
	leases      Leases
	officeState *officestate.State
}

func newDrafter(s *server) drafter {
	settings := editSettings{
		place: s.Place, country: s.Country, realm: s.Realm, phoneServer: s.PhoneServer,
		customerSIPUsers: s.CustomerSIPUsers, checkRecognition: s.checkRecognition, now: s.now,
	}
	return drafter{store: s.Store, settings: settings, control: newConferenceControl(s), leases: s.Leases, officeState: s.OfficeState}
}

// run calls edit several times, so edit must have no effect outside its draft. Conferences, leases and the office state learn of the
// changes after the save.
func (r drafter) run(ctx context.Context, edit func(context.Context, *draft) error) error {
	var last *draft
	err := r.store.Draft(ctx, func(ctx context.Context, d store.Draft) error {
		last = &draft{Draft: d, editSettings: r.settings}
		return edit(ctx, last)
	})
	if err != nil {
		return err
	}
	if len(last.rescheduled) > 0 {
		r.control.reschedule(ctx, last.rescheduled)
	}
	recallLeases(ctx, r.leases, last.limited...)
	for _, user := range last.renamed {
		err = errors.Join(err, user.follow(r.officeState))
	}
	return err
}

// drafted turns an edit into the handler of an operation.
func drafted[I, O any](r drafter, edit func(context.Context, *draft, *I) (*O, error)) func(context.Context, *I) (*O, error) {
	return func(ctx context.Context, in *I) (out *O, err error) {
		err = r.run(ctx, func(ctx context.Context, d *draft) (err error) {
			out, err = edit(ctx, d, in)
			return err
		})
		return out, err
	}
}
