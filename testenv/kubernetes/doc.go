// Package kubernetes runs a real Kubernetes cluster for a test: etcd, the control plane, CoreDNS, and machines with a kubelet, containerd
// and runc. It has no pod network and no kube-proxy, so pods must use host networking.
//
//	machine-1 10.9.0.1 ─┐                       ┌─ control plane and DNS 10.9.0.100
//	machine-2 10.9.0.2 ─┼─ bridge 10.9.0.254 ───┤
//	…                  ─┘                       └─ operator 10.9.0.200: kubectl, helm, and what the test puts there
//
// Each of these is a network namespace, and none has a route to the outside. Volumes are directories that all machines share, so a pod
// can move with its data.
//
// A machine also has its own mounts, processes, host name and control groups; machine/boot makes them. It sees this system's files and
// sysctls read-only. The test fails if this system's sysctls or firewall differ afterwards.
package kubernetes
