package kubernetes

import (
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
)

// The README's site carries its calls through the README's tasks.
func TestCallsSurviveOperations(t *testing.T) {
	testenv.Long(t)
	s := install(t)
	s.provision()
	s.during("deleting a pod", (*traffic).deletePod)
	s.during("draining a machine", (*traffic).drainMachine)
	s.during("an upgrade", (*traffic).upgrade)
	s.useServiceAddresses()
	s.during("restarting all pods", (*traffic).restartPods)
	s.during("an upgrade that is stuck", (*traffic).rollBack)
	s.during("adding and removing a node", (*traffic).scale)
	s.Await(s.conclave(podNames[0], "cluster alarms -o json") + " | tee /dev/stderr | grep -xF '[]'")
}

// The pod returns at its address.
func (t *traffic) deletePod() {
	old, spare := t.pod("munich-0"), t.spare()
	t.Shell("kubectl cordon " + spare + "; kubectl delete pod munich-0")
	t.awaitPod("munich-0", old)
	t.Shell("kubectl uncordon " + spare)
}

// The pod has no machine for a while, in which no second one may stop. Then it returns at another address.
func (t *traffic) drainMachine() {
	old, second, spare := t.pod("munich-0"), t.pod("munich-1").Spec.NodeName, t.spare()
	t.Shell("kubectl cordon " + spare + "; kubectl drain " + old.Spec.NodeName)
	t.awaitTones()
	t.Refused("disruption budget", "kubectl drain --timeout 3s "+second)
	t.Refused("not ready: munich-0", "helm upgrade munich deploy/kubernetes/chart --reuse-values --set settings.country=DE")
	t.Shell("kubectl uncordon " + second + " " + spare)
	if on := t.awaitPod("munich-0", old).Spec.NodeName; on != spare {
		t.Fatalf("the pod is on %s, want %s", on, spare)
	}
	t.Shell("kubectl uncordon " + old.Spec.NodeName)
}

// upgradeValues turn on HTTPS, service addresses and the privileged container. That sets a sysctl of the machine's own network namespace,
// since the chart's default ones are global.
const upgradeValues = `
tls: {secret: conclave-tls, hostname: munich}
ports: {http: 443}
serviceAddresses: [10.9.0.150, 10.9.0.151, 10.9.0.152, 10.9.0.153]
env: [{name: CONCLAVE_API_CA, value: /run/conclave/tls.crt}]
hostSettings:
  enabled: true
  sysctls: {net.core.rmem_max: null, net.core.wmem_max: null, net.ipv4.ip_unprivileged_port_start: 443}
image: registry.example/conclave:1
settings: {max-media-load: 0}`

// Each pod moves to the machine that the previous one has left, and so gets an address that its peers knew as another node's.
func (t *traffic) upgrade() {
	old := map[string]pod{}
	for _, name := range podNames {
		old[name] = t.pod(name)
		t.Shell("kubectl cordon " + old[name].Spec.NodeName)
	}
	t.Shell(`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.crt -days 90 \
			-subj /CN=munich -addext subjectAltName=DNS:munich
		kubectl create secret tls conclave-tls --cert tls.crt --key tls.key
		echo '` + upgradeValues + `' >values.yaml
		helm upgrade munich deploy/kubernetes/chart --values values.yaml`)
	for _, name := range slices.Backward(podNames) {
		t.awaitPod(name, old[name])
		t.Shell("kubectl uncordon " + old[name].Spec.NodeName)
	}
	t.Shell("kubectl rollout status statefulset munich")
}

// useServiceAddresses puts the callers behind a firewall that passes only the peers that they have sent to, as a NAT does.
func (s *site) useServiceAddresses() {
	s.Shell(`nft 'table inet callers { chain input { type filter hook input priority 0; meta l4proto udp ct state new drop; }; }'`)
	s.serviceAddresses = true
	status := s.Shell(`kubectl exec munich-0 -- grep -E '^(Uid|Cap(Prm|Eff)):' /proc/1/status`)
	if want := "Uid: 7940 7940 7940 7940 CapPrm: 0000000000003000 CapEff: 0000000000003000"; strings.Join(strings.Fields(status), " ") != want {
		s.Errorf("the node runs with\n%swant its own user, with NET_ADMIN and NET_RAW alone", status)
	}
	if out, _ := s.Try(s.conclave("munich-0", "doctor --config /etc/conclave/node.yaml || true")); !strings.Contains(out, "has CAP_NET_ADMIN") {
		s.Errorf("the doctor does not run as the node does:\n%s", out)
	}
}

func (t *traffic) restartPods() {
	old := map[string]pod{}
	for _, name := range podNames {
		old[name] = t.pod(name)
	}
	t.Shell("kubectl rollout restart statefulset munich")
	for _, name := range slices.Backward(podNames) {
		t.awaitPod(name, old[name])
	}
	t.Shell("kubectl rollout status statefulset munich")
}

// An old pod whose container restarts needs its old settings, because the new ones name a file that it lacks.
func (t *traffic) rollBack() {
	stuck := t.pod("munich-2")
	t.Shell(`helm upgrade munich deploy/kubernetes/chart --values values.yaml \
		--set secretFiles.mail-password-file.secret=missing,secretFiles.mail-password-file.key=password`)
	t.Await("kubectl get events --field-selector reason=FailedMount,involvedObject.name=munich-2 | grep missing")
	t.Shell("kubectl exec munich-1 -- sh -c '! grep mail-password-file /etc/conclave/node.yaml'")
	t.awaitTones()
	t.Shell("helm rollback munich")
	t.awaitPod("munich-2", stuck)
	t.Shell("kubectl rollout status statefulset munich")
}

// A fourth node takes a caller, and hands it over with its address when it is removed. The other pods keep running.
func (t *traffic) scale() {
	const upgrade = "helm upgrade munich deploy/kubernetes/chart --values values.yaml --set nodes="
	const getPods = "kubectl get pods -o jsonpath={.items[*].metadata.uid}"
	before := t.Shell(getPods)
	t.Shell(`conclave cluster add --dir authority --out munich-3 munich munich-3
		tar -C munich-3 -cf munich-3.tar ca.crt node.crt node.key gossip.keys handover.keys
		kubectl create secret generic munich-cluster --from-file=munich-{0..3}.tar --dry-run=client -o yaml | kubectl replace -f -
		` + upgrade + "4")
	t.join("munich-3")
	t.awaitTones()
	t.Shell(upgrade + "3; kubectl wait --for delete --timeout 2m pod/munich-3")
	t.Log(t.Shell(t.conclave(podNames[0], "nodes remove munich-3")))
	if t.Shell(getPods) != before {
		t.Error("other pods were restarted")
	}
}
