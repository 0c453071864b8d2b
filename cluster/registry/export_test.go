package registry

import (
	"cmp"
	"slices"
)

// AssignmentsOf returns the assignments of all runs of the node, including ended runs, sorted by room.
func (s *State) AssignmentsOf(node string) []Assignment {
	var of []Assignment
	for _, a := range s.rooms {
		if a.Focus.Node == node {
			of = append(of, a)
		}
	}
	slices.SortFunc(of, func(a, b Assignment) int { return cmp.Compare(a.Room, b.Room) })
	return of
}

// DialogsOf returns the dialogs of all runs of the node, sorted by call id.
func (s *State) DialogsOf(node string) []Dialog {
	return s.selectDialogs(func(d Dialog) bool { return d.Owner.Node == node })
}
