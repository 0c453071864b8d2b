package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv/load"
	"github.com/conclave-voice/conclave/testenv/load/judge"
)

// hold measures one step.
func (o *options) hold(ctx context.Context, out io.Writer) error {
	program, clean, err := o.ready(ctx)
	if err != nil {
		return err
	}
	defer clean()
	o.head(out)
	l, err := o.measure(ctx, program, o.first)
	if err != nil {
		return err
	}
	o.print(out, l)
	if l.Failed > 0 {
		err = fmt.Errorf("%d calls failed", l.Failed)
	}
	return errors.Join(err, l.record())
}

// ramp raises the load until a step fails, and returns the callers of the last good step.
func (o *options) ramp(ctx context.Context, out io.Writer) (capacity int, err error) {
	if o.step < 1 {
		return 0, fmt.Errorf("--step %d: write 1 or more", o.step)
	}
	program, clean, err := o.ready(ctx)
	if err != nil {
		return 0, err
	}
	defer clean()
	o.head(out)
	for n := o.first; ; n += o.step {
		l, err := o.measure(ctx, program, n)
		if err != nil {
			return capacity, fmt.Errorf("%d callers: %w (%d passed)", n, err, capacity)
		}
		o.print(out, l)
		if !l.Good {
			return capacity, nil
		}
		capacity = n
	}
}

// measure puts n callers on a fresh node.
func (o *options) measure(ctx context.Context, program string, n int) (stepRow, error) {
	l, err := o.shape.load(n)
	if err != nil {
		return stepRow{}, err
	}
	var bareBefore time.Duration
	if o.fill == 0 { // else the number of callers is not known yet
		bareBefore, err = o.bare(ctx, n)
	}
	if err != nil {
		return stepRow{}, err
	}
	m, err := o.measureNode(ctx, program, l)
	if err != nil {
		return stepRow{}, err
	}
	if err := m.report.Window.Blame(); err != nil && !o.busy {
		return stepRow{}, err
	}
	bareAfter, err := o.bare(ctx, m.callers)
	if err != nil {
		return stepRow{}, err
	}
	m.bare = (cmp.Or(bareBefore, bareAfter) + bareAfter) / 2
	return o.line(m), nil
}

// measured is a step's result.
type measured struct {
	callers             int
	report              load.Report
	idle, before, after load.Figures
	commanded           load.Commanded
	bare                time.Duration // the system calls of a caller's tick
	stolen              time.Duration // of the node's processor, while it was measured
}

// measureNode starts a node for the callers of l, and holds them on it.
func (o *options) measureNode(ctx context.Context, program string, l load.Options) (m measured, err error) {
	if o.janus {
		return o.measureJanus(ctx, l)
	}
	if o.rtpengine {
		return o.measureRTPEngine(ctx, l)
	}
	m.callers = l.Callers
	target, _, err := o.start(ctx, program, &l)
	if err != nil {
		return m, err
	}
	defer target.Stop()
	if m.idle, err = target.Figures(ctx); err != nil {
		return m, err
	}
	var beforeErr, afterErr error
	var beside errgroup.Group
	l.Hold, l.Limits, l.Fill, l.Bad = o.duration, o.limits(), o.fill, o.bad/100
	l.Begun = func() {
		m.before, beforeErr = target.Figures(ctx)
		m.stolen = stolen(o.nodeCPU)
		beside.Go(func() error {
			return o.profile(ctx, target, fmt.Sprint(l.Callers, "-callers"), max(o.duration-2*time.Second, time.Second))
		})
		if o.commands != (load.Commands{}) {
			beside.Go(func() (err error) { // they end before the callers leave
				m.commanded, err = target.Command(ctx, o.commands, o.duration-time.Second)
				return err
			})
		}
	}
	l.Done = func() {
		m.after, afterErr = target.Figures(ctx)
		m.stolen = stolen(o.nodeCPU) - m.stolen
	}
	m.report, err = load.Run(ctx, l)
	if o.fill > 0 {
		m.callers = m.report.Filled.Held
	}
	if err = errors.Join(err, beside.Wait(), beforeErr, afterErr); err != nil {
		for _, p := range m.report.Calls.Problems {
			err = errors.Join(err, errors.New(p))
		}
	}
	return m, err
}

// profile saves the node's CPU profile over span (0: none), and its heap and goroutine profiles. Profiling affects that period's figures.
func (o *options) profile(ctx context.Context, target *load.Target, name string, span time.Duration) error {
	if o.profiles == "" {
		return nil
	}
	path := func(what string) string { return filepath.Join(o.profiles, name+"-"+what+".pprof") }
	if span > 0 {
		if err := target.Profile(ctx, fmt.Sprintf("profile?seconds=%.0f", max(1, span.Seconds())), path("cpu")); err != nil {
			return err
		}
	}
	return errors.Join(target.Profile(ctx, "heap", path("heap")), target.Profile(ctx, "goroutine", path("goroutine")))
}

// limits returns the audio limits, which allow the same share of gaps as of bad packets.
func (o *options) limits() judge.Limits {
	l := judge.DefaultLimits()
	l.Silent, l.Absent = max(l.Silent, o.bad/100), max(l.Absent, o.bad/100)
	if o.busy {
		l = l.Busy()
	}
	return l
}
