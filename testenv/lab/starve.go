package lab

import (
	"fmt"
	"syscall"
	"time"
)

// starvePeriod is one run-and-pause cycle of a starved node, as with kernel CPU limits and busy hypervisors.
const starvePeriod = 100 * time.Millisecond

// starving limits a node's CPU time until it is stopped.
type starving struct{ stop, ended chan struct{} }

// Starve lets a node run for only a share of the time, strictly between 0 and 1, as on an overloaded or oversold machine. It lasts across
// restarts, until Feed.
func (p *Process) Starve(share float64) error {
	if !(share > 0 && share < 1) {
		return fmt.Errorf("starve %s: a share of %v: give one over 0 and under 1, such as 0.2; a node that has none is paused", p.Name, share)
	}
	p.Feed()
	s := &starving{make(chan struct{}), make(chan struct{})}
	p.mu.Lock()
	p.starving = s
	p.mu.Unlock()
	go p.starve(s, time.Duration(share*float64(starvePeriod)))
	return nil
}

// Feed lets a node run all the time again.
func (p *Process) Feed() {
	p.mu.Lock()
	s := p.starving
	p.starving = nil
	p.mu.Unlock()
	if s != nil {
		close(s.stop)
		<-s.ended
	}
}

// starve stops and continues the process in turn. One that is paused stays so.
func (p *Process) starve(s *starving, runs time.Duration) {
	defer close(s.ended)
	for s.wait(runs) {
		p.unlessPaused(syscall.SIGSTOP)
		going := s.wait(starvePeriod - runs)
		p.unlessPaused(syscall.SIGCONT)
		if !going {
			return
		}
	}
}

// wait returns false if starvation ends before d has passed.
func (s *starving) wait(d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-s.stop:
		return false
	}
}

func (p *Process) unlessPaused(s syscall.Signal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.paused {
		_ = p.signal(s) // fails if it is not running
	}
}
