package registry_test

import (
	"bytes"
	"fmt"
	"reflect"
	"testing"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// Every kind of command, its result, and a snapshot with every kind of record keep their bytes.
func TestLogFormat(t *testing.T) {
	commands := examples()
	for _, op := range []registry.Op{
		registry.AdminCommand{Kind: registry.DrainSite, Name: "berlin", On: true, Standby: "paris", Until: 1 << 31, Serial: 3, Floor: 2000},
		registry.Publish{From: n1, Serial: 1, Count: 2, Data: []byte("events")},
	} {
		commands = append(commands, registry.Command{Request: from(n1, uint64(len(commands)+1)), Op: op})
	}
	s := registry.New()
	var lines []string
	for i, c := range commands {
		result := s.Apply(uint64(i+1), c)
		if result.Err() != nil {
			t.Fatalf("%+v: %v", c, result.Err())
		}
		lines = append(lines, fmt.Sprintf("%02d command %x", i, encode(t, c)), fmt.Sprintf("%02d result %x", i, result.Encode()))
	}
	wiretest.CheckLines(t, "testdata/log.golden", lines)

	var snapshot bytes.Buffer
	if _, err := s.WriteTo(&snapshot); err != nil {
		t.Fatal(err)
	}
	restored, err := registry.Restore(bytes.NewReader(wiretest.FrozenBytes(t, "snapshot", snapshot.Bytes())))
	if err != nil || !reflect.DeepEqual(restored, s) {
		t.Errorf("the frozen snapshot gives %+v, %v; want %+v", restored, err, s)
	}
}
