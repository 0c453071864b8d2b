package program

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

// Main does what the command line says and ends the process.
func Main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := rootCommand().ExecuteContext(ctx)
	stop()
	if err != nil && !errors.Is(err, context.Canceled) {
		fmt.Fprintln(os.Stderr, "conclave:", err)
		var own interface{ ExitStatus() int }
		if errors.As(err, &own) {
			os.Exit(own.ExitStatus())
		}
		os.Exit(1)
	}
}
