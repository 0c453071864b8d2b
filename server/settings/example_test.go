package settings

import (
	"regexp"
	"testing"

	"github.com/conclave-voice/conclave/server"
)

// The packaged configuration file shows the defaults, and each line is valid when uncommented.
func TestExampleIsTrue(t *testing.T) {
	c, err := read(t, Example(), nil)
	if err != nil || c.DataDir != server.SystemData || c.Site != "default" {
		t.Errorf("as it is: %+v, %v", c, err)
	}
	all := regexp.MustCompile(`(?m)^#([a-z-]+: )`).ReplaceAllString(Example(), "$1")
	if c, err = read(t, all, nil); err != nil || c.Site != "local" || c.Media.RTP != "20000-29999" {
		t.Errorf("with all keys: %+v, %v", c, err)
	}
	want := len(keys(&c, &Log{}))
	if found := len(regexp.MustCompile(`(?m)^[a-z-]+: `).FindAllString(all, -1)); found != want {
		t.Errorf("it has %d of %d keys", found, want)
	}
}
