package released

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// The commits of the releases.
const (
	First  = "bc288d0"
	Second = "9611da0"
	Third  = "08d754c"
	// Floor is the oldest release that may run beside this build.
	Floor = "5c5f0afd"
)

// All lists the releases, the oldest first. This build opens the data of each.
var All = []string{First, Second, Third, Floor}

// building lets one test build at a time, so that the others find its result.
var building sync.Mutex

// Program returns the path of a commit's program. It skips the test if the history lacks the commit, as a shallow clone does.
func Program(t testing.TB, commit string) string {
	t.Helper()
	if dir := os.Getenv("CONCLAVE_TEST_RELEASES"); dir != "" {
		path := filepath.Join(dir, commit)
		if _, err := os.Stat(path); err != nil {
			t.Fatalf("CONCLAVE_TEST_RELEASES: %v; put the program of that commit there, or unset the variable", err)
		}
		return path
	}
	root, err := run(t.Context(), ".", "git", "rev-parse", "--show-toplevel")
	if err == nil {
		_, err = run(t.Context(), root, "git", "cat-file", "-e", commit+"^{commit}")
	}
	if err != nil {
		t.Skipf("the Git history lacks the commit %s; fetch it, or set CONCLAVE_TEST_RELEASES: %v", commit, err)
	}
	var path string
	if _, noCache := os.UserCacheDir(); noCache == nil {
		path, err = Build(t.Context(), root, commit)
	} else {
		path, err = buildIn(t.Context(), t.TempDir(), root, commit)
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// Build puts the program of a commit of the repository at root into the user's cache, unless it is there, and returns its path.
func Build(ctx context.Context, root, commit string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("find a directory for the release %s: %w", commit, err)
	}
	return buildIn(ctx, cache, root, commit)
}

func buildIn(ctx context.Context, cache, root, commit string) (string, error) {
	path := filepath.Join(cache, "conclave-test-releases", commit)
	building.Lock()
	defer building.Unlock()
	if _, missing := os.Stat(path); missing != nil {
		if err := build(ctx, root, commit, path); err != nil {
			return "", fmt.Errorf("build the release %s: %w", commit, err)
		}
	}
	return path, nil
}

// build unpacks a commit of the repository at root, and builds its program.
func build(ctx context.Context, root, commit, path string) error {
	source, err := os.MkdirTemp("", "conclave-release-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(source)
	archive := filepath.Join(source, "source.tar")
	if _, err := run(ctx, root, "git", "archive", "--output", archive, commit); err != nil {
		return err
	}
	if _, err := run(ctx, source, "tar", "-xf", archive); err != nil {
		return err
	}
	main := "./cmd/conclave"
	if _, err := os.Stat(filepath.Join(source, main)); err != nil {
		main = "./cmd/node" // its first name
	}
	partial := fmt.Sprintf("%s.%d", path, os.Getpid()) // another process must not run half a program
	if _, err := run(ctx, source, "go", "build", "-trimpath", "-buildvcs=false", "-o", partial, main); err != nil {
		return err
	}
	return os.Rename(partial, path)
}

func run(ctx context.Context, dir string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out)), nil
}
