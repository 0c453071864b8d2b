// Package lockouts shares the counts of wrong access codes and passwords among all nodes.
package lockouts
