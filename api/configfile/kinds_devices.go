package configfile

import (
	"cmp"

	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/store"
)

// ownerKey names the SIP user in whose path a device is.
const ownerKey = "sip-user"

func deviceKind() *kind {
	return define(kind{
		key: "devices", noun: "device", place: inCustomer, table: fields.Devices, identity: []string{"name", ownerKey},
		list: "list-devices", add: "add-device", edit: "edit-device", remove: "remove-device", generated: "url",
		traits: map[string]traits{
			"name": named, ownerKey: {required: true, refers: usersKey}, "vendor": {required: true},
			"keys": {tidy: func(_ *session, _ values, text string) string {
				if key, err := store.ParseLampKey(text); err == nil {
					return key.String()
				}
				return text
			}},
		},
		view: func(s *session, o *object, view body) {
			o.customer, o.user = cmp.Or(o.customer, s.state.customerOf(view.text("accountId"))), view.text("sipUser")
		},
		request: func(_ *session, _ *entry, r *request) { r.user = cmp.Or(r.user, r.body.text("sipUser")) },
	})
}
