package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/chaos/document"
	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/testenv/endpoint"
)

// Users are the phones of several customers, and outside parties. Their day is either random, or written out.
type Users struct {
	// Random is the number of endpoints that the run's seed makes up, with their episodes.
	Random    int
	Endpoints []model.Endpoint
	Episodes  []model.Episode // in the order of their times
	// Prices is the time between two changes of a random price; 0: there are none.
	Prices time.Duration
	// OpenOnly keeps the endpoints on the open networks of their sites. Fit sets it.
	OpenOnly bool
}

// The bounds of Users.Random.
const (
	FewestUsers = 8
	MostUsers   = 1000
)

// HasUsers reports whether the scenario has users, besides those of an office.
func (s Scenario) HasUsers() bool { return s.Users.Random != 0 || len(s.Users.Endpoints) > 0 }

const episodeExample = "- at 5s: " + model.StepsExample

func readUsers(r *document.Reader, n *yaml.Node, u *Users, lines map[string]*yaml.Node) {
	r.Keys(n, "random: 60", map[string]func(*yaml.Node){
		"random": document.Scalar(r, &u.Random, strconv.Atoi),
		"prices": document.Scalar(r, &u.Prices, interval),
		"endpoints": func(n *yaml.Node) {
			r.Pairs(n, "ann: "+model.EndpointExample, func(key, value *yaml.Node) {
				var e model.Endpoint
				document.Scalar(r, &e, func(text string) (model.Endpoint, error) { return model.ParseEndpoint(key.Value, text) })(value)
				u.Endpoints, lines["endpoint "+key.Value] = append(u.Endpoints, e), key
			})
		},
		"episodes": func(n *yaml.Node) {
			r.List(n, func(item *yaml.Node) {
				r.Pairs(item, episodeExample, func(when, what *yaml.Node) {
					e, err := parseStart(when.Value)
					r.Fail(when, err)
					document.Scalar(r, &e.Steps, model.ParseSteps)(what)
					u.Episodes = append(u.Episodes, e)
					lines[fmt.Sprint("episode ", len(u.Episodes))] = when
				})
			})
		},
	})
}

const patiently = " patiently"

// parseStart reads "at 5s", or "at 5s patiently".
func parseStart(text string) (e model.Episode, err error) {
	text, e.Patient = strings.CutSuffix(text, patiently)
	step, err := parseWhen(text)
	if err != nil || step.For > 0 || step.Aim.Verb != "" {
		return e, fmt.Errorf("%q is no start; write when it begins, as in: %s", text, episodeExample)
	}
	e.At = step.At
	return e, nil
}

func (u Users) write(line func(string, ...any)) {
	line("users:")
	if u.Random > 0 {
		line("  random: %d", u.Random)
	}
	if u.Prices > 0 {
		line("  prices: every %s", Duration(u.Prices))
	}
	if len(u.Endpoints) > 0 {
		line("  endpoints:")
	}
	for _, e := range u.Endpoints {
		line("    %s: %s", e.Name, e)
	}
	if len(u.Episodes) > 0 {
		line("  episodes:")
	}
	for _, e := range u.Episodes {
		when := "at " + Duration(e.At)
		if e.Patient {
			when += patiently
		}
		line("    - %s: %s", when, e.Text())
	}
}

func (s Scenario) checkUsers(wrong func(part, format string, args ...any)) {
	u := s.Users
	switch {
	case u.Random != 0 && len(u.Endpoints)+len(u.Episodes) > 0:
		wrong("users", "users are either random or written out: leave out random, or endpoints and episodes")
	case u.Random != 0 && (u.Random < FewestUsers || u.Random > MostUsers), len(u.Endpoints) > MostUsers:
		wrong("users", "there are %d endpoints: write %d to %d", u.Random+len(u.Endpoints), FewestUsers, MostUsers)
	case u.Random == 0 && len(u.Episodes) == 0 && (len(u.Endpoints) > 0 || u.Prices > 0):
		wrong("users", "the users do nothing: write random: 60, or episodes, as in: %s", episodeExample)
	}
	byName := map[string]model.Endpoint{}
	for _, e := range u.Endpoints {
		byName[e.Name] = e
		if s.checkEndpoint(e) != nil {
			wrong("endpoint "+e.Name, "endpoint %s: %w", e.Name, s.checkEndpoint(e))
		}
	}
	for i, e := range u.Episodes {
		part := fmt.Sprint("episode ", i+1)
		switch states, err := model.Replay(byName, e.Steps); {
		case err != nil:
			wrong(part, "%w", err)
		case !states[len(states)-1].Done():
			wrong(part, "an episode ends as it began: let the parties hang up, play their messages, turn their keys off, and be unblocked")
		case e.At >= s.Lasts:
			wrong(part, "it begins after the end, at %s: let callers talk longer (lasts), or begin it sooner", Duration(s.Lasts))
		}
	}
}

var partyName = regexp.MustCompile(`^[a-z][a-z0-9]{0,19}$`)

// The kinds of networks that users and outside parties can have. Only users register, and so open a NAT for calls.
var (
	UserKinds    = []endpoint.Kind{"", endpoint.NAT, endpoint.TCP, endpoint.TLS, endpoint.Proxy}
	OutsideKinds = []endpoint.Kind{"", endpoint.Trunk, endpoint.Proxy}
)

func (s Scenario) checkEndpoint(e model.Endpoint) error {
	switch kind := endpoint.Kind(e.Via); {
	case !partyName.MatchString(e.Name) || e.Name == model.Operator || e.IsUser() && !partyName.MatchString(e.Customer):
		return fmt.Errorf("its name and its customer's are lower-case letters and digits, such as ann, and not %s", model.Operator)
	case !slices.Contains(s.Nodes(), e.Node):
		return fmt.Errorf("there is no node %q: there are %s", e.Node, strings.Join(s.Nodes(), ", "))
	case e.IsUser() && !slices.Contains(UserKinds, kind):
		return errors.New("a user is reached via udp, nat, tcp, tls or proxy")
	case !e.IsUser() && !slices.Contains(OutsideKinds, kind):
		return errors.New("an outside party calls via udp, trunk or proxy")
	case !e.IsUser() && e.Mailbox:
		return errors.New("an outside party has no mailbox: leave it out")
	}
	return nil
}

// UserLocation is where all users are, or "" if each is at its node's site.
func (s Scenario) UserLocation() string {
	if s.StandbySites && !s.Users.OpenOnly {
		return Public
	}
	return ""
}

// Standby returns the standby site of each site, or nil.
func (s Scenario) Standby() map[string]string {
	if !s.StandbySites || len(s.Sites) < 2 {
		return nil
	}
	ring := map[string]string{}
	for i, site := range s.Sites {
		ring[site.Name] = s.Sites[(i+1)%len(s.Sites)].Name
	}
	return ring
}

// userAccesses are the networks that the users may need.
func (s Scenario) userAccesses() (all []Access) {
	for _, e := range s.Users.Endpoints {
		all = append(all, Access{Via: endpoint.Kind(e.Via), From: cmp.Or(s.UserLocation(), SiteOf(e.Node))})
	}
	for _, site := range s.Sites {
		for _, kind := range slices.Concat(UserKinds, OutsideKinds) {
			if s.Users.Random > 0 && !s.Users.OpenOnly {
				all = append(all, Access{Via: kind, From: cmp.Or(s.UserLocation(), site.Name)})
			}
		}
	}
	return all
}
