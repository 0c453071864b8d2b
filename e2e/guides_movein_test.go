package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// The node learns only the hash of 101's password. An outbound proxy stands for the DNS record, and a softphone for the PBX.
func TestGuideToMovingIn(t *testing.T) {
	t.Parallel()
	program, data := node.Program(t), t.TempDir()
	ctx := within(t, 2*time.Minute)
	n := node.Start(t, node.Options{Command: []string{"run"}, DataDir: data, Token: initialize(t, ctx, program, "--data", data),
		Flags: []string{"--country", "DE", "--portal-url", "https://localhost"}})
	must(t, n.WaitReady(ctx))
	command(t, ctx, n, "tariffs", "add", "Office", "--currency", "EUR")
	command(t, ctx, n, "rules", "add", "trust", "--position", "10", "--source", "127.0.0.2/32")
	command(t, ctx, n, "rules", "add", "digest", "--position", "100")
	register := func(caller int, name, password string) *baresip.Phone {
		p := baresip.Start(t, baresip.Options{Name: name, Username: name, Password: password, Domain: "globex.example.com",
			Registrar: n.SIP(), Tone: tone.Caller(caller)})
		must(t, p.AwaitRegistered(ctx))
		return p
	}

	r := readGuide(t, "move-in", n)
	r.session("customers add")
	list := regexp.MustCompile("(?s)```csv\n(.*?)```").FindStringSubmatch(r.page)[1]
	must(t, os.WriteFile(filepath.Join(r.dir, "subscriber.csv"), []byte(list), 0o600))
	r.session("users import")
	old := register(0, "101", "made-up-secret")
	r.session("users list")
	passwords, err := os.ReadFile(filepath.Join(r.dir, "passwords.csv"))
	must(t, err)
	_, generated, _ := strings.Cut(strings.TrimSpace(string(passwords)), "103,globex.example.com,,")
	colleague := register(1, "103", generated)
	must(t, old.Dial(ctx, "103", n.SIP()))
	picksUp(t, ctx, old, 1, colleague)

	r.session("devices add")
	pbx := register(2, "factory", regexp.MustCompile(`(?m)^password\s+(\S+)`).FindStringSubmatch(r.session("--pbx"))[1])
	hasPhones(t, ctx, n, "factory@globex.example.com", 1)
	gateway := baresip.Start(t, baresip.Options{Name: "+49301234567", Local: "127.0.0.2"})
	must(t, gateway.Dial(ctx, "+49895550242", n.SIP()))
	await(t, ctx, "the PBX gets the dialled number", func() (string, bool) { return pbx.Log(), strings.Contains(pbx.Log(), "+49895550242") })
	r.finish()

	for _, secret := range append(regexp.MustCompile(`[0-9a-f]{32}`).FindAllString(list, -1), generated) {
		if strings.Contains(n.Log(), secret) {
			t.Error("a hash or a password is in the log")
		}
	}
}
