package browser

import "slices"

// A page repeats a request that has a key until a result with that key arrives.

// maxReceipts is well above the number of requests that a page may have outstanding.
const maxReceipts = 128

// receipts are the latest requests with keys. They are not in the checkpoint: after a failover the page sees another
// self.Receiver, and repeats only requests that are idempotent.
type receipts struct{ list []receipt }

type receipt struct {
	key    string
	result *result // nil while the request is being executed
}

func (rs *receipts) find(key string) *receipt {
	if i := slices.IndexFunc(rs.list, func(r receipt) bool { return r.key == key }); i >= 0 {
		return &rs.list[i]
	}
	return nil
}

// repeats reports whether a request has come before, and if so sends its result again. Otherwise it records the request.
func (p *page) repeats(r request) bool {
	if r.Key == "" {
		return false
	}
	rs := &p.receipts
	known := rs.find(r.Key)
	if known == nil {
		rs.list = append(rs.list[max(len(rs.list)+1-maxReceipts, 0):], receipt{key: r.Key})
	} else if known.result != nil {
		p.results.add(*known.result)
	}
	return known != nil
}

// finish reports the outcome of a request. Without a key, only a refusal is reported.
func (p *page) finish(r request, err error) {
	if err != nil {
		p.report(r, resultOf(r, err))
	} else if r.Key != "" {
		p.report(r, result{Do: r.Do})
	}
}

func (p *page) report(r request, outcome result) {
	outcome.Key = r.Key
	if known := p.receipts.find(r.Key); known != nil {
		known.result = &outcome
	}
	p.results.add(outcome)
}
