package recordings

import (
	"errors"
	"fmt"

	"golang.org/x/time/rate"

	"github.com/conclave-voice/conclave/conference/recording/s3"
	"github.com/conclave-voice/conclave/server/flagvalue"
)

const (
	maxRecordingCopies = 5
	maxCopyRate        = 100_000 // Mbit/s
	maxMinFree         = 1 << 30 // MiB
)

// Settings are the operator's. Package settings has their help texts.
type Settings struct {
	Dir       string // empty: in the data directory
	Retention int    // days, unless a room sets them; 0: for ever
	MinFree   int    // MiB
	Copies    int
	CopyRate  int    // Mbit/s
	FFmpeg    string // empty: the node makes no films

	Bucket, BucketRegion, BucketKeyFile string
}

// Defaults returns the default settings.
func Defaults() Settings { return Settings{MinFree: 512, Copies: 2, CopyRate: 50, FFmpeg: "ffmpeg"} }

// Check validates the settings.
func (c Settings) Check() error {
	switch {
	case c.Retention < 0 || c.Retention > flagvalue.MaxDays || c.MinFree < 0 || c.MinFree > maxMinFree:
		return fmt.Errorf("--recording-retention %d, --recording-min-free %d: write 0 (for ever) to %d days, and 0 to %d MiB",
			c.Retention, c.MinFree, flagvalue.MaxDays, maxMinFree)
	case c.Copies < 1 || c.Copies > maxRecordingCopies:
		return fmt.Errorf("--recording-copies %d: write 1 (no copies) to %d", c.Copies, maxRecordingCopies)
	case c.CopyRate < 1 || c.CopyRate > maxCopyRate:
		return fmt.Errorf("--recording-copy-rate %d: write 1 to %d megabits a second", c.CopyRate, maxCopyRate)
	case c.Bucket == "" && c.BucketRegion+c.BucketKeyFile != "":
		return errors.New("--recording-bucket-region and --recording-bucket-key-file need --recording-bucket: set it, or leave them out")
	}
	_, err := c.OpenBucket()
	return err
}

// OpenBucket returns the bucket for recordings, or nil if none is configured. It sends no request.
func (c Settings) OpenBucket() (*s3.Bucket, error) { return c.openBucket(nil) }

func (c Settings) openBucket(limit *rate.Limiter) (*s3.Bucket, error) {
	if c.Bucket == "" {
		return nil, nil
	}
	b, err := s3.New(s3.Config{URL: c.Bucket, Region: c.BucketRegion, KeyFile: c.BucketKeyFile, Limit: limit})
	if err != nil {
		return nil, fmt.Errorf("--recording-bucket, --recording-bucket-key-file: %w", err)
	}
	return b, nil
}
