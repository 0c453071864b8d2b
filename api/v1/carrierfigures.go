package v1

import "time"

// CarrierReport describes the recent outbound calls of all nodes, by carrier.
type CarrierReport struct {
	From          time.Time      `json:"from"`
	Items         []CarrierTrend `json:"items" nullable:"false" doc:"In the order of their names"`
	Silent        []SilentNode   `json:"silent,omitempty" nullable:"false" doc:"Nodes whose calls are missing"`
	CompleteSince time.Time      `json:"completeSince,omitzero" doc:"A node is new or has crashed, and knows no earlier calls"`
}

// CarrierTrend has the figures of one carrier.
type CarrierTrend struct {
	ID    string         `json:"id"`
	Name  string         `json:"name"`
	Total CarrierFigures `json:"total"`
	Steps []CarrierStep  `json:"steps,omitempty" nullable:"false" doc:"The earliest first. Only if the request names the carrier"`
}

// CarrierStep has the figures from a time until the next step.
type CarrierStep struct {
	From time.Time `json:"from"`
	CarrierFigures
}

// CarrierFigures describe calls through a carrier. Duration and audio count when a call ends. A figure that is unknown is absent.
type CarrierFigures struct {
	Attempts   int64            `json:"attempts"`
	Answered   int64            `json:"answered"`
	Failures   map[string]int64 `json:"failures,omitempty" doc:"Failed attempts by SIP status. none: no response; other: a rare status"`
	Unanswered map[string]int64 `json:"unanswered,omitempty" doc:"The remaining attempts by outcome, such as busy or no-such-number"`

	AnswerRatio     *float64 `json:"answerRatio,omitempty" doc:"From 0 to 1"`
	PostDialSeconds *float64 `json:"postDialSeconds,omitempty" doc:"Mean time until ringing, early media or the answer"`
	DurationSeconds *float64 `json:"durationSeconds,omitempty" doc:"Mean duration of the answered calls that have ended"`
	RatedCalls      int64    `json:"ratedCalls" doc:"The calls on which mos and lossFrom are based"`
	MOS             *float64 `json:"mos,omitempty" doc:"Mean opinion score of the audio from the carrier"`
	LossFrom        *float64 `json:"lossFrom,omitempty" doc:"Mean share of the carrier's packets that were lost or late, from 0 to 1"`
	LossTo          *float64 `json:"lossTo,omitempty" doc:"Mean share of our packets that the carrier reports as lost, from 0 to 1"`
}
