package copies

import (
	"context"
	"fmt"
	"io"
	"path"
	"time"

	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

const (
	chunkSize = 256 << 10
	// MinBurst is the size of a chunk on the wire, in base64.
	MinBurst = chunkSize*4/3 + 1
	// rpcTimeout bounds an RPC that moves no audio, or a listing of one segment.
	rpcTimeout = 5 * time.Second
	// chunkTimeout allows for a slow link that several transfers share.
	chunkTimeout = 30 * time.Second
	// slowestDisk is the rate at which a receiver is expected to verify files, in bytes a second.
	slowestDisk = 5 << 20
)

// send copies a segment to another node, continuing an earlier attempt.
func (r *Replicator) send(ctx context.Context, s segment, to store.Place) error {
	files, err := r.disk.files(s)
	if err != nil {
		return err
	}
	offering, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	progress, err := r.config.Peers.Offer(offering, to, Offer{s.Ref, files})
	if err != nil {
		return err
	}
	for _, f := range files {
		if received, begun := progress.Received[f.Name]; !progress.Complete && (!begun || received < f.Size) {
			if err := r.sendFile(ctx, s, to, f, received); err != nil {
				return err
			}
		}
	}
	committing, cancel := context.WithTimeout(ctx, chunkTimeout+time.Duration(s.octets/slowestDisk)*time.Second)
	defer cancel()
	return r.config.Peers.Commit(committing, to, Commit{s.Ref, append([]store.Place{r.config.Self}, s.holders...)})
}

// announce notifies the other holders of a new one, by committing the copies that they already have. These may be surplus now.
func (r *Replicator) announce(ctx context.Context, v view, s segment, holder store.Place) {
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	fanout.Each(v.holding(s, up)[1:], func(node store.Place) {
		_ = r.config.Peers.Commit(ctx, node, Commit{s.Ref, []store.Place{holder}}) // at worst, one copy too many stays
	})
}

// sendFile sends a file from an offset on. An empty file takes one empty chunk.
func (r *Replicator) sendFile(ctx context.Context, s segment, to store.Place, f File, offset int64) error {
	file, err := r.disk.root.Open(path.Join(s.folder, f.Name))
	if err != nil {
		return err
	}
	defer file.Close()
	buffer := make([]byte, min(chunkSize, f.Size))
	for {
		data := buffer[:min(chunkSize, f.Size-offset)]
		if _, err := file.ReadAt(data, offset); err != nil {
			return fmt.Errorf("read %s: %w", f.Name, err)
		}
		if err := r.config.Limit.WaitN(ctx, len(data)*4/3); err != nil {
			return err
		}
		writing, cancel := context.WithTimeout(ctx, chunkTimeout)
		err := r.config.Peers.Write(writing, to, Chunk{Ref: s.Ref, Name: f.Name, Offset: offset, Data: data})
		cancel()
		if err != nil {
			return err
		}
		r.sent.Add(int64(len(data)))
		if offset += int64(len(data)); offset == f.Size {
			return nil
		}
	}
}

// upload puts the files of a segment that the bucket lacks into it.
func (r *Replicator) upload(ctx context.Context, s segment) error {
	listing, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	stored := map[string]int64{}
	err := r.config.Bucket.List(listing, s.prefix(), "", func(key string, size int64) error {
		stored[path.Base(key)] = size
		return nil
	})
	if err != nil {
		return err
	}
	files, err := r.disk.files(s)
	if err != nil {
		return err
	}
	for _, f := range files {
		if size, there := stored[f.Name]; !there || size != f.Size {
			if err := r.uploadFile(ctx, s, f); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *Replicator) uploadFile(ctx context.Context, s segment, f File) error {
	// A damaged file must not displace the good copies of other nodes.
	if now, err := r.disk.checksum(s.folder, f.Name); err != nil {
		return err
	} else if now != f {
		return fmt.Errorf("checksum mismatch: %s is damaged", path.Join(s.folder, f.Name))
	}
	file, err := r.disk.root.Open(path.Join(s.folder, f.Name))
	if err != nil {
		return err
	}
	defer file.Close()
	if err := r.config.Bucket.Put(ctx, s.prefix()+f.Name, io.NewSectionReader(file, 0, f.Size), f.Size); err != nil {
		return err
	}
	r.sent.Add(f.Size)
	return nil
}
