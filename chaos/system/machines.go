package system

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/disk"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/names"
	postgres "github.com/conclave-voice/conclave/testenv/postgres/server"
)

// Harm injects a fault into a lab's machine, the link between two, or the database.
func (s *Lab) Harm(ctx context.Context, f scenario.Fault) (Mend, error) {
	if f.Kind.OfServers() {
		return s.harmServers(ctx, f)
	}
	switch f.Kind {
	case scenario.Forget:
		return nothing, s.forget(f.On)
	case scenario.Part:
		return s.part(ctx, f)
	case scenario.Trouble:
		return s.breakDatabase(f)
	case scenario.Starve:
		return s.toNodes(f, func(p *lab.Process) error { return p.Starve(f.To) }, func(p *lab.Process) error { p.Feed(); return nil })
	case scenario.Clock:
		return s.toNodes(f, func(p *lab.Process) error { return p.SetClock(f.Ahead, f.Drift) }, (*lab.Process).ResetClock)
	case scenario.Disk:
		return s.toNodes(f, func(p *lab.Process) error { return breakDisk(p.Disk, f) }, func(p *lab.Process) error { return mendDisk(p.Disk, f) })
	case scenario.PowerCut:
		return s.toNodes(f, (*lab.Process).CutPower, func(*lab.Process) error { return nil })
	case scenario.Names:
		mood := names.Failed
		if f.Silent {
			mood = names.Silent
		}
		return s.toNodes(f, func(p *lab.Process) error { p.Names.SetMode(mood); return nil },
			func(p *lab.Process) error { p.Names.SetMode(names.Healthy); return nil })
	case scenario.Expire:
		return s.toNodes(f, func(p *lab.Process) error { return s.operator.Certify(p.Name, time.Now()) },
			func(p *lab.Process) error { return s.operator.Certify(p.Name, time.Now().AddDate(1, 0, 0)) })
	}
	return nothing, fmt.Errorf("break %s: a lab has no such fault", f)
}

func breakDisk(d *disk.Disk, f scenario.Fault) error {
	d.Slow(f.Slow)
	d.FailSyncs(f.Failing)
	var errs []error
	if f.Full {
		errs = append(errs, d.Fill())
	}
	if f.ReadOnly {
		errs = append(errs, d.TurnReadOnly())
	}
	return errors.Join(errs...)
}

// mendDisk leaves a read-only disk as it is: the node's next start repairs it.
func mendDisk(d *disk.Disk, f scenario.Fault) error {
	d.Slow(0)
	d.FailSyncs(false)
	if f.Full {
		return d.Free()
	}
	return nil
}

// toNodes does something to each node, and undoes it where it was done.
func (s *Lab) toNodes(f scenario.Fault, do, undo func(*lab.Process) error) (Mend, error) {
	var done []*lab.Process
	var errs []error
	for _, node := range f.On {
		p, err := s.lab.Node(node)
		if err == nil {
			err = do(p)
		}
		if err == nil {
			done = append(done, p)
		}
		errs = append(errs, err)
	}
	return func(context.Context) error {
		var errs []error
		for _, p := range done {
			errs = append(errs, undo(p))
		}
		return errors.Join(errs...)
	}, errors.Join(errs...)
}

// forget has firewalls forget connections: between two places, or between one and all others.
func (s *Lab) forget(on []string) error {
	if len(on) == 2 {
		return s.lab.WAN().Forget(on[0], on[1])
	}
	var errs []error
	for _, other := range s.lab.Sites {
		if other.Name != on[0] {
			errs = append(errs, s.lab.WAN().Forget(on[0], other.Name))
		}
	}
	return errors.Join(errs...)
}

// part partitions two nodes, or only the direction from the first to the second.
func (s *Lab) part(ctx context.Context, f scenario.Fault) (Mend, error) {
	ways := [][2]string{{f.On[0], f.On[1]}}
	if !f.OneWay {
		ways = append(ways, [2]string{f.On[1], f.On[0]})
	}
	all := func(ctx context.Context, do func(context.Context, string, string) error) error {
		var errs []error
		for _, way := range ways {
			errs = append(errs, do(ctx, way[0], way[1]))
		}
		return errors.Join(errs...)
	}
	return func(ctx context.Context) error { return all(ctx, s.lab.HealNodes) }, all(ctx, s.lab.CutNodes)
}

// breakDatabase injects a database fault for some sites or nodes, or all. The run's own connection is unaffected.
func (s *Lab) breakDatabase(f scenario.Fault) (Mend, error) {
	from := f.On
	if len(from) == 0 {
		for _, site := range s.Sites() {
			from = append(from, site.Name)
		}
	}
	var mends []func()
	var errs []error
	for _, place := range from {
		mend, err := s.lab.BreakDatabase(place, postgres.Fault{Slow: f.Slow, Refuse: f.Refuse, Conflict: f.Conflict, Doubt: f.Doubt})
		if err != nil {
			errs = append(errs, err)
			continue
		}
		mends = append(mends, mend)
	}
	return func(context.Context) error {
		for _, mend := range mends {
			mend()
		}
		return nil
	}, errors.Join(errs...)
}
