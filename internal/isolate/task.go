package isolate

import (
	"bufio"
	"bytes"
	"context"
	"encoding/gob"
	"fmt"
	"io"
	"os"
	"time"
)

// Task is a parser that runs in a child process. Options and Result travel by encoding/gob; see [Bulk] for a large Result.
type Task[Options, Result any] struct {
	Name string        // unique in the program; ps shows it
	Time time.Duration // of the processor, in whole seconds
	// Do must not write to the standard output. Only the text of its error reaches the parent.
	Do func(o Options, file []byte) (Result, error)
}

// Refusal is an error that the file has caused: the parser's own, a limit, or a crash.
type Refusal struct{ Reason string }

func (r *Refusal) Error() string { return r.Reason }

// Bulk is implemented by a pointer to a Result that has megabytes of data outside its exported fields. That data follows the
// fields as a stream. encoding/gob would copy it several times in one go, and Go's garbage collector, which stops the audio
// for a moment, has to wait for such a copy.
type Bulk interface {
	WriteBulk(io.Writer) error
	ReadBulk(io.Reader) error
}

// request is followed by the file.
type request[Options any] struct {
	Options Options
	Size    int
	Time    time.Duration
}

type response[Result any] struct {
	Result  Result
	Refusal string
}

func (r *response[Result]) write(to io.Writer) error {
	err := gob.NewEncoder(to).Encode(r)
	if bulk, is := any(&r.Result).(Bulk); is && err == nil {
		err = bulk.WriteBulk(to)
	}
	return err
}

func (r *response[Result]) read(from io.Reader) error {
	buffered := bufio.NewReader(from) // gob does not read ahead from a reader that has a buffer
	err := gob.NewDecoder(buffered).Decode(r)
	if bulk, is := any(&r.Result).(Bulk); is && err == nil {
		err = bulk.ReadBulk(buffered)
	}
	return err
}

// Run waits for the customer's turn, and parses the file in a child process. It returns a [*Refusal] if the file is at fault,
// and [ErrBusy] if too many of the customer's files wait already.
func (t Task[Options, Result]) Run(ctx context.Context, w *Workers, customer string, o Options, file []byte) (Result, error) {
	var head bytes.Buffer
	var answer response[Result]
	if err := gob.NewEncoder(&head).Encode(request[Options]{o, len(file), t.Time}); err != nil {
		return answer.Result, fmt.Errorf("encode the options of the %s parser: %w", t.Name, err)
	}
	err := w.run(ctx, job{
		name: t.Name, customer: customer, time: t.Time, small: len(file) <= SmallFile,
		input:  io.MultiReader(&head, bytes.NewReader(file)),
		output: answer.read,
	})
	if err == nil && answer.Refusal != "" {
		err = &Refusal{answer.Refusal}
	}
	return answer.Result, err
}

// ServeIfChild does the task and exits if this process was started for it. Otherwise it returns at once.
func (t Task[Options, Result]) ServeIfChild() {
	if os.Getenv(taskVariable) != t.Name {
		return
	}
	_ = os.WriteFile("/proc/self/comm", []byte("conclave-parse"), 0) // for top, which would show "exe"
	if err := t.serve(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

func (t Task[Options, Result]) serve() error {
	in := bufio.NewReader(os.Stdin)
	var asked request[Options]
	if err := gob.NewDecoder(in).Decode(&asked); err != nil {
		return fmt.Errorf("read the options: %w", err)
	}
	if err := limitSelf(asked.Time); err != nil {
		return err
	}
	file := make([]byte, asked.Size)
	if _, err := io.ReadFull(in, file); err != nil {
		return fmt.Errorf("read the file: %w", err)
	}
	result, err := t.Do(asked.Options, file)
	answer := response[Result]{Result: result}
	if err != nil {
		answer = response[Result]{Refusal: err.Error()}
	}
	return answer.write(os.Stdout)
}
