package callcontrol

import (
	"encoding/json"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"sync"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/controlsocket"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/version"
)

// ServeAsyncAPI serves the description of the WebSockets (AsyncAPI 3.0). It is made from the Go types of events, and the REST operations.
func ServeAsyncAPI(openAPI *huma.OpenAPI) http.HandlerFunc {
	document := sync.OnceValues(func() ([]byte, error) { return json.MarshalIndent(asyncAPI(openAPI), "", "  ") })
	return func(w http.ResponseWriter, _ *http.Request) {
		text, err := document()
		if err != nil {
			problem.Write(w, problem.New(http.StatusInternalServerError, "cannot generate the AsyncAPI document: %s", err))
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(text) // the caller has gone: nobody is left to tell
	}
}

func asyncAPI(openAPI *huma.OpenAPI) map[string]any {
	type object = map[string]any
	schemas := huma.NewMapRegistry("#/components/schemas/", huma.DefaultSchemaNamer)
	kinds := append(events.Kinds(),
		events.Kind{Type: events.TypeReady, Meaning: "The first message. All later events will be delivered."},
		events.Kind{Type: events.TypeCursor, Meaning: "No matching event has occurred for ten seconds. The client should store this cursor."},
		events.Kind{Type: events.TypeLost, Meaning: "Events of a site may be missing: a node has failed, or the client was too slow " +
			"or disconnected for too long.", Data: events.Lost{}})
	messages, used := object{}, []object{}
	for _, k := range kinds {
		payload := huma.SchemaFromType(schemas, reflect.TypeFor[events.Message]())
		payload.Properties["type"].Enum, payload.AdditionalProperties = []any{k.Type}, nil
		delete(payload.Properties, "data")
		if k.Data != nil {
			payload.Properties["data"] = schemas.Schema(reflect.TypeOf(k.Data), true, "")
		}
		messages[string(k.Type)] = object{"name": k.Type, "summary": k.Meaning, "payload": payload}
		used = append(used, object{"$ref": "#/channels/events/messages/" + k.Type})
	}
	for _, schema := range schemas.Map() {
		schema.AdditionalProperties = nil // later releases add fields
	}
	query := object{}
	for _, f := range reflect.VisibleFields(reflect.TypeFor[EventsQuery]()) {
		if name := f.Tag.Get("query"); name != "" {
			query[name] = object{"type": "string", "description": f.Tag.Get("doc")}
		}
	}
	eventTypes := slices.Sorted(maps.Keys(messages))
	socket := controlsocket.OperationsOf(openAPI).Describe(rest.Prefix+SocketPath, eventTypes, openAPI.Components.Schemas, schemas)
	socket.Operations["tellEvents"] = object{"action": "send", "channel": object{"$ref": "#/channels/events"}, "messages": used}
	return object{
		"asyncapi": "3.0.0", "defaultContentType": "application/json",
		"info": object{"title": "Conclave events", "version": version.Number(), "license": object{"name": "Apache-2.0"},
			"description": "Events of calls, conferences, queues, balances and presence, and commands to them. " +
				"Open a WebSocket on any node, with an API token in Authorization: Bearer. The events of each site arrive in order."},
		"channels": object{"socket": socket.Channel, "events": object{"address": rest.Prefix + "/events", "messages": messages,
			"bindings": object{"ws": object{"method": "GET", "query": object{"type": "object", "properties": query}}}}},
		"operations": socket.Operations,
		"components": object{"schemas": schemas.Map()},
	}
}
