package softphone

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/web/langtest"
)

func TestCataloguesAgree(t *testing.T) { langtest.CataloguesAgree(t) }

func TestKeysHaveTexts(t *testing.T) {
	langtest.KeysHaveTexts(t, "assets/index.html", langtest.InHTML, "")
}

// The page recognizes a node's warnings by their English text, so a reworded one would lose its translations.
func TestNodesSendTheTranslatedWarnings(t *testing.T) {
	var source strings.Builder
	for _, folder := range []string{"callflow", "office"} {
		names, _ := filepath.Glob("../../" + folder + "/*/*.go")
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			source.Write(text)
		}
	}
	for key, text := range langtest.English(t) {
		if strings.HasPrefix(key, "node.") && !strings.Contains(source.String(), strconv.Quote(text)) {
			t.Errorf("%s: no node sends %q", key, text)
		}
	}
}
