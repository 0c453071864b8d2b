package e2e

import (
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	v1 "github.com/conclave-voice/conclave/api/v1"
)

// The CLI has the glossary's words, and still takes those of earlier releases.
func TestCurrentAndFormerWordsOfTheCLI(t *testing.T) {
	t.Parallel()
	ctx := within(t, time.Minute)
	n := startNode(t, ctx)

	for _, flag := range []string{"--moderators", "--hosts"} {
		var invitation v1.Invitation
		must(t, n.Read(ctx, &invitation, "rooms", "invitation", "Demo room", flag))
		if invitation.Code+"#" != hostCode {
			t.Errorf("the invitation with %s has the code %s", flag, invitation.Code)
		}
	}
	for role, moderates := range map[string]bool{"moderator": true, "host": true, "guest": false} {
		_, token, _ := strings.Cut(linkTo(t, ctx, n, "Demo room", "--role", role), "#")
		claims := jwt.MapClaims{}
		_, _, err := jwt.NewParser().ParseUnverified(token, claims)
		must(t, err)
		if (claims["host"] == true) != moderates {
			t.Errorf("the link with --role %s has %v", role, claims)
		}
	}
	command(t, ctx, n, "applications", "add", "Menu", "--account", "conf1234", "--example", "attendant")
	for number, kind := range map[string]string{"4989777": "application", "4989778": "program"} {
		command(t, ctx, n, "numbers", "add", number)
		var edited v1.AccessNumber
		must(t, n.Read(ctx, &edited, "numbers", "edit", number, "--leads-to", kind, "--application", "Menu"))
		if edited.Application != "program" {
			t.Errorf("after --leads-to %s, the number leads to %q", kind, edited.Application)
		}
	}
}
