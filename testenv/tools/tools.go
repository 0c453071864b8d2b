package tools

import (
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Tool is a program that tests run, with the Debian package that has it.
type Tool struct {
	Program string
	Package string
}

// The programs that the packages of testenv run.
var (
	SIPp         = Tool{"sipp", "sip-tester"}
	Baresip      = Tool{"baresip", "baresip-core"}
	QRReader     = Tool{"zbarimg", "zbar-tools"}
	Linphone     = Tool{"linphonec", "linphone-cli"}
	Flite        = Tool{"flite", "flite"}
	Espeak       = Tool{"espeak-ng", "espeak-ng"}
	Sox          = Tool{"sox", "sox"}
	FFmpeg       = Tool{"ffmpeg", "ffmpeg"}
	Promtool     = Tool{"promtool", "prometheus"}
	Prometheus   = Tool{"prometheus", "prometheus"}
	Aiosmtpd     = Tool{"aiosmtpd", "python3-aiosmtpd"}
	Coturn       = Tool{"turnserver", "coturn"}
	Pebble       = Tool{"pebble", "pebble"}
	Pocketsphinx = Tool{"pocketsphinx_continuous", "pocketsphinx"}
	Tshark       = Tool{"tshark", "tshark"}
	Sngrep       = Tool{"sngrep", "sngrep"}
	Janus        = Tool{"janus", "janus"}
	Nftables     = Tool{"nft", "nftables"}
	RTPEngine    = Tool{"rtpengine", "rtpengine-daemon"}
	Patroni      = Tool{"patroni", "patroni"}
	Etcd         = Tool{"etcd", "etcd-server"}
	Etcdctl      = Tool{"etcdctl", "etcd-client"}
	Systemd      = Tool{"systemctl", "systemd"}
	OpenSSL      = Tool{"openssl", "openssl"}
	Buildah      = Tool{"buildah", "buildah"}
	Catatonit    = Tool{"catatonit", "catatonit"}
	Containerd   = Tool{"containerd", "containerd"}
	Runc         = Tool{"runc", "runc"}
	Debootstrap  = Tool{"debootstrap", "debootstrap"}
	// With its path, because it is only in root's PATH.
	PgBouncer  = Tool{"/usr/sbin/pgbouncer", "pgbouncer"}
	FreeRADIUS = Tool{"/usr/sbin/freeradius", "freeradius"}
	Kamailio   = Tool{"/usr/sbin/kamailio", "kamailio"}
	Nginx      = Tool{"/usr/sbin/nginx", "nginx-light"}
)

// Need skips the test if a tool is missing, or fails it in CI. Either way the
// message is the command that installs what is missing.
func Need(t testing.TB, wanted ...Tool) {
	t.Helper()
	var packages []string
	for _, tool := range wanted {
		if _, err := exec.LookPath(tool.Program); err != nil {
			packages = append(packages, tool.Package)
		}
	}
	if len(packages) > 0 {
		missing(t, packages...)
	}
}

// NeedNPM is like Need for npm. Debian's package comes with a Node.js that is too old.
func NeedNPM(t testing.TB) {
	t.Helper()
	if _, err := exec.LookPath("npm"); err != nil {
		Missing(t, "npm is missing: install Node.js 26 or later")
	}
}

// NeedFile is like Need for a file that is no program, such as a module. The pattern is that of filepath.Glob.
func NeedFile(t testing.TB, pattern, debianPackage string) {
	t.Helper()
	if found, _ := filepath.Glob(pattern); len(found) == 0 {
		missing(t, debianPackage)
	}
}

func missing(t testing.TB, packages ...string) {
	t.Helper()
	slices.Sort(packages)
	Missing(t, "programs are missing: apt-get install -y --no-install-recommends %s", strings.Join(slices.Compact(packages), " "))
}

// Missing skips the test because the machine lacks something, or fails it in CI.
func Missing(t testing.TB, format string, args ...any) {
	t.Helper()
	if os.Getenv("CI") != "" {
		t.Fatalf(format, args...)
	}
	t.Skipf(format, args...)
}

// NeedRoot skips the test, or fails it in CI, unless it runs as root. why says
// what for.
func NeedRoot(t testing.TB, why string) {
	t.Helper()
	if os.Geteuid() != 0 {
		Missing(t, "root is needed (%s): run the test with sudo", why)
	}
}

// WithoutNamespaces is the environment variable that disables multi-site tests on a machine without network namespaces or TUN devices,
// which cannot be installed.
const WithoutNamespaces = "CONCLAVE_WITHOUT_NAMESPACES"

// MissingPrivilege is like [Missing] for something that a container may forbid even to root, such as a mount. If
// WithoutNamespaces is set, it skips the test in CI too.
func MissingPrivilege(t testing.TB, what string, err error) {
	t.Helper()
	const format = "cannot make %s here (run as root with CAP_SYS_ADMIN, or set " + WithoutNamespaces + "=true): %v"
	if os.Getenv(WithoutNamespaces) != "" {
		t.Skipf(format, what, err)
	}
	NeedRoot(t, what)
	Missing(t, format, what, err)
}

// NeedNamespaces skips or fails the test, as [MissingPrivilege] does, where network namespaces and TUN devices cannot be made.
func NeedNamespaces(t testing.TB) {
	t.Helper()
	// Parallel tests probe concurrently, and a starting lab sweeps namespaces named like a lab's.
	name := "probe-" + rand.Text()
	if out, err := exec.Command("ip", "netns", "add", name).CombinedOutput(); err != nil {
		MissingPrivilege(t, "network namespaces", fmt.Errorf("%w: %s", err, out))
	}
	if out, err := exec.Command("ip", "netns", "del", name).CombinedOutput(); err != nil {
		t.Fatalf("removing a network namespace: %v: %s", err, out)
	}
	f, err := os.OpenFile("/dev/net/tun", os.O_RDWR, 0)
	if err != nil {
		MissingPrivilege(t, "TUN devices", fmt.Errorf("%w (modprobe tun; in a container: --device /dev/net/tun --cap-add NET_ADMIN)", err))
	}
	_ = f.Close()
}
