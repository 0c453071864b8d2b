// Package isolate parses customers' files in a child process, so that a parser's bug costs one request and its garbage
// never delays audio. Go cannot cap the memory or time of a goroutine; the kernel can cap those of a process.
//
// The child runs the same executable. It has a low priority, limits on memory and CPU time, and none of the node's
// environment. It is killed when its request ends, and is the kernel's first choice when memory runs out.
//
// To add a parser, declare a [Task] at package level, and call its ServeIfChild in an init function:
//
//	var readSheet = isolate.Task[Options, []Table]{Name: "sheet", Time: 20 * time.Second, Do: read}
//
//	func init() { readSheet.ServeIfChild() }
//
// The child thus skips most of Conclave's start-up, and every test binary can be one. A parser still needs limits of
// its own: they refuse sooner, and with a better message.
//
// A [Program] gives another executable, such as ffmpeg, the same treatment.
package isolate
