package v1

import "time"

// Price is a rate that an account pays.
type Price struct {
	Rate
	Unpriced    bool `json:"unpriced,omitempty" doc:"The account has no rate for the prefix, and no shorter one applies"`
	FreeWaiting bool `json:"freeWaiting,omitempty" doc:"Guests do not pay it while they wait for the moderator"`
}

// CustomerCounts says how many SIP users and access numbers a customer had in a month.
type CustomerCounts struct {
	Month        string       `json:"month" example:"2026-03"`
	CustomerID   string       `json:"customerId"`
	CustomerName string       `json:"customerName"`
	From         time.Time    `json:"from" doc:"The month's start, or the upgrade with which counting began"`
	Users        MonthlyCount `json:"users"`
	Numbers      MonthlyCount `json:"numbers" doc:"Its own, and those of its rooms"`
}

// MonthlyCount is a number of objects in a month.
type MonthlyCount struct {
	Opening int64 `json:"opening" doc:"At the start"`
	Closing int64 `json:"closing" doc:"At the end; in the current month, now"`
	Peak    int64 `json:"peak" doc:"The most at any one time"`
}
