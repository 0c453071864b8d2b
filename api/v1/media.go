package v1

// ParticipantMedia is a participant's current media quality. Lately means the last interval of about 5 s.
type ParticipantMedia struct {
	Codec       string          `json:"codec,omitempty" example:"PCMA"`
	Way         string          `json:"way,omitempty" enum:"direct,relay" doc:"Media path of a caller who is mixed on another node than the ingress: bypassing the ingress, or relayed through it"`
	RoundTripMs int64           `json:"roundTripMs,omitempty" doc:"Round-trip time between the endpoint and its media node, from RTCP. Absent without RTCP"`
	Inbound     *MediaDirection `json:"inbound,omitempty" doc:"Audio from the participant. Absent before the first interval"`
	Outbound    *MediaDirection `json:"outbound,omitempty" doc:"Audio to the participant, from the endpoint's RTCP reports. Absent without them"`
	Video       *MediaVideo     `json:"video,omitempty" doc:"Absent until the participant has sent or received video"`
}

// MediaVideo has the figures of a participant's video since its call came to its present node.
type MediaVideo struct {
	Seconds          int64  `json:"seconds" doc:"Time with video sent or received"`
	Received         uint64 `json:"packetsReceived" doc:"From the participant"`
	Sent             uint64 `json:"packetsSent" doc:"To the participant"`
	Lost             uint64 `json:"packetsLost" doc:"From the participant, before retransmission"`
	Retransmitted    uint64 `json:"packetsRetransmitted" doc:"To the participant"`
	KeyFrameRequests uint64 `json:"keyFrameRequests" doc:"By the participant"`
	BandwidthKbps    int    `json:"bandwidthKbps" doc:"Latest estimate of the bandwidth toward the participant"`
}

// MediaDirection is the media quality of one direction.
type MediaDirection struct {
	RatedSeconds float64        `json:"ratedSeconds" doc:"Duration of the audio that the means cover, without time on hold"`
	Loss         float64        `json:"loss" minimum:"0" maximum:"1" doc:"Recent fraction of packets that were lost or late"`
	JitterMs     float64        `json:"jitterMs" doc:"Recent jitter (RFC 3550)"`
	DelayMs      float64        `json:"delayMs" doc:"Recent one-way delay, including packetization and jitter buffer"`
	MOS          float64        `json:"mos" minimum:"0" maximum:"5" doc:"Recent mean opinion score by the E-model (ITU-T G.107, G.107.1)"`
	MeanLoss     float64        `json:"meanLoss" minimum:"0" maximum:"1" doc:"Mean over the stay"`
	MeanMOS      float64        `json:"meanMos" minimum:"0" maximum:"5" doc:"Mean over the stay"`
	WorstMOS     float64        `json:"worstMos" minimum:"0" maximum:"5" doc:"Value of the worst interval"`
	Reported     *ReportedMedia `json:"reported,omitempty" doc:"The endpoint's own RTCP XR metrics (RFC 3611 section 4.7)"`
}

// ReportedMedia is the reception quality that a phone reports. Unreported values are omitted.
type ReportedMedia struct {
	MOS              float64 `json:"mos,omitempty" doc:"Conversational MOS"`
	ListeningMOS     float64 `json:"listeningMos,omitempty"`
	R                float64 `json:"r,omitempty" doc:"R factor"`
	Lost             float64 `json:"lost" doc:"Fraction of the call's packets that were lost"`
	Discarded        float64 `json:"discarded" doc:"Fraction of the call's packets that were discarded as late"`
	EndSystemDelayMs int64   `json:"endSystemDelayMs,omitempty"`
	SignalDbm0       int     `json:"signalDbm0,omitempty" doc:"Speech level"`
	NoiseDbm0        int     `json:"noiseDbm0,omitempty" doc:"Noise level"`
}
