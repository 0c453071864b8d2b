// Package pagevideo is the signalling of the meeting page's video (web/meeting/assets/video.js).
//
// Both ends send their whole state as JSON in SIP INFO, so a lost or repeated message does no harm. The page's has an SDP offer, its
// sources and its layout. The node's has the answer, the source in each slot, and the layers to encode.
//
// None of it is in the call's checkpoint: after a reconnect or a failover, the page makes a new offer.
package pagevideo
