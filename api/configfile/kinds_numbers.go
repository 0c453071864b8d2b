package configfile

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/crypto/bcrypt"

	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/numbers"
	"github.com/conclave-voice/conclave/api/rooms"
	"github.com/conclave-voice/conclave/store"
)

// The kinds in this file are the ways in for callers: access numbers, rooms, callbacks and call links.

const (
	forwardingAccount = "forwarding.account"
	forwardingContact = "forwarding.contact"
)

func numberKind() *kind {
	return define(kind{
		key: numbersKey, noun: "number", place: inCluster | inCustomer, table: fields.Numbers, identity: []string{"number"}, global: true,
		list: "list-numbers", add: "add-number", edit: "edit-number", remove: "remove-number",
		leftOut: map[string]string{"customer": nested, "leads-to": "it follows from the keys forwarding, application and callback"},
		traits: map[string]traits{
			codeSpace: {tidy: tidyCodeSpace}, "room": {refers: roomsKey}, "application": {refers: applicationsKey},
			"language": {tidy: tidyLanguage}, "languages": {tidy: tidyLanguage}, "callback": {editedAs: "application"},
			forwardingAccount: {refers: accountsKey, kept: true, sole: true, with: forwardingContact},
			forwardingContact: {concealed: true, tidy: func(s *session, v values, text string) string {
				if number := strings.TrimPrefix(text, "tel:"); strings.HasPrefix(number, "+") {
					return tidyNumber(s, v, number)
				}
				return text
			}},
		},
		defaults: func(_ *session, v values) values {
			return values{codeSpace: strings.TrimPrefix(v.text("number"), "+"), "language": defaultLanguage}
		},
		view:    viewNumber,
		request: requestNumber,
	})
}

// defaultLanguage is that of a number without one.
const defaultLanguage = "en"

func viewNumber(s *session, o *object, view body) {
	if room := view.text("roomId"); o.customer == "" && room != "" {
		o.customer = s.state.customerOf(room)
	}
	o.values["language"] = cmp.Or(view.text("language"), defaultLanguage)
	if id := view.text("groupId"); id != "" { // no other cluster knows the id
		o.values[forwardingContact] = strings.Replace(view.text(forwardingContact), id, url.PathEscape(view.text("groupName")), 1)
	}
}

// requestNumber names the kind of destination, and leaves out the fields of the others. The API clears those itself.
func requestNumber(s *session, e *entry, r *request) {
	leadsTo := store.ApplicationConference
	customerChooses := e.given.text(forwardingAccount) != "" && e.wanted.text(forwardingContact) == ""
	if customerChooses && e.wanted.text("room") == "" && leadsToRoomOfPayer(s, e) {
		delete(r.body, "roomId")
		delete(r.body, "forwarding")
		return
	}
	if e.wanted["callback"] == true {
		leadsTo = store.ApplicationCallback
	}
	if e.wanted.text("application") != "" {
		leadsTo = store.ApplicationProgram
	} else {
		delete(r.body, "applicationId")
	}
	if e.wanted.text(forwardingContact) != "" || customerChooses {
		leadsTo = store.ApplicationForward
	} else if rest, _ := r.body["forwarding"].(map[string]any); len(rest) == 0 {
		delete(r.body, "forwarding")
	}
	r.body["application"] = leadsTo
	if _, moves := r.body["roomId"]; moves { // the room may have been all that tied the number to its customer
		r.body["customerId"] = r.customer
	}
}

// leadsToRoomOfPayer reports whether a stored number leads to a room of the account that its entry names.
func leadsToRoomOfPayer(s *session, e *entry) bool {
	return e.object != nil && slices.ContainsFunc(s.state.sections[section{roomsKey, e.customerID()}], func(room *object) bool {
		return room.label == e.object.values.text("room") && strings.EqualFold(room.values.text("account"), e.wanted.text(forwardingAccount))
	})
}

func roomKind() *kind {
	k := define(kind{
		key: roomsKey, noun: "room", place: inCustomer, table: fields.Rooms, identity: []string{"name"}, repeats: true,
		list: "list-rooms", add: "add-room", edit: "edit-room", remove: "remove-room",
		leftOut: map[string]string{"version": noSetting},
		traits: map[string]traits{
			"name": named, "account": payer, "home-site": {kept: true}, "calls": {tidy: tidyNumber}, "interpretation": {tidy: tidyLanguage},
			codeSpace:     {kept: true, tidy: tidyCodeSpace, interim: store.NoNumber},
			"code-digits": {kept: true, matches: hasCodeDigits},
			"host-code":   accessCode("host-code"), "guest-code": accessCode("guest-code"),
		},
		view: func(_ *session, o *object, view body) {
			next, _ := view.get("schedule.next").([]any)
			o.expired = view["schedule"] != nil && len(next) == 0
			if digits := min(len(view.text("hostCode")), len(view.text("guestCode"))); digits > defaultCodeDigits {
				o.values["code-digits"] = float64(digits) // a copy of the room must not get shorter codes
			}
		},
		request: func(_ *session, _ *entry, r *request) {
			if r.body.get("schedule.start") == "" { // that alone removes the schedule
				r.body["schedule"] = body{"start": ""}
			}
		},
		complete: func(s *session, list []*object) error {
			owners, err := s.stage.RoomOwners(s.ctx)
			for _, o := range list {
				o.private = owners[store.RoomID(o.id)] != ""
			}
			return err
		},
	})
	k.defaults = func(s *session, v values) values {
		plain := s.defaultsFrom(k, func() any { return fields.RoomView(fields.RoomDefaults()) })
		if v.text("schedule.start") == "" {
			return plain
		}
		seconds, _ := v["schedule.length-seconds"].(float64)
		length, early, warning := rooms.ScheduleDefaults(time.Duration(seconds) * time.Second)
		return merged(plain, values{
			"schedule.length-seconds": length.Seconds(), "schedule.early-seconds": early.Seconds(), "schedule.warning-seconds": warning.Seconds(),
		})
	}
	return k
}

const defaultCodeDigits = 6

// hasCodeDigits only warns, because new codes would revoke the room's invitations.
func hasCodeDigits(s *session, e *entry, _ string) bool {
	if digits, _ := e.given["code-digits"].(float64); int(digits) > len(e.object.values.text("guest-code")) {
		s.warn(e.at, "%s keeps its shorter codes, because code-digits is for a new room; set host-code and guest-code", e)
	}
	return true
}

// accessCode returns the traits of a code. The API makes a new random one for no code, which would differ after each apply.
func accessCode(key string) traits {
	return traits{matches: func(_ *session, e *entry, code string) bool {
		return code == "" || code == "random" || code == e.object.values[key]
	}}
}

func callbackKind() *kind {
	return define(kind{
		key: "callbacks", noun: "callback", place: inCustomer, table: fields.Callbacks, identity: []string{"number"},
		list: "list-callbacks", add: "put-callback", edit: "put-callback", remove: "remove-callback",
		leftOut:  map[string]string{"keep-pin": noSetting},
		traits:   map[string]traits{"account": payer, "pin": {matches: hasPIN}, "granted": {kept: true, matches: hasGrant}},
		defaults: fixed(values{"granted": true}),
		request:  func(_ *session, e *entry, r *request) { r.body["keepPin"] = e.given["pin"] != "" },
	})
}

func hasPIN(s *session, e *entry, pin string) bool {
	p, _ := s.stage.CallbackPhone(s.ctx, store.Scope{CustomerID: store.CustomerID(e.object.customer)}, e.object.id) // it is listed
	return p.PIN == pin || bcrypt.CompareHashAndPassword([]byte(p.PIN), []byte(pin)) == nil
}

func hasGrant(s *session, e *entry, _ string) bool {
	has, wants := e.object.values["granted"], e.wanted["granted"]
	if has != wants && (has == true || !s.isOperator()) {
		s.fail(e.at, "%s: only an operator grants a phone, and only a removal ends the grant; leave granted out", e)
	}
	return has == wants
}

func callLinkKind() *kind {
	return define(kind{
		key: "call-links", noun: "call link", place: inCustomer, table: fields.CallLinks, identity: []string{"to", "name"}, repeats: true,
		list: "list-call-links", add: "make-call-link", remove: "revoke-call-link", generated: "path",
		traits: map[string]traits{"until": {kept: true}, "to": {tidy: func(s *session, v values, text string) string {
			if strings.ContainsFunc(text, unicode.IsLetter) { // a user or a group
				return text
			}
			return tidyNumber(s, v, text)
		}}},
		defaults: fixed(values{"max-calls-per-address": float64(numbers.DefaultCallsPerAddress)}),
	})
}
