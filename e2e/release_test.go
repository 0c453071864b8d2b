package e2e

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tools"
	"github.com/conclave-voice/conclave/version"
)

func TestReleaseHasOneVersion(t *testing.T) {
	t.Parallel()
	ctx := within(t, time.Minute)
	n := startNode(t, ctx)
	checkProgramVersion(t, ctx, node.Program(t))

	var nodes []v1.Node // as the portal shows them
	must(t, json.Unmarshal(getFromAPI(t, ctx, n, "nodes"), &nodes))
	if len(nodes) != 1 || nodes[0].Version != version.Number() {
		t.Errorf("the nodes are %+v, want one of version %s", nodes, version.Number())
	}
	for _, name := range []string{"openapi.json", "asyncapi.json"} {
		var document struct{ Info struct{ Version string } }
		must(t, json.Unmarshal(getFromAPI(t, ctx, n, name), &document))
		if document.Info.Version != version.Number() {
			t.Errorf("%s has version %q, want %s", name, document.Info.Version, version.Number())
		}
	}
}

func TestReleasePackageHasTheVersion(t *testing.T) {
	testenv.Long(t)
	tools.Need(t, tools.Tool{Program: "dpkg-deb", Package: "dpkg"})
	ctx, dir := within(t, 15*time.Minute), t.TempDir()
	runIn(t, ctx, ".", "../deploy/debian/build", dir)
	packages, err := filepath.Glob(filepath.Join(dir, "*.deb"))
	if err != nil || len(packages) != 1 {
		t.Fatal(packages, err)
	}
	if got := runIn(t, ctx, dir, "dpkg-deb", "--field", packages[0], "Version"); got != version.Number() {
		t.Errorf("the package has version %q, want %s", got, version.Number())
	}
	runIn(t, ctx, dir, "dpkg-deb", "--extract", packages[0], "root")
	checkProgramVersion(t, ctx, filepath.Join(dir, "root/usr/bin/conclave"))
	runIn(t, ctx, dir, "test", "-x", "root/usr/lib/conclave/service-hook-aws")
	const dropIn = "root/usr/share/conclave/service-addresses.conf"
	if got := runIn(t, ctx, dir, "grep", "-rlE", "^AmbientCapabilities=.*CAP_NET_(ADMIN|RAW)", "root"); got != dropIn {
		t.Errorf("the privileges for service addresses are in %q, want them only in %s", got, dropIn)
	}
}

// generatedClient compiles only if a room needs no more than its name and account.
const generatedClient = `import type { operations } from './api';
type NewRoom = operations['add-room']['requestBody']['content']['application/json'];
export const room: NewRoom = { name: 'board', account: 'acme' };
// @ts-expect-error
export const wrong: NewRoom = { name: 'board', account: 'acme', codeDigits: 'six' };
`

func TestReleaseOpenAPIWorksWithCommonTools(t *testing.T) {
	testenv.Long(t)
	tools.NeedNPM(t)
	t.Setenv("REDOCLY_TELEMETRY", "off")
	t.Setenv("REDOCLY_SUPPRESS_UPDATE_NOTICE", "true")
	ctx, dir := within(t, 10*time.Minute), t.TempDir()
	// openapi-typescript needs the compiler API of TypeScript 5.
	runIn(t, ctx, dir, "npm", "install", "--prefix", dir, "--ignore-scripts", "--no-audit",
		"@redocly/cli@2.101.1", "openapi-typescript@7.13.0", "typescript@5.9.3")
	n := startNode(t, ctx)
	for _, name := range []string{"openapi.json", "openapi.yaml", "openapi-3.0.json", "openapi-3.0.yaml"} {
		must(t, os.WriteFile(filepath.Join(dir, name), getFromAPI(t, ctx, n, name), 0o600))
		t.Log(runIn(t, ctx, dir, "node_modules/.bin/redocly", "lint", "--format", "summary", name))
	}
	must(t, os.WriteFile(filepath.Join(dir, "client.ts"), []byte(generatedClient), 0o600))
	runIn(t, ctx, dir, "node_modules/.bin/openapi-typescript", "openapi.json", "--output", "api.ts")
	runIn(t, ctx, dir, "node_modules/.bin/tsc", "--noEmit", "--strict", "--skipLibCheck", "client.ts")
}

func checkProgramVersion(t *testing.T, ctx context.Context, program string) {
	t.Helper()
	got, _, _ := strings.Cut(runIn(t, ctx, ".", program, "--version"), " (commit ")
	if want := "conclave version " + version.Number(); got != want {
		t.Errorf("--version prints %q, want %q", got, want)
	}
}

// runIn runs a program that must succeed, and returns its output.
func runIn(t *testing.T, ctx context.Context, dir, program string, args ...string) string {
	t.Helper()
	command := exec.CommandContext(ctx, program, args...)
	command.Dir = dir
	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
	return strings.TrimSpace(string(out))
}

// getFromAPI returns the body of a path below /api/v1/.
func getFromAPI(t *testing.T, ctx context.Context, n *node.Node, path string) []byte {
	t.Helper()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, n.API()+"/api/v1/"+path, nil)
	must(t, err)
	response, err := http.DefaultClient.Do(request)
	must(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("GET %s: %s %s %v", path, response.Status, body, err)
	}
	return body
}
