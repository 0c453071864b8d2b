package recording

import (
	"errors"
	"os"
	"path"

	"github.com/conclave-voice/conclave/store"
)

// silentRate is the sample rate of a mix that has got no frame.
const silentRate = 8000

// replaceEmptyMix gives a segment one frame of silence if a crash has left none of its audio, so that it can be downloaded and played
// like any other. It needs no encoder.
func replaceEmptyMix(root *os.Root, folder string, c contents) error {
	f, err := root.OpenFile(path.Join(folder, mixName+"."+string(c.Recording.Format)), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if c.Recording.Format == store.FormatOgg {
		o := opus{stream: oggStream{file: f, serial: serial(c.Recording.ID, c.Segment.Number)}}
		return errors.Join(o.heads(c.Recording, c.Segment.Number, silentRate), o.silence(1), o.turn(), f.Close())
	}
	w, err := createWAV(f, silentRate)
	if err == nil {
		err = w.silence(1)
	}
	return errors.Join(err, f.Close())
}
