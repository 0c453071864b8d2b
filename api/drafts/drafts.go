package drafts

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/conferences"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/callflow/pbx"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// Draft is a [store.Draft] with the settings that edits depend on, and their effects outside the store.
type Draft struct {
	store.Draft
	editSettings

	Rescheduled []store.Room      // whose schedules have changed
	Limited     []store.AccountID // whose credit limits are lower
	renamed     []Renaming
	domains     domainChecks
}

type editSettings struct {
	Place            store.Place
	Cluster          backend.Cluster
	Network          pbx.Network
	Offices          store.Offices
	Country          telephone.Country
	Realm            string
	OffersSHA256     bool
	PhoneServer      string
	CustomerSIPUsers int
	CheckRecognition func() error
	Now              func() time.Time
}

// Drafter runs edits on drafts of the store, so that their lookups share round trips and their writes take one.
type Drafter struct {
	store       backend.Drafts
	settings    editSettings
	domains     domainChecks
	control     conferences.Control
	leases      backend.Leases
	officeState *officestate.State
}

func New(s *rest.Server) Drafter {
	settings := editSettings{
		Place: s.Place, Country: s.Country, Realm: s.Realm, PhoneServer: s.PhoneServer, Cluster: s.Cluster, Network: s.Store,
		CustomerSIPUsers: s.CustomerSIPUsers, CheckRecognition: s.CheckRecognition, Now: s.Now, OffersSHA256: s.OffersSHA256,
		Offices: s.Store,
	}
	return Drafter{store: s.Store, settings: settings, control: conferences.NewControl(s), leases: s.Leases, officeState: s.OfficeState,
		domains: newDomainChecks(s)}
}

// Run calls edit several times, so edit must have no effect outside its draft. Conferences, leases and the office state learn of the
// changes after the save.
func (r Drafter) Run(ctx context.Context, edit func(context.Context, *Draft) error) error {
	var last *Draft
	domains := r.domains.forRequest()
	err := r.store.Draft(ctx, func(ctx context.Context, d store.Draft) error {
		last = &Draft{Draft: d, editSettings: r.settings, domains: domains}
		return edit(ctx, last)
	})
	if err != nil {
		return err
	}
	rescheduled, limited, renamed := last.Rescheduled, last.Limited, last.renamed // a deferred effect must not keep the draft alive
	return backend.AfterSave(ctx, func(ctx context.Context) (err error) {
		if len(rescheduled) > 0 {
			r.control.Reschedule(ctx, rescheduled)
		}
		RecallLeases(ctx, r.leases, limited...)
		for _, user := range renamed {
			err = errors.Join(err, user.Follow(r.officeState))
		}
		return err
	})
}

// Handler turns an edit into the handler of an operation.
func Handler[I, O any](r Drafter, edit func(context.Context, *Draft, *I) (*O, error)) func(context.Context, *I) (*O, error) {
	return func(ctx context.Context, in *I) (out *O, err error) {
		err = r.Run(ctx, func(ctx context.Context, d *Draft) (err error) {
			out, err = edit(ctx, d, in)
			return err
		})
		return out, err
	}
}

// RecallLeases keeps nodes from spending funds that are being withdrawn.
func RecallLeases(ctx context.Context, leases backend.Leases, accounts ...store.AccountID) {
	if leases != nil && len(accounts) > 0 {
		leases.Recall(ctx, accounts...)
	}
}
