// Package openid is an OpenID Connect relying party. It uses the authorization code flow with PKCE.
//
// The browser holds one secret during the flow. The state, the nonce and the PKCE verifier are derived from it, so the server
// stores nothing, and any node can finish a sign-in that another has started.
package openid
