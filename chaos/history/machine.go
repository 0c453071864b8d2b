package history

import "time"

// Machine is the load of the machine that has the callers and, in a lab, everything else.
type Machine struct {
	CPUs int `json:"cpus"`
	// Harness is the CPU time of the run's own process, with the callers and the WAN. Children is that of the processes which it has
	// started, such as a lab's nodes and database. Both are in nanoseconds, and include setup and teardown.
	Harness  time.Duration `json:"harness"`
	Children time.Duration `json:"children"`
	// Samples reach from the first call until the cluster is idle again.
	Samples []MachineSample `json:"samples"`
}

// MachineSample is the machine's load during a period, whichever processes have caused it.
type MachineSample struct {
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
	Idle  float64   `json:"idle"`  // the unused share of all CPU time, from 0 to 1
	Steal float64   `json:"steal"` // the share that a hypervisor gave to other machines
	Queue float64   `json:"queue"` // threads that ran or waited for a CPU at the end
}

// Mean averages the samples that lie within a period. found is false if there are none.
func (m Machine) Mean(from, to time.Time) (mean MachineSample, found bool) {
	var idle, steal, queue, seconds float64
	for _, s := range m.Samples {
		if d := s.To.Sub(s.From).Seconds(); !s.From.Before(from) && !s.To.After(to) {
			idle, steal, queue, seconds = idle+d*s.Idle, steal+d*s.Steal, queue+d*s.Queue, seconds+d
		}
	}
	if seconds == 0 {
		return MachineSample{}, false
	}
	return MachineSample{From: from, To: to, Idle: idle / seconds, Steal: steal / seconds, Queue: queue / seconds}, true
}
