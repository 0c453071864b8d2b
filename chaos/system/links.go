package system

import (
	"maps"
	"slices"

	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// states returns the state of every link direction under the active faults, which are ordered by start. calm is the baseline.
func states(places []string, calm wan.Impairment, active []scenario.Fault) (all []wan.State) {
	for _, from := range places {
		for _, to := range places {
			if from == to {
				continue
			}
			s := wan.State{Link: wan.Link{From: from, To: to}, Impairment: calm}
			for _, f := range active {
				if hits(f, s.Link) {
					apply(&s, f)
				}
			}
			all = append(all, s)
		}
	}
	return all
}

// hits reports whether a link fault affects a direction.
func hits(f scenario.Fault, l wan.Link) bool {
	switch {
	case len(f.On) == 1: // it loses all its links
		return l.From == f.On[0] || l.To == f.On[0]
	case l.From == f.On[0] && l.To == f.On[1]:
		return true
	}
	return !f.OneWay && l.From == f.On[1] && l.To == f.On[0]
}

func apply(s *wan.State, f scenario.Fault) {
	if f.Kind == scenario.Flap {
		f.Does = wan.Impairment{Up: f.Every / 2, Down: f.Every / 2}
	}
	switch {
	case f.Kind == scenario.Cut && f.Only == "":
		s.Cut = true
	case f.Kind == scenario.Cut:
		if !slices.Contains(s.CutOnly, f.Only) {
			s.CutOnly = append(s.CutOnly, f.Only)
		}
	case f.Only == "":
		s.Impairment = worsen(s.Impairment, f.Does)
		for class, i := range s.Classes {
			s.Classes[class] = worsen(i, f.Does)
		}
	default:
		own, has := s.Classes[f.Only]
		if !has {
			own = s.Impairment
		}
		s.Classes = maps.Clone(s.Classes)
		if s.Classes == nil {
			s.Classes = map[string]wan.Impairment{}
		}
		s.Classes[f.Only] = worsen(own, f.Does)
	}
}

// worsen sets what a fault names, and leaves the rest.
func worsen(i, by wan.Impairment) wan.Impairment {
	set(&i.Delay, by.Delay)
	set(&i.Jitter, by.Jitter)
	set(&i.Loss, by.Loss)
	set(&i.Duplicate, by.Duplicate)
	set(&i.Reorder, by.Reorder)
	set(&i.HoldBack, by.HoldBack)
	set(&i.Rate, by.Rate)
	set(&i.Buffer, by.Buffer)
	set(&i.MaxPacket, by.MaxPacket)
	set(&i.Up, by.Up)
	set(&i.Down, by.Down)
	return i
}

func set[T comparable](to *T, value T) {
	var zero T
	if value != zero {
		*to = value
	}
}
