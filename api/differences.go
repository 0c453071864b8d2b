package api

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// clerk writes the audit entry for the request's database changes.
func (o *auditedRequest) clerk(snapshot snapshotter, entry func() store.TrailEntry) store.Auditor {
	return func(before, after any) (store.TrailEntry, bool) {
		o.audited = true
		was, is := snapshot(before, o.object, o.owner), snapshot(after, o.object, o.owner)
		t, now := entry(), is
		if after == nil {
			now = was
		}
		t.Object, t.CustomerID = now.object, cmp.Or(now.owner, t.By.CustomerID) // customers see their own changes
		if e, posted := after.(store.LedgerEntry); posted && before == nil {
			was.fields = map[string]string{"balance": (e.Balance - e.Amount).String()}
		} else if before == nil || after == nil {
			maps.DeleteFunc(was.fields, unset)
			maps.DeleteFunc(is.fields, unset)
		}
		t.Fields = differences(was.fields, is.fields, now.key...)
		return t, before == nil || after == nil || len(t.Fields) > len(now.key)
	}
}

// unset reports whether a field of a new object has its zero value.
func unset(_, value string) bool { return value == "false" || value == "0" || value == "0.00" }

// auditSnapshot is an object as the audit trail records it.
type auditSnapshot struct {
	object store.Object
	owner  store.CustomerID // empty: only operators see it
	fields map[string]string
	key    []string // identifying fields, recorded even if unchanged
}

// snapshotter converts a stored object, which may be nil, to the API's fields. parent and its owner are the request's object, under
// which an object without an id of its own is recorded.
type snapshotter func(v any, parent store.Object, owner store.CustomerID) auditSnapshot

// newAuditor audits changes that no request has caused.
func newAuditor(snapshot snapshotter, entry func() store.TrailEntry) store.Auditor {
	return new(auditedRequest).clerk(snapshot, entry)
}

// snapshotOf is the [rest.Snapshotter] for all stored objects.
func snapshotOf(v any, parent store.Object, owner store.CustomerID) auditSnapshot {
	named := func(kind, id, name string, owner store.CustomerID, view any) auditSnapshot {
		return auditSnapshot{object: store.Object{Kind: kind, ID: id, Name: name}, owner: owner, fields: fieldsOf(view)}
	}
	switch v := v.(type) {
	case store.Customer:
		return named("customer", string(v.ID), v.Name, v.ID, customerView(v))
	case store.Account:
		return named("account", string(v.ID), v.Name, v.CustomerID, accountView(v))
	case store.LedgerEntry:
		return auditSnapshot{object: parent, owner: owner,
			fields: map[string]string{"amount": v.Amount.String(), "balance": v.Balance.String(), "reason": v.Reason}}
	case store.Tariff:
		return named("tariff", string(v.ID), v.Name, "", tariffView(v))
	case store.Rate:
		return auditSnapshot{object: parent, fields: fieldsOf(rateView("")(v)), key: []string{"service", "prefix", "from"}}
	case store.RateList:
		return auditSnapshot{object: parent, fields: map[string]string{"rates": fmt.Sprint(len(v)), "service": string(v[0].Service),
			"prefixes": v[0].Prefix + " … " + v[len(v)-1].Prefix}}
	case store.Product:
		p := named("product", string(v.ID), v.Name, "", nil)
		p.fields = map[string]string{"name": v.Name, "currency": v.Currency}
		for _, s := range v.Services {
			p.fields[strings.TrimSpace(string(s.Service)+" "+s.Prefix)] = string(s.TariffID)
		}
		return p
	case store.Carrier:
		p := named("carrier", string(v.ID), v.Name, "", carrierView(v))
		p.fields["password"] = v.Password
		return p
	case store.CallbackPhone:
		p := named("callback", v.Number, v.Number, v.CustomerID, callbackView(v))
		p.fields["pin"] = v.PIN
		return p
	case store.Program:
		p := named("application", string(v.ID), v.Name, v.CustomerID, wholeApplication(v))
		p.fields["secret"] = v.Secret
		return p
	case store.Route:
		return named("route", string(v.ID), "", "", routeView(v, ""))
	case store.AccessNumber:
		return named("number", string(v.ID), v.Number, v.CustomerID, numberView(v))
	case store.CallRule:
		return named("call-rule", string(v.ID), "", "", ruleView(v))
	case store.CallLink:
		return named("call-link", string(v.ID), v.To, v.CustomerID, callLinkView(v))
	case store.OwnedUser:
		if fault.Planted(fault.UserChangesHidden) {
			v.CustomerID = ""
		}
		p := named("sip-user", v.Username+"@"+v.Realm, v.Username, v.CustomerID, nil)
		p.fields = map[string]string{"accountId": string(v.AccountID), "password": v.HA1MD5, "callsOut": fmt.Sprint(v.CallsOut),
			"username": v.Username, "name": v.Name, "number": v.Number, "extension": v.Extension, "pickupGroup": v.PickupGroup,
			"voiceMail": string(v.VoiceMail), "email": v.Email}
		return p
	case store.Group:
		return named("group", string(v.ID), v.Name, v.CustomerID, groupView(v))
	case store.Office:
		return auditSnapshot{object: parent, owner: v.CustomerID, fields: officeFields(v)}
	case store.Brand:
		return auditSnapshot{object: parent, owner: v.CustomerID, fields: fieldsOf(brandingView("", v))}
	case store.Periods:
		return auditSnapshot{object: parent, owner: v.CustomerID, fields: fieldsOf(periodsView(v))}
	case store.Hold:
		return named(personal.HoldKind, string(v.ID), v.Number(), "", holdView(v, ""))
	case store.Person:
		p := named("person", string(v.ID), v.Name, v.CustomerID, personView(v))
		delete(p.fields, "hasPassword")
		delete(p.fields, "hasProvider")
		p.fields["password"], p.fields["link.secret"] = v.Password, v.Link
		p.fields["sipUserId"] = v.UserKey
		p.fields["identity"] = strings.TrimSpace(v.Identity.Issuer + " " + v.Identity.Subject)
		if n := len(v.RecoveryCodes); n > 0 {
			p.fields["recoveryCodes"] = fmt.Sprint(n)
		}
		return p
	case store.APIToken:
		if v.PersonID != "" {
			return auditSnapshot{object: store.Object{Kind: "person", ID: string(v.PersonID), Name: v.Name}, owner: v.CustomerID,
				fields: map[string]string{"device": v.Device}}
		}
		return named("token", string(v.ID), v.Name, v.CustomerID, tokenView(v))
	case store.Room:
		return named("room", string(v.ID), v.Name, v.CustomerID, wholeRoom(v))
	case store.Ownership:
		return named("room", string(v.Room.ID), v.Room.Name, v.Room.CustomerID, map[string]store.PersonID{"ownerId": v.Owner})
	case store.Webhook:
		p := named("webhook", string(v.ID), v.Destination(), v.CustomerID, wholeWebhook(v))
		p.fields["url"], p.fields["secret"] = v.Destination(), v.Secret // some receivers want a key in the path
		return p
	case store.PushGateway:
		p := named("push-gateway", string(v.ID), string(v.ID), "", pushGatewayView(v))
		p.fields["secret"] = v.Secret
		return p
	case store.Prompt:
		return named("prompt", string(v.ID), v.Name, v.CustomerID, promptView(v))
	case store.Recording:
		return named("recording", string(v.ID), v.RoomName, v.CustomerID, recordingView(v))
	case store.RecordingLink:
		return named("recording-link", string(v.ID), "", v.CustomerID, recordingLinkView(v))
	case store.Transcript:
		return named("transcript", string(v.ID), v.RoomName, v.CustomerID, transcriptView(v))
	}
	return auditSnapshot{}
}

// The trail records only that a secret has changed. secretFields are secrets, and secretObjects contain only secrets. Both are in lower
// case, because jambonz requests are parsed case-insensitively.
var (
	secretFields  = []string{"hostcode", "guestcode", "code", "pin", "password", "passwordhash", "secret", "script", "keys"}
	secretObjects = []string{"variables", "verbs", "whisper", "dtmf", "metadata", "tag", "auth", "wsauth", "headers"}
)

func secret(field string) bool {
	path := strings.Split(strings.ToLower(field), ".")
	return slices.Contains(secretFields, path[len(path)-1]) ||
		slices.ContainsFunc(path, func(name string) bool { return slices.Contains(secretObjects, name) })
}

// redacted is a change without secrets. It is applied when an entry is written, and again when one is read: an earlier release
// may have written it.
func redacted(f store.FieldChange) store.FieldChange {
	if fault.Planted(fault.SecretsAudited) {
		return f
	}
	if f.Secret || secret(f.Name) {
		return store.FieldChange{Name: f.Name, Secret: true}
	}
	return store.FieldChange{Name: f.Name, Old: auditValue(f.Old), New: auditValue(f.New)}
}

// isUnaudited reports whether a field says nothing about a user's change.
func isUnaudited(field string) bool {
	return slices.Contains([]string{"id", "version", "createdAt", "updatedAt", "funds", "reserved", "leased"}, field)
}

// Limits of an audit entry.
const (
	maxFields = 100
	maxValue  = 500 // characters
)

// differences returns the changed fields and those in key, sorted by name.
func differences(was, is map[string]string, key ...string) (list []store.FieldChange) {
	all := map[string]string{}
	maps.Copy(all, was)
	maps.Copy(all, is)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if isUnaudited(name) || was[name] == is[name] && !slices.Contains(key, name) {
			continue
		}
		change := redacted(store.FieldChange{Name: name, Old: was[name], New: is[name]})
		change.Name = problem.Truncate(name, maxValue)
		list = append(list, change)
	}
	if n := len(list); n > maxFields {
		list = append(list[:maxFields], store.FieldChange{Name: "…", New: fmt.Sprintf("%d more fields", n-maxFields)})
	}
	return list
}

// auditValue returns a value as the trail records it. An application's URL is reduced to its host, because the rest may be secret.
func auditValue(value string) string {
	if u, err := url.Parse(value); err == nil && u.Host != "" && slices.Contains([]string{"http", "https", "ws", "wss"}, u.Scheme) {
		return problem.Truncate(u.Host, maxValue)
	}
	return problem.Truncate(sipPassword.ReplaceAllString(value, "$1@"), maxValue)
}

// sipPassword matches a SIP URI up to the end of its password (RFC 3261 section 19.1.1).
var sipPassword = regexp.MustCompile(`(?i)(sips?:[^:@\s]*):[^@\s]*@`)

// fieldsOf returns the non-empty fields of an object as text, by JSON name. Nested fields have dotted names.
func fieldsOf(view any) map[string]string {
	text, err := json.Marshal(view)
	if err != nil { // views always encode
		panic(err)
	}
	numbers := json.NewDecoder(bytes.NewReader(text))
	numbers.UseNumber()
	var all any
	if err := numbers.Decode(&all); err != nil {
		panic(err)
	}
	fields := map[string]string{}
	flatten("", all, fields)
	return fields
}

func flatten(name string, v any, into map[string]string) {
	switch v := v.(type) {
	case map[string]any:
		for field, value := range v {
			flatten(strings.TrimPrefix(name+"."+field, "."), value, into)
		}
	case []any:
		if len(v) == 0 {
			return
		}
		text, _ := json.Marshal(v) // it was read from JSON
		into[name] = string(text)
	case nil, string:
		if text, _ := v.(string); text != "" {
			into[name] = text
		}
	default:
		into[name] = fmt.Sprint(v)
	}
}
