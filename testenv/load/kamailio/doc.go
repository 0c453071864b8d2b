// Package kamailio runs Kamailio as a registrar to compare a node with. It has one worker, no transactions, and passwords and
// bindings in memory. Like a node, it checks nonce counts.
package kamailio
