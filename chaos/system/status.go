package system

import (
	"context"
	"io"
	"net/http"
	"strings"
)

// Status asks without the WAN.
func (s *Lab) Status(ctx context.Context, node, path, token string) (int, error) {
	p, err := s.lab.Node(node)
	if err != nil {
		return 0, err
	}
	return status(ctx, p.Client(), p.URL()+path, token)
}

// Status asks from the observer's place.
func (h *Hosts) Status(ctx context.Context, node, path, token string) (int, error) {
	_, n, err := h.inventory.node(node)
	if err != nil {
		return 0, err
	}
	return status(ctx, h.web, strings.TrimSuffix(n.API, "/")+path, token)
}

func status(ctx context.Context, client *http.Client, url, token string) (int, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, err
	}
	r.Header.Set("Authorization", "Bearer "+token)
	res, err := client.Do(r)
	if err != nil {
		return 0, err
	}
	defer res.Body.Close()
	_, err = io.Copy(io.Discard, res.Body)
	return res.StatusCode, err
}
