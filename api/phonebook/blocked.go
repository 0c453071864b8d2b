package phonebook

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

type blockedReply = rest.Reply[v1.BlockedCaller]

func BlockedCallerView(b store.BlockedCaller) v1.BlockedCaller {
	return v1.BlockedCaller{ID: string(b.ID), CustomerID: string(b.CustomerID), Number: b.Number, Note: b.Note}
}

// ParseCaller returns the store.BlockedCaller.Number for a typed text.
func ParseCaller(country telephone.Country, text string) (string, error) {
	if strings.EqualFold(strings.TrimSpace(text), store.Anonymous) {
		return store.Anonymous, nil
	}
	return country.CallerPattern(text)
}

func (l Lists) blockedCallers(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.SearchPaging
	rest.Recent
}) (*rest.Reply[v1.Page[v1.BlockedCaller]], error) {
	page := in.Page()
	page.Search, page.Newest = in.TextOrNumber(l.country), in.Newest
	rows, err := l.books.ListBlockedCallers(ctx, scope, page)
	return rest.PageOf(page, rows, func(b store.BlockedCaller) string { return string(b.ID) }, BlockedCallerView), err
}

func addBlockedCaller(ctx context.Context, d *drafts.Draft, in *struct{ Body v1.AddBlockedCaller }) (*blockedReply, error) {
	customer, err := Owner(ctx, d, in.Body.CustomerID)
	if err != nil {
		return nil, err
	}
	return putBlockedCaller(ctx, d, store.BlockedCaller{}, store.BlockedCaller{ID: store.NewBlockedCallerID(), CustomerID: customer},
		v1.EditBlockedCaller{Number: &in.Body.Number, Note: &in.Body.Note})
}

// InBlockedCaller is the path of a blocked caller.
type InBlockedCaller struct {
	Caller string `path:"caller" maxLength:"64" doc:"Id"`
}

func editBlockedCaller(ctx context.Context, d *drafts.Draft, in *struct {
	InBlockedCaller
	Body v1.EditBlockedCaller
}) (*blockedReply, error) {
	b, err := d.BlockedCaller(ctx, auth.CallerOf(ctx).Scope, store.BlockedCallerID(in.Caller))
	if err != nil {
		return nil, err
	}
	return putBlockedCaller(ctx, d, b, b, in.Body)
}

func putBlockedCaller(ctx context.Context, d *drafts.Draft, old, b store.BlockedCaller, e v1.EditBlockedCaller) (*blockedReply, error) {
	parse := func(text string) (string, error) { return ParseCaller(d.Country, text) }
	if err := cmp.Or(setNumber("number", &b.Number, e.Number, parse), setText("note", &b.Note, e.Note)); err != nil {
		return nil, err
	}
	if n := d.Country.Read(b.Number); n.Known() && !strings.HasSuffix(b.Number, "*") && n.Listings() == nil {
		err := problem.New(http.StatusUnprocessableEntity, "number: carriers show %s for callers without a number; block anonymous", b.Number)
		return nil, refusal.Mark(err, "number", "placeholder-number")
	}
	return &blockedReply{Body: BlockedCallerView(b)}, d.PutBlockedCaller(ctx, old, b)
}

func removeBlockedCaller(ctx context.Context, d *drafts.Draft, in *InBlockedCaller) (*rest.Empty, error) {
	b, err := d.BlockedCaller(ctx, auth.CallerOf(ctx).Scope, store.BlockedCallerID(in.Caller))
	if err == nil {
		d.DeleteBlockedCaller(ctx, b)
	}
	return &rest.Empty{}, err
}
