package kubernetes

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv/tools"
)

// StoreVariable names a directory that keeps built images from one run to the next.
const StoreVariable = "CONCLAVE_TEST_IMAGES"

// Images builds images with Buildah, in a store of its own. There is no registry: a machine imports them when it starts.
type Images struct {
	t        testing.TB
	config   string // of the store
	archives string // the directory that machines import
}

// NewImages builds the image that holds the namespaces of each pod.
func NewImages(t testing.TB) *Images {
	t.Helper()
	tools.NeedNamespaces(t)
	needPrograms(t)
	tools.Need(t, tools.Buildah, tools.Catatonit, tools.Containerd, tools.Runc)
	store := cmp.Or(os.Getenv(StoreVariable), t.TempDir())
	i := &Images{t: t, config: filepath.Join(t.TempDir(), "storage.conf"), archives: t.TempDir()}
	config := fmt.Sprintf("[storage]\ndriver = \"overlay\"\ngraphroot = %q\nrunroot = %q\n", store+"/graph", store+"/run")
	must(t, os.WriteFile(i.config, []byte(config), 0o644))
	i.Build(`c=$(buildah from scratch)
		buildah copy "$c" "$(realpath "$(command -v catatonit)")" /pause
		buildah config --entrypoint '["/pause", "-P"]' "$c"
		buildah commit --rm "$c" pause`)
	i.Push("pause", "localhost/pause:1")
	return i
}

// Build runs a shell script that uses buildah. Its mounts and processes end with it.
func (i *Images) Build(script string, args ...string) {
	i.t.Helper()
	cmd := exec.CommandContext(i.t.Context(), "unshare",
		append([]string{"--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-euc", script, "sh"}, args...)...)
	cmd.Env = append(os.Environ(), "CONTAINERS_STORAGE_CONF="+i.config)
	if out, err := cmd.CombinedOutput(); err != nil {
		i.t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

// Push gives a built image to the machines, under another name.
func (i *Images) Push(image, as string) {
	i.t.Helper()
	file := filepath.Join(i.archives, strings.NewReplacer("/", "-", ":", "-").Replace(as)+".tar")
	i.Build(`buildah push --quiet "$1" "docker-archive:$2:$3"`, image, file, as)
}
