// Package subtitles writes a transcript as WebVTT or as plain text.
package subtitles
