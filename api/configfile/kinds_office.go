package configfile

import (
	"cmp"
	"maps"
	"net/url"
	"path"
	"slices"

	"github.com/conclave-voice/conclave/api/configfile/shape"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/sipusers"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

// The kinds in this file are a customer's phone system. What users set at their phones is no part of it.

const listenersKey = "mailbox-listeners"

func userKind() *kind {
	return define(kind{
		key: usersKey, noun: "SIP user", place: inCustomer, table: fields.SIPUsers, identity: []string{"username", "realm"}, global: true,
		list: "list-sip-users", add: "put-sip-user", edit: "edit-sip-user", remove: "remove-sip-user", generated: "password",
		traits: map[string]traits{
			"account": payer, "password": {matches: hasPassword}, "password-hash": {matches: hasPasswordHash}, "name": named,
			"pbx-address": {tidy: tidyPBXAddress}, "pbx-second-address": {tidy: tidyPBXAddress},
			"realm": {tidy: func(s *session, _ values, text string) string {
				if text == s.config.Realm {
					return ""
				}
				return text
			}},
		},
		extra:    []*field{extraField[[]string](listenersKey, "The colleagues who share its mailbox", traits{write: writeListeners})},
		defaults: fixed(values{"calls-out": true, "voice-mail": "default", "record-calls": "on-demand"}),
		view: func(s *session, o *object, view body) {
			o.customer = cmp.Or(o.customer, s.state.customerOf(view.text("accountId")))
			o.values["voice-mail"] = cmp.Or(view.text("voiceMail"), "default")
			o.values["record-calls"] = cmp.Or(view.text("recordCalls"), "on-demand")
		},
		complete: completeUsers,
		request: func(s *session, e *entry, r *request) {
			if password, hash := e.wanted.text("password"), e.wanted.text("password-hash"); password != "" && hash != "" {
				r.body["password"], r.body["passwordHash"] = password, hash // is refused; otherwise each apply would set the other one
			}
			switch {
			case e.object != nil || r.body["password"] != nil || r.body["passwordHash"] != nil:
			case s.caller.Administers():
				e.generated = sipusers.GeneratePassword()
				r.body["password"] = e.generated
			case r.body["realm"] == nil:
				r.operation = "add-sip-user"
			}
		},
	})
}

// tidyPBXAddress leaves a malformed address for the API to refuse.
func tidyPBXAddress(_ *session, _ values, text string) string {
	if a, err := store.ParsePBXAddress(text); err == nil {
		return a.String()
	}
	return text
}

// pbxHosts returns those of a user's well-formed addresses.
func pbxHosts(user values) (hosts []string) {
	for _, key := range []string{"pbx-address", "pbx-second-address"} {
		if a, _ := store.ParsePBXAddress(user.text(key)); a.Host != "" {
			hosts = append(hosts, a.Host)
		}
	}
	return hosts
}

// userKey returns a user that has only its address.
func (s *session) userKey(v values) store.SIPUser {
	return store.SIPUser{Username: v.text("username"), Realm: cmp.Or(v.text("realm"), s.config.Realm)}
}

// hasPassword tells nothing to a caller who may not set passwords, because it could try them out.
func hasPassword(s *session, e *entry, password string) bool {
	u := s.userKey(e.object.values)
	_, hash := screening.HA1(u.LocalName(), u.DigestRealm(), password)
	return s.caller.Administers() && storedUser(e).HA1SHA256 == hash
}

// hasPasswordHash is hasPassword for a hash.
func hasPasswordHash(s *session, e *entry, text string) bool {
	hash, err := sipusers.ParseHash(storedUser(e), text)
	return s.caller.Administers() && err == nil && storedUser(e).HA1MD5 == hash
}

// storedUser is zero for a user that this session has added.
func storedUser(e *entry) store.SIPUser {
	u, _ := e.object.stored.(store.SIPUser)
	return u
}

// completeUsers adds the hashes of the passwords, and the listeners of the mailboxes.
func completeUsers(s *session, users []*object) error {
	stored := map[string]store.SIPUser{}
	for page := (store.Page{Limit: rest.MaxPage}); ; {
		list, err := s.stage.SIPUsersOf(s.ctx, s.caller.Scope, page)
		if err != nil {
			return err
		}
		for _, u := range list {
			stored[u.Address()], page.After = u, u.Address()
		}
		if len(list) < page.Limit {
			break
		}
	}
	for _, o := range users {
		u := stored[s.userKey(o.values).Address()]
		names, pending := s.listeners[u.Username]
		if !pending {
			names = s.config.Mailboxes.Listeners.Names(mailbox.Of(store.CustomerID(o.customer), u))
		}
		listeners := []any{}
		for _, name := range names {
			if _, exists := stored[s.userKey(values{"username": name}).Address()]; exists && u.Realm == s.config.Realm {
				listeners = append(listeners, name)
			}
		}
		o.stored, o.values[listenersKey] = u, listeners
	}
	return nil
}

func writeListeners(s *session, e *entry) error {
	r := e.request("put-mailbox-listeners")
	r.body = body{"listeners": e.wanted[listenersKey]}
	view, err := s.change(r)
	if err == nil {
		s.listeners[e.object.id] = convert[[]string](view["listeners"])
	}
	return err
}

func promptKind() *kind {
	parameter := func(key, viewPath, usage string, t traits) *field {
		f := extraField[string](key, usage, t)
		f.path, f.viewPath = key, viewPath
		return f
	}
	return define(kind{
		key: promptsKey, noun: "prompt", place: inCustomer, identity: []string{"name", "language", "room"},
		list: "list-prompts", add: "add-prompt", edit: "add-prompt", remove: "remove-prompt",
		extra: []*field{
			parameter("name", "name", "music, room-name, custom-NAME, music-NAME, or a name from conclave prompts texts", traits{}),
			parameter("language", "language", "Default: all languages", traits{tidy: tidyLanguage}),
			parameter("room", "roomId", "", traits{refers: roomsKey, tidy: tidyName}),
			extraField[string]("sound", "A WAV, .au, MP3, G.711 or G.729 file",
				traits{required: true, folder: "sounds", extension: ".wav", matches: hasSound}),
		},
		complete: func(s *session, prompts []*object) error {
			for _, o := range prompts {
				o.expired = len(o.omitted) > 0 // the name of a room goes with its room
				o.private = o.expired && o.values["room"] == ""
				if s.excerpt.Sounds {
					sound, err := s.api.exchange(s.ctx, request{operation: "hear-prompt", object: o.id})
					if err != nil {
						return err
					}
					o.values["sound"] = string(sound)
				}
			}
			return nil
		},
		request: func(_ *session, e *entry, r *request) {
			r.query = soundParameters(e)
			r.query.Set("language", r.body.text("language"))
			r.query.Set("room", r.body.text("room"))
			r.file, r.body = r.body.text("sound"), nil
		},
	})
}

// soundParameters decide how a sound is converted. The file's name tells formats apart that have no header.
func soundParameters(e *entry) url.Values {
	return url.Values{"name": {e.wanted.text("name")}, "file": {path.Base(e.sourceOf("sound").Path)}}
}

// hasSound converts a file as an upload would, unless it is the exported one.
func hasSound(s *session, e *entry, file string) bool {
	stored := e.object.values.text("sound")
	if file == stored {
		return true
	}
	converted, err := s.api.exchange(s.ctx, request{operation: "try-prompt", query: soundParameters(e), file: file})
	return err == nil && string(converted) == stored // the upload reports an error
}

func groupKind() *kind {
	destination := traits{dialled: true, interim: ""}
	return define(kind{
		key: groupsKey, noun: "group", place: inCustomer, table: fields.Groups, identity: []string{"name"},
		list: "list-groups", add: "add-group", edit: "edit-group", remove: "remove-group",
		traits: map[string]traits{
			"name": named, "account": payer, "members": {interim: []any{}},
			"fallback": destination, "hours.open": destination, "hours.closed": destination, "hours.holiday": destination,
			"menu.choices": {dialled: true, interim: map[string]any{}, deletion: new("")},
		},
		defaults: func(_ *session, v values) values {
			defaults := values{"kind": string(store.GroupRing), "strategy": string(store.RingAll)}
			switch store.GroupKind(v.text("kind")) {
			case store.GroupQueue:
				defaults["strategy"] = string(store.RingLongestIdle)
				defaults["max-wait-seconds"], defaults["max-waiting"] = store.DefaultQueueWait.Seconds(), float64(store.DefaultQueueWaiting)
			case store.GroupMenu:
				defaults["menu.timeout-seconds"] = store.DefaultMenuTimeout.Seconds()
			}
			return defaults
		},
	})
}

func destinationsOf(e *entry) (destinations []string) {
	for _, f := range e.kind.fields {
		if f.dialled {
			destinations = append(destinations, shape.Texts(e.given[f.key])...)
		}
	}
	return destinations
}

func officeKind() *kind {
	const locations = "emergency.locations"
	return define(kind{
		key: "office", noun: "office", place: inCustomer, table: fields.Offices, list: "get-office", edit: "edit-office",
		leftOut: map[string]string{"emergency.remove-locations": noSetting},
		traits: map[string]traits{
			"codes": {deletion: new(v1.CodeDefault)}, "speed-dials": {dialled: true, pruned: true, deletion: new("")}, locations: {pruned: true},
		},
		defaults: fixed(values{
			"ring-seconds": store.DefaultRingTime.Seconds(), "park-seconds": store.DefaultParkTime.Seconds(), "recording.announce": true,
		}),
		view: func(_ *session, o *object, view body) {
			codes := map[string]any{}
			for _, c := range convert[[]v1.FeatureCode](view["codes"]) {
				if c.Custom {
					codes[c.Feature] = cmp.Or(c.Code, v1.CodeOff)
				}
			}
			o.values["codes"] = codes
		},
		request: func(_ *session, e *entry, r *request) {
			gone := maps.Clone(e.object.values[locations].(map[string]any))
			for name := range e.wanted[locations].(map[string]any) {
				delete(gone, name)
			}
			if len(gone) > 0 {
				r.body.set("emergency.removeLocations", slices.Sorted(maps.Keys(gone)))
			}
		},
	})
}
