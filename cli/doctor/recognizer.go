package doctor

import "context"

func speechRecognizer(ctx context.Context, p *examination) {
	if p.config.Recognition.Recognizer == "" {
		return
	}
	if err := p.config.Recognition.Probe(ctx); err != nil {
		p.add("recognizer", Warning, "check the server or the command, and its key", "%v", err)
	} else {
		p.add("recognizer", OK, "", "it takes audio")
	}
}
