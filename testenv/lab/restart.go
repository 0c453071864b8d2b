package lab

import "time"

// With Spec.RestartDelay, the lab acts as a service manager, and restarts a node that exits by itself. A killed or stopped node stays
// down, as the test intends.

// willRestart reports whether the node has exited by itself and is about to restart. mu must be held.
func (p *Process) willRestart() bool {
	return p.restartDelay > 0 && p.wanted && p.ended != nil && !p.running()
}

// over reports whether the node has exited and will not restart.
func (p *Process) over() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.running() && !p.willRestart()
}

// scheduleRestart starts the node after the delay, if that is still wanted. A paused machine starts nothing; Resume schedules it again.
func (p *Process) scheduleRestart() {
	if p.restartDelay == 0 {
		return
	}
	time.AfterFunc(p.restartDelay, func() { // after Kill, which Close calls, it does nothing
		p.mu.Lock()
		defer p.mu.Unlock()
		if !p.willRestart() || p.paused {
			return
		}
		if err := p.start(); err != nil {
			p.log.Error("failed to restart a node that exited by itself", "node", p.Name, "error", err)
			p.scheduleRestart()
		}
	})
}
