package billing

import (
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// StayAccount is the part of an account that a stay takes to another node. Its JSON is the format between nodes, which a new setting of
// accounts therefore does not change. It lacks the limits of outbound calls, because a call that has begun has kept to them.
type StayAccount struct {
	ID                   store.AccountID  `json:"ID"`
	CustomerID           store.CustomerID `json:"CustomerID"`
	Name                 string           `json:"Name"`
	Currency             string           `json:"Currency"`
	TariffID             store.TariffID   `json:"TariffID"`
	ProductID            store.ProductID  `json:"ProductID"`
	Balance              money.Amount     `json:"Balance"`
	CreditLimit          money.Amount     `json:"CreditLimit"`
	Reserved             money.Amount     `json:"Reserved"`
	Blocked              bool             `json:"Blocked"`
	MaxCallTime          time.Duration    `json:"MaxCallTime,omitzero"`
	LowBalance           *money.Amount    `json:"LowBalance"`
	OfflineCredit        *money.Amount    `json:"OfflineCredit"`
	MaxParticipants      int              `json:"MaxParticipants"`
	VideoOff             bool             `json:"VideoOff,omitzero"`
	MaxVideoParticipants int              `json:"MaxVideoParticipants,omitzero"`
	CreatedAt            time.Time        `json:"CreatedAt"`
}

func stayAccountOf(a store.Account) StayAccount {
	return StayAccount{
		ID: a.ID, CustomerID: a.CustomerID, Name: a.Name, Currency: a.Currency, TariffID: a.TariffID, ProductID: a.ProductID,
		Balance: a.Balance, CreditLimit: a.CreditLimit, Reserved: a.Reserved, Blocked: a.Blocked, MaxCallTime: a.MaxCallTime,
		LowBalance: a.LowBalance, OfflineCredit: a.OfflineCredit, MaxParticipants: a.MaxParticipants, VideoOff: a.VideoOff,
		MaxVideoParticipants: a.MaxVideoParticipants, CreatedAt: a.CreatedAt,
	}
}

func (a StayAccount) account() store.Account {
	return store.Account{
		ID: a.ID, CustomerID: a.CustomerID, Name: a.Name, Currency: a.Currency, TariffID: a.TariffID, ProductID: a.ProductID,
		Balance: a.Balance, CreditLimit: a.CreditLimit, Reserved: a.Reserved, Blocked: a.Blocked, MaxCallTime: a.MaxCallTime,
		LowBalance: a.LowBalance, OfflineCredit: a.OfflineCredit, MaxParticipants: a.MaxParticipants, VideoOff: a.VideoOff,
		MaxVideoParticipants: a.MaxVideoParticipants, CreatedAt: a.CreatedAt,
	}
}
