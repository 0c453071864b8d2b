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

// Scenario is a run that is to be.
type Scenario struct {
	Name    string   // that of its file, without .yaml
	Shows   string   // in one sentence
	Proves  []string // names of requirements, as its author has them
	Sites   []Site
	WAN     wan.Impairment // between all places, when nothing is broken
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
	Pace         float64       // calls that are begun in a second at most
	Lasts        time.Duration // from when all callers are in, until they hang up
	Faults       []Step        // in the order of their times
	Expect       Expect
}

// Site is a site of the system.
type Site struct {
	Name  string // lower-case letters and digits; its nodes are NAME-1 and so on
	Nodes int
}

// Room is a room, and who talks there.
type Room struct {
	Name    string
	Home    string // the site that has it when all is well
	Callers []Party
	// Shortest and Longest are how long a caller stays before it hangs up and another one
	// calls in its place. Both 0: until the end.
	Shortest, Longest time.Duration
	// From is when its callers come, from when all others are in; 0: they are some of those.
	From time.Duration
	// Mute is when its callers mute themselves by *6, counted as From; 0: never.
	Mute time.Duration
	// Private is when the first two of its callers who may speak begin to talk in private, counted as From; 0: never.
	Private time.Duration
	Pauses  []Pause
	// Split is when its callers take their Places, of which there is one for each. It is counted as From; 0: never.
	Split  time.Duration
	Places []history.Place
	// Bridge: when sites had lost each other, its callers are to be together again.
	Bridge bool
	// Record: all its conferences are recorded.
	Record bool
	// Video: its callers are video phones.
	Video bool
	// Grace is for how long its callers may go on without a moderator, whom they need; 0: they need
	// none.
	Grace time.Duration
	// Times is how many such rooms there are: the first has the name, the others NAME-2 and
	// so on.
	Times int
}

// Party is callers who are alike.
type Party struct {
	Count  int
	Role   history.Role
	Site   string // that they call
	Access Access
}

// Step is a fault in its time.
type Step struct {
	At  time.Duration // from when all callers are in
	For time.Duration // until it is mended; 0: when the callers hang up, or it mends itself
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

// Expect is what may come of a run. What it does not say is promised for every run, and
// package check has it.
type Expect struct {
	Calm  time.Duration          // for which a caller may be without its room when nothing is broken
	After map[Kind]time.Duration // the same after a fault of a kind
	// Lost are sites whose callers may lose their calls: all that could go on with them is
	// broken.
	Lost []string
	// Rest is how long after the end, when all faults are mended and all callers have hung
	// up, something may be left.
	Rest time.Duration
	// Stored is how long after the last call of the load its usage records may take; 0: the default.
	Stored time.Duration
}

// The values of what a scenario does not say.
const (
	defaultPace = 5
	defaultRest = 2 * time.Minute
)

// Node is the name of the nth node, from 1 on.
func (s Site) Node(n int) string { return fmt.Sprintf("%s-%d", s.Name, n) }

// Nodes are those of all sites.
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

// AllRooms are the rooms with those that are alike, each by itself.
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
