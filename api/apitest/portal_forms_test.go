package apitest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/web/portal"
)

// showsFieldError waits until an input has the focus, is marked as invalid, and is described by an error.
func showsFieldError(b *browser.Browser, name, text string) {
	b.Holds(fmt.Sprintf(`(e => e.name === %q && e.ariaInvalid === 'true' &&
		document.getElementById(e.getAttribute('aria-describedby').split(' ')[0]).innerText.includes(%q))(document.activeElement)`, name, text))
}

const (
	endPortalSession = "void fetch('/api/v1/session', { method: 'DELETE' }).then(() => { window.ended = true; })"
	refreshPortal    = "void document.dispatchEvent(new Event('visibilitychange'))"
)

// beginRoom fills in a new room, and then ends the session.
func beginRoom(b *browser.Browser, name string) {
	b.Shows("Sign out")
	b.Evaluate("window.ended = false; location.hash = '#/rooms/new'")
	b.Type("main [name=name]", name)
	b.Evaluate(endPortalSession)
	b.Holds("window.ended")
}

func TestPortalShowsErrorsBesideFields(t *testing.T) {
	testenv.Long(t)
	axe := browser.Axe(t)
	f := newFixture(t, false)
	b := browser.Start(t)
	f.openPhoneSystem(b)("customer", "rooms/new")
	b.Click("main", "Create room")
	showsFieldError(b, "name", "Fill in this field.")
	b.Press("Board")
	b.Hides("Fill in this field.")

	b.Type("[name=guestCode]", f.one.room.GuestCode)
	b.Click("main", "Create room")
	showsFieldError(b, "guestCode", "This code is already taken.")

	b.Evaluate("document.querySelector('[name=calls]').value = '?'") // in a folded group
	b.Click("main", "Create room")
	showsFieldError(b, "calls", "Enter a phone number")
	b.Hides("This code is already taken.")

	b.Evaluate("document.querySelector('h1').textContent = 'Stale'; " + refreshPortal)
	b.Hides("Stale")
	showsFieldError(b, "calls", "Enter a phone number")
	for _, violation := range b.AccessibilityViolations(axe) {
		t.Error(violation)
	}
}

func TestPortalKeepsInputForTheSameUserOnly(t *testing.T) {
	testenv.Long(t)
	axe := browser.Axe(t)
	f := newFixture(t, false)
	f.withMail(t)
	b := browser.Start(t)
	b.Open(f.server.URL + portal.Prefix)
	b.Type("[name=email]", f.one.person.Email)
	b.Type("[name=password]", annsPassword+"\r")

	beginRoom(b, "Half finished")
	b.Click("main", "Create room")
	b.Type("dialog [name=password]", "x\r")
	showsFieldError(b, "password", "the password is wrong")
	for _, violation := range b.AccessibilityViolations(axe) {
		t.Error(violation)
	}
	b.Press("\b" + annsPassword + "\r")
	b.Shows("Half finished is ready.")

	beginRoom(b, "Confidential")
	b.Click("main", "Create room")
	b.Shows("Your session has ended")
	b.Evaluate(fmt.Sprintf("document.querySelector('dialog [name=email]').value = %q", f.two.person.Email))
	b.Type("dialog [name=password]", annsPassword+"\r")
	b.Shows(f.two.person.Name)
	b.Holds("location.hash === '#/' && !window.ended")
	if _, rooms := f.ask("operator", http.MethodGet, "/api/v1/rooms", ""); strings.Contains(rooms, "Confidential") {
		t.Errorf("the former user's room was created: %s", rooms)
	}
}

func TestPortalKeepsInputThroughAProvider(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	f.withProvider(t)
	p := put[v1.Person](f, http.StatusCreated, http.MethodPost, "/api/v1/people",
		fmt.Sprintf(`{"email":"carl@example.com","name":"Carl","role":"customer","customerId":%q}`, f.one.customer.ID))
	b := browser.Start(t)
	b.Open(put[v1.PersonLink](f, http.StatusOK, http.MethodPost, "/api/v1/people/"+p.ID+"/invitation", `{}`).Link)
	b.Click("main", "Sign in with Example")
	identify(b, ours)

	beginRoom(b, "Half finished")
	b.Evaluate(refreshPortal)
	window := b.OpenedBy(func() { b.Click("dialog", "Sign in with Example") })
	window.Type("[name=username]", ours)
	window.Type("[name=password]", theirPassword)
	window.Evaluate("void setTimeout(() => document.forms[0].submit())") // the window closes, so it cannot confirm a click
	b.Hides("Your session has ended")
	b.Click("main", "Create room")
	b.Shows("Half finished is ready.")
}

func TestPortalLanguageChoice(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	f.withMail(t)
	b := browser.Start(t)
	b.Open(f.server.URL + portal.Prefix + "?lang=es")
	b.Holds("document.documentElement.lang === 'es'")
	b.Type("select.language", "D")
	b.Holds("document.documentElement.lang === 'de' && location.search === '' && document.querySelector('main h1')")

	b.Evaluate(fmt.Sprintf("sessionStorage.setItem('conclave-token', %q); location.hash = '#/rooms'", f.tokens["operator"]))
	b.Shows("Sign out", "Carriers")
	b.Holds("document.documentElement.lang === 'en' && !document.querySelector('select.language')")

	b.Click("nav", "Sign out")
	b.Type("[name=email]", f.one.person.Email)
	b.Type("[name=password]", annsPassword+"\r")
	b.Holds("document.documentElement.lang === 'de' && document.querySelector('nav select.language')")
}
