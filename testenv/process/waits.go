package process

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Waits is the total time that each thread of some processes has waited for a CPU. Such delays are the machine's fault.
type Waits map[string]time.Duration

// WaitsOf samples running processes.
func WaitsOf(pids ...int) (Waits, error) {
	w := Waits{}
	for _, pid := range pids {
		threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid))
		if err != nil || len(threads) == 0 {
			return nil, fmt.Errorf("see how long process %d waits for a processor: it has no threads (%w)", pid, err)
		}
		for _, thread := range threads {
			text, err := os.ReadFile(thread)
			if err != nil {
				continue // it has ended
			}
			var ran, waited time.Duration // proc(5): both in ns
			if _, err := fmt.Fscan(strings.NewReader(string(text)), &ran, &waited); err != nil {
				return nil, fmt.Errorf("read %s: %w", thread, err)
			}
			w[thread] = waited
		}
	}
	return w, nil
}

// Longest returns the longest wait of any thread since an earlier sample.
func (w Waits) Longest(since Waits) (longest time.Duration) {
	for thread, waited := range w {
		longest = max(longest, waited-since[thread])
	}
	return longest
}
