package wiretest

import (
	"bytes"
	"encoding/hex"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// FrozenBytes checks that a binary message equals testdata/NAME.hex. It returns the file's message, for a test of the decoder.
func FrozenBytes(t testing.TB, name string, message []byte) []byte {
	t.Helper()
	frozen := Recorded(t, name, message)
	if !bytes.Equal(message, frozen) {
		t.Errorf("%s: the encoding has changed:\n is %x\nwas %x", name, message, frozen)
	}
	return frozen
}

// Recorded returns the message in testdata/NAME.hex, which an earlier build wrote. message is used only if the file is missing.
func Recorded(t testing.TB, name string, message []byte) []byte {
	t.Helper()
	text := readOrCreate(t, name+".hex", []byte(hex.EncodeToString(message)+"\n"))
	recorded, err := hex.DecodeString(string(bytes.TrimSpace(text)))
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return recorded
}

// readOrCreate reads a file in testdata. A missing file is written, and the test fails once so that the file gets reviewed.
func readOrCreate(t testing.TB, name string, initial []byte) []byte {
	t.Helper()
	path := filepath.Join("testdata", name)
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		content = initial
		err = errors.Join(os.MkdirAll("testdata", 0o755), os.WriteFile(path, content, 0o644))
		t.Errorf("%s was missing and has been written: review and commit it", path)
	}
	if err != nil {
		t.Fatal(err)
	}
	return content
}
