package store

import (
	"maps"
	"slices"
	"strings"
)

// Renamed returns a destination, as a phone dials it, after a SIP user has got another name. It may be the user, or a feature code
// with the user, such as *99bob. If the new name is empty, so is the result.
func Renamed(destination, old, name string) (_ string, found bool) {
	if !strings.HasSuffix(destination, old) {
		old = ShownName(old)
	}
	code, found := strings.CutSuffix(destination, old)
	switch {
	case !found || code != "" && (strings.Trim(code, "0123456789*#") != "" || !strings.ContainsAny(code, "*#")):
		return destination, false
	case code != "" && strings.Trim(old, "0123456789") == "": // the digits may be the end of any number
		return destination, false
	case name == "":
		return "", true
	}
	return code + ShownName(name), true
}

// FallbackField names a group's fallback among its destinations.
const FallbackField = "fallback"

// MapDestinations returns a copy in which each destination is replaced by the result of f. An empty result removes it. field names the
// setting for a user.
func (s GroupSettings) MapDestinations(f func(field, to string) string) GroupSettings {
	s.Fallback = f(FallbackField, s.Fallback)
	if s.Hours != nil {
		h := *s.Hours
		h.Open, h.Closed = f("destination when open", h.Open), f("destination when closed", h.Closed)
		h.Holiday, s.Hours = f("destination on holidays", h.Holiday), &h
	}
	if s.Menu != nil {
		m := *s.Menu
		m.Choices = map[string]string{}
		for _, digit := range slices.Sorted(maps.Keys(s.Menu.Choices)) {
			m.Choices[digit] = f("destination of key "+digit, s.Menu.Choices[digit])
		}
		maps.DeleteFunc(m.Choices, func(_, to string) bool { return to == "" })
		s.Menu = &m
	}
	return s
}

// Destinations returns those that are set, by their fields.
func (s GroupSettings) Destinations() map[string]string {
	all := map[string]string{}
	s.MapDestinations(func(field, to string) string {
		if to != "" {
			all[field] = to
		}
		return to
	})
	return all
}

// IsDialledAs reports whether a destination, which is not empty, is the group.
func (g Group) IsDialledAs(to string) bool {
	return strings.EqualFold(to, g.Name) || to == g.Extension || to == string(g.ID)
}

// LeadsTo reports whether another group is one of the destinations.
func (g Group) LeadsTo(other Group) bool {
	return g.ID != other.ID && slices.ContainsFunc(slices.Collect(maps.Values(g.Destinations())), other.IsDialledAs)
}
