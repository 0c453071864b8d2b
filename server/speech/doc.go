// Package speech wires up a node's speech recognition: its recognizers, its captions, the expiry of transcripts, and its metrics.
package speech
