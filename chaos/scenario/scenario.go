package scenario

import (
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// Database is the place of the database, which has a link to each site.
const Database = "db"

// Scenario describes a run.
type Scenario struct {
	Name    string   // the file's name, without .yaml
	Shows   string   // in one sentence
	Proves  []string // requirement names, chosen by its author
	Sites   []Site
	WAN     wan.Impairment // between all places, without faults
	Servers Servers        // of the database
	// ServiceAddresses gives each node one, which UDP callers dial.
	ServiceAddresses bool
	// StandbySites has each site take over the calls of the one before it. Users are then at Public, and know both sites.
	StandbySites bool
	Rooms        []Room
	Load         Traffic // beside the callers of Rooms, for as long as the scenario lasts
	Office       []Day
	Users        Users
	Payments     time.Duration // between two top-ups, refunds or adjustments by the API; 0: there are none
	Playback     time.Duration // when finished recordings are played besides at the end; 0: only then
	Pace         float64       // maximum new calls per second
	Lasts        time.Duration // from the last join until the callers hang up
	Faults       []Step        // in the order of their times
	Expect       Expect
}

// Site is a site of the system.
type Site struct {
	Name  string // lower-case letters and digits; its nodes are NAME-1 and so on
	Nodes int
}

// Room is a room with its callers.
type Room struct {
	Name    string
	Home    string // home site
	Callers []Party
	// Shortest and Longest are how long a caller stays before it hangs up and another one
	// calls in its place. Both 0: until the end.
	Shortest, Longest time.Duration
	// From is when its callers dial, counted from when the initial callers have joined; 0: they are initial callers.
	From time.Duration
	// Mute is when its callers mute themselves by *6, counted as From; 0: never.
	Mute time.Duration
	// Private is when the first two of its callers who may speak begin to talk in private, counted as From; 0: never.
	Private time.Duration
	Pauses  []Pause
	// Split is when its callers take their Places, of which there is one for each. It is counted as From; 0: never.
	Split  time.Duration
	Places []history.Place
	// Bridge merges its conferences after a partition.
	Bridge bool
	// Record: all its conferences are recorded.
	Record bool
	// Video: its callers are video phones.
	Video bool
	// Grace is how long its callers may continue without a moderator; 0: they need none.
	Grace time.Duration
	// Times is how many such rooms there are: the first has the name, the others NAME-2 and
	// so on.
	Times int
}

// Party is a group of identical callers.
type Party struct {
	Count  int
	Role   history.Role
	Site   string // that they call
	Access Access
}

// Step is a scheduled fault.
type Step struct {
	At  time.Duration // after all callers have joined
	For time.Duration // until the repair; 0: until the callers hang up, or it ends by itself
	Aim Aim
	Fault
}

// Aim delays a fault until a user takes a step whose episode has a party at the fault's node or site.
type Aim struct {
	Verb  model.Verb // empty: the fault is not aimed
	Delay time.Duration
}

// AimTime is how long a fault waits for its step. Then it comes anyway.
const AimTime = 8 * time.Second

// Expect is a run's allowed outcome. Package check has the defaults.
type Expect struct {
	Calm  time.Duration          // longest audio gap without a fault
	After map[Kind]time.Duration // the same after a fault of a kind
	// Lost are the sites whose calls may drop, because no node is left to fail over to.
	Lost []string
	// Rest is how long state may linger after all faults and calls have ended.
	Rest time.Duration
	// Stored is how long after the last call of the load its usage records may take; 0: the default.
	Stored time.Duration
}

// Defaults of a scenario.
const (
	defaultPace = 5
	defaultRest = 2 * time.Minute
)

// Node returns the name of the nth node, counted from 1.
func (s Site) Node(n int) string { return fmt.Sprintf("%s-%d", s.Name, n) }

// Nodes returns the nodes of all sites.
func (s Scenario) Nodes() (names []string) {
	for _, site := range s.Sites {
		for n := range site.Nodes {
			names = append(names, site.Node(n+1))
		}
	}
	return names
}

// Records reports whether any room is recorded.
func (s Scenario) Records() bool {
	return slices.ContainsFunc(s.Rooms, func(r Room) bool { return r.Record })
}

// AllRooms returns the rooms with Times expanded.
func (s Scenario) AllRooms() (rooms []Room) {
	for _, r := range s.Rooms {
		times := max(r.Times, 1)
		r.Times = 1
		rooms = append(rooms, r)
		for n := 2; n <= times; n++ {
			alike := r
			alike.Name = fmt.Sprintf("%s-%d", r.Name, n)
			rooms = append(rooms, alike)
		}
	}
	return rooms
}
