// Package link carries what callers say to other nodes that have callers of the same conference.
//
// A [Hub] is a node's end of all links. Two nodes tell each other by RPC where they take datagrams, and the
// key that each seals its own with ([Terms]). A voice is a stream of its own, sent only while there is
// something to hear:
//
//	speaker.go   a caller of this node, as others hear it
//	voice.go     a caller of another node, as this one hears it
//	rating.go    how well it is heard
//	line.go      the way to one node
//	keep.go      whether voices arrive, and the way by a third node if they do not
//	seal.go      datagrams
//	coding.go    how voices are coded
//
// A voice is taken only from the node that has the caller, and only while somebody expects it
// ([Hub.Expect]). What comes by a link goes out by none, but to a node that has lost the one that it is from.
package link
