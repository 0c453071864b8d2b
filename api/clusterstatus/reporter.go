package clusterstatus

import (
	"context"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/sites/probe"
	"github.com/conclave-voice/conclave/sites/reach"
)

const (
	methodStatus     = "node.status"
	methodHistory    = "node.history"
	methodEncryption = "node.tls"
)

type statusRequest struct {
	Site string `json:"Site"` // to give a verdict on
	All  bool   `json:"All"`  // give verdicts on all other sites
}

type statusResponse struct {
	Status v1.NodeStatus          `json:"Status"`
	View   v1.SiteView            `json:"View"`
	Raft   v1.SiteRaft            `json:"Raft"`
	Views  map[string]v1.SiteView `json:"Views,omitempty"`
}

type historyRequest struct {
	From int64 `json:"From"`
}

// EncryptionReport lists a node's problems with TLS to other nodes.
type EncryptionReport struct {
	SIP      string          `json:"SIP"` // HOST:PORT
	Problems []v1.TLSProblem `json:"Problems"`
}

// Reporter reports the status of this node.
type Reporter struct {
	View   *membership.View
	Group  *raftgroup.Group
	Prober *probe.Prober
	Status func() v1.NodeStatus
	// History returns the load from a Unix minute on. It may be nil.
	History    func(from int64) []v1.LoadPoint
	Encryption func() EncryptionReport
}

// Serve registers the RPC methods.
func (r Reporter) Serve(s *rpc.Server) {
	rpc.Handle(s, methodStatus, func(_ context.Context, _ certs.Identity, q statusRequest) (statusResponse, error) {
		return r.status(q), nil
	})
	rpc.Handle(s, methodHistory, func(_ context.Context, _ certs.Identity, q historyRequest) ([]v1.LoadPoint, error) {
		return r.history(q), nil
	})
	rpc.Handle(s, methodEncryption, func(context.Context, certs.Identity, struct{}) (EncryptionReport, error) {
		return r.Encryption(), nil
	})
}

func (r Reporter) status(q statusRequest) statusResponse {
	response := statusResponse{Status: r.Status()}
	if q.All {
		response.Views = map[string]v1.SiteView{}
		for _, s := range r.Prober.All() {
			response.Views[s.Site] = r.verdict(s.Site)
		}
	} else {
		response.View = r.verdict(q.Site)
	}
	raft := r.Group.Status()
	response.Raft = v1.SiteRaft{Leader: raft.Leader, Term: raft.Term, Commit: raft.Commit, Voters: raft.Voters, Spares: raft.Spares}
	_ = r.Group.View(func(s *registry.State) { response.Raft.Rooms, response.Raft.Dialogs, _ = s.Sizes() })
	return response
}

// verdict is this node's verdict on another site, with the probes behind it.
func (r Reporter) verdict(site string) v1.SiteView {
	self := r.View.Self()
	v := v1.SiteView{From: v1.Place{Site: self.Site, Node: self.Node}, Verdict: reach.Unknown.String(), Mode: reach.Auto.String()}
	for _, s := range r.Prober.All() {
		if s.Site != site {
			continue
		}
		v.Verdict, v.Since, v.Mode, v.Why = s.Verdict.String(), s.Since.UTC(), s.Mode.String(), s.Why
		for _, n := range s.Nodes {
			v.Probes = append(v.Probes, v1.Probe{Node: n.Node, Failures: n.Failures, Answered: n.Answered.UTC(),
				RoundTripMS: float64(n.RTT.Microseconds()) / 1000, Failure: n.Failure})
		}
	}
	return v
}

func (r Reporter) history(q historyRequest) []v1.LoadPoint {
	if r.History == nil {
		return nil
	}
	return r.History(q.From)
}
