package invitetoken

import (
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// Nodes of two releases must accept each other's tokens during an upgrade.
func TestTokenIsFrozen(t *testing.T) {
	from, to, _ := pair(keys(newKey), keys(newKey))
	fields := jwt.MapClaims{}
	token, _, err := jwt.NewParser().ParseUnverified(sign(t, from, handed), fields)
	if err != nil || fields["jti"] == nil {
		t.Fatal(fields, err)
	}
	fields["jti"] = "random"
	frozen := wiretest.Frozen(t, "token", map[string]map[string]any{"header": token.Header, "claims": fields})

	old := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims(frozen["claims"]))
	old.Header = frozen["header"]
	signed, err := old.SignedString(newKey)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := to.Verify(signed, callID); err != nil || got != handed {
		t.Errorf("the frozen token gives %+v, %v", got, err)
	}
}
