// Command node is conclave under its former name, so that scripts which build or install it
// by that name keep working.
package main

import "github.com/conclave-voice/conclave/cli/program"

func main() { program.Main() }
