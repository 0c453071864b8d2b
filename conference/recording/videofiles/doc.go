// Package videofiles writes the cameras and screens of a recording's segment, without transcoding.
//
//	PARTICIPANT-camera.webm    VP8; H.264 is in .mkv
//	PARTICIPANT-screen.webm
//	videos.json                the index: each file's participant, and when its source was on
//
// A source has one file for each codec, however often it is turned off and on. The clock is the position in the segment's audio, so
// pictures and sound do not drift apart.
//
// A [Track] only copies packets into a bounded queue. The [Recorder]'s goroutine, which starts with the first packet, assembles frames
// and writes them. Packets that do not fit into the queue count as lost. An error ends the segment's video, but not its audio.
package videofiles
