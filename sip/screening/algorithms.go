package screening

import (
	"fmt"
	"slices"
	"strings"
)

// ParseAlgorithms reads the names of digest algorithms, separated by commas, as people write them.
func ParseAlgorithms(text string) ([]string, error) {
	var names []string
	for word := range strings.SplitSeq(text, ",") {
		plain := strings.NewReplacer("-", "", " ", "", "_", "").Replace(strings.ToUpper(strings.TrimSpace(word)))
		i := slices.IndexFunc(algorithms[:], func(a algorithm) bool { return strings.ReplaceAll(a.name, "-", "") == plain })
		if i < 0 {
			return nil, fmt.Errorf("unknown digest algorithm %q; write MD5, SHA-256 or SHA-256,MD5", strings.TrimSpace(word))
		}
		if !slices.Contains(names, algorithms[i].name) {
			names = append(names, algorithms[i].name)
		}
	}
	return names, nil
}
