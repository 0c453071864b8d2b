package node

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
)

// program is the package of the real program, from the root of the module.
const program = "./cmd/conclave"

// builds are the programs that this test process has built: one for each package, with
// and without the race detector, and faults.
// Building is the process's, as a cache is, so this is a variable of the package.
var builds sync.Map // of variant to func() (string, error)

type variant struct {
	pkg    string
	race   bool
	faults bool // can be planted into it
}

// build returns the path of the program, built at the first call.
func (v variant) build() (string, error) {
	once, _ := builds.LoadOrStore(v, sync.OnceValues(func() (string, error) { return v.compile() }))
	return once.(func() (string, error))()
}

// RaceSeveral says that nodes of which several run on this machine have the race detector,
// as single ones have under go test -race. It makes each several times as busy, and leaves
// the telephones beside them no time: CONCLAVE_RACE_NODES=1 has it all the same.
func RaceSeveral() bool { return Race && os.Getenv("CONCLAVE_RACE_NODES") != "" }

// compile puts the program where the next test process of this module's copy puts it too, so
// that they do not pile up, and no other copy's program is run. Each writes to a name of its own and renames it, since another
// process may be running the one that is there.
func (v variant) compile() (string, error) {
	root, err := moduleRoot()
	if err != nil {
		return "", err
	}
	name := "conclave-" + filepath.Base(v.pkg)
	args := []string{"build", "-ldflags=-w"}
	cgo := "CGO_ENABLED=0" // as in a release
	if v.race {
		cgo = "CGO_ENABLED=1"
		name += "-race"
		args = append(args, "-race")
		for _, pkg := range []string{"modernc.org/sqlite/lib", "modernc.org/libc/...", "modernc.org/memory", "golang.org/x/crypto/blowfish"} {
			args = append(args, "-gcflags="+pkg+"=-race=false -dwarf=false") // as scripts/test does, which says why
		}
	}
	if v.faults {
		name += "-faults"
		args = append(args, "-tags", "faults")
	}
	dir := filepath.Join(os.TempDir(), "conclave-test-programs", strings.ReplaceAll(root, string(filepath.Separator), "-"))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	fresh := filepath.Join(dir, fmt.Sprintf("%s.%d", name, os.Getpid()))
	path := filepath.Join(dir, name)
	_ = os.Link(path, fresh) // if it is there and up to date, go need not link it again
	defer os.Remove(fresh)   // a file that is renamed to itself keeps both names
	command := exec.Command("go", append(args, "-o", fresh, v.pkg)...)
	command.Dir, command.Env = root, append(os.Environ(), cgo)
	if output, err := command.CombinedOutput(); err != nil {
		return "", fmt.Errorf("building %s: %w\n%s", v.pkg, err, output)
	}
	if err := os.Rename(fresh, path); err != nil {
		return "", err
	}
	return path, nil
}

// moduleRoot is the directory of the go.mod that holds the test.
func moduleRoot() (string, error) {
	output, err := exec.Command("go", "env", "GOMOD").Output()
	if err != nil {
		return "", fmt.Errorf("looking for go.mod: %w", err)
	}
	file := strings.TrimSpace(string(output))
	if filepath.Base(file) != "go.mod" {
		return "", fmt.Errorf("the test is not inside a module (go env GOMOD: %q)", file)
	}
	return filepath.Dir(file), nil
}
