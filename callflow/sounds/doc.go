// Package sounds gets what programs have played to callers: files by their URL, and speech from a command or a server that the
// operator has named. It keeps what was used of late.
package sounds
