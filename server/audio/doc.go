// Package audio wires a node's media: its RTP ports, codecs, clock and media links, and the response to overload.
package audio
