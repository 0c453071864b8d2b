package captions

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

const (
	// maxUnsent deliveries may wait for all other nodes together, and customerUnsent of them for one customer.
	maxUnsent, customerUnsent = 8192, 2048
	// One RPC takes deliveries until it has batchSize of them, or batchRecipients.
	batchSize, batchRecipients = 64, 5000
	sendTimeout                = time.Second
)

// outbox sends captions to other nodes, to each in order. A late caption is of no use, so none is retried.
type outbox struct {
	send    func(context.Context, store.Place, []Delivery) error
	logger  hclog.Logger
	slots   *quota.Pool[store.CustomerID]
	senders sync.WaitGroup

	mu     sync.Mutex
	queues map[store.Place][]unsent // has a node for as long as its sender runs
}

type unsent struct {
	Delivery
	release func()
}

func newOutbox(send func(context.Context, store.Place, []Delivery) error, logger hclog.Logger) *outbox {
	return &outbox{
		send: send, logger: logger, slots: quota.NewPool[store.CustomerID](maxUnsent, customerUnsent), queues: map[store.Place][]unsent{},
	}
}

// put queues a delivery, or drops it if the customer has too many waiting.
func (o *outbox) put(customer store.CustomerID, node store.Place, d Delivery) {
	release, err := o.slots.Take(customer, 1)
	if err != nil {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	queue, sending := o.queues[node]
	o.queues[node] = append(queue, unsent{d, release})
	if !sending {
		o.senders.Go(func() { o.drain(node) })
	}
}

func (o *outbox) drain(node store.Place) {
	for batch := o.take(node); len(batch) > 0; batch = o.take(node) {
		ctx, cancel := context.WithTimeout(context.Background(), sendTimeout)
		err := contain.Do("captions", o.logger, func() error { return o.send(ctx, node, batch) })
		cancel()
		if err != nil {
			o.logger.Debug("sending captions to node failed", "node", node.Node, "error", err)
			o.discard(node)
		}
	}
}

// take removes the next batch. If there is none, the node's sender must end.
func (o *outbox) take(node store.Place) (batch []Delivery) {
	o.mu.Lock()
	defer o.mu.Unlock()
	queue := o.queues[node]
	for recipients := 0; len(queue) > 0 && len(batch) < batchSize && recipients < batchRecipients; queue = queue[1:] {
		queue[0].release()
		batch, recipients = append(batch, queue[0].Delivery), recipients+len(queue[0].To)
	}
	o.queues[node] = queue
	if len(batch) == 0 {
		delete(o.queues, node)
	}
	return batch
}

// discard drops what has piled up for a node that does not answer.
func (o *outbox) discard(node store.Place) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, d := range o.queues[node] {
		d.release()
	}
	o.queues[node] = nil
}
