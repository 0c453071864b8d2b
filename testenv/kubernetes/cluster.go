package kubernetes

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// Cluster is a running cluster. It ends with its test.
type Cluster struct {
	Operator *netns.Namespace // at OperatorAddress
	Machines []string
	// Dir is where scripts run, and Env is added to their environment.
	Dir string
	Env []string

	t      testing.TB
	work   string
	set    *netns.Set
	bridge *netns.Namespace
}

// OperatorAddress is that of [Cluster.Operator].
var OperatorAddress = address(200)

var controlAddress, bridgeAddress = address(100), address(254) // machine/kubelet.yaml has the first one too

func address(host int) netip.Addr { return netip.AddrFrom4([4]byte{10, 9, 0, byte(host)}) }

// patience bounds a script, and a wait.
const patience = 5 * time.Minute

// Start starts the control plane, without machines.
func Start(t testing.TB) *Cluster {
	t.Helper()
	tools.NeedNamespaces(t)
	needPrograms(t)
	watchHost(t)
	c := &Cluster{t: t, work: t.TempDir(), Dir: t.TempDir()}
	c.Env = []string{"KUBECONFIG=" + c.path("kubeconfig"), "HOME=" + c.work}
	var err error
	c.set, err = netns.New(t.Context())
	must(t, err)
	t.Cleanup(func() {
		if err := c.set.Close(); err != nil {
			t.Error(err)
		}
	})
	c.bridge, err = c.set.Add(t.Context(), "bridge")
	must(t, err)
	must(t, c.bridge.AddBridge(t.Context(), "lan", netip.PrefixFrom(bridgeAddress, 24)))
	c.Operator = c.attach("operator", OperatorAddress)
	c.startControlPlane(c.attach("control", controlAddress))
	return c
}

func needPrograms(t testing.TB) {
	t.Helper()
	tools.Need(t, tools.Nftables, tools.OpenSSL)
	for program := range strings.FieldsSeq("etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kubectl helm coredns") {
		if _, err := exec.LookPath(program); err != nil {
			tools.Missing(t, "%s is not in PATH: scripts/test --long kubernetes installs it, if micromamba is there", program)
		}
	}
}

func (c *Cluster) attach(name string, at netip.Addr) *netns.Namespace {
	c.t.Helper()
	host, err := c.set.Add(c.t.Context(), name)
	must(c.t, err)
	must(c.t, c.bridge.Attach(c.t.Context(), "lan", host, netip.PrefixFrom(at, 24), bridgeAddress))
	return host
}

func (c *Cluster) startControlPlane(control *netns.Namespace) {
	c.t.Helper()
	start := func(program, args string) {
		process.Start(c.t, process.Command{Name: program, Path: program, Args: strings.Fields(args), Dir: c.work, In: control, Silent: true})
	}
	c.Shell(fmt.Sprintf(`cd
		echo %[1]s,admin,admin,system:masters >tokens
		openssl genrsa -out accounts.key 2048
		printf '. {\n kubernetes cluster.local {\n  kubeconfig kubeconfig\n }\n}\n' >Corefile
		kubectl config set-cluster test --server https://%[2]s:6443 --certificate-authority certs/apiserver.crt
		kubectl config set-credentials admin --token %[1]s
		kubectl config set-context test --cluster test --user admin
		kubectl config use-context test`, rand.Text(), controlAddress))
	start("etcd", "--data-dir etcd")
	start("kube-apiserver", fmt.Sprintf(`--etcd-servers http://127.0.0.1:2379 --advertise-address %s --cert-dir certs
		--token-auth-file tokens --authorization-mode RBAC --allow-privileged --service-cluster-ip-range 10.96.0.0/24
		--service-account-issuer https://conclave.invalid --service-account-key-file accounts.key
		--service-account-signing-key-file accounts.key --kubelet-preferred-address-types InternalIP`, controlAddress))
	c.Await("kubectl get --raw /readyz")
	start("kube-controller-manager", "--kubeconfig kubeconfig --secure-port 0 --leader-elect=false")
	start("kube-scheduler", "--kubeconfig kubeconfig --secure-port 0 --leader-elect=false")
	start("coredns", "-conf Corefile")
}

func (c *Cluster) path(name string) string { return filepath.Join(c.work, name) }

// Try runs a Bash script as the operator, up to its first error, and returns its standard output. An error includes all output.
func (c *Cluster) Try(script string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience) // a cleanup may call it too
	defer cancel()
	var out, errs bytes.Buffer
	cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", script)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = c.Dir, append(os.Environ(), c.Env...), &out, &errs
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	err := c.Operator.Start(cmd)
	if err == nil {
		err = cmd.Wait()
	}
	if err != nil {
		return "", fmt.Errorf("%w\n%s%s", err, &out, &errs)
	}
	return strings.TrimSpace(out.String()), nil
}

// Shell is [Cluster.Try] for a script that must succeed.
func (c *Cluster) Shell(script string) string {
	c.t.Helper()
	out, err := c.Try(script)
	if err != nil {
		c.t.Fatalf("%s: %v", script, err)
	}
	return out
}

// Refused runs a script that must fail, and give a reason.
func (c *Cluster) Refused(reason, script string) {
	c.t.Helper()
	if _, err := c.Try(script); err == nil || !strings.Contains(err.Error(), reason) {
		c.t.Fatalf("%s: got %v, want a failure with %q", script, err, reason)
	}
}

// Await repeats a script until it succeeds.
func (c *Cluster) Await(script string) {
	c.t.Helper()
	c.Until(script, func() error {
		_, err := c.Try(script)
		return err
	})
}

// Until calls look once a second until it succeeds.
func (c *Cluster) Until(what string, look func() error) {
	c.t.Helper()
	for end := time.Now().Add(patience); ; time.Sleep(time.Second) {
		err := look()
		if err == nil {
			return
		}
		if time.Now().After(end) {
			c.t.Fatalf("waiting for %s: %v", what, err)
		}
	}
}

func must(t testing.TB, errs ...error) {
	t.Helper()
	for _, err := range errs {
		if err != nil {
			t.Fatal(err)
		}
	}
}
