package registry

import (
	"cmp"
	"iter"
	"maps"
	"slices"
)

// Index returns the log index of the last command applied.
func (s *State) Index() uint64 { return s.index }

// Epoch returns the highest epoch assigned so far.
func (s *State) Epoch() uint64 { return s.epoch }

// Group returns the id of the Raft group, which is empty until a Found is applied.
func (s *State) Group() string { return s.group }

// Assignment returns the room's assignment. There is none if the run of its focus is over; the next Assign replaces such a void
// assignment.
func (s *State) Assignment(room string) (Assignment, bool) {
	a, ok := s.rooms[room]
	if !ok || s.over(a.Focus) {
		return Assignment{}, false
	}
	return a, true
}

// Dialog returns the dialog of a call.
func (s *State) Dialog(call string) (Dialog, bool) {
	d, ok := s.dialogs[call]
	return d, ok
}

// Dialogs returns all dialogs, sorted by call id.
func (s *State) Dialogs() []Dialog {
	return s.selectDialogs(func(Dialog) bool { return true })
}

// EachDialog yields all dialogs, in no order.
func (s *State) EachDialog() iter.Seq[Dialog] { return maps.Values(s.dialogs) }

// OrphanDialogs returns the dialogs whose owner's run is over, sorted by call id.
func (s *State) OrphanDialogs() []Dialog {
	return s.selectDialogs(func(d Dialog) bool { return s.over(d.Owner) })
}

func (s *State) selectDialogs(wanted func(Dialog) bool) []Dialog {
	var selected []Dialog
	for _, d := range s.dialogs {
		if wanted(d) {
			selected = append(selected, d)
		}
	}
	slices.SortFunc(selected, func(a, b Dialog) int { return cmp.Compare(a.Call, b.Call) })
	return selected
}

// Node returns the state of a node.
func (s *State) Node(id string) (Node, bool) {
	n, ok := s.nodes[id]
	return n, ok
}

// Nodes returns all known nodes, including gone ones, sorted by id.
func (s *State) Nodes() []Node {
	return slices.SortedFunc(maps.Values(s.nodes), func(a, b Node) int { return cmp.Compare(a.Node, b.Node) })
}

// Sizes returns the registry's usage, for metrics.
func (s *State) Sizes() (rooms, dialogs, dialogBytes int) {
	return len(s.rooms), len(s.dialogs), s.dialogBytes
}
