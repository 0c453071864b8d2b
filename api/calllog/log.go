package calllog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/usage"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

const (
	// queriesPerPage bounds the work for a page whose filter matches few calls.
	queriesPerPage = 10
	// maxExported calls are in a file, which is made in memory.
	maxExported = 100_000
)

type resource struct {
	store   backend.Store
	replica backend.Copy
	realm   string
	country telephone.Country
	now     func() time.Time
}

// Register adds the package's operations.
func Register(s *rest.Server) {
	const (
		paged = "It has one entry for each call, the newest first, for as long as traces are retained. " +
			"A page may be short or empty and have a next cursor; the search continues there."
		ofOne = " Operators and resellers must name a customer."
	)
	h := resource{store: s.Store, replica: s.Copy, realm: s.Realm, country: s.Country, now: s.Now}
	notFound := []int{http.StatusNotFound}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/call-log", ID: "list-call-log", Tag: "Calls",
		Summary: "List a customer's call log", Doc: paged + ofOne + " The switchboard gets the last 24 hours.",
		Access: auth.Reader, Errors: notFound}, rest.WithScope(h.list))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/sip-users/{username}/call-log", ID: "list-user-call-log", Tag: "Calls",
		Summary: "List a SIP user's call log", Doc: paged, Access: auth.Reader, Errors: notFound}, h.listOfUser)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/call-log/export", ID: "export-call-log", Tag: "Calls",
		Summary: "Export a call log as CSV or XLSX", Doc: "A file has up to 100,000 calls." + ofOne,
		Access: auth.Reader, Errors: notFound, Export: true, Streaming: true, Audited: true}, rest.WithScope(h.export))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/call-log/report", ID: "get-call-report", Tag: "Calls",
		Summary: "Sum a call log by hour and by queue", Doc: "The default period is the last 7 days." + ofOne,
		Access: auth.Reader, Errors: notFound}, rest.WithScope(h.report))
}

// Filters are the parameters of every call log.
type Filters struct {
	rest.Window
	Direction string `query:"direction" enum:"incoming,outgoing,internal"`
	Outcome   string `query:"outcome" enum:"answered,missed,abandoned,voice-mail,callback,blocked,unanswered,busy,failed,in-progress" doc:"missed includes abandoned and voice-mail"`
	Search    string `query:"search" maxLength:"100" doc:"An extension, or a part of a name or of a number in any notation"`
}

// Parties are the further parameters of a customer's log.
type Parties struct {
	User  string `query:"user" maxLength:"255" doc:"Only calls from or for this SIP user, or that have rung its phones"`
	Group string `query:"group" maxLength:"255" doc:"Only calls that have come to this group: its name, extension or id"`
}

// Zone is the parameter of a time zone.
type Zone struct {
	Zone string `query:"zone" maxLength:"64" default:"UTC" doc:"Time zone of the hours" example:"Europe/Berlin"`
}

func (h resource) filtered(ctx context.Context, scope store.Scope, f Filters, p Parties) (*reader, error) {
	r, err := h.newReader(ctx, scope, f.Window)
	if err != nil {
		return nil, err
	}
	r.filter = filter{direction: f.Direction, outcome: f.Outcome}
	r.filter.search(f.Search, h.country)
	if name := strings.TrimSpace(p.User); name != "" {
		u, err := lookup.UserFor(ctx, h.replica, h.realm, scope.CustomerID, name)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
		if r.filter.user = u.Key(); r.names[u.Key()].Kind != kindUser {
			return nil, fmt.Errorf("SIP user %q: %w", name, store.ErrNotFound)
		}
		if auth.CallerOf(ctx).SIPUser == u.Username {
			r.self = r.names[u.Key()]
		}
	}
	if name := strings.TrimSpace(p.Group); name != "" {
		groups, err := h.store.FindGroups(ctx, scope, name)
		if err != nil {
			return nil, err
		}
		r.filter.group = string(groups[0].ID)
	}
	r.phoneBook, r.country = h.replica, h.country
	return r, r.hintContacts(ctx)
}

func (h resource) list(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.Paging
	Filters
	Parties
}) (*rest.Reply[v1.Page[v1.LoggedCall]], error) {
	r, err := h.filtered(ctx, scope, in.Filters, in.Parties)
	if err != nil {
		return nil, err
	}
	return r.page(ctx, in.Page())
}

func (h resource) listOfUser(ctx context.Context, in *struct {
	lookup.InUser
	rest.Paging
	Filters
}) (*rest.Reply[v1.Page[v1.LoggedCall]], error) {
	u, customer, err := lookup.ReplicatedUser(ctx, h.store, h.realm, in.Username)
	if err != nil {
		return nil, err
	}
	r, err := h.filtered(ctx, store.Scope{CustomerID: customer}, in.Filters, Parties{User: u.Username})
	if err != nil {
		return nil, err
	}
	return r.page(ctx, in.Page())
}

func (r *reader) page(ctx context.Context, want store.Page) (*rest.Reply[v1.Page[v1.LoggedCall]], error) {
	page, calls := v1.Page[v1.LoggedCall]{Items: []v1.LoggedCall{}, Next: want.After}, min(want.Limit, callsPerQuery)
	for range queriesPerPage {
		entries, next, err := r.read(ctx, store.Page{After: page.Next, Limit: calls})
		if err != nil {
			return nil, err
		}
		if room := want.Limit - len(page.Items); len(entries) > room {
			entries, next = entries[:room], entries[room-1].ID
		}
		for _, e := range entries {
			page.Items = append(page.Items, e.LoggedCall)
		}
		if page.Next, calls = next, callsPerQuery; next == "" || len(page.Items) == want.Limit {
			break
		}
	}
	return &rest.Reply[v1.Page[v1.LoggedCall]]{Body: page}, nil
}

func (h resource) export(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	Filters
	Parties
	Zone
	usage.ReportFile
}) (*huma.StreamResponse, error) {
	zone, err := usage.ZoneIn(in.Zone.Zone)
	if err != nil {
		return nil, err
	}
	r, err := h.filtered(ctx, scope, in.Filters, in.Parties)
	if err != nil {
		return nil, err
	}
	rows := [][]string{{"started_at", "zone", "direction", "outcome", "from_number", "from_name", "to_number", "to_name", "dialled",
		"via", "answered_by", "wait_seconds", "talk_seconds", "id"}}
	for page := (store.Page{Limit: callsPerQuery}); ; {
		entries, next, err := r.read(ctx, page)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			rows = append(rows, []string{e.StartedAt.In(zone).Format(time.DateTime), zone.String(), e.Direction, e.Outcome,
				e.From.Number, nameOf(e.From), e.To.Number, nameOf(e.To), e.Dialled, listOf(e.Via), listOf(e.AnsweredBy),
				strconv.FormatInt(e.WaitSeconds, 10), strconv.FormatInt(e.TalkSeconds, 10), e.ID})
		}
		if len(rows)-1 > maxExported {
			err = problem.New(http.StatusUnprocessableEntity, "there are more than %d calls; export a shorter period", maxExported)
			return nil, refusal.Mark(err, "", "too-many-calls")
		}
		if page.After = next; next == "" {
			return in.Send(rows)
		}
	}
}

func nameOf(p v1.CallParty) string {
	if p.Kind == kindNumber {
		return p.Name
	}
	return cmp.Or(p.Name, p.Kind)
}

func listOf(parties []v1.CallParty) string {
	var names []string
	for _, p := range parties {
		names = append(names, cmp.Or(nameOf(p), p.Number))
	}
	return strings.Join(names, "; ")
}
