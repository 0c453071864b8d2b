// Package link carries callers' audio over media links to the other nodes that have callers of the same conference.
//
// A [Hub] is a node's end of all links. Two nodes exchange by RPC their UDP addresses, and the keys with which each
// encrypts its datagrams ([Terms]). A voice is one speaker's audio stream, sent only while there is something to hear:
//
//	speaker.go   the outgoing stream of a local caller
//	voice.go     the incoming stream of a remote caller
//	schedule.go  the tick at which each of its frames is played
//	passthrough.go  the packets of a two-party call, in place of such a stream
//	rating.go    its quality
//	link.go      the link to one node
//	keepalive.go link monitoring, and relaying through a third node if a link fails
//	seal.go      datagram encryption
//	datagram.go  other content than audio
//	coding.go    audio encoding
//
// A stream is accepted only from the node that has the caller, and only while it is expected ([Hub.Expect]). Audio
// received over a link is not forwarded, except to a node that has lost its link to the source.
package link
