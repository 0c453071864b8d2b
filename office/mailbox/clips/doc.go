// Package clips stores the audio of voice mail, and copies it between nodes.
//
// A clip is a file of G.711 mu-law that has one [Writer], and only grows. So every copy is a prefix of the original, and its size says
// all about it. While a clip is written, a second node gets each piece. Two nodes of each site then fetch the finished clip
// ([Store.Replicate]), so that a site which is cut off can play it.
//
// No record says where the copies are: a node that lacks a clip queries all others.
//
//	store.go     the files of this node
//	writer.go    a new clip, and its first copy
//	fetch.go     the clips of other nodes, and the nodes that should have a clip
package clips
