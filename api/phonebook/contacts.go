package phonebook

import (
	"cmp"
	"context"
	"encoding/base64"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

func ContactView(c store.Contact) v1.Contact {
	return v1.Contact{ID: string(c.ID), CustomerID: string(c.CustomerID), Name: c.Name, Company: c.Company, Number: c.Number, Mobile: c.Mobile}
}

// Contacts does not use rest.Paging, because its cursor contains a name.
func (l Lists) Contacts(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.Searchable
	After string `query:"after" maxLength:"400" doc:"Cursor: the next field of the previous page"`
	Limit int    `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"Maximum number of items"`
}) (*rest.Reply[v1.Page[v1.Contact]], error) {
	after, err := base64.RawURLEncoding.DecodeString(in.After)
	if err != nil {
		return nil, problem.New(http.StatusUnprocessableEntity, "after: give the next field of the previous page")
	}
	page := store.Page{After: string(after), Limit: in.Limit, Search: in.TextOrNumber(l.country)}
	rows, err := l.books.ListContacts(ctx, scope, page)
	cursor := func(c store.Contact) string { return base64.RawURLEncoding.EncodeToString([]byte(c.Cursor())) }
	return rest.PageOf(page, rows, cursor, ContactView), err
}

func AddContact(ctx context.Context, d *drafts.Draft, in *struct{ Body v1.AddContact }) (*rest.Reply[v1.Contact], error) {
	b := in.Body
	customer, err := Owner(ctx, d, b.CustomerID)
	if err != nil {
		return nil, err
	}
	return putContact(ctx, d, store.Contact{}, store.Contact{ID: store.NewContactID(), CustomerID: customer},
		v1.EditContact{Name: &b.Name, Company: &b.Company, Number: &b.Number, Mobile: &b.Mobile})
}

// InContact is the path of a contact.
type InContact struct {
	Contact string `path:"contact" maxLength:"64" doc:"Id"`
}

func EditContact(ctx context.Context, d *drafts.Draft, in *struct {
	InContact
	Body v1.EditContact
}) (*rest.Reply[v1.Contact], error) {
	c, err := d.Contact(ctx, auth.CallerOf(ctx).Scope, store.ContactID(in.Contact))
	if err != nil {
		return nil, err
	}
	return putContact(ctx, d, c, c, in.Body)
}

func putContact(ctx context.Context, d *drafts.Draft, old, c store.Contact, e v1.EditContact) (*rest.Reply[v1.Contact], error) {
	err := cmp.Or(setText("name", &c.Name, e.Name), setText("company", &c.Company, e.Company),
		setNumber("number", &c.Number, e.Number, d.Country.Listed), setNumber("mobile", &c.Mobile, e.Mobile, d.Country.Listed))
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Contact]{Body: ContactView(c)}, d.PutContact(ctx, old, c)
}

func removeContact(ctx context.Context, d *drafts.Draft, in *InContact) (*rest.Empty, error) {
	c, err := d.Contact(ctx, auth.CallerOf(ctx).Scope, store.ContactID(in.Contact))
	if err == nil {
		d.DeleteContact(ctx, c)
	}
	return &rest.Empty{}, err
}
