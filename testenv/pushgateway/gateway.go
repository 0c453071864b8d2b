package pushgateway

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"time"
)

// Push is a request with a valid signature.
type Push struct {
	Type string
	Data struct {
		Provider, Param, Token, SIPCallID, Caller string
		TTLSeconds                                int
	}
}

// Gateway is a server that runs.
type Gateway struct {
	URL, Secret string

	key     []byte
	take    func(Push) (status int)
	server  http.Server
	serving sync.WaitGroup
}

// Serve passes pushes to take, until Close.
func Serve(l net.Listener, take func(Push) (status int)) *Gateway {
	g := &Gateway{URL: "http://" + l.Addr().String(), key: []byte(rand.Text()), take: take}
	g.Secret = "whsec_" + base64.StdEncoding.EncodeToString(g.key)
	g.server.Handler, g.server.ReadTimeout = http.HandlerFunc(g.handle), time.Minute
	g.serving.Go(func() { _ = g.server.Serve(l) }) // it ends with Close
	return g
}

func (g *Gateway) handle(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(io.LimitReader(r.Body, 1<<16))
	mac := hmac.New(sha256.New, g.key)
	fmt.Fprintf(mac, "%s.%s.%s", r.Header.Get("Webhook-Id"), r.Header.Get("Webhook-Timestamp"), body)
	var p Push
	switch {
	case r.Header.Get("Webhook-Signature") != "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)):
		w.WriteHeader(http.StatusUnauthorized)
	case err != nil || json.Unmarshal(body, &p) != nil:
		w.WriteHeader(http.StatusBadRequest)
	default:
		w.WriteHeader(g.take(p))
	}
}

// Close closes the listener and all connections.
func (g *Gateway) Close() error {
	defer g.serving.Wait()
	return g.server.Close()
}
