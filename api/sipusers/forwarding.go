package sipusers

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/office/usersettings"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// userSettings has the handlers of a SIP user's forwarding and speed dials. They work without the database.
type userSettings struct {
	forwarding *usersettings.Forwarding
	speedDials *usersettings.SpeedDials
	inviter    backend.Inviter
	replica    backend.Copy
	realm      string
	database   *backend.Database
	names      store.NameLister
}

func registerUserSettings(s *rest.Server) {
	h := userSettings{
		forwarding: usersettings.NewForwarding(s.OfficeState), speedDials: usersettings.NewSpeedDials(s.OfficeState),
		inviter: s.Inviter, replica: s.Copy, realm: s.Realm, database: s.Database, names: s.Store,
	}
	reading, writing := []int{http.StatusNotFound}, []int{http.StatusNotFound, http.StatusConflict}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/sip-users/{username}/forwarding", ID: "get-forwarding", Tag: "Office",
		Summary: "Show a SIP user's forwarding and do not disturb", Access: auth.Reader, Asks: true, Errors: reading}, h.getForwarding)
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/sip-users/{username}/forwarding", ID: "edit-forwarding", Tag: "Office",
		Summary: "Change a SIP user's forwarding and do not disturb", Doc: "A destination that the user could not dial is refused.",
		Access: auth.Manager, Asks: true, Errors: writing}, h.editForwarding)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/sip-users/{username}/speed-dials", ID: "get-speed-dials", Tag: "Office",
		Summary: "Show a SIP user's own speed dials", Access: auth.Reader, Asks: true, Errors: reading}, h.getSpeedDials)
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/sip-users/{username}/speed-dials", ID: "edit-speed-dials", Tag: "Office",
		Summary: "Change a SIP user's own speed dials", Doc: "Speed dials that are not given stay.",
		Access: auth.Manager, Asks: true, Errors: writing}, h.editSpeedDials)
}

// userToEdit finds the user whose settings a request changes.
func (h userSettings) userToEdit(ctx context.Context, name string) (store.SIPUser, store.CustomerID, error) {
	u, customer, err := lookup.ReplicatedUser(ctx, h.replica, h.realm, name)
	if err != nil {
		return u, "", err
	}
	rest.SetAuditObject(ctx, store.Object{Kind: "sip-user", ID: u.Address(), Name: u.Username}, customer)
	return u, customer, nil
}

func (h userSettings) forwardingView(customer store.CustomerID, u store.SIPUser) v1.CallForwarding {
	to := func(when dialplan.ForwardCondition) string { return h.forwarding.Destination(customer, u, when) }
	return v1.CallForwarding{
		Always: to(dialplan.ForwardAlways), Busy: to(dialplan.ForwardBusy),
		NoAnswer: to(dialplan.ForwardNoAnswer), Unregistered: to(dialplan.ForwardUnregistered),
		Mobile: to(dialplan.ForwardMobile), DoNotDisturb: h.forwarding.DoNotDisturb(customer, u),
	}
}

// listedForwarding returns a function that gives a user's forwarding, or nil if it has none.
func listedForwarding(ctx context.Context, state *officestate.State, replica backend.Copy,
	realm string) func(store.SIPUser) *v1.CallForwarding {
	h, customers := userSettings{forwarding: usersettings.NewForwarding(state)}, map[store.AccountID]store.CustomerID{}
	return func(u store.SIPUser) *v1.CallForwarding {
		if _, known := customers[u.AccountID]; !known {
			account, _ := replica.Account(ctx, store.Scope{}, u.AccountID) // without its customer nothing is found
			customers[u.AccountID] = account.CustomerID
		}
		if v := h.forwardingView(customers[u.AccountID], u); v != (v1.CallForwarding{}) && u.Realm == realm {
			return &v
		}
		return nil
	}
}

func (h userSettings) getForwarding(ctx context.Context, in *lookup.InUser) (*rest.Reply[v1.CallForwarding], error) {
	u, customer, err := lookup.ReplicatedUser(ctx, h.replica, h.realm, in.Username)
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.CallForwarding]{Body: h.forwardingView(customer, u)}, nil
}

func (h userSettings) editForwarding(ctx context.Context, in *struct {
	lookup.InUser
	Body v1.CallForwardingEdit
}) (*rest.Reply[v1.CallForwarding], error) {
	u, customer, err := h.userToEdit(ctx, in.Username)
	if err != nil {
		return nil, err
	}
	b, before := in.Body, h.forwardingView(customer, u)
	checked := map[dialplan.ForwardCondition]string{}
	for _, rule := range []struct {
		when  dialplan.ForwardCondition
		to    *string
		field string
	}{
		{dialplan.ForwardAlways, b.Always, "always"}, {dialplan.ForwardBusy, b.Busy, "busy"},
		{dialplan.ForwardNoAnswer, b.NoAnswer, "noAnswer"}, {dialplan.ForwardUnregistered, b.Unregistered, "unregistered"},
		{dialplan.ForwardMobile, b.Mobile, "mobile"},
	} {
		if rule.to != nil {
			if checked[rule.when], err = h.checkDestination(ctx, u, rule.when, strings.TrimSpace(*rule.to)); err != nil {
				return nil, refusal.At(err, rule.field)
			}
		}
	}
	if err := h.forwarding.Edit(customer, u, checked, b.DoNotDisturb); err != nil {
		return nil, err
	}
	after := h.forwardingView(customer, u)
	rest.ChangedOutsideStore(ctx, before, after)
	return &rest.Reply[v1.CallForwarding]{Body: after}, nil
}

// checkDestination returns a destination in its stored form, unless the user could not dial it.
func (h userSettings) checkDestination(ctx context.Context, u store.SIPUser, when dialplan.ForwardCondition, to string) (string, error) {
	if to == "" {
		return "", nil
	}
	if err := store.ValidateDestination("destination", to); err != nil {
		return "", err
	}
	target, err := h.inviter.Explain(ctx, outbound.Query{Dialled: to, User: u.Username, Forwarding: true})
	if errors.Is(err, dialplan.ErrUnknown) {
		err = fmt.Errorf("%w%s", err, h.colleagueHint(ctx, u, to))
	}
	if err != nil && outbound.StatusOf(err) != http.StatusServiceUnavailable {
		reason := refusalReason(ctx, err)
		err = refusal.From(problem.New(http.StatusUnprocessableEntity, "%s cannot forward calls to %q: %s", u.Username, to, reason), "", reason)
	}
	if err == nil && when == dialplan.ForwardMobile {
		err = refusal.Mark(outbound.CheckMobile(target), "", "phone-number")
	}
	return target.Dialable(to), err
}

// colleagueHint is lookup.MemberHint for a user's customer. It is empty while the database is unavailable.
func (h userSettings) colleagueHint(ctx context.Context, u store.SIPUser, typed string) string {
	hint, _ := backend.Query(ctx, h.database, func(ctx context.Context) (string, error) {
		account, err := h.replica.Account(ctx, store.Scope{}, u.AccountID)
		if err != nil {
			return "", err
		}
		return lookup.MemberHint(ctx, h.names, account.CustomerID, typed), nil
	})
	return hint
}

// refusalReason tells a SIP user nothing of its customer's account or of the operator's routes.
func refusalReason(ctx context.Context, err error) error {
	if errors.Is(err, rights.ErrCallsOut) {
		err = refusal.Mark(err, "", "no-outside-calls")
	}
	switch {
	case auth.CallerOf(ctx).Role != auth.RoleUser:
		return err
	case errors.Is(err, rights.ErrCallsOut):
		return refusal.From(errors.New(rights.AskForCallsOut), "", err)
	}
	return refusal.Mark(errors.New("check the number, or ask your administrator"), "", "destination-refused")
}

func (h userSettings) getSpeedDials(ctx context.Context, in *lookup.InUser) (*rest.Reply[v1.SpeedDials], error) {
	u, customer, err := lookup.ReplicatedUser(ctx, h.replica, h.realm, in.Username)
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.SpeedDials]{Body: v1.SpeedDials{SpeedDials: h.speedDials.All(customer, u)}}, nil
}

func (h userSettings) editSpeedDials(ctx context.Context, in *struct {
	lookup.InUser
	Body v1.SpeedDials
}) (*rest.Reply[v1.SpeedDials], error) {
	u, customer, err := h.userToEdit(ctx, in.Username)
	if err != nil {
		return nil, err
	}
	before, changes := v1.SpeedDials{SpeedDials: h.speedDials.All(customer, u)}, in.Body.SpeedDials
	for digits, to := range changes {
		changes[digits] = strings.TrimSpace(to)
	}
	if err := h.speedDials.Edit(customer, u, changes); err != nil {
		return nil, err
	}
	after := v1.SpeedDials{SpeedDials: h.speedDials.All(customer, u)}
	rest.ChangedOutsideStore(ctx, before, after)
	return &rest.Reply[v1.SpeedDials]{Body: after}, nil
}
