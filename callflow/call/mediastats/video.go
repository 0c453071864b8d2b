package mediastats

import "fmt"

// Video has the figures of a call's video at one node, summed over all its cameras and screens.
type Video struct {
	Seconds          int64  `json:"seconds"` // with video sent or received
	Received         uint64 `json:"packetsReceived"`
	Sent             uint64 `json:"packetsSent"`
	Lost             uint64 `json:"packetsLost"`
	Retransmitted    uint64 `json:"packetsRetransmitted"`
	KeyFrameRequests uint64 `json:"keyFrameRequests"`
	BandwidthKbps    int    `json:"bandwidthKbps"` // the latest estimate, toward the caller
}

// String describes the figures for a call's trace.
func (v Video) String() string {
	return fmt.Sprintf("%d s; packets: %d received, %d sent, %d lost, %d retransmitted; %d key frame requests; bandwidth %d kbit/s",
		v.Seconds, v.Received, v.Sent, v.Lost, v.Retransmitted, v.KeyFrameRequests, v.BandwidthKbps)
}
