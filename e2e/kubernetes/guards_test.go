package kubernetes

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/kubernetes"
)

// crdVariable names the Prometheus Operator's definition of a PodMonitor. Without it, the PodMonitor's fields are not checked.
const crdVariable = "PODMONITOR_CRD"

const anyPodMonitor = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: podmonitors.monitoring.coreos.com}
spec:
  group: monitoring.coreos.com
  scope: Namespaced
  names: {plural: podmonitors, kind: PodMonitor}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}`

// The cluster has no machines, so the test reports the pods' readiness itself, and can have states that real pods only pass through.
func TestChartGuards(t *testing.T) {
	testenv.Long(t)
	c := kubernetes.Start(t)
	var err error
	if c.Dir, err = filepath.Abs("../../deploy/kubernetes"); err != nil {
		t.Fatal(err)
	}
	c.Shell("kubectl config set-context --current --namespace conclave")
	checkInstall(c)
	checkEviction(c)
	checkUpgrade(t, c)
	checkFormerPods(c)
}

func checkInstall(c *kubernetes.Cluster) {
	c.Shell("kubectl create namespace strict; kubectl label namespace strict pod-security.kubernetes.io/enforce=baseline")
	c.Refused("enforce=privileged", "helm install munich chart --namespace strict")
	c.Shell(fmt.Sprintf(`kubectl apply --validate=strict -f namespace.yaml -f site.yaml
		kubectl create -f %s <<<'%s'
		kubectl wait --for condition=established crd/podmonitors.monitoring.coreos.com
		helm template paris chart --values chart/ci/full-values.yaml | kubectl create --validate=strict --dry-run=server -f -
		helm install paris chart --values chart/ci/full-values.yaml`, cmp.Or(os.Getenv(crdVariable), "-"), anyPodMonitor))
	c.Await("kubectl get pod munich-0 munich-1 munich-2 paris-0 paris-4")
}

// setReady takes True or False, and the pods as a word for the shell.
func setReady(c *kubernetes.Cluster, status, pods string) {
	c.Await(fmt.Sprintf(`for pod in %s; do kubectl patch pod $pod --subresource status \
		--patch '{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "%s"}]}}'; done`, pods, status))
}

func evict(pod string) string {
	return fmt.Sprintf(`kubectl create --raw /api/v1/namespaces/conclave/pods/%s/eviction -f - \
		<<<'{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%[1]s"}}'`, pod)
}

// Ready pods are evicted one at a time, and others at once.
func checkEviction(c *kubernetes.Cluster) {
	setReady(c, "True", "munich-{0..2}")
	c.Await("kubectl wait --for jsonpath={.status.disruptionsAllowed}=1 poddisruptionbudget/munich")
	c.Shell(evict("munich-0"))
	c.Refused("disruption budget", evict("munich-1"))
	setReady(c, "False", "munich-{1,2}")
	c.Await("kubectl wait --for jsonpath={.status.currentHealthy}=0 poddisruptionbudget/munich")
	c.Shell(evict("munich-1"))
}

// An upgrade never leaves two nodes down.
func checkUpgrade(t *testing.T, c *kubernetes.Cluster) {
	const getTemplate = "kubectl get statefulset rome -o jsonpath={.spec.template}"
	c.Shell("helm install rome chart --set nodes=5")
	setReady(c, "True", "rome-{0..4}")
	template := c.Shell(getTemplate)
	c.Refused("write 4 first", "helm upgrade rome chart --set nodes=3")
	c.Refused("an upgrade of their own", "helm upgrade rome chart --set nodes=4,image=new")
	setReady(c, "False", "rome-0")
	c.Refused("not ready: rome-0", "helm upgrade rome chart --set nodes=5,image=new")
	setReady(c, "True", "rome-0")
	c.Shell("helm upgrade rome chart --set nodes=4")
	if c.Shell(getTemplate) != template {
		t.Error("removing a node restarts the others")
	}
	setReady(c, "False", "rome-3") // as after an upgrade to a bad image
	c.Shell("helm upgrade rome chart --set nodes=4,image=new")
}

// Pods of the chart 0.2.0 read their settings from the ConfigMap, which must keep them during the upgrade.
func checkFormerPods(c *kubernetes.Cluster) {
	c.Shell(`helm install oslo chart
		kubectl patch configmap oslo --patch '{"data": {"node.yaml": "site: oslo\n"}}'
		kubectl patch statefulset oslo --patch '{"spec": {"template": {"metadata": {"annotations": {"conclave/node.yaml": null}}}}}'
		helm upgrade oslo chart --set settings.country=DE --dry-run=server | grep -F 'node.yaml: "site: oslo\n"'`)
}
