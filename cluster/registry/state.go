package registry

import "maps"

// Instance is one run of a node: a node that starts again has a higher incarnation.
type Instance struct {
	Node        string `json:"Node"`
	Incarnation uint64 `json:"Incarnation"`
}

// Kind distinguishes a room's main conference from a local one.
type Kind uint8

// The kinds. A local conference is the fallback at a site that cannot reach the room's home site.
const (
	KindMain  Kind = 1
	KindLocal Kind = 2
)

// Assignment names the run of the node that is a room's focus. The zero value means no assignment.
type Assignment struct {
	Room  string
	Focus Instance
	Kind  Kind
	Epoch uint64 // fences writes of earlier assignments
}

// Node is the registry's state of one of the site's nodes.
type Node struct {
	Instance
	Addresses []string // shared: do not change
	Draining  bool     // takes no new rooms
	Gone      bool     // its run is over, as far as the site can tell
	Left      bool     // and it left gracefully, or was removed by an operator

	touched uint64 // log index of the last change, to find the oldest
}

// Dialog is the replicated state of an answered call, which can fail over to another node.
type Dialog struct {
	Call    string
	Owner   Instance
	Version uint64 // 1 or higher; grows with each change
	State   []byte // at most MaxDialogState bytes; shared: do not change
}

// State is the registry. Create one with New or Restore. It is not safe for concurrent use.
type State struct {
	index         uint64 // of the last command applied
	epoch         uint64 // the highest ever assigned
	group         string
	nodes         map[string]Node
	rooms         map[string]Assignment
	dialogs       map[string]Dialog
	adminCommands map[adminKey]AdminCommand
	dialogBytes   int
	sessions      map[string]*session
	published     uint64           // events
	batches       map[string]batch // of events, by node
}

// New returns an empty registry.
func New() *State {
	return &State{
		nodes:         map[string]Node{},
		rooms:         map[string]Assignment{},
		dialogs:       map[string]Dialog{},
		adminCommands: map[adminKey]AdminCommand{},
		sessions:      map[string]*session{},
		batches:       map[string]batch{},
	}
}

// Clone copies the registry. The copy shares immutable data, such as dialog states, so it is cheap enough to make between two
// commands.
func (s *State) Clone() *State {
	c := *s
	c.nodes = maps.Clone(s.nodes)
	c.rooms = maps.Clone(s.rooms)
	c.dialogs = maps.Clone(s.dialogs)
	c.adminCommands = maps.Clone(s.adminCommands)
	c.batches = maps.Clone(s.batches)
	c.sessions = make(map[string]*session, len(s.sessions))
	for node, session := range s.sessions {
		c.sessions[node] = session.clone()
	}
	return &c
}

// epochLeap exceeds the number of epochs that a site can assign while one of its nodes is isolated.
const epochLeap = 1 << 32

// Anew returns a copy for a re-bootstrapped Raft group. The lost nodes may have assigned epochs that this one has not seen, so the
// copy's epochs start far above them.
func (s *State) Anew(group string) *State {
	c := s.Clone()
	c.group = group
	c.epoch += epochLeap
	return c
}

// Apply applies a command at its log index, which must grow from call to call.
func (s *State) Apply(index uint64, c Command) Result {
	s.index = index
	if err := c.Validate(); err != nil {
		return Result{Refusal: Invalid}
	}
	if c.Request == (RequestID{}) {
		return c.Op.apply(s)
	}
	session, refusal := s.session(c.Request.From)
	if refusal != None {
		return Result{Refusal: refusal}
	}
	session.touched = index
	if earlier, state := session.find(c.Request.Seq); state == seen {
		return c.Op.again(s, earlier)
	} else if state == forgotten {
		return Result{Refusal: Expired}
	}
	if _, ok := c.Op.(Dialogs); ok && !session.inOrder(c.Request.Seq) {
		return Result{Refusal: Expired}
	}
	result := c.Op.apply(s)
	session.remember(c.Request.Seq, result)
	return result
}

// alive reports whether this is the node's current run and has not ended.
func (s *State) alive(i Instance) bool {
	n, ok := s.nodes[i.Node]
	return ok && n.Incarnation == i.Incarnation && !n.Gone
}

// over reports whether this run is known to have ended. An unknown node is neither alive nor over.
func (s *State) over(i Instance) bool {
	n, ok := s.nodes[i.Node]
	return ok && (n.Incarnation > i.Incarnation || n.Incarnation == i.Incarnation && n.Gone)
}
