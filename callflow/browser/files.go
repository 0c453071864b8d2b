package browser

import (
	"net/netip"
	"sync"

	"github.com/conclave-voice/conclave/callflow/browser/chatfiles"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/internal/quota"
)

// shownFiles are the files that a page has been sent, in any room, and so may download. Any goroutine may use them.
// They come from readChat, so a download ticket, which its holder can read, lacks the author's address.
type shownFiles struct{ byID sync.Map }

func (s *shownFiles) add(messages []textlog.Message) {
	for _, m := range messages {
		if m.IsFile() {
			s.byID.Store(m.ID, m)
		}
	}
}

func (s *shownFiles) find(id string) (m textlog.Message, found bool) {
	value, _ := s.byID.Load(id)
	m, found = value.(textlog.Message)
	return m, found
}

// issueTicket answers a request to upload or download.
func (p *page) issueTicket(r request, purpose chatfiles.Purpose) error {
	m := member.Of(p.call)
	switch {
	case p.meeting == nil || m.Participant() == "":
		return errUnavailable
	case p.chatSince.IsZero():
		return conference.ErrWaiting
	}
	file, err := p.requestedFile(r, purpose)
	if err != nil {
		return err
	}
	ticket := chatfiles.Ticket{File: file, Call: p.call.Row.ID, Participant: m.Participant(), Focus: p.meeting.focus}
	token, err := p.service.config.Files.Sign(purpose, ticket)
	if err == nil {
		p.report(r, result{Do: r.Do, Ticket: token})
	}
	return err
}

func (p *page) requestedFile(r request, purpose chatfiles.Purpose) (chatfiles.File, error) {
	if purpose == chatfiles.Download {
		shown, found := p.files.find(r.File)
		if !found {
			return chatfiles.File{}, chatfiles.ErrNotFound
		}
		return p.meeting.file(shown), nil
	}
	file := p.meeting.file(textlog.Message{
		From: member.Of(p.call).Participant(), Text: chatfiles.CleanName(r.Text), At: p.call.Now().UTC(), FileSize: r.Size, Guest: p.asGuest(),
	})
	return file, p.service.config.Files.Check(file, p.meeting.chat.Files()...)
}

// asGuest returns the zero value for a moderator.
func (p *page) asGuest() textlog.Guest {
	if selfOf(p.call, member.Of(p.call)).Moderator {
		return textlog.Guest{}
	}
	source, _ := netip.ParseAddrPort(p.call.Row.Source) // calls without one count as one network
	return textlog.Guest{Network: quota.Network(source.Addr()).String(), Since: p.chatSince.UTC()}
}

// attachFile makes a message stand for the file that the page has uploaded.
func (p *page) attachFile(m *textlog.Message, receipt string) error {
	t, err := p.service.config.Files.Verify(chatfiles.Receipt, receipt)
	if err != nil {
		return err
	}
	if t.Call != p.call.Row.ID {
		return chatfiles.ErrTicket
	}
	m.ID, m.Text, m.FileSize, m.Guest = t.ID, t.Name, t.Size, p.asGuest()
	return nil
}

func (m *meeting) file(of textlog.Message) chatfiles.File {
	return chatfiles.File{ID: of.ID, Name: of.Text, Size: of.FileSize, Customer: m.customer, Conference: m.id,
		Room: m.room, From: of.From, Guest: of.Guest, At: of.At}
}

// Files lists the files of the meetings in which this node has pages.
func (s *Service) Files() (files []chatfiles.File) {
	s.meetings.mu.Lock()
	defer s.meetings.mu.Unlock()
	for _, m := range s.meetings.byID {
		for _, message := range m.chat.Files() {
			files = append(files, m.file(message))
		}
	}
	return files
}
