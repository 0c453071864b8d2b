package version

import (
	"os"
	"regexp"
	"runtime/debug"
	"testing"
)

// Debian and Helm write pre-releases differently, so only three numbers are the same everywhere.
func TestNumberIsThreeNumbers(t *testing.T) {
	if !regexp.MustCompile(`^(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}$`).MatchString(Number()) {
		t.Errorf("VERSION has %q; write MAJOR.MINOR.PATCH", Number())
	}
}

// These files cannot read VERSION, and repeat it.
func TestFilesNameTheVersion(t *testing.T) {
	for _, c := range []struct{ file, pattern string }{
		{"../CHANGELOG.md", `(?m)^## (\d\S*) \((?:unreleased|\d{4}-\d\d-\d\d[^)]*)\)$`},
		{"../deploy/kubernetes/chart/Chart.yaml", `(?m)^version: (.*)$`},
		{"../deploy/kubernetes/chart/Chart.yaml", `(?m)^appVersion: "(.*)"$`},
	} {
		text, err := os.ReadFile(c.file)
		if err != nil {
			t.Fatal(err)
		}
		if first := regexp.MustCompile(c.pattern).FindSubmatch(text); first == nil || string(first[1]) != Number() {
			t.Errorf("%s: the first match of %s is %q, want version %s", c.file, c.pattern, first, Number())
		}
	}
}

func TestCommitSuffix(t *testing.T) {
	commit := debug.BuildSetting{Key: "vcs.revision", Value: "0123456789abcdef0123456789abcdef01234567"}
	for want, settings := range map[string][]debug.BuildSetting{
		"":                                 {{Key: "GOOS", Value: "linux"}},
		" (commit 0123456789ab)":           {commit, {Key: "vcs.modified", Value: "false"}},
		" (commit 0123456789ab, modified)": {commit, {Key: "vcs.modified", Value: "true"}},
	} {
		if got := commitSuffix(settings); got != want {
			t.Errorf("%v: got %q, want %q", settings, got, want)
		}
	}
}
