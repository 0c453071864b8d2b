// Package stt is a scripted speech recognizer for tests. It speaks jambonz's protocol for custom recognizers and
// POST /v1/audio/transcriptions, and knows the callers' tones instead of words: its text is "tone 2 #17", with a serial number.
package stt
