// Package fax sends a page from one fax machine to another, by G.711 or by T.38. The machines are those of spandsp, which is under the
// LGPL, and so is loaded at run time. They use no error correction (ECM), so each damaged row shows.
//
//	fax.go      a transmission in real time
//	audio.go    a machine with modems, over RTP
//	t38.go      a T.38 terminal, over UDPTL
//	reorder.go  their jitter buffer
//	page.go     the page
//	spandsp.go  the library
package fax
