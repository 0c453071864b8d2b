package browser

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/conference/textlog"
)

func TestReadersOfTheChatGetNoAddresses(t *testing.T) {
	var log textlog.Log
	now := time.Unix(1, 0)
	log.Merge(textlog.Message{ID: "1", Text: "notes.txt", At: now, FileSize: 1, Guest: textlog.Guest{Network: "192.0.2.1/32", Since: now}})
	sent, err := json.Marshal(reader{since: now, sees: roster.SeesMasked}.readChat(&log, 0))
	if err != nil || !strings.Contains(string(sent), "notes.txt") || strings.Contains(string(sent), "192.0.2.1") {
		t.Errorf("a page gets %s: %v", sent, err)
	}
}
