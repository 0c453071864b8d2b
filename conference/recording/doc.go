// Package recording writes the audio of conferences to files.
//
// A [Recorder] starts [Segment]s. A segment is one continuous part of a recording, in its own directory. In the mixer's tick it only
// copies audio into a ring buffer. A goroutine writes the files, so a slow or full disk never delays a tick:
//
//   - If the ring is full, audio is lost. The files get silence instead, so that they stay in sync, and the segment reports how
//     much is missing.
//   - If the ring stays full for [GiveUp], the segment ends as too slow.
//   - If the disk has less than Config.MinFree left, the segment ends as disk-full. This leaves space for the node's journal.
//
// The end is reported to Spec.Ended, and the conference continues. Package copies replicates finished segments, and package
// videofiles adds cameras and screens to them. Package film joins them into one file.
//
// # Files
//
//	CONFERENCE/RECORDING-NNN/    segment number NNN
//	    mix.wav                  the full mix; or mix.ogg
//	    PARTICIPANT.wav          one participant's audio, if tracks are enabled
//	    segment.json             metadata: the recording, the reason for the end, and the gaps
//
// All audio files of a segment start at the same instant and have the same length. WAV is 16-bit PCM, mono, at the mix's initial
// sample rate; if that rate changes, the audio is resampled. Ogg is Opus (RFC 7845).
//
// The files are readable at any moment, except for the last second: the WAV header is updated after each write, and each Ogg page
// is self-contained. After a crash, the node's [Archive] repairs them at the next start. segment.json is created with its final
// size, so the end can be recorded on a full disk.
package recording
