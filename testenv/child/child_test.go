package child

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
	"time"
)

// A child survives the end of the thread that started it.
func TestOutlivesAThread(t *testing.T) {
	cmd := exec.Command("cat")
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	thread := make(chan int)
	var begin func()
	begin = func() {
		runtime.LockOSThread()               // it ends with this goroutine
		if syscall.Gettid() == os.Getpid() { // the first one never ends
			defer runtime.UnlockOSThread()
			go begin()
			<-t.Context().Done()
			return
		}
		if err := Start(cmd, cmd.Start, func(err error) { ended <- err }); err != nil {
			t.Error(err)
		}
		thread <- syscall.Gettid()
	}
	go begin()
	path := fmt.Sprintf("/proc/self/task/%d", <-thread)
	for tick := time.NewTicker(time.Millisecond); ; <-tick.C {
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	if _, err := fmt.Fprintln(in, "still there"); err != nil {
		t.Fatal(err)
	}
	if said, err := bufio.NewReader(out).ReadString('\n'); said != "still there\n" {
		t.Errorf("%q %v", said, err)
	}
	in.Close()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

func TestNoSuchProgram(t *testing.T) {
	cmd := exec.Command("/no/such/program")
	if err := Start(cmd, cmd.Start, func(error) { t.Error("it has ended, and had never begun") }); !errors.Is(err, fs.ErrNotExist) {
		t.Error(err)
	}
}
