package outbound

import (
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Resolve runs the dial plan on the node's catalogue.
func (d *Dialer) Resolve(ctx context.Context, r dialplan.Request) (dialplan.Target, error) {
	return d.resolveWith(ctx, r, facts{ctx, d})
}

func (d *Dialer) resolveWith(ctx context.Context, r dialplan.Request, f dialplan.Facts) (dialplan.Target, error) {
	if r.Customer != "" {
		r.Office = officeFacts{ctx, d, r.Customer}
	}
	r.ShortRoutes = func(s routing.Short) ([]routing.Route, error) { return d.config.Trunks.ShortRoutes(ctx, s) }
	return dialplan.Resolve(r, f)
}

// checkMailbox refuses a target that leaves a message for a user who does not exist.
func (d *Dialer) checkMailbox(ctx context.Context, customer store.CustomerID, t dialplan.Target) error {
	if feature := t.Handler.Feature; feature.Feature == store.FeatureLeaveMessage {
		if _, found := d.config.Directory.Colleague(ctx, customer, feature.Argument); !found {
			return fmt.Errorf("%w mailbox %.64q: write the name or extension of a SIP user", store.ErrInvalid, feature.Argument)
		}
	}
	return nil
}

// facts is the dialplan.Facts of one request.
type facts struct {
	ctx context.Context
	*Dialer
}

func (f facts) Country() telephone.Country { return f.node.Country }

func (f facts) Realm() string { return f.config.Directory.Realm }

func (f facts) Domain(c store.CustomerID) string { return f.config.Directory.DomainOf(f.ctx, c) }

func (f facts) AccessNumber(n telephone.Number) (store.AccessNumber, error) {
	own, err := f.node.Billing.AuthorizeNumber(f.ctx, n)
	if errors.Is(err, billing.ErrUnknownNumber) {
		err = store.ErrNotFound
	}
	return own, err
}

func (f facts) Service(code string) (store.Application, bool) { return f.config.Service(code) }

func (f facts) Room(id string) (store.Room, bool) { return f.config.Directory.RoomAt(f.ctx, id) }

func (f facts) Owner(room store.Room) (rights.Owner, error) {
	return f.config.Directory.OwnerOf(f.ctx, room)
}

func (f facts) User(name string) (store.SIPUser, store.CustomerID) {
	return f.config.Directory.User(f.ctx, name)
}

func (f facts) PhonesApplication(account store.AccountID) (store.ApplicationID, bool) {
	app, err := f.config.Applications.PhonesApplication(f.ctx, account)
	return app.ID, err == nil
}

func (f facts) Routes(number string) ([]routing.Route, error) {
	return f.config.Trunks.Routes(f.ctx, number)
}

func (f facts) Parse(uri string) (dialplan.Address, error) {
	c, err := signaling.ReadContact(uri)
	return dialplan.Address{URI: c.URI, User: c.User, Host: c.Host}, err
}

func (f facts) AtCarrier(a dialplan.Address) (bool, error) {
	return f.config.Trunks.IsCarrier(f.ctx, signaling.Contact{URI: a.URI, User: a.User, Host: a.Host})
}

// officeFacts is the dialplan.Office of one request.
type officeFacts struct {
	ctx context.Context
	*Dialer
	customer store.CustomerID
}

func (f officeFacts) Settings() store.Office { return f.config.Directory.Settings(f.ctx, f.customer) }

func (f officeFacts) Extension(digits string) (store.SIPUser, bool) {
	return f.config.Directory.Extension(f.ctx, f.customer, digits)
}

func (f officeFacts) Group(key string) (store.Group, bool) {
	g, err := f.config.Directory.Group(f.ctx, f.customer, key)
	return g, err == nil
}

func (f officeFacts) SpeedDial(u store.SIPUser, digits string) string {
	if f.SpeedDials == nil {
		return ""
	}
	return f.SpeedDials.Get(f.customer, u, digits)
}

func (f officeFacts) LastDialled(u store.SIPUser) string {
	if f.SpeedDials == nil {
		return ""
	}
	return f.SpeedDials.Last(f.customer, u)
}

// NoteDialled remembers the target of a phone's call for redial, unless it is a feature.
func (d *Dialer) NoteDialled(r dialplan.Request, t dialplan.Target) {
	to := t.Dialable(r.To.String())
	if d.SpeedDials == nil || r.Actor.User == nil || r.Actor.User.PBX.Enabled || t.IsFeature() || len(to) > store.MaxDestination {
		return
	}
	if err := d.SpeedDials.SetLast(r.Customer, *r.Actor.User, to, d.node.Clock.Now()); err != nil {
		d.node.Logger.Warn("saving the destination for redial failed", "user", r.Actor.User.Username, "error", err)
	}
}
