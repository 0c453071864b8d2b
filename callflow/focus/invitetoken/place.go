package invitetoken

import (
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// place is the inverse of focus.NodeName.
func place(name string) (store.Place, bool) {
	site, node, ok := strings.Cut(name, "/")
	return store.Place{Site: site, Node: node}, ok && site != "" && node != ""
}
