package node

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"syscall"
)

// program is the package of the real program, from the root of the module.
const program = "./cmd/conclave"

// Environment variables with which scripts/benchmarks runs tests.
const (
	// ProgramVariable names an executable to run instead of the ordinary build.
	ProgramVariable = "CONCLAVE_TEST_PROGRAM"
	// DefaultsVariable, if set, leaves out the settings that let nodes bear a busy machine.
	DefaultsVariable = "CONCLAVE_TEST_DEFAULTS"
)

// builds are the programs that this test process has looked up or built.
var builds sync.Map // of variant to func() (string, error)

type variant struct {
	pkg    string
	race   bool
	faults bool // with injectable bugs
}

// build returns the path of the program, built at the first call.
func (v variant) build() (string, error) {
	if path := os.Getenv(ProgramVariable); path != "" && v == (variant{pkg: program}) {
		return path, nil
	}
	once, _ := builds.LoadOrStore(v, sync.OnceValues(v.compile))
	return once.(func() (string, error))()
}

// Race says that single nodes have the race detector: under go test -race, or with CONCLAVE_TEST_RACE=1. The variable leaves the test
// itself without it, whose analysis of audio would otherwise take most of the time.
var Race = raceBuild || os.Getenv("CONCLAVE_TEST_RACE") != ""

// RaceSeveral reports whether multi-node tests use the race detector, as single nodes do with Race. That needs
// CONCLAVE_RACE_NODES=1, because it multiplies CPU use and starves the phones.
func RaceSeveral() bool { return Race && os.Getenv("CONCLAVE_RACE_NODES") != "" }

// compile returns the program's path in Go's build cache, where go run keeps executables. So all test processes of a user share
// one build, and Go removes it when it is no longer used.
func (v variant) compile() (string, error) {
	root, err := moduleRoot()
	if err != nil {
		return "", err
	}
	dependOnSources(root)
	lock, err := os.Open(root)
	if err != nil {
		return "", err
	}
	defer lock.Close()
	_ = syscall.Flock(int(lock.Fd()), syscall.LOCK_EX) // without the lock, processes only repeat one another's work
	// After a link, go run names a temporary file. The next run names the cached one.
	for range 2 {
		path, err := v.goRun(root)
		if err != nil {
			return "", err
		}
		if _, err := os.Stat(path); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("build %s: go run has not kept it in the build cache", v.pkg)
}

// goRun builds the program, and returns the path that go run would execute.
func (v variant) goRun(root string) (string, error) {
	args := []string{"run", "-exec=echo", "-ldflags=-s=false"} // a test reads the symbols
	if builtWith("-trimpath") {
		args = append(args, "-trimpath") // to reuse the packages that were compiled for this test
	}
	env := os.Environ()
	switch {
	case v.race:
		env = append(env, "CGO_ENABLED=1", "GOEXPERIMENT=nosizespecializedmalloc") // see scripts/test for this and the flags
		args = append(args, "-race")
		for _, pkg := range []string{"modernc.org/sqlite/lib", "modernc.org/libc/...", "modernc.org/memory", "golang.org/x/crypto/blowfish"} {
			args = append(args, "-gcflags="+pkg+"=-race=false")
		}
	case raceBuild:
		env = append(env, "CGO_ENABLED=0", "GOEXPERIMENT=") // it shares no package with this test, so it is built as a release is
	}
	if v.faults {
		args = append(args, "-tags", "faults")
	}
	var stderr bytes.Buffer
	command := exec.Command("go", append(args, v.pkg)...)
	command.Dir, command.Env, command.Stderr = root, env, &stderr
	output, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("build %s: %w\n%s", v.pkg, err, &stderr)
	}
	return strings.TrimSpace(string(output)), nil
}

func builtWith(flag string) bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: flag, Value: "true"})
}

// dependOnSources reads the module's directories. go test notes that, and so reuses a test's result only while no file has changed:
// the test does not import the code that it runs.
func dependOnSources(root string) {
	_ = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && path != root && strings.HasPrefix(entry.Name(), ".") {
			return fs.SkipDir
		}
		return nil // an unreadable directory is the compiler's to report
	})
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
