package meeting

import (
	"testing"

	"github.com/conclave-voice/conclave/web/langtest"
)

func TestCataloguesAgree(t *testing.T) { langtest.CataloguesAgree(t) }

func TestKeysHaveTexts(t *testing.T) {
	langtest.KeysHaveTexts(t, "assets/index.html", langtest.InHTML, "")
	langtest.KeysHaveTexts(t, "authorize.go", `refusal = "([^"]+)"`, "refusal.")
	langtest.KeysHaveTexts(t, "../../callflow/browser/refusal.go", `refusalCode = "([^"]+)"`, "refusal.")
}
