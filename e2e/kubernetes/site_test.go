package kubernetes

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv/kubernetes"
	"github.com/conclave-voice/conclave/testenv/node"
	postgres "github.com/conclave-voice/conclave/testenv/postgres/server"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

var podNames = []string{"munich-0", "munich-1", "munich-2"}

// site is the release munich, in a cluster with one machine to spare.
type site struct {
	*testing.T
	*kubernetes.Cluster
	db    *sql.DB
	token string
	logs  map[string]*process.Process // of each pod that has run, by its UID
	calls int                         // made so far

	serviceAddresses bool // callers use them
}

// install follows "Install a site" of the README. Buildah and an import take the place of Docker and a registry in its first step.
func install(t *testing.T) *site {
	tools.Need(t, tools.Debootstrap)
	program, images := node.Several(t), kubernetes.NewImages(t)
	images.Build(`if buildah inspect --type image conclave-debian >/dev/null 2>&1; then export BASE=conclave-debian; fi
		BUILDER=buildah PROGRAM=$1 ../../deploy/docker/build codecs`, program)
	images.Push("conclave:codecs", "registry.example/conclave:1")
	t.Log("the image is built")

	s := &site{T: t, Cluster: kubernetes.Start(t), logs: map[string]*process.Process{}}
	s.AddMachines(len(podNames)+1, images)
	t.Log("the machines are ready")
	t.Cleanup(s.report)
	deploy, err := filepath.Abs("../../deploy")
	s.must(err, os.Symlink(deploy, filepath.Join(s.Dir, "deploy")), os.Symlink(program, filepath.Join(s.Dir, "conclave")))
	s.Env = append(s.Env, "PATH="+s.Dir+":"+os.Getenv("PATH"))

	steps, store := s.readmeSteps(), s.startDatabase()
	placeholder := regexp.MustCompile(`postgresql://[^']*`)
	s.Shell(placeholder.ReplaceAllLiteralString(steps[1], store))
	s.token = regexp.MustCompile(`cv_\w+`).FindString(s.Shell(placeholder.ReplaceAllLiteralString(steps[2], store)))
	// All machines and callers share a few cores, on which audio is late at times.
	out, err := s.Try(strings.NewReplacer("cv_...", s.token, "--set ", "--set settings.max-media-load=0,").Replace(steps[3]))
	if err != nil { // the site may run all the same, if only the doctor has objected
		t.Errorf("starting the site: %v", err)
	}
	t.Log(out)
	s.awaitRest()
	return s
}

// readmeSteps returns the commands of each step.
func (s *site) readmeSteps() (steps []string) {
	text, err := os.ReadFile("../../deploy/kubernetes/README.md")
	s.must(err)
	for _, block := range regexp.MustCompile("(?s)   ```sh\n(.*?)```").FindAllStringSubmatch(string(text), -1) {
		steps = append(steps, block[1])
	}
	if len(steps) != 4 {
		s.Fatalf("the README has %d steps, and this test knows 4", len(steps))
	}
	return steps
}

// startDatabase returns the URL for the nodes.
func (s *site) startDatabase() string {
	if err := postgres.Check(); err != nil {
		tools.Missing(s, "%v", err)
	}
	server, err := postgres.Local(nil)
	s.must(err)
	s.Cleanup(func() { s.must(server.Close()) })
	dsn, err := postgres.Fresh(server.DSN(), "conclave_")
	s.must(err)
	s.db, err = sql.Open("pgx", dsn)
	s.must(err)
	listener, err := s.Operator.ListenTCP(netip.AddrPortFrom(kubernetes.OperatorAddress, 5432))
	s.must(err)
	proxy, err := postgres.Forward(listener, dsn)
	s.must(err)
	s.Cleanup(func() { s.must(s.db.Close(), proxy.Close()) })
	return proxy.DSN()
}

func (s *site) must(errs ...error) {
	s.Helper()
	for _, err := range errs {
		if err != nil {
			s.Fatal(err)
		}
	}
}

// conclave returns a script that runs a command in a pod, as the README does.
func (s *site) conclave(pod, args string) string {
	return fmt.Sprintf("kubectl exec -i %s -- env CONCLAVE_TOKEN=%s conclave %s", pod, s.token, args)
}

// pod is what the test reads of one.
type pod struct {
	Metadata struct {
		UID         string
		Annotations map[string]string
	}
	Spec   struct{ NodeName string }
	Status struct {
		PodIP             string
		ContainerStatuses []struct {
			Ready        bool
			RestartCount int
		}
	}
}

func (p pod) ready() bool {
	return len(p.Status.ContainerStatuses) == 1 && p.Status.ContainerStatuses[0].Ready
}

func (s *site) findPod(name string) (p pod, err error) {
	out, err := s.Try("kubectl get pod -o json " + name)
	if err == nil {
		err = json.Unmarshal([]byte(out), &p)
	}
	return p, err
}

// awaitPod waits until a pod is ready, and is not the former one of that name. It keeps the log, which Kubernetes deletes with the pod.
func (s *site) awaitPod(name string, former pod) (p pod) {
	s.Helper()
	s.Until(name, func() (err error) {
		if p, err = s.findPod(name); err == nil && (!p.ready() || p.Metadata.UID == former.Metadata.UID) {
			return fmt.Errorf("it is not ready: %+v", p)
		}
		return err
	})
	if n := p.Status.ContainerStatuses[0].RestartCount; n > 0 {
		s.Errorf("%s was restarted %d times:\n%s", name, n, s.Shell("kubectl logs --previous --tail 20 "+name))
	}
	if s.logs[p.Metadata.UID] == nil {
		s.Logf("%s is ready on %s", name, p.Spec.NodeName)
		s.logs[p.Metadata.UID] = process.Start(s, process.Command{Name: name, Path: "kubectl", Args: []string{"logs", "--follow", name},
			Env: s.Env, In: s.Operator, Silent: true})
	}
	return p
}

func (s *site) pod(name string) pod {
	s.Helper()
	return s.awaitPod(name, pod{})
}

// spare returns the machine without a pod.
func (s *site) spare() string {
	used := strings.Fields(s.Shell("kubectl get pods -o jsonpath={.items[*].spec.nodeName}"))
	return s.Machines[slices.IndexFunc(s.Machines, func(m string) bool { return !slices.Contains(used, m) })]
}

// awaitRest waits until the site can lose a node.
func (s *site) awaitRest() {
	s.Helper()
	for _, name := range podNames {
		s.Until(name+" to know three voters", func() error {
			m, err := s.metrics(name)
			if n := m["conclave_raft_voters"]; err == nil && n != 3 {
				return fmt.Errorf("it knows %v", n)
			}
			return err
		})
	}
}

// report fails the test if a node had a panic. For a failed test it prints the state of the pods, and the nodes' last errors.
func (s *site) report() {
	for _, name := range append(podNames, "munich-3") {
		text, _ := os.ReadFile(filepath.Join(s.ArtifactDir(), name+".log")) // a pod that never ran has none
		if found := regexp.MustCompile(`(?s)(panic|fatal error:|DATA RACE).*`).Find(text); found != nil {
			s.Errorf("the log of %s: %.4000s", name, found)
		}
		if wrong := regexp.MustCompile(`.*"@level":"error".*`).FindAllString(string(text), -1); s.Failed() {
			s.Logf("%s:\n%.4000s", name, strings.Join(wrong[max(0, len(wrong)-8):], "\n"))
		}
	}
	if s.Failed() {
		s.Log(s.Try(`kubectl get pods -o wide; kubectl get events --field-selector type=Warning | tail -n 20
			kubectl logs --prefix --all-containers --tail 8 --selector app.kubernetes.io/name=conclave`))
	}
}
