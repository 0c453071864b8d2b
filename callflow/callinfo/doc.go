// Package callinfo describes an active call to readers outside its goroutine: the API, call control and other nodes. The parts of a
// call fill in a [Call], and a [Filter] selects among them. The JSON of both is the format between nodes.
package callinfo
