// Package recordings has the operations on recordings, their films and links, and transcripts.
package recordings
