package walk

import "github.com/conclave-voice/conclave/chaos/scenario"

const (
	// DefaultEndpoints does not depend on the machine, so that a seed has the same plan everywhere.
	DefaultEndpoints = 24
	// targetLoad is the share of all CPU time that a run without faults may use. The rest is for failovers and restarts.
	targetLoad = 0.7
	mostTrials = 4
)

// Capacity returns how many endpoints a machine carries. trial runs some without faults, and returns the share of the machine's CPU time
// that was in use. If even the fewest are too many, it returns those, and carries is false.
func Capacity(trial func(endpoints int) (load float64, err error)) (endpoints int, carries bool, err error) {
	const noise = 0.05
	best, next := 0, DefaultEndpoints
	for range mostTrials {
		n := next
		load, err := trial(n)
		if err != nil {
			return 0, false, err
		}
		// Idle nodes cost CPU time too, so the load changes less than the endpoints do. A proportional step is safe on the way up, and
		// too short on the way down.
		factor := min(targetLoad/load, 8)
		if load <= targetLoad+noise {
			best = n
		} else {
			factor *= factor
		}
		next = min(max(int(float64(n)*factor), scenario.FewestUsers), scenario.MostUsers)
		if next == n || next <= best+best/10 {
			break
		}
	}
	return max(best, scenario.FewestUsers), best > 0, nil
}
