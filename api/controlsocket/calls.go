package controlsocket

import (
	"context"
	"encoding/json"
	"sync"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/jambonz/tunnel"
)

// typeCallError is the jambonz protocol's message about an application's error.
const typeCallError = "jambonz:error"

// Calls lets a socket be the application of calls. Their messages are those of the jambonz protocol.
type Calls struct {
	session *session

	mu     sync.Mutex
	client *tunnel.Client // nil until the socket asks for calls
}

type callsKey struct{}

// CallsOf returns the calls of the socket that a request has arrived on, or nil.
func CallsOf(ctx context.Context) *Calls {
	calls, _ := ctx.Value(callsKey{}).(*Calls)
	return calls
}

// Client returns the socket as a client of the node's hub.
func (c *Calls) Client(hub *tunnel.Hub) *tunnel.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.client == nil {
		c.client = hub.NewClient(c.write)
	}
	return c.client
}

func (c *Calls) current() *tunnel.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.client
}

func (c *Calls) write(message []byte) {
	_ = c.session.conn.WriteText(message) // a failed write closes the connection, which ends the reading
}

// receive reports whether a message is one of the jambonz protocol, which it then passes to its call. A Command has no type.
func (c *Calls) receive(text []byte) (handled bool) {
	var m struct {
		Type string `json:"type"`
	}
	client := c.current()
	if client == nil || json.Unmarshal(text, &m) != nil || m.Type != "ack" && m.Type != "command" {
		return false
	}
	if err := client.Receive(text); err != nil {
		reply, _ := json.Marshal(object{"type": typeCallError, "data": object{"error": err.Error()}}) // it has only texts
		c.write(reply)
	}
	return true
}

// close is called when the socket is closed, and its commands have ended.
func (c *Calls) close() {
	if client := c.current(); client != nil {
		client.Close()
	}
}

// The messages of the jambonz protocol, for AsyncAPI.
type (
	callMessage struct {
		Type string         `json:"type" enum:"session:new,session:reconnect,session:adulting,session:redirect,verb:hook,dial:confirm,call:status,verb:status,jambonz:error"`
		ID   string         `json:"msgid,omitempty" doc:"Absent in an error about a message that has reached no call"`
		Call string         `json:"call_sid,omitempty" doc:"The call whose application the client is"`
		Hook string         `json:"hook,omitempty" doc:"The path of a hook"`
		Data map[string]any `json:"data" doc:"As in the jambonz protocol"`
	}
	callAck struct {
		Type  string           `json:"type" enum:"ack"`
		ID    string           `json:"msgid" doc:"That of the request"`
		Verbs []map[string]any `json:"data,omitempty" doc:"Verbs"`
	}
	callCommand struct {
		Type    string `json:"type" enum:"command"`
		Command string `json:"command" doc:"A command of the jambonz protocol, such as redirect"`
		Call    string `json:"call_sid,omitempty" doc:"That of session:new. Default: callSid"`
		Target  string `json:"callSid,omitempty" doc:"The call to command, if it is one that call_sid has dialled"`
		Queue   bool   `json:"queueCommand,omitempty" doc:"The verbs of a redirect follow the remaining ones"`
		Data    any    `json:"data,omitempty"`
	}
)

// describeCalls adds the messages and operations of a socket that takes calls.
func (d Description) describeCalls(schemas huma.Registry) Description {
	messages, channel := d.Channel["messages"].(object), object{"$ref": "#/channels/socket"}
	byID := object{"location": "$message.payload#/msgid"}
	messages["callMessage"] = object{"name": "callMessage", "payload": payloadOf[callMessage](schemas), "correlationId": byID,
		"summary": "A request or a notification of a call, after take-calls. Requests need an ack within 5 s."}
	messages["callAck"] = object{"name": "callAck", "payload": payloadOf[callAck](schemas), "correlationId": byID,
		"summary": "The verbs that answer a request."}
	messages["callCommand"] = object{"name": "callCommand", "payload": payloadOf[callCommand](schemas),
		"summary": "A command to a call that the socket has taken. Only a failure has a response: jambonz:error."}
	d.Operations["sendCalls"] = object{"action": "send", "channel": channel, "messages": references("callMessage"),
		"reply": object{"channel": channel, "messages": references("callAck")}}
	d.Operations["receiveCallCommands"] = object{"action": "receive", "channel": channel, "messages": references("callCommand")}
	return d
}
