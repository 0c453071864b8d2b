package watch

import (
	"testing"

	"github.com/conclave-voice/conclave/web/langtest"
)

func TestCataloguesAgree(t *testing.T) { langtest.CataloguesAgree(t) }
