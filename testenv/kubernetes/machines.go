package kubernetes

import (
	"embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
)

//go:embed machine
var machineFiles embed.FS

// AddMachines starts machine-1 to machine-N with the images, and waits until they take pods. It adds as many volumes of the default
// storage class. Call it once.
func (c *Cluster) AddMachines(n int, images *Images) {
	c.t.Helper()
	must(c.t, os.CopyFS(c.work, machineFiles), os.Chmod(c.path("machine/boot"), 0o755), os.Symlink(images.archives, c.path("images")))
	c.Shell("kubectl create -f - <<<'" + storageClass + "'")
	for i := 1; i <= n; i++ {
		must(c.t, os.MkdirAll(c.path(fmt.Sprint("volumes/", i)), 0o755))
		c.Shell("kubectl create -f - <<<'" + fmt.Sprintf(volume, i) + "'")
		if i > 1 {
			c.copyImages(i)
		}
		c.Machines = append(c.Machines, c.boot(i))
		c.Await(fmt.Sprint("kubectl wait --for condition=Ready node/machine-", i))
	}
	c.Await(`[ -z "$(kubectl get nodes -o jsonpath={.items[*].spec.taints})" ]`)
}

// copyImages gives a machine what the first one has imported, which saves it a minute. Layers never change, so they can be hard links.
func (c *Cluster) copyImages(n int) {
	c.t.Helper()
	c.Shell(fmt.Sprintf(`cd; mkdir machine-%d; cd machine-1
		cp --archive --link containerd ../machine-%[1]d/
		find containerd -maxdepth 2 -name '*.db' -exec cp --remove-destination {} ../machine-%[1]d/{} \;`, n))
}

const storageClass = `
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: shared, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner`

// volume is of the type local, because a kubelet applies a pod's fsGroup to that, as to a cloud's disk, and not to a hostPath.
const volume = `
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-%d}
spec:
  storageClassName: shared
  accessModes: [ReadWriteOnce]
  capacity: {storage: 100Gi}
  local: {path: /var/lib/volumes/%[1]d}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}`

// boot starts a machine. Its script is a session of its own that watches a pipe, so it cleans up however this program ends.
func (c *Cluster) boot(n int) (name string) {
	c.t.Helper()
	name = fmt.Sprint("machine-", n)
	network, logs := c.attach(name, address(n)), filepath.Join(c.t.ArtifactDir(), name)
	log, err := os.Create(logs + ".log")
	must(c.t, err)
	defer log.Close() // the script has its own copy
	cmd := exec.Command(c.path("machine/boot"), c.work, name, address(n).String(), network.Name(), "conclave-"+c.set.ID(), logs)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = log, log, &syscall.SysProcAttr{Setsid: true}
	power, err := cmd.StdinPipe()
	must(c.t, err, cmd.Start())
	c.t.Cleanup(func() {
		power.Close()
		if err := cmd.Wait(); err != nil {
			c.t.Errorf("stopping %s: %v", name, err)
		}
		if text, _ := os.ReadFile(log.Name()); c.t.Failed() {
			lines := strings.Split(string(text), "\n")
			c.t.Logf("the end of %s:\n%s", log.Name(), strings.Join(lines[max(0, len(lines)-8):], "\n"))
		}
	})
	return name
}
