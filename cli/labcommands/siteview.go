package labcommands

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/netns"
)

// siteView is the state that a site's API reports.
type siteView struct {
	Site        string       `json:"site"`
	Asked       string       `json:"asked,omitempty"` // the node; empty: none was ready
	Error       string       `json:"error,omitempty"` // why something is missing
	v1.Source                // of Conferences
	Verdicts    []v1.Site    `json:"verdicts"`    // on the other sites
	Conferences []conference `json:"conferences"` // open ones
}

// conference is a conference known to a site.
type conference struct {
	v1.ConferenceState
	Error string `json:"error,omitempty"` // why the participants are unknown
}

// queryTimeout bounds the requests to one site, so that a view is current or names its gaps.
const queryTimeout = 2 * time.Second

// querySite queries a site's first ready node from its callers' namespace, bypassing all cuts.
func querySite(ctx context.Context, s lab.Status, site, token string) siteView {
	v := siteView{Site: site, Verdicts: []v1.Site{}, Conferences: []conference{}}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	i := slices.IndexFunc(s.Nodes, func(n lab.NodeStatus) bool { return n.Site == site && n.Ready })
	if i < 0 {
		v.Error = "no node is ready"
		return v
	}
	node := s.Nodes[i].Node
	v.Asked = node.Name
	place, err := netns.Find(s.CallersNamespace(site))
	if err == nil {
		a := api{base: "http://" + node.At(lab.HTTPPort).String() + "/api/v1", token: token,
			web: &http.Client{Transport: &http.Transport{DialContext: place.DialContext, DisableKeepAlives: true}}}
		err = v.read(ctx, a)
	}
	v.Error = reason(err)
	return v
}

// reason returns an error as one line, or "" for nil.
func reason(err error) string {
	switch {
	case err == nil:
		return ""
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Sprintf("timeout after %v", queryTimeout)
	}
	return strings.ReplaceAll(err.Error(), "\n", " ")
}

// read fetches the site's verdicts on other sites, and its conferences' participants.
func (v *siteView) read(ctx context.Context, a api) error {
	var verdicts []v1.Site
	if err := a.get(ctx, client.Path("sites"), &verdicts); err != nil {
		return err
	}
	for _, s := range verdicts {
		if !s.Own {
			v.Verdicts = append(v.Verdicts, s)
		}
	}
	var page v1.Page[v1.Conference]
	if err := a.get(ctx, client.Path("conferences"), &page); err != nil {
		return err
	}
	v.Source = page.Source
	v.Conferences = make([]conference, len(page.Items))
	var group errgroup.Group // one whose focus is cut off is slow to answer
	for i, c := range page.Items {
		group.Go(func() error {
			state := v1.ConferenceState{Conference: c}
			err := a.get(ctx, client.Path("conferences", c.ID), &state)
			v.Conferences[i] = conference{state, reason(err)}
			return nil
		})
	}
	return group.Wait()
}

// api is a client of one node. Package client cannot dial from a namespace.
type api struct {
	base, token string
	web         *http.Client
}

// maxAnswer is far more than any response about a lab, in bytes.
const maxAnswer = 8 << 20

func (a api) get(ctx context.Context, path string, out any) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, a.base+path, nil)
	if err != nil {
		return fmt.Errorf("query %s: %w", path, err)
	}
	r.Header.Set("Authorization", "Bearer "+a.token)
	res, err := a.web.Do(r)
	if err != nil {
		return fmt.Errorf("query %s: %w", path, err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(io.LimitReader(res.Body, maxAnswer))
	if err == nil && res.StatusCode != http.StatusOK {
		err = fmt.Errorf("the response was %s: %s", res.Status, strings.TrimSpace(string(body)))
	}
	if err == nil {
		err = json.Unmarshal(body, out)
	}
	if err != nil {
		return fmt.Errorf("query %s: %w", path, err)
	}
	return nil
}
