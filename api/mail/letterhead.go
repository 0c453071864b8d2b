package mail

import (
	"bytes"
	"cmp"
	"fmt"
	"html/template"
	"image/png"
	"regexp"
	"strings"
)

// Letterhead is the operator's branding. Each field may be empty; if all are, e-mails are plain text only.
type Letterhead struct {
	Name   string
	Colour string // #rrggbb, legible on white
	Logo   []byte // a PNG image, which the Mailer does not modify
}

// logoName is the logo's file name, and its Content-ID (RFC 2392).
const logoName = "logo.png"

// logoHeight is the most that a logo takes on screen, in CSS pixels.
const logoHeight = 40

// Mail programs drop style sheets and ignore max-width on most elements, hence inline styles and a table.
var emailHTML = template.Must(template.New("letter").Parse(`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>{{.Subject}}</title></head>
<body style="margin:0;padding:16px;background:#f5f5f5">
<table role="presentation" align="center" width="100%" cellpadding="0" cellspacing="0" style="max-width:600px;background:#ffffff;` +
	`color:#1a1a1a;border-top:4px solid {{.Colour}};font:16px/1.5 -apple-system,'Segoe UI',Roboto,Arial,sans-serif">
<tr><td style="padding:24px 24px 0;font-size:18px;font-weight:bold">
{{- if .Height}}<img src="cid:` + logoName + `" alt="{{.Name}}" width="{{.Width}}" height="{{.Height}}">{{else}}{{.Name}}{{end -}}
</td></tr>
<tr><td style="padding:24px;word-break:break-word">
{{- range .Lines}}{{range .}}{{if .Link}}<a href="{{.Text}}" style="color:{{$.Colour}}">{{.Text}}</a>{{else}}{{.Text}}{{end}}{{end}}<br>
{{end}}{{if .Name}}<br><span style="color:#595959">{{.Name}}</span>{{end -}}
</td></tr>
</table>
</body></html>
`))

// span is a part of a line of text.
type span struct {
	Text string
	Link bool
}

// link matches a web address without the punctuation that follows it.
var link = regexp.MustCompile(`https?://[^\s<>"]*[^\s<>".,;:!?)]`)

func spansOf(line string) (spans []span) {
	end := 0
	for _, at := range link.FindAllStringIndex(line, -1) {
		spans, end = append(spans, span{line[end:at[0]], false}, span{line[at[0]:at[1]], true}), at[1]
	}
	return append(spans, span{line[end:], false})
}

// html returns the message under the letterhead. It is empty if the letterhead is.
func (h Letterhead) html(m Message) (string, error) {
	if h.Name == "" && h.Colour == "" && h.Logo == nil {
		return "", nil
	}
	page := struct {
		Subject, Name, Colour string
		Width, Height         int
		Lines                 [][]span
	}{Subject: m.Subject, Name: h.Name, Colour: cmp.Or(h.Colour, "#0f6b57")}
	if h.Logo != nil {
		size, err := png.DecodeConfig(bytes.NewReader(h.Logo))
		if err != nil {
			return "", fmt.Errorf("read the logo for the e-mail: %w", err)
		}
		page.Height = min(size.Height, logoHeight)
		page.Width = max(size.Width*page.Height/size.Height, 1)
	}
	for line := range strings.Lines(m.Text) {
		page.Lines = append(page.Lines, spansOf(strings.TrimRight(line, "\r\n")))
	}
	var out strings.Builder
	if err := emailHTML.Execute(&out, page); err != nil {
		return "", fmt.Errorf("compose the e-mail's HTML: %w", err)
	}
	return out.String(), nil
}

// signed returns a plain text with the name as its signature (RFC 3676 section 4.3).
func (h Letterhead) signed(text string) string {
	if h.Name == "" {
		return text
	}
	return strings.TrimRight(text, "\n") + "\n\n-- \n" + h.Name + "\n"
}
