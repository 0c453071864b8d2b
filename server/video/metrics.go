package video

import "github.com/conclave-voice/conclave/server/component"

// Metrics registers those of video.
func (s *System) Metrics(gauge, counter component.Metric) {
	c := s.Router.Counters()
	gauge("video_endpoints", "Browsers and phones of this node that have a video connection.", reading(c.Peers.Load))
	gauge("video_sources", "Cameras and screens of this node's callers that are on and may be seen.", reading(c.Sources.Load))
	gauge("video_shedding", "The highest step of video load shedding: 0 none, 1 small pictures, 2 one picture, 3 no video.",
		reading(c.Shedding.Load))
	counter("video_packets_received_total", "Video packets from browsers and phones.", reading(c.PacketsIn.Load))
	counter("video_packets_sent_total", "Video packets to browsers and phones.", reading(c.PacketsOut.Load))
	counter("video_link_packets_received_total", "Video packets from other nodes.", reading(c.LinkPacketsIn.Load))
	counter("video_link_packets_sent_total", "Video packets to other nodes.", reading(c.LinkPacketsOut.Load))
	counter("video_sent_bytes_total", "Bytes of video to browsers, phones and other nodes.", reading(c.BytesOut.Load))
	counter("video_packets_lost_total", "Video packets that were missing on arrival, before repair.", reading(c.Lost.Load))
	counter("video_retransmissions_total", "Video packets that were sent again on request.", reading(c.Retransmitted.Load))
	counter("video_key_frame_requests_total", "Key frames requested from senders, after merging.", reading(c.KeyFrameRequests.Load))
}

func reading[T int64 | uint64](load func() T) func() float64 {
	return func() float64 { return float64(load()) }
}
