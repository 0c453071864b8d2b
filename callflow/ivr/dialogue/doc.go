// Package dialogue is the IVR that collects an access code: a prompt, the digits, up to three attempts, and in some rooms
// the caller's recorded name.
//
// A [Dialogue] is a pure state machine. It takes events and the time, and returns actions for its owner: play a prompt,
// look up a code, hang up.
//
//	asking ──digit──► entering ──# / length / pause──► looking up ──found──► (naming) ──► done
//	   ▲  silence                                          │ not found
//	   └───────────────────── next try ◄───────────────────┘  … after the last: over
//
// [Languages] is an optional language menu before it.
//
// A digit interrupts the prompt. "*" clears the digits. Silence counts as an attempt.
package dialogue
