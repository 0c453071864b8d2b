package e2e

import (
	"crypto/md5"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/linphone"
	"github.com/conclave-voice/conclave/testenv/node"
)

// A phone that is offered SHA-256 may choose it, and for that an imported user has no hash.
func TestPasswordHashNeedsMD5Alone(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	program := node.Program(t)
	ctx := within(t, time.Minute)
	setHash := func(algorithms string) (*node.Node, error) {
		data := t.TempDir()
		n := node.Start(t, node.Options{Command: []string{"run"}, DataDir: data, Token: initialize(t, ctx, program, "--data", data),
			Flags: []string{"--digest", algorithms}})
		must(t, n.WaitReady(ctx))
		provisionNode(t, ctx, n)
		hash := fmt.Sprintf("%x\n", md5.Sum([]byte("bob:conclave:"+userPassword)))
		_, err := n.CommandWith(ctx, hash, "users", "set", "bob", "--account", "acme-1", "--password-hash")
		return n, err
	}
	if _, err := setHash("SHA-256,MD5"); err == nil || !strings.Contains(err.Error(), "offers phones SHA-256") {
		t.Errorf("a hash at a node with SHA-256: %v", err)
	}
	n, err := setHash("MD5")
	must(t, err)
	linphone.Start(t, linphone.Options{Name: "bob", Password: userPassword, Registrar: n.SIP()})
	hasPhones(t, ctx, n, "bob", 1)
}
