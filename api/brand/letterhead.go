package brand

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/store"
)

const letterheadTimeout = 2 * time.Second

// Letterheads provides the operator's brand for e-mails. It caches the logo, so that all queued e-mails share one copy.
type Letterheads struct {
	brands store.BrandReader
	logger hclog.Logger

	mu    sync.Mutex
	logo  store.LogoID
	image []byte
}

// NewLetterheads returns Letterheads that read from brands.
func NewLetterheads(brands store.BrandReader, logger hclog.Logger) *Letterheads {
	return &Letterheads{brands: brands, logger: logger}
}

// Current returns the letterhead. If the brand cannot be read it is empty, because an e-mail matters more than its logo.
func (l *Letterheads) Current() mail.Letterhead {
	ctx, cancel := context.WithTimeout(context.Background(), letterheadTimeout)
	defer cancel()
	b, err := l.brands.Brand(ctx, "")
	head := mail.Letterhead{Name: b.Name}
	if err == nil && b.Logo != "" {
		head.Logo, err = l.imageOf(ctx, b.Logo)
	}
	if err != nil {
		l.logger.Warn("reading the branding failed; the e-mail is sent without it", "error", err)
		return mail.Letterhead{}
	}
	if colour, err := ParseColour(b.Colour); err == nil { // else none is set
		head.Colour = light.shades(colour).accent.String()
	}
	return head
}

func (l *Letterheads) imageOf(ctx context.Context, id store.LogoID) ([]byte, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.logo != id {
		image, err := l.brands.Logo(ctx, id)
		if err != nil {
			return nil, err
		}
		l.logo, l.image = id, image
	}
	return l.image, nil
}
