package v1

import "time"

// Overview summarizes the cluster's state.
type Overview struct {
	Sites  []SiteDetail `json:"sites" nullable:"false" doc:"With each node's view of the other sites"`
	Alarms []Alarm      `json:"alarms" nullable:"false" doc:"Active alarms, most severe first"`
}

// Alarm is a problem that needs an operator's attention.
type Alarm struct {
	Severe bool      `json:"severe" doc:"Callers are affected, or soon will be"`
	What   string    `json:"what" example:"Node m2 of site munich does not answer."`
	Since  time.Time `json:"since,omitzero" doc:"Absent if unknown"`
	Do     string    `json:"do" doc:"Suggested remedy"`
	Site   string    `json:"site,omitempty"`
	Node   string    `json:"node,omitempty"`
	Code   string    `json:"code,omitempty" example:"database-went-back" doc:"Machine-readable code, for some alarms"`
	Lost   TimeSpan  `json:"lost,omitzero" doc:"For database-went-back: the period whose changes may be lost"`
}

// AlarmDatabaseWentBack is the code of the alarm that the database has lost commits. It stays until it is acknowledged.
const AlarmDatabaseWentBack = "database-went-back"

// TimeSpan is the time between two instants.
type TimeSpan struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// LoadHistory is the past load, by minute.
type LoadHistory struct {
	From  time.Time  `json:"from" doc:"Time of the first step"`
	Sites []SiteLoad `json:"sites" nullable:"false"`
	// Silent lists the nodes that did not respond.
	Silent []SilentNode `json:"silent,omitempty" nullable:"false" doc:"Nodes whose load is missing"`
}

// SiteLoad has a number for each minute, of all nodes of a site together.
type SiteLoad struct {
	Site         string `json:"site"`
	Calls        []int  `json:"calls" nullable:"false" doc:"Calls that entered through its nodes"`
	Participants []int  `json:"participants" nullable:"false" doc:"Participants in the conferences that its nodes host"`
	Conferences  []int  `json:"conferences" nullable:"false"`
	Audio        []int  `json:"audio" nullable:"false" doc:"Audio CPU load of the busiest node, in percent"`
}

// LoadPoint is a node's load in one minute.
type LoadPoint struct {
	Minute       int64 `json:"m"` // since 1970
	Calls        int   `json:"c"`
	Participants int   `json:"p"`
	Conferences  int   `json:"f"`
	Audio        int   `json:"a"` // percent
}

// DrainPreview predicts the effect on callers of draining a node or a site.
type DrainPreview struct {
	Moves  []DrainMove  `json:"moves" nullable:"false" doc:"Destinations of the conferences, which move with all participants and without an audio gap"`
	Stays  []DrainStay  `json:"stays" nullable:"false" doc:"Conferences that cannot move and stay until they end; the largest 100"`
	Calls  int          `json:"calls" doc:"Calls that entered there. They continue, at another node of the site if one reaches them"`
	Silent []SilentNode `json:"silent,omitempty" nullable:"false" doc:"Nodes that did not report their conferences"`
}

// DrainMove is the load that a drain moves to another node.
type DrainMove struct {
	To           Place `json:"to"`
	Conferences  int   `json:"conferences"`
	Participants int   `json:"participants"`
}

// DrainStay is a conference that a drain does not move.
type DrainStay struct {
	Room         string `json:"room"`
	Participants int    `json:"participants"`
	Why          string `json:"why"`
}
