// Package localrelay lets Firefox reach the media ports of a node that listens on loopback only, such as that of conclave dev.
//
// Firefox gathers no loopback ICE candidates, and never pairs its others with a remote loopback candidate. So the page
// (loopback.js in package join) asks for a UDP relay at another address of this machine, and uses that as the node's candidate.
//
// The node stays closed to the network: only this machine can ask for a relay or send through one, and it leads only to a media port.
package localrelay
