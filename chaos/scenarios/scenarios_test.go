package scenarios

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/chaos/scenario"
)

// Each scenario can be read, and is written as a random one would be.
func TestScenariosCanBeRead(t *testing.T) {
	all, err := All()
	if err != nil {
		t.Fatal(err)
	}
	var kinds []scenario.Kind
	for _, s := range all {
		text, err := files.ReadFile(s.Name + scenario.Extension)
		if err != nil || s.String() != string(text) {
			t.Errorf("%s is not in the form in which scenarios are written: %v\n%s", s.Name, err, s)
		}
		if !strings.HasSuffix(s.Shows, ".") {
			t.Errorf("%s does not say in a sentence what it shows", s.Name)
		}
		for _, f := range s.Faults {
			kinds = append(kinds, f.Kind)
		}
	}
	for _, e := range scenario.Menu() {
		if !slices.Contains(kinds, e.Kind) {
			t.Errorf("no scenario has the fault %s", e.Kind)
		}
	}
}

func TestFind(t *testing.T) {
	if s, err := Find("calm"); err != nil || s.Name != "calm" {
		t.Errorf("%s, %v", s.Name, err)
	}
	if _, err := Find("storm"); err == nil || !strings.Contains(err.Error(), "conclave chaos list") {
		t.Errorf("error %v", err)
	}
	if _, err := Find("./storm.yaml"); err == nil || !strings.Contains(err.Error(), "no such file") {
		t.Errorf("error %v", err)
	}
}

func TestReleasedNamesStillWork(t *testing.T) {
	names, err := os.ReadFile("testdata/released.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range slices.AppendSeq(strings.Fields(string(names)), maps.Keys(aliases)) {
		if s, err := Find(name); err != nil || s.Name != name {
			t.Errorf("%s: found %s, %v", name, s.Name, err)
		}
	}
}
