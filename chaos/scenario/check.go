package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// problem is a validation error, with its place in the scenario.
type problem struct {
	part string
	err  error
}

// Validate checks a scenario that was not parsed from text.
func (s Scenario) Validate() error {
	var all []error
	for _, p := range s.problems() {
		all = append(all, fmt.Errorf("%s: %w", p.part, p.err))
	}
	return errors.Join(all...)
}

var siteName, roomName = regexp.MustCompile(`^[a-z0-9]{1,12}$`), regexp.MustCompile(`^[a-z]{1,20}$`)

// Sensible limits for one machine.
const (
	maxNodes = 40
	maxRooms = 2000
	longest  = 24 * time.Hour
)

func (s Scenario) problems() (all []problem) {
	wrong := func(part, format string, args ...any) { all = append(all, problem{part, fmt.Errorf(format, args...)}) }
	if s.Shows == "" {
		wrong("shows", "it does not say what it shows: add one sentence, as in: shows: A node dies and its callers talk on.")
	}
	if len(s.Sites) == 0 || len(s.Nodes()) > maxNodes {
		wrong("sites", "there are %d sites with %d nodes: write at least one and at most %d nodes, as in: sites: {a: 3, b: 2}", len(s.Sites),
			len(s.Nodes()), maxNodes)
	}
	if s.hasSite(Public) {
		wrong("sites", "%s is the location of outside callers: give the site another name", Public)
	}
	for _, site := range s.Sites {
		if !siteName.MatchString(site.Name) || site.Name == Database || site.Nodes < 1 {
			wrong("sites", "site %q with %d nodes: a name is 1 to 12 lower-case letters and digits and not %q, which is the database's place, and there is at least one node", site.Name, site.Nodes, Database)
		}
	}
	if s.Lasts <= 0 || s.Lasts > longest {
		wrong("lasts", "write how long callers talk, at most %s, as in: lasts: 90s", Duration(longest))
	}
	if len(s.Rooms) == 0 && !s.HasUsers() || len(s.AllRooms()) > maxRooms {
		wrong("rooms", "there are %d rooms: write 1 to %d, or users", len(s.AllRooms()), maxRooms)
	}
	for _, r := range s.Rooms {
		if err := s.checkRoom(r); err != nil {
			wrong("room "+r.Name, "room %s: %w", r.Name, err)
		}
	}
	if err := s.checkLoad(); err != nil {
		wrong("load", "%w", err)
	}
	s.checkUsers(wrong)
	if len(s.Office) > maxDays {
		wrong("office", "there are %d days, and each needs a park slot: write at most %d", len(s.Office), maxDays)
	}
	for _, d := range s.Office {
		if err := s.checkDay(d); err != nil {
			wrong("day "+d.Name, "day %s: %w", d.Name, err)
		}
	}
	if s.Expect.Stored > 0 && !s.HasLoad() {
		wrong("expect", "stored applies to the calls of a load: add one, or leave stored out")
	}
	if s.Playback > 0 && (s.Playback >= s.Lasts || !s.Records()) {
		wrong("playback", "playback needs a room with record: true, and a time before the end at %s", Duration(s.Lasts))
	}
	if err := s.checkServers(); err != nil {
		wrong("database", "%w", err)
	}
	database := s.databaseAtStart()
	for _, f := range s.Faults {
		if err := cmp.Or(s.checkStep(f), database.apply(f)); err != nil {
			wrong("fault "+f.String(), "%s: %w", f, err)
		}
	}
	for _, site := range s.Expect.Lost {
		if !s.hasSite(site) {
			wrong("expect", "lost: there is no site %q: there are %s", site, s.siteNames())
		}
	}
	return all
}

func (s Scenario) hasSite(name string) bool {
	return slices.ContainsFunc(s.Sites, func(site Site) bool { return site.Name == name })
}

func (s Scenario) siteNames() string {
	var names []string
	for _, site := range s.Sites {
		names = append(names, site.Name)
	}
	return strings.Join(names, ", ")
}

func (s Scenario) checkRoom(r Room) error {
	if !roomName.MatchString(r.Name) {
		return errors.New("a room's name is lower-case letters, such as red")
	}
	if !s.hasSite(r.Home) {
		return fmt.Errorf("its home %q is no site: there are %s", r.Home, s.siteNames())
	}
	if r.Times < 0 || r.Times > maxRooms {
		return fmt.Errorf("%d times: write 1 to %d", r.Times, maxRooms)
	}
	if r.From >= s.Lasts || r.Mute >= s.Lasts {
		return fmt.Errorf("its callers come, or mute themselves, after all have hung up, at %s: let them talk longer (lasts), or do so sooner", Duration(s.Lasts))
	}
	if r.Mute > 0 && (r.Longest > 0 || r.Mute <= r.From) {
		return errors.New("callers mute themselves once: let them stay until the end (leave out stay), and come before that (from)")
	}
	if len(r.Callers) == 0 {
		return errors.New("nobody calls it: write callers, as in: callers: 2 speakers at a, 1 listener at b")
	}
	has, speak := map[history.Role]bool{}, 0
	for _, p := range r.Callers {
		has[p.Role] = true
		if p.Role != history.Listener {
			speak += p.Count
		}
		if p.Site == Public {
			return errors.New("callers are at the site that they call: write it as in: 2 speakers at a from public")
		}
		if err := s.checkAccess(p.Access); err != nil {
			return err
		}
		if !s.hasSite(p.Site) {
			return fmt.Errorf("callers at %q, which is no site: there are %s", p.Site, s.siteNames())
		}
	}
	mayWait := r.Grace > s.Lasts
	if r.Grace > 0 && (!has[history.Moderator] && !mayWait || r.Longest > 0 || r.Grace%time.Second != 0) {
		return errors.New("callers who are let go without a moderator have one at first, and stay until then: give it a moderator, leave out stay, and write grace in whole seconds")
	}
	if r.Private > 0 && (speak < 2 || r.Longest > 0 || r.Private <= r.From || r.Private >= s.Lasts) {
		return errors.New("two callers talk in private from then on: let two speak who stay until the end (leave out stay), and come before that (from)")
	}
	if has[history.Speaker] && has[history.Listener] {
		return errors.New("guests of a room are either speakers or listeners: where some only listen, make those who speak moderators")
	}
	if err := s.checkSplit(r); err != nil {
		return err
	}
	return s.checkPauses(r)
}

func (s Scenario) checkStep(f Step) error {
	entry := f.Kind.entry()
	switch {
	case f.At+f.For > s.Lasts:
		return fmt.Errorf("it ends after the callers have hung up, at %s: let them talk longer (lasts), or end it sooner", Duration(s.Lasts))
	case f.For > 0 && !entry.Lasts:
		return fmt.Errorf("%s ends by itself: leave out for how long", f.Kind)
	case f.Aim.Verb != "" && !s.HasUsers() && len(s.Office) == 0:
		return errors.New("it is aimed at a step, and the scenario has no users: add some, or leave the aim out")
	case f.Kind == Forget && f.OneWay:
		return errors.New("a firewall forgets both directions of a connection: write it as in: forget a b")
	}
	for _, target := range f.On {
		if err := s.checkTarget(entry.Takes, target); err != nil {
			return err
		}
	}
	if len(f.On) == 2 && (entry.Takes == Links || entry.Takes == Pair) && f.On[0] == f.On[1] {
		return errors.New("a link has two ends")
	}
	if entry.Takes == Pair && (s.hasSite(f.On[0]) || s.hasSite(f.On[1]) || SiteOf(f.On[0]) != SiteOf(f.On[1])) {
		return errors.New("it takes two nodes of one site; cut is for what is between sites")
	}
	return nil
}

func (s Scenario) checkTarget(takes Target, target string) error {
	if part, room := PartOf(target); part != "" {
		rooms := s.AllRooms()
		i := slices.IndexFunc(rooms, func(r Room) bool { return r.Name == room })
		if i < 0 {
			return fmt.Errorf("there is no room %q", room)
		}
		if part == Neighbour && slices.Contains(s.Sites, Site{Name: rooms[i].Home, Nodes: 1}) {
			return fmt.Errorf("the home of room %s, site %s, has one node: give it another one", room, rooms[i].Home)
		}
		return nil
	}
	if target == Database && s.Servers.Primary != "" {
		return fmt.Errorf("the database is at site %s, and nothing is at %s: name that site", s.Servers.Primary, Database)
	}
	if target == Public && takes == Links {
		if !s.HasPublic() {
			return errors.New("nobody calls from public: add callers there, as in: 2 speakers at a from public")
		}
		return nil
	}
	if s.hasSite(target) || takes == Links && target == Database || takes != Links && slices.Contains(s.Nodes(), target) {
		return nil
	}
	there := s.siteNames()
	if takes == Links {
		there += ", " + Database
	} else {
		there += ", " + strings.Join(s.Nodes(), ", ")
	}
	return fmt.Errorf("there is no %q: there are %s", target, there)
}

// SiteOf is the site of a node, by its name.
func SiteOf(node string) string {
	site, _, _ := strings.Cut(node, "-")
	return site
}
