package verb

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// maxIgnored bounds Verb.Ignored, which goes into the trace.
const maxIgnored = 30

// harmless are properties whose wish is met without them.
var harmless = []string{"verb", "id", "anchorMedia", "disableTtsCache"}

// hookProperties are those that Hook.UnmarshalJSON reads.
var hookProperties = []string{"url", "method", "basicAuth", "username", "password"}

// partial is a value that has fields without an effect, depending on its other fields or on where it stands.
type partial interface {
	// unused returns their paths. It may name fields that are not set.
	unused() []string
}

// ignored returns the paths of a verb's properties that have no effect, such as "target.proxy", and then such values.
func ignored(text []byte, does Action) []string {
	list := IgnoredIn(text, does)
	switch does := does.(type) {
	case *Gather:
		if does.takesSpeech() {
			list = append(list, "input by speech")
		}
	case *Conference:
		for _, event := range does.StatusEvents {
			if !slices.Contains([]string{"start", "end", "join", "leave"}, event) {
				list = append(list, "statusEvents "+event)
			}
		}
	}
	if custom, has := does.(interface{ unsent() []string }); has {
		list = append(list, custom.unsent()...)
	}
	if len(list) > maxIgnored {
		return append(list[:maxIgnored:maxIgnored], "and more")
	}
	return list
}

// IgnoredIn returns the sorted paths of the properties that have no effect in the value that JSON was decoded into.
func IgnoredIn(text []byte, decoded any) []string {
	var given any
	_ = json.Unmarshal(text, &given) // it has been parsed before
	found := map[string]bool{}
	findIgnored(given, reflect.ValueOf(decoded), "", nil, found)
	return slices.Sorted(maps.Keys(found))
}

// findIgnored compares JSON with the value that it was decoded into. unused are paths below prefix.
func findIgnored(given any, decoded reflect.Value, prefix string, unused []string, found map[string]bool) {
	if decoded = reflect.Indirect(decoded); !decoded.IsValid() {
		return
	}
	switch given := given.(type) {
	case []any:
		if decoded.Kind() == reflect.Slice && decoded.Type().Elem().Kind() == reflect.Struct && decoded.Len() == len(given) {
			for i, element := range given {
				findIgnored(element, decoded.Index(i), prefix, unused, found)
			}
		}
	case map[string]any:
		if p, is := decoded.Interface().(partial); is {
			unused = append(p.unused(), unused...)
		}
		for name, value := range given {
			field, known := fieldOf(decoded, name)
			switch {
			case slices.Contains(harmless, name):
			case !known || slices.Contains(unused, name) || slices.Contains(unused, "*"):
				found[prefix+name] = true
			default:
				findIgnored(value, field, prefix+name+".", below(unused, name), found)
			}
		}
	}
}

// fieldOf returns the field that takes a property. A map, raw JSON and a type with its own decoder take any, without a field.
func fieldOf(object reflect.Value, property string) (field reflect.Value, known bool) {
	matches := func(name string) bool { return strings.EqualFold(name, property) } // as in encoding/json
	t := object.Type()
	switch {
	case t == reflect.TypeFor[Hook]():
		return field, slices.ContainsFunc(hookProperties, matches)
	case t.Kind() != reflect.Struct:
		return field, true
	}
	tagged := false
	for _, f := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		tagged = tagged || name != ""
		if name != "" && matches(name) {
			return object.FieldByIndex(f.Index), true
		}
	}
	return field, !tagged && reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]())
}

// below returns the paths within a property.
func below(paths []string, property string) (within []string) {
	for _, path := range paths {
		if rest, is := strings.CutPrefix(path, property+"."); is {
			within = append(within, rest)
		}
	}
	return within
}

func (Gather) unused() []string { return []string{"play.actionHook"} }

// unused has what only the verb listen does. A stream beside another verb has no end of its own to report.
func (s Streams) unused() (paths []string) {
	for _, name := range []string{"actionHook", "finishOnKey", "playBeep"} {
		paths = append(paths, "listen."+name, "stream."+name)
	}
	if s.Stream != nil {
		paths = append(paths, "listen")
	}
	return paths
}

func (c Conference) unused() []string {
	return append(c.Streams.unused(), "record.*", "listen.maxLength", "stream.maxLength")
}

func (t Target) unused() []string {
	return map[string][]string{
		"phone": {"name", "sipUri", "auth"}, "user": {"number", "sipUri", "auth", "trunk"}, "sip": {"number", "name", "trunk"},
	}[t.Type]
}
