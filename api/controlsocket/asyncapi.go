package controlsocket

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

type object = map[string]any

// Description is the socket's part of an AsyncAPI 3.0 document.
type Description struct {
	Channel object
	// Operations are by id, from the node's point of view.
	Operations object
}

// Describe returns the description of the channel "socket". It shares the messages of the channel "events", whose names are given.
// The schemas of bodies refer to those of the OpenAPI document, from which they are copied to schemas.
func (all Operations) Describe(address string, eventTypes []string, openAPI, schemas huma.Registry) Description {
	messages := object{
		typeResponse: object{"name": typeResponse, "summary": "The result of one command. Responses may arrive in any order.",
			"payload": payloadOf[Response](schemas), "correlationId": correlation()},
		typeHeartbeat: object{"name": typeHeartbeat, "summary": "The first message, which is repeated at a fixed interval.",
			"payload": payloadOf[Heartbeat](schemas)},
		commandUnsubscribe: commandMessage(commandUnsubscribe, &huma.Operation{Summary: "End the subscription"}, schemas),
	}
	for name, op := range all {
		messages[name] = commandMessage(name, op, schemas)
		copySchema(bodyOf(op), openAPI, schemas)
	}
	for _, name := range eventTypes {
		messages[name] = object{"$ref": "#/channels/events/messages/" + name}
	}
	channel := object{"$ref": "#/channels/socket"}
	commands := append(slices.Sorted(maps.Keys(all)), commandUnsubscribe)
	return Description{
		Channel: object{"address": address, "messages": messages, "bindings": object{"ws": object{"method": "GET"}},
			"description": "Commands and events on one WebSocket. A command is the REST operation of the same id in openapi.json, which " +
				"also describes its response. A browser passes its token as the subprotocols " + protocol + " and " + tokenProtocol + "SECRET."},
		Operations: object{
			"receiveCommands": object{"action": "receive", "channel": channel, "messages": references(commands...),
				"reply": object{"channel": channel, "messages": references(typeResponse)}},
			"sendEvents": object{"action": "send", "channel": channel, "messages": references(append(eventTypes, typeHeartbeat)...)},
		},
	}.describeCalls(schemas)
}

func correlation() object { return object{"location": "$message.payload#/requestId"} }

func references(names ...string) (list []object) {
	for _, name := range names {
		list = append(list, object{"$ref": "#/channels/socket/messages/" + name})
	}
	return list
}

// payloadOf is the schema of a message, to which later releases may add fields.
func payloadOf[M any](schemas huma.Registry) *huma.Schema {
	payload := huma.SchemaFromType(schemas, reflect.TypeFor[M]())
	payload.AdditionalProperties = nil
	return payload
}

func commandMessage(name string, op *huma.Operation, schemas huma.Registry) object {
	payload := huma.SchemaFromType(schemas, reflect.TypeFor[Command]())
	payload.Properties["command"].Enum = []any{name}
	params := &huma.Schema{Type: huma.TypeObject, Properties: map[string]*huma.Schema{}, AdditionalProperties: false}
	for _, p := range op.Parameters {
		if p.In != "header" {
			params.Properties[p.Name] = p.Schema
		}
		if p.In != "header" && p.Required {
			params.Required = append(params.Required, p.Name)
		}
	}
	payload.Properties["params"] = params
	if len(params.Required) > 0 {
		payload.Required = append(payload.Required, "params")
	}
	delete(payload.Properties, "body")
	if bodyOf(op) != nil {
		payload.Properties["body"] = bodyOf(op)
	}
	if op.RequestBody != nil && op.RequestBody.Required {
		payload.Required = append(payload.Required, "body")
	}
	if !takesKey(op) {
		delete(payload.Properties, "idempotencyKey")
	}
	return object{"name": name, "summary": op.Summary, "payload": payload, "correlationId": correlation()}
}

// bodyOf is the schema of an operation's JSON request body, or nil.
func bodyOf(op *huma.Operation) *huma.Schema {
	if op.RequestBody == nil || op.RequestBody.Content["application/json"] == nil {
		return nil
	}
	return op.RequestBody.Content["application/json"].Schema
}

// copySchema copies the named schemas that a schema refers to, at any depth.
func copySchema(s *huma.Schema, from, to huma.Registry) {
	if s == nil {
		return
	}
	if name := s.Ref[strings.LastIndex(s.Ref, "/")+1:]; name != "" && to.Map()[name] == nil {
		to.Map()[name] = from.Map()[name]
		copySchema(from.Map()[name], from, to)
	}
	values, _ := s.AdditionalProperties.(*huma.Schema)
	for _, part := range slices.Concat(slices.Collect(maps.Values(s.Properties)), s.OneOf, s.AnyOf, s.AllOf, []*huma.Schema{s.Items, values}) {
		copySchema(part, from, to)
	}
}
