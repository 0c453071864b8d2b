package conclave

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// commandOrRFC relies on the product's name being capitalized in prose.
var commandOrRFC = regexp.MustCompile("\\bconclave(?: +[a-z-]+|`|$)|\\b(?i:rfc)(?:s?\\b|\\d+)")

// Customers have the portal and their phones, and no shell.
func TestCustomerPagesHaveNoCommandsOrRFCs(t *testing.T) {
	pages, err := filepath.Glob("docs/customer/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("found no pages for customers: %v", err)
	}
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(string(text), "\n") {
			if found := commandOrRFC.FindString(line); found != "" {
				t.Errorf("%s:%d: %q belongs in docs/operator or docs/integrator; describe the portal here", page, i+1, found)
			}
		}
	}
}
