package main

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/tools"
)

func runVideo[T any](t *testing.T, args string) (lines []T) {
	t.Helper()
	out, err := runCommand(t, strings.Fields("video --json "+args)...)
	t.Log(out)
	if err != nil {
		t.Fatal(err)
	}
	for text := range strings.Lines(out) {
		var l T
		if err := json.Unmarshal([]byte(text), &l); err != nil {
			t.Fatal(err)
		}
		lines = append(lines, l)
	}
	return lines
}

func TestVideoBesideJanus(t *testing.T) {
	testenv.Long(t)
	tools.Need(t, tools.Janus)
	lines := runVideo[videoLine](t, "--janus --rooms 2 --room-size 3 --height 180 --for 4s --newcomers 2")
	if len(lines) != 2 || lines[0].AudioPackets == 0 {
		t.Fatal("want a line of Conclave with audio, and one of Janus")
	}
	for _, l := range lines {
		// With only one of its two tiles, each viewer would get half of the pictures.
		if l.Delivered < 60 || l.Delivered > 110 || l.Feedback == 0 || l.PerPacket <= 0 || l.FirstMax <= 0 {
			t.Errorf("implausible figures: %v", l)
		}
	}
}

func TestVideoIsShedAndComesBack(t *testing.T) {
	testenv.Long(t)
	// Two rooms exceed the limit with their large layer, and one does not.
	lines := runVideo[sheddingLine](t, "--rooms 2 --room-size 3 --max-video-rate 4 --for 24s")
	shed := slices.IndexFunc(lines, func(l sheddingLine) bool { return l.Step > 0 })
	if shed < 0 {
		t.Fatal("video was not shed")
	}
	if !slices.ContainsFunc(lines[shed:], func(l sheddingLine) bool { return l.Step == 0 && l.Packets > 0 }) {
		t.Error("video did not come back")
	}
}
