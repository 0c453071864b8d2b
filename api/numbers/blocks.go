package numbers

import (
	"cmp"
	"net/http"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
)

// A block is stored as its numbers. So each can later get a destination of its own, and nodes of any release route them.

const blockDoc = "A block, such as +49 89 55502 00-99 or +49895550210..25, stands for each of its numbers. All are changed, or none."

// forEach calls do for each number of a block, and returns the first response. For any other text it calls do once, without a block.
func forEach(
	country telephone.Country, text string, do func(number string, block []string) (*rest.Reply[v1.AccessNumber], error),
) (first *rest.Reply[v1.AccessNumber], err error) {
	block, err := country.Block(text)
	switch {
	case uuid.Validate(text) == nil, block == nil && err == nil:
		return do(text, nil)
	case err != nil:
		return nil, problem.New(http.StatusUnprocessableEntity, "number: %s", err)
	}
	for _, number := range block { // it goes on after an error, so that a draft reads all its missing rows at once
		out, failed := do(number, block)
		first, err = cmp.Or(first, out), cmp.Or(err, failed)
	}
	if first != nil {
		first.Body.LastNumber = block[len(block)-1]
	}
	return first, err
}
