package store

import (
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store/money"
)

func invalid(field string, value any, fix string) error {
	return refusal.At(fmt.Errorf("%w %s %q: %s", ErrInvalid, field, fmt.Sprint(value), fix), FieldPath(field))
}

// maxName bounds names, in bytes: they are keys of indexes.
const maxName = 255

func needed(field, value string) error {
	switch {
	case strings.TrimSpace(value) == "":
		return refusal.Mark(invalid(field, value, "it must not be empty"), "", "required")
	case len(value) > maxName:
		return refusal.Mark(invalid(field, value[:32]+"…", fmt.Sprintf("it must have at most %d bytes, not %d", maxName, len(value))),
			"", "too-long")
	case !utf8.ValidString(value) || strings.ContainsRune(value, 0):
		return invalid(field, value, "it must be text (UTF-8)")
	}
	return nil
}

// identified checks a required id.
func identified[ID ~string](field string, id ID) error {
	if id == "" {
		return invalid(field, "", "it must not be empty; ids are made with New…ID")
	}
	return nil
}

// maxEpoch is the largest value of a signed 64-bit column.
const maxEpoch = math.MaxInt64

func epoch(e uint64) error {
	if e > maxEpoch {
		return invalid("epoch", e, fmt.Sprintf("it must be at most %d", uint64(maxEpoch)))
	}
	return nil
}

// wholeSeconds checks a duration that is stored in seconds.
func wholeSeconds(field string, d, least time.Duration) error {
	if d < least || d%time.Second != 0 {
		return invalid(field, d, fmt.Sprintf("it must be whole seconds, at least %v", least))
	}
	return nil
}

// object checks an optional JSON object.
func object(field string, raw json.RawMessage) error {
	if raw != nil && (!json.Valid(raw) || !strings.HasPrefix(strings.TrimSpace(string(raw)), "{")) {
		return invalid(field, string(raw), "it must be a JSON object, or nil")
	}
	return nil
}

// first returns the first non-nil error.
func first(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

// Validate returns ErrInvalid if the customer is invalid, like the methods below.
func (c Customer) Validate() error {
	return first(identified("customer id", c.ID), clean("customer name", c.Name))
}

// maxPrefixes bounds an account's number prefixes.
const maxPrefixes = 300

func (l CallLimits) Validate() error {
	if len(l.To) > maxPrefixes {
		return invalid("allowed destinations", len(l.To), fmt.Sprintf("name at most %d prefixes, or * for all", maxPrefixes))
	}
	for _, p := range l.To {
		if p != AnyNumber && (p == "" || digits("", p) != nil) {
			return invalid("allowed destinations", p, "write prefixes with their country code, such as 49; or * for all")
		}
	}
	switch {
	case l.Price < 0 || l.Price > maxMoney:
		return invalid("maximum price per minute", l.Price, fmt.Sprintf("it must be 0 to %s", maxMoney))
	case l.AtOnce < 0:
		return invalid("concurrent calls", l.AtOnce, "it must be 0 (none) or more")
	case l.ADay < 0 || l.ADay > maxMoney:
		return invalid("daily spending limit", l.ADay, fmt.Sprintf("it must be 0 to %s", maxMoney))
	}
	return digits("caller ID", l.From)
}

// maxMoney bounds each amount, so that sums of a few stay within 64 bits.
const maxMoney = 1_000_000_000_000 * money.Unit

func bounded(field string, a money.Amount) error {
	if a < -maxMoney || a > maxMoney {
		return invalid(field, a, fmt.Sprintf("it must be within ±%s", maxMoney))
	}
	return nil
}

// ValidateLimits checks an account's limits.
func ValidateLimits(creditLimit money.Amount, maxParticipants int) error {
	switch {
	case creditLimit < 0 || creditLimit > maxMoney:
		return invalid("credit limit", creditLimit, fmt.Sprintf("it must be 0 to %s", maxMoney))
	case maxParticipants < 0:
		return invalid("participant limit", maxParticipants, "it must be 0 (no limit) or more")
	}
	return nil
}

// ValidateOfflineCredit checks an account's own offline credit.
func ValidateOfflineCredit(sum *money.Amount) error {
	if sum != nil && (*sum < 0 || *sum > maxMoney) {
		return invalid("offline credit", *sum, fmt.Sprintf("it must be 0 to %s", maxMoney))
	}
	return nil
}

// ValidateReservation checks an amount to reserve.
func ValidateReservation(amount money.Amount) error {
	if amount < 0 || amount > maxMoney {
		return invalid("reservation", amount, fmt.Sprintf("it must be 0 to %s", maxMoney))
	}
	return nil
}

func currency(code string) error {
	if len(code) != 3 || strings.Trim(code, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != "" {
		return invalid("currency", code, "write three upper-case letters (ISO 4217), such as USD")
	}
	return nil
}

func (t Tariff) Validate() error {
	return first(identified("tariff id", t.ID), needed("tariff name", t.Name), currency(t.Currency))
}

func (r Rate) Validate() error {
	return first(
		identified("tariff of the rate", r.TariffID),
		r.Service.validate(),
		digits("prefix", r.Prefix),
		r.validateName(),
		r.validateState(),
		r.Price.Validate())
}

func (r Rate) validateName() error {
	if r.Name == "" {
		return nil
	}
	return needed("name", r.Name)
}

func (r Rate) validateState() error {
	switch {
	case r.State == RatePriced:
	case r.State != RateBlocked && r.State != RateRemoved:
		return invalid("state", r.State, "write blocked, removed or nothing")
	case r.State == RateBlocked && r.Service != ServiceOutgoing && r.Service != ServiceShort:
		return invalid("state", r.State, "only outgoing calls can be blocked")
	case r.PerMinute|r.Connect|r.Least|r.Most != 0 || r.Free|r.Grace != 0 || len(r.Periods) > 0 || r.Zone != "":
		return invalid("state", r.State, "such a rate has no price; give 0 a minute and no other terms")
	}
	return nil
}

// maxPeriods bounds the price lookup during call setup.
const maxPeriods = 100

// Validate returns an error if the price is unusable. It does not allocate for a valid one, because billing/rating calls it for each
// charge.
func (p Price) Validate() error {
	if err := first(
		price("price per minute", p.PerMinute),
		price("connect fee", p.Connect),
		charge("minimum charge", p.Least),
		charge("maximum charge", p.Most),
		span("first interval", p.First, time.Second),
		span("next interval", p.Next, time.Second),
		span("free time", p.Free, 0),
		span("grace time", p.Grace, 0)); err != nil {
		return err
	}
	if p.Most > 0 && p.Least > p.Most {
		return invalid("minimum charge", p.Least, fmt.Sprintf("it must not exceed the maximum charge, %s", p.Most))
	}
	if _, err := week.Zone(p.Zone); err != nil {
		return invalid("time zone", p.Zone, `write an IANA name, such as "Europe/Berlin", or nothing for UTC`)
	}
	if len(p.Periods) > maxPeriods {
		return invalid("number of periods", len(p.Periods), fmt.Sprintf("it must be at most %d", maxPeriods))
	}
	for i := range p.Periods {
		if err := p.Periods[i].When.Validate(); err != nil {
			return invalid("period", p.Periods[i].When, fmt.Sprintf("%v; write it like mon-fri 20:00-08:00", err))
		}
		if err := price("price per minute of a period", p.Periods[i].PerMinute); err != nil {
			return err
		}
	}
	return nil
}

func price(field string, a money.Amount) error {
	if a < 0 || a > maxMoney {
		return invalid(field, a, fmt.Sprintf("it must be 0 to %s", maxMoney))
	}
	return nil
}

// charge checks a minimum or maximum charge, which must be in whole steps.
func charge(field string, a money.Amount) error {
	if a%ChargeStep != 0 {
		return invalid(field, a, "it must have at most four digits after the point, like every charged amount")
	}
	return price(field, a)
}

func span(field string, d, least time.Duration) error {
	if d > MaxUse {
		return invalid(field, d, fmt.Sprintf("it must be at most a year, %v", MaxUse))
	}
	return wholeSeconds(field, d, least)
}

func (s Service) validate() error {
	switch s {
	case ServiceConferencing, ServiceIncoming, ServiceOutgoing, ServiceOnNet, ServiceShort, ServiceVideo, ServiceTranscription:
		return nil
	}
	return invalid("service", s, "write conferencing, incoming, outgoing, on-net, short, video or transcription")
}

// digits checks a number prefix; empty matches all.
func digits(field, value string) error {
	if strings.Trim(value, "0123456789") != "" || len(value) > MaxDigits {
		return invalid(field, value, fmt.Sprintf("write at most %d digits, without a plus sign", MaxDigits))
	}
	return nil
}

func (p Product) Validate() error {
	seen := map[[2]string]bool{}
	for _, v := range p.Services {
		key := [2]string{string(v.Service), v.Prefix}
		if seen[key] {
			return invalid("service of the product", v.Service, fmt.Sprintf("prefix %q is there twice; give it one tariff", v.Prefix))
		}
		seen[key] = true
		if err := first(v.Service.validate(), digits("prefix", v.Prefix), identified("tariff of the service", v.TariffID)); err != nil {
			return err
		}
	}
	return first(identified("product id", p.ID), needed("product name", p.Name), currency(p.Currency))
}

// MaxDigits bounds numbers. E.164 has 15; carriers add prefixes.
const MaxDigits = 32

func (n AccessNumber) Validate() error {
	switch {
	case n.Number == "" || strings.Trim(n.Number, "0123456789") != "" || len(n.Number) > MaxDigits:
		return invalid("access number", n.Number, fmt.Sprintf("write 1 to %d digits, without a plus sign", MaxDigits))
	case n.Application == ApplicationForward:
		return first(identified("access number id", n.ID), identified("account of the number", n.Forwarding.AccountID), needed("contact", n.Forwarding.Contact))
	case n.Application == ApplicationProgram:
		return first(identified("access number id", n.ID), identified("application of the number", n.ApplicationID))
	case n.Application != ApplicationConference && n.Application != ApplicationCallback:
		return invalid("application", n.Application, fmt.Sprintf("write %q, %q, %q or %q", ApplicationConference, ApplicationForward, ApplicationCallback, ApplicationProgram))
	}
	return first(identified("access number id", n.ID), needed("code space", n.CodeSpace), offerable(n.Languages))
}

func (r CallRule) Validate() error {
	switch r.Action {
	case RuleTrust, RuleDigest, RuleRefuse:
	default:
		return invalid("action", r.Action, "write trust, digest or refuse")
	}
	switch r.Transport {
	case "", "udp", "tcp", "tls", MutualTLS, "ws", "wss":
	default:
		return invalid("transport", r.Transport, "write udp, tcp, tls, mtls, ws, wss, or nothing for any")
	}
	if r.Source.IsValid() && r.Source != r.Source.Masked() {
		return invalid("source", r.Source, fmt.Sprintf("it has host bits set; write %s", r.Source.Masked()))
	}
	return identified("call rule id", r.ID)
}

func (u SIPUser) Validate() error {
	if !isHex(u.HA1MD5, 32) || !isHex(u.HA1SHA256, 64) {
		return invalid("SIP user", u.Username, "its password has not been hashed")
	}
	if u.Name != "" {
		if err := clean("display name", u.Name); err != nil {
			return err
		}
	}
	if utf8.RuneCountInString(u.Name) > MaxDisplayName {
		return refusal.Mark(invalid("display name", u.Name, fmt.Sprintf("write at most %d characters", MaxDisplayName)),
			"", "max-length", "max", MaxDisplayName)
	}
	if u.VoiceMail != SwitchDefault && u.VoiceMail != SwitchOn && u.VoiceMail != SwitchOff {
		return invalid("voice mail", u.VoiceMail, "write on, off, or nothing for the customer's setting")
	}
	if len(u.PickupGroup) > MaxDisplayName || len(u.Email) > maxName {
		return invalid("SIP user", u.Username, fmt.Sprintf("a pickup group has at most %d bytes, and an e-mail address %d", MaxDisplayName, maxName))
	}
	return first(
		validateExtension(u.Extension),
		u.PBX.validate(u.Username),
		u.validateDevices(),
		u.RecordCalls.validate(),
		digits("number of the SIP user", u.Number),
		identified("account of the SIP user", u.AccountID),
		needed("SIP user name", u.Username),
		validateQualified(u.Username),
		needed("realm", u.Realm))
}

func isHex(s string, digits int) bool {
	return len(s) == digits && strings.Trim(s, "0123456789abcdef") == ""
}

func (t APIToken) Validate() error {
	if !isHex(t.Hash, 64) {
		return invalid("token", t.Name, "its secret has not been hashed")
	}
	return first(t.validateScope(), identified("token id", t.ID), needed("token name", t.Name))
}

// belongs checks that a role is consistent with a customer.
func belongs(what string, role TokenRole, customer CustomerID) error {
	switch role {
	case TokenOperator:
		if customer != "" {
			return invalid("customer of an operator's "+what, customer, "an operator belongs to no customer")
		}
	case TokenCustomer, TokenReadOnly:
		if customer == "" {
			return invalid("customer of a "+what, customer, "name the customer, or make it an operator")
		}
	default:
		return invalid("role of a "+what, role, "write operator, customer or readonly")
	}
	return nil
}
