package tenants

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// object is untyped, so that a new or renamed field shows.
type object = map[string]any

// aliases replace the ids, names and numbers that differ from run to run.
type aliases map[string]string

const uuidPattern = `[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`

var (
	wordPattern    = regexp.MustCompile(uuidPattern + `|\w+`)
	varyingPattern = regexp.MustCompile(uuidPattern + `|127\.[\d.]+(:\d+)?|(token|app)\d+`)
	timePattern    = regexp.MustCompile(`^2\d{3}-\d\d-\d\dT`)

	// The values of these fields vary.
	maskedFields = []string{
		"cursor", "durationSeconds", "epoch", "focus", "ingress", "node", "seq", "sequence", "since", "sipCallId", "talking",
	}
	// These may also be absent, if a call is short or silent.
	skippedFields = []string{"inbound", "level", "media", "outbound", "quality", "seconds", "waitedSeconds"}
)

func varies(o object, key string) bool {
	switch detail, _ := o["detail"].(object); key {
	case "billedSeconds": // free time counts by the second
		return o["amount"] == "0.00"
	case "by": // either party may be the last to move
		return o["kind"] == "ended" && detail["cause"] == "moved"
	}
	return slices.Contains(maskedFields, key)
}

// format writes a JSON value on one line, without what varies. The order of a list is not kept.
func (a aliases) format(value any) string {
	var parts []string
	switch v := value.(type) {
	case object:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if varies(v, key) {
				parts = append(parts, key+"=*")
			} else if !slices.Contains(skippedFields, key) {
				parts = append(parts, key+"="+a.format(v[key]))
			}
		}
		return "{" + strings.Join(parts, " ") + "}"
	case []any:
		for _, item := range v {
			parts = append(parts, a.format(item))
		}
		slices.Sort(parts)
		return "[" + strings.Join(parts, " ") + "]"
	case string:
		if timePattern.MatchString(v) {
			return "*"
		}
		v = wordPattern.ReplaceAllStringFunc(v, func(word string) string { return cmp.Or(a[word], word) })
		return varyingPattern.ReplaceAllString(v, "*")
	}
	return fmt.Sprint(value)
}

// view is one reading of the API with a customer's token, as lines of text.
type view struct {
	*spy
	names                                       aliases
	liveCalls, calls, conferences, participants []object
	lines                                       []string
}

// newView names a call after its parties and a participant after its call, and numbers the conferences.
func newView(s *spy, names aliases) *view {
	v := &view{spy: s, names: maps.Clone(names)}
	name := func(id any, format string, args ...any) { v.names[fmt.Sprint(id)] = fmt.Sprintf(format, args...) }
	v.liveCalls, v.calls, v.conferences = v.list("/live-calls"), v.list("/calls"), v.list("/conferences?ended=true")
	for _, c := range slices.Concat(v.liveCalls, v.calls) {
		name(c["id"], "%s(%s>%s)", c["direction"], names.format(c["from"]), names.format(c["to"]))
	}
	for i, c := range v.conferences {
		name(c["id"], "conference%d", i+1)
		name(c["roomId"], "room%d", i+1)
		v.participants = append(v.participants, v.list("/conferences/%s/participants?left=true", c["id"])...)
	}
	for _, e := range v.events() {
		if data := e["data"].(object); e["type"] == "call.joined" {
			name(data["participantId"], "party:%s", v.names.format(data["callId"]))
		}
	}
	return v
}

func (v *view) list(path string, args ...any) []object {
	return list[object](v.world, v.token, fmt.Sprintf(path, args...))
}

func (v *view) parse(text string) (o object) {
	v.must(json.Unmarshal([]byte(text), &o))
	return o
}

func (v *view) live() {
	v.add("live call", v.liveCalls, itself)
	for _, c := range v.conferences {
		if c["endedAt"] == nil {
			_, state := v.ask(v.token, fmt.Sprint("GET /conferences/", c["id"]), "")
			v.add("conference", []object{v.parse(state)}, itself)
		}
	}
	v.add("participant", v.participants, itself)
}

// ended keeps the order of the events of each call, participant and conference. Those of two parties may overtake one another.
func (v *view) ended() {
	v.add("call", v.calls, itself)
	for _, c := range v.conferences {
		v.add("conference", []object{c}, itself)
		v.add("history", v.list("/conferences/%s/events", c["id"]), func(e object) any { return e["participantId"] })
	}
	v.add("participant", v.participants, itself)
	v.add("usage", v.list("/xdrs"), itself)
	v.add("event", v.events(), func(e object) any {
		data := e["data"].(object)
		switch group, _, _ := strings.Cut(e["type"].(string), "."); group {
		case "call", "queue":
			return fmt.Sprint(group, " ", data["callId"])
		case "conference", "participant", "recording":
			return fmt.Sprint(data["conferenceId"], " ", data["participantId"])
		}
		return e
	})
}

// events leaves presence out, because its changes may be merged.
func (v *view) events() (events []object) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for line := range strings.Lines(v.found["the events"]) {
		e := v.parse(line)
		if kind := e["type"].(string); !strings.HasPrefix(kind, "stream.") && kind != "presence.changed" {
			events = append(events, e)
		}
	}
	return events
}

func itself(o object) any { return o }

// add writes a line for each object. Only those with the same subject keep their order.
func (v *view) add(label string, objects []object, subject func(object) any) {
	bySubject := map[string][]string{}
	for _, o := range objects {
		key := v.names.format(subject(o))
		bySubject[key] = append(bySubject[key], label+" "+v.names.format(o))
	}
	for _, key := range slices.Sorted(maps.Keys(bySubject)) {
		v.lines = append(v.lines, bySubject[key]...)
	}
}
