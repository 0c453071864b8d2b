// Package recordings wires a node's recorder with the parts that keep its files: the archive, copies at other nodes, and the bucket.
package recordings
