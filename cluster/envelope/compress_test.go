package envelope

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"testing"

	"github.com/conclave-voice/conclave/testenv/wiretest"
)

const sampleState = `{"Moderated":false,"EndGrace":0,"LostGrace":0,"MaxParticipants":0,"GuestRole":"speaker","EntrySound":"none"}`

func sampleSecrets() [][]byte { return [][]byte{[]byte("the cluster's secret")} }

func TestCompressedFormat(t *testing.T) {
	if sum := fmt.Sprintf("%x", sha256.Sum256(dictionary)); sum != "96cc430e9fde87fc9c07e4d24ca98ae4d2880d1d6b738188551c62fd5a9b4ff3" {
		t.Error("the dictionary has changed, so other nodes would read garbage")
	}
	sealed := NewCompressing(sampleSecrets).Seal("label", []byte(sampleState))
	if len(sealed) > Overhead+len(sampleState)/2 {
		t.Errorf("%d bytes have become %d", len(sampleState), len(sealed))
	}
	reader := New(sampleSecrets)
	if plain, err := reader.Open("label", wiretest.Recorded(t, "compressed", sealed)); err != nil || string(plain) != sampleState {
		t.Errorf("got %q, %v", plain, err)
	}
	sealed[0] = versionPlain
	if _, err := reader.Open("label", sealed); err == nil {
		t.Error("an envelope with a changed version opens")
	}
}

func TestAnyDataFitsTheOverhead(t *testing.T) {
	s, noise := NewCompressing(sampleSecrets), make([]byte, 5000)
	rand.Read(noise)
	for _, data := range [][]byte{nil, noise, bytes.Repeat(dictionary, 9), make([]byte, maxCompressed), make([]byte, maxCompressed+1)} {
		sealed := s.Seal("label", data)
		plain, err := s.Open("label", sealed)
		if err != nil || !bytes.Equal(plain, data) || len(sealed) > len(data)+Overhead || !s.Current()(sealed) {
			t.Errorf("%d bytes are sealed in %d, and opened as %d: %v", len(data), len(sealed), len(plain), err)
		}
	}
}
