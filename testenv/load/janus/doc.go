// Package janus runs the AudioBridge of the Janus WebRTC server, the mixer that Conclave is measured beside. Callers join it with
// plain RTP, by its HTTP API.
package janus
