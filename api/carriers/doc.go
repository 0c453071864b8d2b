// Package carriers has the operations on the paths into and out of the cluster: carriers, routes, call rules and callback numbers.
package carriers
