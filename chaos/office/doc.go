// Package office is the desk phones of a scenario. Each day takes one outside call through the office: the receptionist answers, holds
// and parks it; a colleague retrieves it, and transfers it to a user who does not answer; that user hears the caller's message.
//
// Each party sends a tone of its own, and a step is done when the right tones are heard. The phones register and subscribe once, so
// whatever works after a fault is the system's doing. They never wait for a lamp: package check judges those afterwards.
//
//	office.go   the phones, and their lamps
//	day.go      the steps
//
// # Goroutines
//
// Each day has one, and another while its caller waits for the answer. [Office.Wait] and [Office.Close] wait for them.
package office
