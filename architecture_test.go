package conclave

import (
	"go/build"
	"io/fs"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/conclave-voice/conclave/"

// layers are the product's folders. Each may import itself and those of later layers.
var layers = [][]string{
	{"cmd"},
	{"cli"},
	{"server"},
	{"web"},
	{"api"},
	{"office", "jambonz"},
	{"callflow"},
	{"conference", "billing", "sites", "sip", "replication"},
	{"cluster", "media", "store"},
	{"internal", "version"},
}

// outside has the imports of the folders that drive the program from outside: by processes, SIP, SQL and the network.
var outside = map[string][]string{"testenv": {}, "chaos": {"testenv"}, "e2e": {}, "deploy": {}, "examples": {}}

func allowedImports(folder string) (allowed []string, known bool) {
	for i, layer := range layers {
		if slices.Contains(layer, folder) {
			return slices.Concat(layers[i+1:]...), true
		}
	}
	allowed, known = outside[folder]
	return allowed, known
}

// exceptions are single packages that may import more, folders or single packages of them;
// ARCHITECTURE.md says why.
var exceptions = map[string][]string{
	"cli/labcommands":               {"testenv"},
	"cli/chaoscommands":             {"chaos", "testenv"},
	"server/clustering/clustertest": {"testenv/faketime", "testenv/simnet"},
	"chaos/crowd":                   {"media/uring"},
}

// testingImporters are modules that the program cannot do without and whose packages
// import "testing" for helpers of theirs; nothing of ours may.
var testingImporters = []string{"github.com/hashicorp/raft"}

// core are the packages that decide: no I/O, no clock, no goroutine of their own.
var core = []string{
	"conference/roster", "callflow/ivr/dialogue", "callflow/member/journey", "callflow/notifier/conferenceinfo", "jambonz/verb",
	"callflow/dialplan", "callflow/dialplan/routing", "callflow/dialplan/identity", "office/mailbox/menu",
	"billing/rating", "billing/ending", "media/offeranswer", "media/quality", "cluster/registry", "sites/reach", "internal/schedule",
	"store/revision", "store/losses", "callflow/rights", "callflow/peermedia/negotiation", "callflow/call/ownership",
	"callflow/standby/siteloss", "internal/nearest", "callflow/trunk/answerratio", "api/traces/verdict",
	"media/overload", "media/demux", "media/voice", "media/noise", "media/resample",
	"media/video", "media/video/stream", "media/video/selection", "media/video/bandwidth", "media/video/frame",
}

// impure are imports that a core package has no use for.
var impure = []string{"net", "os", "database/sql", "sync", "context", "github.com/hashicorp/go-hclog", module + "internal/fanout"}

func TestImportsFollowTheArrows(t *testing.T) {
	for _, dir := range packageDirs(t) {
		pkg, err := build.ImportDir(dir, 0)
		if err != nil {
			continue // no Go files for this platform
		}
		from, _, _ := strings.Cut(dir, "/")
		if dir == "." {
			continue
		}
		allowed, known := allowedImports(from)
		if !known {
			t.Errorf("folder %s is not in the architecture; see ARCHITECTURE.md", from)
			continue
		}
		for _, path := range pkg.Imports {
			inside, ours := strings.CutPrefix(path, module)
			if !ours {
				continue
			}
			to, _, _ := strings.Cut(inside, "/")
			if to != from && !slices.Contains(allowed, to) && !slices.Contains(exceptions[dir], to) && !slices.Contains(exceptions[dir], inside) {
				t.Errorf("%s imports %s: %s may import only %v", dir, inside, from, allowed)
			}
		}
	}
}

func TestDecisionsArePure(t *testing.T) {
	for _, dir := range core {
		pkg, err := build.ImportDir(dir, 0)
		if err != nil {
			t.Errorf("%s: %v", dir, err)
			continue
		}
		for _, path := range pkg.Imports {
			if slices.Contains(impure, path) {
				t.Errorf("%s imports %s: what decides gets events and the time, and does nothing itself", dir, path)
			}
		}
	}
}

// The program has no test helpers in it: they drag in "testing", and are written to end a
// test where a program must go on.
func TestProgramIsFreeOfTests(t *testing.T) {
	out, err := exec.Command("go", "list", "-deps", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "./cmd/conclave").Output()
	if err != nil {
		t.Fatalf("list what the program imports: %v", err)
	}
	for line := range strings.Lines(string(out)) {
		pkg, imports, _ := strings.Cut(strings.TrimSpace(line), " ")
		if slices.Contains(strings.Fields(imports), "testing") && !slices.Contains(testingImporters, pkg) {
			t.Errorf("%s is in the program and imports testing: put what takes a *testing.T into a package of its own", pkg)
		}
	}
}

func TestEveryPackageSaysItsPurpose(t *testing.T) {
	for _, dir := range packageDirs(t) {
		pkg, err := build.ImportDir(dir, build.ImportComment)
		if err != nil || len(pkg.GoFiles) == 0 {
			continue
		}
		if !slices.Contains(pkg.GoFiles, "doc.go") && pkg.Name != "main" {
			t.Errorf("%s has no doc.go", dir)
		}
	}
}

// packageDirs are all folders with Go files.
func packageDirs(t *testing.T) []string {
	seen := map[string]bool{}
	err := filepath.WalkDir(".", func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && path != "." && (strings.HasPrefix(d.Name(), ".") || d.Name() == "testdata") {
			return filepath.SkipDir
		}
		if strings.HasSuffix(path, ".go") {
			seen[filepath.Dir(path)] = true
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	var dirs []string
	for dir := range seen {
		dirs = append(dirs, dir)
	}
	slices.Sort(dirs)
	return dirs
}

// Two migrations of one number keep every database from opening.
func TestLayersOfTheSchemaHaveNumbersOfTheirOwn(t *testing.T) {
	files, err := filepath.Glob("store/sqlstore/migrations/*.sql")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	seen := map[string]string{}
	for _, file := range files {
		number, _, _ := strings.Cut(filepath.Base(file), "_")
		if seen[number] != "" {
			t.Errorf("%s and %s have one number: give the later one the next that is free", seen[number], file)
		}
		seen[number] = file
	}
}

func TestNolabLeavesTheLabOut(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "-tags", "nolab", "./cmd/conclave").CombinedOutput()
	if err != nil || strings.Contains(string(out), module+"testenv") || strings.Contains(string(out), module+"chaos") {
		t.Errorf("%v:\n%s", err, out)
	}
}
