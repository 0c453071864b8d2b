// Command conclave takes calls, hosts conferences and charges for them.
package main

import "github.com/conclave-voice/conclave/cli/program"

func main() { program.Main() }
