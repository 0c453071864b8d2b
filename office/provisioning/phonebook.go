package provisioning

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"text/template"

	"github.com/conclave-voice/conclave/store"
)

const (
	// maxColleagues bounds the work of a request, as store.MaxContacts does.
	maxColleagues = 2000
	pageSize      = 1000
)

// Entry is a colleague or a contact. One of its numbers may be empty.
type Entry struct{ Name, Number, Mobile string }

// Numbers returns those that it has.
func (e Entry) Numbers() []string { return strings.Fields(e.Number + " " + e.Mobile) }

func escapeEntries(entries []Entry, escape func(string) string) (escaped []Entry) {
	for _, e := range entries {
		escaped = append(escaped, Entry{escape(e.Name), escape(e.Number), escape(e.Mobile)})
	}
	return escaped
}

// phoneBookOf returns a user's colleagues before the contacts, because a phone drops the entries beyond its capacity.
func (c Config) phoneBookOf(ctx context.Context, u store.SIPUser) (entries []Entry, _ error) {
	account, err := c.Directory.Account(ctx, store.Scope{}, u.AccountID)
	if err != nil {
		return nil, err
	}
	users, err := readPages(ctx, account.CustomerID, maxColleagues, c.Directory.SIPUsersOf, store.SIPUser.Address)
	if err != nil {
		return nil, err
	}
	for _, other := range users {
		if other.Realm == u.Realm && other.Username != u.Username && !other.PBX.Enabled {
			entries = append(entries, Entry{Name: cmp.Or(other.Name, other.LocalName()), Number: cmp.Or(other.Extension, other.LocalName())})
		}
	}
	slices.SortStableFunc(entries, func(a, b Entry) int { return cmp.Compare(store.Fold(a.Name), store.Fold(b.Name)) })
	contacts, err := readPages(ctx, account.CustomerID, store.MaxContacts, c.Directory.ListContacts, store.Contact.Cursor)
	for _, contact := range contacts {
		entries = append(entries, Entry{contact.Label(), contact.Number, contact.Mobile})
	}
	return entries, err
}

func readPages[T any](ctx context.Context, customer store.CustomerID, limit int,
	list func(context.Context, store.Scope, store.Page) ([]T, error), cursor func(T) string,
) (all []T, _ error) {
	for page := (store.Page{Limit: pageSize}); ; page.After = cursor(all[len(all)-1]) {
		rows, err := list(ctx, store.Scope{CustomerID: customer}, page)
		if all = append(all, rows...); err != nil || len(rows) < pageSize || len(all) >= limit {
			return all, err
		}
	}
}

// xmlPhoneBooks are named by their vendors.
var xmlPhoneBooks = template.Must(template.ParseFS(builtIn, "templates/phonebook/*"))

func (h *Handler) servePhoneBook(ctx context.Context, w http.ResponseWriter, l login) error {
	entries, err := h.config.phoneBookOf(ctx, l.user)
	if err != nil {
		return err
	}
	if l.device.Vendor == store.Linphone {
		send(w, "text/vcard; charset=utf-8", vCards(entries, cmp.Or(l.user.Domain(), h.config.Servers[0].Host)))
		return nil
	}
	var file bytes.Buffer
	xml := format{isXML: true}
	if err := xmlPhoneBooks.ExecuteTemplate(&file, string(l.device.Vendor), escapeEntries(entries, xml.escape)); err != nil {
		return err
	}
	send(w, xml.contentType(), file.Bytes())
	return nil
}

// vCardText avoids the characters that need an escape (RFC 6350 section 3.4), because Linphone shows its backslash.
var vCardText = strings.NewReplacer(`\`, "/", ", ", " ", ",", " ")

// vCards writes SIP addresses, because Linphone would put its own country code before an extension.
func vCards(entries []Entry, domain string) (file []byte) {
	for _, e := range entries {
		file = fmt.Appendf(file, "BEGIN:VCARD\r\nVERSION:4.0\r\nFN:%s\r\n", vCardText.Replace(oneLine(e.Name)))
		for _, number := range e.Numbers() {
			file = fmt.Appendf(file, "IMPP:sip:%s@%s\r\n", url.PathEscape(number), domain)
		}
		file = append(file, "END:VCARD\r\n"...)
	}
	return file
}
