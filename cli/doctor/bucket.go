package doctor

import "context"

// recordingBucket tries everything that a node does with its bucket.
func recordingBucket(ctx context.Context, p *examination) {
	b, err := p.config.Recording.OpenBucket()
	if b == nil || err != nil { // the check of the configuration has reported the error
		return
	}
	defer b.Close()
	if err := b.Check(ctx); err != nil {
		p.add("bucket", Error, "check that the bucket exists, that this machine reaches it, and that the key may put, get, list and delete "+
			"objects; until then recordings stay on the nodes", "%v", err)
		return
	}
	p.add("bucket", OK, "", "%s allows put, list, get and delete", p.config.Recording.Bucket)
	if b.Versioned(ctx) {
		p.add("bucket", Warning, "turn versioning off, or add a lifecycle rule that expires noncurrent versions",
			"the bucket is versioned: it keeps removed recordings")
	}
}
