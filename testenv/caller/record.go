package caller

import (
	"context"

	"github.com/emiago/sipgo/sip"
)

// PressRecord sends the INFO of a desk phone's Record key.
func (c *Call) PressRecord(ctx context.Context, on bool) error {
	value := "off"
	if on {
		value = "on"
	}
	c.mu.Lock()
	info, to := c.newRequest(sip.INFO), c.next
	c.mu.Unlock()
	info.AppendHeader(sip.NewHeader("Record", value))
	res, err := c.phone.request(ctx, to, info)
	if err == nil && res.StatusCode >= 300 {
		err = &Refused{"INFO", res.StatusCode, res.Reason}
	}
	return err
}
