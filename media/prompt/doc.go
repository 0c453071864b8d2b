// Package prompt holds the IVR prompts: spoken sentences, numbers, tones, and music.
//
// [Load] reads the prompts that are built in, and then those of the operator. Each of these replaces a built-in prompt
// or adds a language:
//
//	prompts/
//	    en/welcome.wav          replaces one sentence
//	    de/enter-code.wav       German; sentences without a German file are English
//	    en/x-acme-welcome.wav   the operator's own, played by that id
//	    music.wav               replaces the music
//	    numbers/18665552637/    laid out the same: for callers of this access number
//	    customers/CUSTOMER-ID/  the same: in the rooms of this customer
//
// A file is WAV or .au with 16-bit PCM, A-law or mu-law, mono, at 8 or 16 kHz. Load refuses all others, and says which
// sox command converts them. So a wrong file is found when the node starts, and not when somebody calls. A truncated
// file is played as far as it goes, and [Library.Notes] reports it.
//
// A [Library] never changes after Load, so any number of goroutines may read it. It holds clips decoded, at both
// rates: about 50 kB for each second. A built-in clip is decoded when it is first played.
//
// README.md says how to add a built-in prompt.
package prompt
