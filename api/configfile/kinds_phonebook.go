package configfile

import (
	"cmp"

	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/phonebook"
)

func contactKind() *kind {
	number := traits{tidy: func(s *session, _ values, text string) string {
		listed, _ := s.config.Country.Listed(text)
		return cmp.Or(listed, text)
	}}
	return define(kind{
		key: "contacts", noun: "contact", place: inCustomer, table: fields.Contacts, identity: []string{"name", "company"},
		list: "list-contacts", add: "add-contact", edit: "edit-contact", remove: "remove-contact",
		leftOut: map[string]string{"customer": nested},
		traits:  map[string]traits{"name": {tidy: tidyName}, "company": {tidy: tidyName}, "number": number, "mobile": number},
	})
}

func blockedCallerKind() *kind {
	return define(kind{
		key: "blocked-callers", noun: "blocked caller", place: inCustomer, table: fields.BlockedCallers, identity: []string{"number"},
		list: "list-blocked-callers", add: "add-blocked-caller", edit: "edit-blocked-caller", remove: "remove-blocked-caller",
		leftOut: map[string]string{"customer": nested},
		traits: map[string]traits{"note": {tidy: tidyName}, "number": {tidy: func(s *session, _ values, text string) string {
			pattern, _ := phonebook.ParseCaller(s.config.Country, text)
			return cmp.Or(pattern, text)
		}}},
	})
}
