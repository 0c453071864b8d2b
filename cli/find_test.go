package cli

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// A room is found by its name at a node that looks it up, and at one of an earlier release, which
// refuses the parameter and lists all rooms.
func TestRoomByName(t *testing.T) {
	rooms := []v1.Room{{ID: "1", Name: "Sales"}, {ID: "2", Name: "Bu\u0308ro"}, {ID: "3", Name: "Sales "}, {ID: "4", Name: "Twin"}, {ID: "5", Name: "Twin"}}
	for range maxListedIDs + 1 {
		rooms = append(rooms, v1.Room{ID: "many", Name: "Many"})
	}
	for _, old := range []bool{false, true} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			page := v1.Page[v1.Room]{Items: rooms}
			if name := r.URL.Query().Get("name"); name != "" {
				if old {
					w.WriteHeader(http.StatusUnprocessableEntity)
					return
				}
				page.Items = nil
				for _, room := range rooms { // a node returns similar names, and the command chooses
					if strings.TrimSpace(room.Name) == strings.TrimSpace(name) || name == "Büro" && room.ID == "2" {
						page.Items = append(page.Items, room)
					}
				}
			}
			if err := json.NewEncoder(w).Encode(page); err != nil {
				t.Error(err)
			}
		}))
		defer node.Close()
		c, err := client.New(node.URL, "")
		if err != nil {
			t.Fatal(err)
		}
		for name, want := range map[string]string{"Sales": "1", "Sales ": "3", "Büro": "2", " Sales": "one of 1, 3", "Twin": "one of 4, 5", "Many": "more than 10", "Nobody": "no room",
			"Twni": `did you mean "Twin"`} {
			id, err := task{Context: t.Context(), node: c}.room(name)
			if err != nil {
				id = err.Error()
			}
			if !strings.Contains(id, want) {
				t.Errorf("at an old node: %v: %q is %s, want %s", old, name, id, want)
			}
		}
	}
}

func TestTheConferenceOfALostNodeIsPassedOver(t *testing.T) {
	answers := map[string]string{
		"/api/v1/nodes": `[{"node":"a-1","alive":false},{"node":"b-1","alive":true}]`,
		"/api/v1/conferences": `{"items":[{"id":"lost","roomName":"Board","focus":{"node":"a-1"}},
			{"id":"running","roomName":"Board","focus":{"node":"b-1"}}]}`,
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte(answers[r.URL.Path]))
	}))
	defer server.Close()
	node, err := client.New(server.URL, "")
	if err != nil {
		t.Fatal(err)
	}
	if id, err := (task{Context: t.Context(), node: node}).conference("Board"); id != "running" {
		t.Errorf("found %q, %v", id, err)
	}
}
