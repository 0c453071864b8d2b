package rest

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
)

// clerk writes the audit entry for the request's database changes.
func (o *auditedRequest) clerk(snapshot Snapshotter, entry func() store.TrailEntry) store.Auditor {
	return func(before, after any) (store.TrailEntry, bool) {
		o.audited = true
		was, is := snapshot(before, o.object, o.owner), snapshot(after, o.object, o.owner)
		t, now := entry(), is
		if after == nil {
			now = was
		}
		t.Object, t.CustomerID = now.Object, cmp.Or(now.Owner, t.By.CustomerID) // customers see their own changes
		if e, posted := after.(store.LedgerEntry); posted && before == nil {
			was.Fields = map[string]string{"balance": (e.Balance - e.Amount).String()}
		} else if before == nil || after == nil {
			maps.DeleteFunc(was.Fields, unset)
			maps.DeleteFunc(is.Fields, unset)
		}
		t.Fields = differences(was.Fields, is.Fields, now.Key...)
		return t, before == nil || after == nil || len(differences(was.Fields, is.Fields)) > 0
	}
}

// unset reports whether a field of a new object has its zero value.
func unset(_, value string) bool { return value == "false" || value == "0" || value == "0.00" }

// AuditSnapshot is an object as the audit trail records it.
type AuditSnapshot struct {
	Object store.Object
	Owner  store.CustomerID // empty: only operators see it
	Fields map[string]string
	Key    []string // identifying fields, recorded even if unchanged
}

// Snapshotter converts a stored object, which may be nil, to the API's fields. parent and its owner are the request's object, under
// which an object without an id of its own is recorded.
type Snapshotter func(v any, parent store.Object, owner store.CustomerID) AuditSnapshot

// NewAuditor audits changes that no request has caused.
func NewAuditor(snapshot Snapshotter, entry func() store.TrailEntry) store.Auditor {
	return new(auditedRequest).clerk(snapshot, entry)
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

// FieldsOf returns the non-empty fields of an object as text, by JSON name. Nested fields have dotted names.
func FieldsOf(view any) map[string]string {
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
