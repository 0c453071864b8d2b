package registry

import (
	"cmp"
	"fmt"
	"slices"
)

// AdminCommand is a command about a node or a site: a drain, a removal, or a reachability override. It holds until the next command
// of its kind and name, across restarts, and also for nodes that were down when it was given. It is both an op and the state that
// the registry keeps.
type AdminCommand struct {
	Kind AdminKind `json:"Kind"`
	Name string    `json:"Name"` // of a node of this site for DrainNode, else of a site
	// On begins a drain if true, and ends it if false.
	On   bool `json:"On"`
	Mode Mode `json:"Mode"` // of a Verdict; see also RemoveNode and ForStop
	// The remaining fields are for DrainSite.

	// Own marks the site of this registry.
	Own bool `json:"Own"`
	// Standby is the standby site that takes over the drained site's rooms. If it is empty, conferences stay until they end.
	Standby string `json:"Deputy"`
	// Until is the deadline for the remaining calls, in Unix seconds; 0 means none.
	Until uint64 `json:"Until"`
	// Serial orders the commands about one site, which reach other sites late and out of order. A new op has 0, and the registry
	// assigns the number. An op relayed from another site has that site's number, and changes nothing if it is older.
	Serial uint64 `json:"Serial"`
	// Floor is a lower bound for the epochs that this registry assigns from now on, so that a room's epochs keep growing when it
	// moves between sites. A new command about the registry's own site raises it to the highest epoch assigned here.
	Floor uint64 `json:"Floor"`
}

// AdminKind is the kind of an admin command.
type AdminKind uint8

// The kinds. Their numbers are in logs and snapshots: never change one.
const (
	DrainNode AdminKind = 1 // the node takes no calls and no rooms
	DrainSite AdminKind = 2 // nor does any node of the site; its rooms go to the standby site
	Verdict   AdminKind = 3 // overrides this site's reachability verdict on another site
)

// Mode is the override that a Verdict command sets.
type Mode uint8

// The modes. ModeAuto cancels an override.
const (
	ModeAuto Mode = 0
	ModeUp   Mode = 1
	ModeDown Mode = 2
)

// RemoveNode returns the command that removes a node from its site for good. It is a drain with ModeDown, which an ordinary drain
// never has, so earlier versions can read it, and drain the node if it comes back.
func RemoveNode(node string) AdminCommand {
	return AdminCommand{Kind: DrainNode, Name: node, On: true, Mode: ModeDown}
}

// ForStop reports whether a site drains only because its last node has stopped. Such a drain has ModeDown.
func (o AdminCommand) ForStop() bool { return o.Kind == DrainSite && o.On && o.Mode == ModeDown }

type adminKey struct {
	kind AdminKind
	name string
}

func (o AdminCommand) key() adminKey { return adminKey{o.Kind, o.Name} }

func (o AdminCommand) code() opcode { return opAdmin }

func (o AdminCommand) validate() error {
	if o.Kind < DrainNode || o.Kind > Verdict {
		return fmt.Errorf("admin command of kind %d; this version knows %d to %d", o.Kind, DrainNode, Verdict)
	}
	if o.Mode > ModeDown {
		return fmt.Errorf("mode %d is none of auto, up and down", o.Mode)
	}
	if o.Floor > MaxFloor {
		return fmt.Errorf("floor %d is above %d", o.Floor, MaxFloor)
	}
	if len(o.Standby) > MaxName || o.Standby == o.Name {
		return fmt.Errorf("standby site %q of site %s: name another site, in at most %d bytes", o.Standby, o.Name, MaxName)
	}
	return validateName("the subject of the admin command", o.Name)
}

func (o AdminCommand) apply(s *State) Result {
	current, known := s.adminCommands[o.key()]
	switch {
	case o.Kind != DrainSite:
		return s.keep(o, known && current == o)
	case o.Serial == 0:
		if known && o.On == current.On && o.Standby == current.Standby && o.Until == current.Until && o.Mode == current.Mode {
			return Result{}
		}
		o.Serial = current.Serial + 1
		o.Floor = max(o.Floor, current.Floor)
		if o.Own {
			o.Floor = max(o.Floor, s.epoch)
		}
	case o.Serial <= current.Serial:
		return Result{}
	}
	s.epoch = max(s.epoch, o.Floor)
	return s.keep(o, false)
}

func (o AdminCommand) again(_ *State, r Result) Result { return r }

// keep records an admin command. One that only cancels another is not stored, except for the last one that ended a site's drain.
func (s *State) keep(o AdminCommand, same bool) Result {
	_, known := s.adminCommands[o.key()]
	idle := !o.On && o.Mode == ModeAuto && o.Kind != DrainSite
	switch {
	case same || idle && !known:
		return Result{}
	case idle:
		delete(s.adminCommands, o.key())
		return Result{Changed: true}
	case !known && len(s.adminCommands) >= MaxAdminCommands:
		return Result{Refusal: Full}
	}
	s.adminCommands[o.key()] = o
	return Result{Changed: true}
}

// drains reports whether the node takes no rooms, because it or its site is drained.
func (s *State) drains(node string) bool {
	if s.nodes[node].Draining || s.adminCommands[adminKey{DrainNode, node}].On {
		return true
	}
	for _, o := range s.adminCommands {
		if o.Kind == DrainSite && o.Own && o.On {
			return true
		}
	}
	return false
}

// Removed reports whether an operator has removed the node from the site for good.
func (s *State) Removed(node string) bool {
	return s.adminCommands[adminKey{DrainNode, node}] == RemoveNode(node)
}

// AdminCommands returns the commands in force, and the last command of each site whose drain has ended, sorted by kind and name.
func (s *State) AdminCommands() []AdminCommand {
	list := make([]AdminCommand, 0, len(s.adminCommands))
	for _, o := range s.adminCommands {
		list = append(list, o)
	}
	slices.SortFunc(list, func(a, b AdminCommand) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name)) })
	return list
}

// AdminCommand returns the command of a kind and name, or the zero value if there is none.
func (s *State) AdminCommand(kind AdminKind, name string) AdminCommand {
	return s.adminCommands[adminKey{kind, name}]
}

func (o AdminCommand) encode(e *encoder) {
	e.byte(byte(o.Kind))
	e.string(o.Name)
	e.bool(o.On)
	e.byte(byte(o.Mode))
	e.bool(o.Own)
	e.string(o.Standby)
	e.uint(o.Until)
	e.uint(o.Serial)
	e.uint(o.Floor)
}

func (d *decoder) adminCommand() AdminCommand {
	return AdminCommand{Kind: AdminKind(d.byte()), Name: d.string(), On: d.bool(), Mode: Mode(d.byte()), Own: d.bool(),
		Standby: d.string(), Until: d.uint(), Serial: d.uint(), Floor: d.uint()}
}
