package scenario

import (
	"fmt"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/testenv/wan"
)

// String is the text of the scenario, as [Parse] reads it.
func (s Scenario) String() string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	line("shows: %s", quoted(s.Shows))
	if len(s.Proves) > 0 {
		line("proves: [%s]", strings.Join(s.Proves, ", "))
	}
	var sites []string
	for _, site := range s.Sites {
		sites = append(sites, fmt.Sprintf("%s: %d", site.Name, site.Nodes))
	}
	line("sites: {%s}", strings.Join(sites, ", "))
	if s.WAN != (wan.Impairment{}) {
		line("wan: %s", s.WAN)
	}
	if s.Servers != (Servers{}) {
		line("database: %s", s.Servers)
	}
	if s.StandbySites {
		line("standby-sites: true")
	}
	if s.ServiceAddresses {
		line("service-addresses: true")
	}
	if len(s.Rooms) > 0 {
		line("rooms:")
	}
	for _, r := range s.Rooms {
		line("  %s:\n    home: %s\n    callers: %s", r.Name, r.Home, partiesText(r.Callers))
		if r.Longest > 0 {
			line("    stay: %s to %s", Duration(r.Shortest), Duration(r.Longest))
		}
		if r.From > 0 {
			line("    from: %s", Duration(r.From))
		}
		if r.Mute > 0 {
			line("    mute: %s", Duration(r.Mute))
		}
		if r.Private > 0 {
			line("    private: %s", Duration(r.Private))
		}
		if r.Split > 0 {
			line("    split: %s\n    places: %s", Duration(r.Split), placesText(r.Places))
		}
		if r.Bridge {
			line("    bridge: true")
		}
		if r.Video {
			line("    video: true")
		}
		if r.Record {
			line("    record: true")
		}
		if r.Grace > 0 {
			line("    grace: %s", Duration(r.Grace))
		}
		if r.Times > 1 {
			line("    times: %d", r.Times)
		}
		if len(r.Pauses) > 0 {
			line("    pauses:")
		}
		for _, p := range r.Pauses {
			line("      - %s", p)
		}
	}
	if s.HasLoad() {
		line("load: %s", s.Load)
	}
	s.writeOffice(line)
	if s.HasUsers() {
		s.Users.write(line)
	}
	if s.Payments > 0 {
		line("payments: every %s", Duration(s.Payments))
	}
	if s.Playback > 0 {
		line("playback: %s", Duration(s.Playback))
	}
	if s.Pace != defaultPace {
		line("pace: %s", strconv.FormatFloat(s.Pace, 'g', -1, 64))
	}
	line("lasts: %s", Duration(s.Lasts))
	if len(s.Faults) > 0 {
		line("faults:")
	}
	for _, f := range s.Faults {
		line("  - %s", f)
	}
	s.Expect.write(line)
	return b.String()
}

func (e Expect) write(line func(string, ...any)) {
	if e.Calm == 0 && e.Stored == 0 && len(e.After)+len(e.Lost) == 0 && e.Rest == defaultRest {
		return
	}
	line("expect:")
	if e.Calm > 0 {
		line("  calm: %s", Duration(e.Calm))
	}
	for _, entry := range menu {
		if gap, told := e.After[entry.Kind]; told {
			line("  %s: %s", entry.Kind, Duration(gap))
		}
	}
	if len(e.Lost) > 0 {
		line("  lost: [%s]", strings.Join(e.Lost, ", "))
	}
	if e.Stored > 0 {
		line("  stored: %s", Duration(e.Stored))
	}
	if e.Rest != defaultRest {
		line("  rest: %s", Duration(e.Rest))
	}
}

func partiesText(list []Party) string {
	var phrases []string
	for _, p := range list {
		role := string(p.Role)
		if p.Count > 1 {
			role += "s"
		}
		phrases = append(phrases, fmt.Sprintf("%d %s at %s%s", p.Count, role, p.Site, p.Access))
	}
	return strings.Join(phrases, ", ")
}

// quoted is a text as YAML has it, in quotes where it needs them.
func quoted(s string) string {
	text, err := yaml.Marshal(s)
	if err != nil {
		return strconv.Quote(s)
	}
	return strings.TrimSpace(string(text))
}
