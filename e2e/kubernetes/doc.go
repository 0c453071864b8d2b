// Package kubernetes tests the Helm chart and its README in a real cluster (testenv/kubernetes). All its tests are long, and need root.
package kubernetes
