package scenario

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/chaos/document"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// Extension is the file extension of scenarios.
const Extension = ".yaml"

// Load reads the scenario of a file.
func Load(path string) (Scenario, error) { return document.Load(path, Parse) }

// Parse reads and validates a scenario. path supplies its name, and appears in errors.
func Parse(path string, text []byte) (Scenario, error) {
	s := Scenario{Name: strings.TrimSuffix(filepath.Base(path), Extension)}
	err := document.Read(path, text, "what it shows, its sites, its rooms and how long it lasts",
		func(r *document.Reader, n *yaml.Node) { readScenario(r, n, &s) })
	return s, err
}

// readScenario reads a scenario, fills in defaults, and validates it.
func readScenario(r *document.Reader, n *yaml.Node, s *Scenario) {
	s.Pace, s.Expect = defaultPace, Expect{Rest: defaultRest}
	lines := map[string]*yaml.Node{} // each part's position, for validation errors
	mark := func(part string, read func(*yaml.Node)) func(*yaml.Node) {
		return func(n *yaml.Node) { lines[part] = n; read(n) }
	}
	r.Keys(n, "lasts: 90s", map[string]func(*yaml.Node){
		"shows":    mark("shows", document.Scalar(r, &s.Shows, document.Text)),
		"proves":   document.Words(r, &s.Proves),
		"sites":    mark("sites", func(n *yaml.Node) { readSites(r, n, &s.Sites) }),
		"wan":      document.Scalar(r, &s.WAN, wan.ParseImpairment),
		"database": mark("database", func(n *yaml.Node) { readServers(r, n, &s.Servers) }),
		"payments": mark("payments", document.Scalar(r, &s.Payments, interval)),
		"rooms":    mark("rooms", func(n *yaml.Node) { readRooms(r, n, &s.Rooms, lines) }),
		"load":     mark("load", func(n *yaml.Node) { readLoad(r, n, &s.Load) }),
		"office":   mark("office", func(n *yaml.Node) { readOffice(r, n, &s.Office, lines) }),
		"users":    mark("users", func(n *yaml.Node) { readUsers(r, n, &s.Users, lines) }),
		"playback": mark("playback", document.Scalar(r, &s.Playback, duration)),
		"pace":     mark("pace", document.Scalar(r, &s.Pace, number)),
		"lasts":    mark("lasts", document.Scalar(r, &s.Lasts, duration)),
		"faults":   func(n *yaml.Node) { readFaults(r, n, &s.Faults, lines) },
		"expect":   mark("expect", func(n *yaml.Node) { readExpect(r, n, &s.Expect) }),

		"standby-sites":     document.Scalar(r, &s.StandbySites, strconv.ParseBool),
		"service-addresses": document.Scalar(r, &s.ServiceAddresses, strconv.ParseBool),
	})
	if r.Failed() {
		return // follow-up errors would only confuse
	}
	slices.SortStableFunc(s.Faults, func(a, b Step) int { return int(a.At - b.At) })
	for _, p := range s.problems() {
		at := lines[p.part]
		if at == nil {
			at = n
		}
		r.Fail(at, p.err)
	}
}

func readSites(r *document.Reader, n *yaml.Node, to *[]Site) {
	r.Pairs(n, "a: 3", func(key, value *yaml.Node) {
		site := Site{Name: key.Value}
		document.Scalar(r, &site.Nodes, strconv.Atoi)(value)
		*to = append(*to, site)
	})
}

func readRooms(r *document.Reader, n *yaml.Node, to *[]Room, lines map[string]*yaml.Node) {
	r.Pairs(n, "red: with a home and callers in the lines below", func(key, value *yaml.Node) {
		room := Room{Name: key.Value, Times: 1}
		lines["room "+room.Name] = key
		r.Keys(value, "home: a", map[string]func(*yaml.Node){
			"home":    document.Scalar(r, &room.Home, document.Text),
			"callers": document.Scalar(r, &room.Callers, parties),
			"stay":    func(n *yaml.Node) { readStay(r, n, &room) },
			"from":    document.Scalar(r, &room.From, duration),
			"mute":    document.Scalar(r, &room.Mute, duration),
			"private": document.Scalar(r, &room.Private, duration),
			"pauses":  func(n *yaml.Node) { readPauses(r, n, &room.Pauses) },
			"split":   document.Scalar(r, &room.Split, duration),
			"places":  document.Scalar(r, &room.Places, places),
			"bridge":  document.Scalar(r, &room.Bridge, strconv.ParseBool),
			"record":  document.Scalar(r, &room.Record, strconv.ParseBool),
			"video":   document.Scalar(r, &room.Video, strconv.ParseBool),
			"grace":   document.Scalar(r, &room.Grace, duration),
			"times":   document.Scalar(r, &room.Times, strconv.Atoi),
		})
		*to = append(*to, room)
	})
}

// stay reads "20s", or "10s to 30s".
func readStay(r *document.Reader, n *yaml.Node, room *Room) {
	shortest, longest, isRange := strings.Cut(n.Value, " to ")
	if !isRange {
		longest = shortest
	}
	var err, other error
	room.Shortest, err = duration(shortest)
	room.Longest, other = duration(longest)
	if err != nil || other != nil || room.Shortest > room.Longest {
		r.Fail(n, fmt.Errorf("%q: write how long callers stay, as in: 10s to 30s", n.Value))
	}
}

// readFaults reads the timeline: each item has a time and a fault.
func readFaults(r *document.Reader, n *yaml.Node, to *[]Step, lines map[string]*yaml.Node) {
	r.List(n, func(item *yaml.Node) {
		r.Pairs(item, "- at 10s for 20s: cut a b", func(when, what *yaml.Node) {
			step, err := parseWhen(when.Value)
			r.Fail(when, err)
			document.Scalar(r, &step.Fault, ParseFault)(what)
			lines["fault "+step.String()] = when
			*to = append(*to, step)
		})
	})
}

func readExpect(r *document.Reader, n *yaml.Node, e *Expect) {
	known := map[string]func(*yaml.Node){
		"calm":   document.Scalar(r, &e.Calm, duration),
		"rest":   document.Scalar(r, &e.Rest, duration),
		"stored": document.Scalar(r, &e.Stored, duration),
		"lost":   document.Words(r, &e.Lost),
	}
	for _, entry := range menu {
		known[string(entry.Kind)] = func(n *yaml.Node) {
			var gap time.Duration
			document.Scalar(r, &gap, duration)(n)
			if e.After == nil {
				e.After = map[Kind]time.Duration{}
			}
			e.After[entry.Kind] = gap
		}
	}
	r.Keys(n, "cut: 8s", known)
}

func duration(s string) (time.Duration, error) {
	d, err := time.ParseDuration(strings.TrimSpace(s))
	if err != nil || d <= 0 {
		return 0, fmt.Errorf("%q: write a time with its unit, such as 90s or 2m", s)
	}
	return d, nil
}

// interval reads "every 2s".
func interval(s string) (time.Duration, error) {
	text, found := strings.CutPrefix(s, "every ")
	d, err := duration(text)
	if !found || err != nil || d < shortestInterval {
		return 0, fmt.Errorf("%q: write how often, %v or more apart, as in: every 2s", s, shortestInterval)
	}
	return d, nil
}

// shortestInterval leaves time to start the program, which makes each payment.
const shortestInterval = 200 * time.Millisecond

func number(s string) (float64, error) {
	n, err := strconv.ParseFloat(s, 64)
	if err != nil || !(n > 0) {
		return 0, fmt.Errorf("%q: write a number above 0", s)
	}
	return n, nil
}

// parties reads "2 speakers at a, 1 listener at b via nat from public".
func parties(s string) (list []Party, err error) {
	for phrase := range strings.SplitSeq(s, ",") {
		words := strings.Fields(phrase)
		wrong := fmt.Errorf("%q: write how many, who and where, as in: 2 speakers at a, 1 listener at b, 1 moderator at b", strings.TrimSpace(phrase))
		if len(words) < 4 || words[2] != "at" {
			return nil, wrong
		}
		p := Party{Role: history.Role(strings.TrimSuffix(words[1], "s")), Site: words[3]}
		if p.Count, err = strconv.Atoi(words[0]); err != nil || p.Count < 1 || !slices.Contains(roles, p.Role) {
			return nil, wrong
		}
		if p.Access, err = parseAccess(words[4:]); err != nil {
			return nil, err
		}
		list = append(list, p)
	}
	return list, nil
}

var roles = []history.Role{history.Moderator, history.Speaker, history.Listener}
