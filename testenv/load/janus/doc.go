// Package janus runs the Janus WebRTC server, which Conclave is measured beside, and drives its HTTP API: the AudioBridge for callers
// with plain RTP, and the VideoRoom.
package janus
