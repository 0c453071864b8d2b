package rpc

import (
	"context"

	"github.com/conclave-voice/conclave/cluster/certs"
)

// A user's admin command may have to run at another node. It carries the user's token, which that node checks, so no node can issue such
// commands on its own.

// tokenHeader carries the token of the user who issues an admin command.
const tokenHeader = "Conclave-User-Token"

type (
	tokenKey  struct{}
	asUserKey struct{}
)

// WithToken attaches a user's API token to the admin commands ([CallAsUser]) that are sent with the context.
func WithToken(ctx context.Context, token string) context.Context {
	return context.WithValue(ctx, tokenKey{}, token)
}

// TokenOf returns the token of the user whose admin command is being served, or "" if it came without one.
func TokenOf(ctx context.Context) string {
	token, _ := ctx.Value(tokenKey{}).(string)
	return token
}

// CallAsUser is [Call] for a user's admin command. It is the only kind of RPC that carries the user's token.
func CallAsUser[Req, Resp any](ctx context.Context, c *Client, node certs.Identity, method string, req Req) (Resp, error) {
	return Call[Req, Resp](context.WithValue(ctx, asUserKey{}, true), c, node, method, req)
}

// tokenToSend returns the user token that an RPC should carry.
func tokenToSend(ctx context.Context) string {
	if order, _ := ctx.Value(asUserKey{}).(bool); order {
		return TokenOf(ctx)
	}
	return ""
}
