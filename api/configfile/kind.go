package configfile

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/configfile/shape"
	"github.com/conclave-voice/conclave/api/fields"
)

// values are the fields of an object by their keys, in the normal form of package shape. A reference is the other object's name.
type values map[string]any

// text returns the value of a field that has a text.
func (v values) text(key string) string {
	text, _ := v[key].(string)
	return text
}

// place says where in a file a kind stands.
type place int

const (
	inCluster place = 1 << iota // at the top level
	inCustomer
)

// kind describes a list of the file, or a single group of settings.
type kind struct {
	key, noun string
	place     place
	table     fields.Table
	// identity has the keys that tell the objects of one customer apart. It is empty for settings, which exist once.
	identity []string
	// repeats is set if the API lets objects share an identity, and global if no two customers can.
	repeats, global bool
	// replaces is set if a change removes the object and adds it again, which loses nothing.
	replaces bool

	// The ids of the API's operations. If add and edit are the same, each request has all fields.
	list, add, edit, remove string
	// generated is the field of add's response with a secret that the node has made.
	generated string

	// leftOut has the fields of the table that the file lacks, with the reason.
	leftOut map[string]string
	// traits has the fields that need more than their table says, and extra those that are in no table.
	traits map[string]traits
	extra  []*field

	// The hooks may be nil.

	// defaults returns the default values that are not zero. They may depend on the object's other values.
	defaults func(*session, values) values
	// view adjusts an object that has been read from a response.
	view func(*session, *object, body)
	// complete adds to all objects what the responses lack.
	complete func(*session, []*object) error
	// request adjusts a request that adds or edits.
	request func(*session, *entry, *request)

	fields []*field
}

// field is a setting of a kind.
type field struct {
	key string
	// path and viewPath are its JSON names in requests and in responses. They are empty if those lack the field.
	path, viewPath string
	shape          *shape.Shape
	usage          string
	secret         bool
	traits
}

// traits are the ways in which a field differs from a plain setting.
type traits struct {
	// required is set if a new object needs the field. Like a kept one, it stays as it is if the file leaves it out.
	required, kept bool
	// optional is shape.Shape.Optional.
	optional bool
	// refers is the key of the kind whose objects the field names. member is the reference's name within a list of objects.
	refers, member string
	// sole is set for an account that may be left out if the customer has only one.
	sole bool
	// with is the key of another field, if this one is required and set only beside that.
	with string
	// dialled is set for destinations, which may name a room.
	dialled bool
	// interim is the value with which an object is added while the field's own is refused. It lets objects refer to each other.
	interim any
	// editedAs is the field of an edit by which the hook request sets it, if edits lack its own.
	editedAs string
	// deletion is set for a map whose edits are merged. It is the value that deletes an entry.
	deletion *string
	// pruned is set for a map that loses entries only with prune.
	pruned bool
	// concealed is set for texts that may contain a secret.
	concealed bool
	// folder and extension are set for a value that is exported to a file of its own.
	folder, extension string
	// tidy returns the one way in which the file writes a text. It returns a text that it cannot read unchanged, for the API to refuse.
	tidy func(s *session, v values, text string) string
	// matches reports whether an object has a value already. Without it, values are compared.
	matches func(s *session, e *entry, value string) bool
	// write sets a field that has operations of its own. It runs after all objects are saved.
	write func(s *session, e *entry) error
}

// define derives a kind's fields from its table.
func define(k kind) *kind {
	for _, entry := range k.table.Fields {
		key := entry.Key()
		if k.leftOut[key] != "" || !k.table.Writable(entry) && !slices.Contains(k.identity, key) {
			continue
		}
		member := k.table.Member(entry)
		f := &field{key: key, path: entry.Path, viewPath: entry.ViewPath(), shape: shape.Of(member.Type, member.Tag), traits: k.traits[key],
			usage: cmp.Or(entry.Usage, entry.EditUsage), secret: entry.Kind == fields.Secret || entry.Kind == fields.Code}
		f.shape.Optional, f.shape.Commas = f.optional, entry.Kind == fields.List
		if entry.Kind == fields.Money {
			f.shape.Type = shape.Money
		}
		if entry.Kind == fields.Phone && f.tidy == nil {
			f.tidy = tidyNumber
		}
		k.fields = append(k.fields, f)
	}
	k.fields = append(k.fields, k.extra...)
	if !k.isSettings() { // an entry begins with its name
		name := k.field(k.identity[0])
		name.required = true
		k.fields = slices.Insert(slices.DeleteFunc(k.fields, func(f *field) bool { return f == name }), 0, name)
	}
	return &k
}

// extraField returns a field with values of the type T that no table has.
func extraField[T any](key, usage string, t traits) *field {
	return &field{key: key, usage: usage, shape: shape.Of(reflect.TypeFor[T](), ""), traits: t}
}

func (k *kind) isSettings() bool { return len(k.identity) == 0 }

// field returns nil for an unknown key.
func (k *kind) field(key string) *field {
	if i := slices.IndexFunc(k.fields, func(f *field) bool { return f.key == key }); i >= 0 {
		return k.fields[i]
	}
	return nil
}

// keysBelow returns the keys that may follow a prefix, such as "recording.".
func (k *kind) keysBelow(prefix string) (keys []string) {
	for _, f := range k.fields {
		rest, below := strings.CutPrefix(f.key, prefix)
		if key, _, _ := strings.Cut(rest, "."); below && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// defaultsOf returns the default of each field, for an object with some values.
func (k *kind) defaultsOf(s *session, v values) values {
	all := make(values, len(k.fields))
	for _, f := range k.fields {
		all[f.key] = f.shape.Zero()
	}
	if k.defaults != nil {
		maps.Copy(all, k.defaults(s, v))
	}
	return all
}

// nameOf returns an object's identity for people, such as `telco (prefix +49)`.
func (k *kind) nameOf(v values) string {
	if k.isSettings() {
		return ""
	}
	var details []string
	for _, key := range k.identity[1:] {
		if text := v.text(key); text != "" {
			details = append(details, key+" "+text)
		}
	}
	first := k.fields[0]
	name := first.shape.Format(first.shown(v[first.key]))
	if len(details) > 0 {
		name += " (" + strings.Join(details, ", ") + ")"
	}
	return name
}

// The keys of the kinds that others refer to.
const (
	tariffsKey      = "tariffs"
	productsKey     = "products"
	carriersKey     = "carriers"
	customersKey    = "customers"
	accountsKey     = "accounts"
	applicationsKey = "applications"
	numbersKey      = "numbers"
	roomsKey        = "rooms"
	usersKey        = "sip-users"
	promptsKey      = "prompts"
	groupsKey       = "groups"
	peopleKey       = "people"
	brandingKey     = "branding"
)

// catalogue is a list of kinds. Each follows those that it refers to, as far as there is such an order.
type catalogue []*kind

func newCatalogue() catalogue {
	return catalogue{
		tariffKind(), productKind(), carrierKind(), routeKind(), callRuleKind(), pushGatewayKind(),
		customerKind(), accountKind(), numberKind(), roomKind(), userKind(), deviceKind(), applicationKind(),
		promptKind(), groupKind(), officeKind(), callbackKind(), callLinkKind(), webhookKind(), personKind(), tokenKind(),
		contactKind(), blockedCallerKind(),
		brandingKind(inCluster), brandingKind(inCustomer), retentionKind(inCluster), retentionKind(inCustomer), holdKind(),
	}
}

// find returns nil if there is no such kind at a place.
func (c catalogue) find(key string, p place) *kind {
	if i := slices.IndexFunc(c, func(k *kind) bool { return k.key == key && k.place&p != 0 }); i >= 0 {
		return c[i]
	}
	return nil
}

func (c catalogue) at(p place) catalogue {
	return slices.DeleteFunc(slices.Clone(c), func(k *kind) bool { return k.place&p == 0 })
}

func (c catalogue) keys() (keys []string) {
	for _, k := range c {
		keys = append(keys, k.key)
	}
	return keys
}
