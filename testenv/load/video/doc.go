// Package video puts participants with cameras on a node or on Janus VideoRoom, and measures what they receive.
//
// Only the signalling differs between the two. A camera loops a recorded VP8 clip. A viewer counts a picture only if it equals a frame
// of the clip and follows the frame that it refers to, so padding, duplicates and undecodable frames are no forwarded packets.
//
//	crowd.go       the participants of a run; tally.go what they count
//	node.go        joining a node as the meeting page does; call.go its SIP, voice.go its audio
//	videoroom.go   joining Janus
//	camera.go      sending video; clip.go the recording
//	viewer.go      receiving video
package video
