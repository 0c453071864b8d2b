package figure

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
)

// FileVariable is the environment variable that names the file for [Record].
const FileVariable = "CONCLAVE_TEST_FIGURES"

// Set has values by name.
type Set map[string]float64

// Record appends figures to the file as a line of JSON. Without [FileVariable] it does nothing.
func Record(figures Set) error {
	path := os.Getenv(FileVariable)
	if path == "" {
		return nil
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err == nil {
		err = errors.Join(json.NewEncoder(file).Encode(figures), file.Close())
	}
	if err != nil {
		return fmt.Errorf("record the figures %v: %w", figures, err)
	}
	return nil
}

// Read returns the last value of each figure in a file.
func Read(path string) (Set, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read figures: %w", err)
	}
	defer file.Close()
	figures := Set{}
	for lines := json.NewDecoder(file); lines.More(); {
		if err := lines.Decode(&figures); err != nil {
			return nil, fmt.Errorf("read the figures in %s: %w", path, err)
		}
	}
	return figures, nil
}

// Median needs at least one value.
func Median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
