package matroska

import (
	"bytes"
	"encoding/binary"
	"io"
	"slices"
	"time"

	"github.com/at-wat/ebml-go"
	"github.com/at-wat/ebml-go/webm"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/frame"
)

const (
	trackNumber = 1
	videoType   = 1
	// clusterLength is the most video in one cluster.
	clusterLength = time.Second
	// cueSpace is enough for six hours with a cue every cueInterval. In a longer file, seeking becomes slower.
	cueSpace    = 56 << 10
	cueInterval = 8 * time.Second
	// maxElementHeader is the size of an element's id and length.
	maxElementHeader = 4 + 8
)

// Extension returns the file name extension for a codec.
func Extension(c video.Codec) string {
	if c == video.H264 {
		return ".mkv"
	}
	return ".webm"
}

// Writer writes a file. After an error it must not be used any more.
type Writer struct {
	file  io.WriterAt
	start time.Duration // of the first frame; other times count from it
	last  time.Duration
	size  int64

	segmentAt, cuesAt int64 // file offsets
	cues              bytes.Buffer
	nextCue           time.Duration
	cluster           webm.Cluster // not written yet
}

// NewWriter begins a file with a key frame, which is shown at time 0.
func NewWriter(file io.WriterAt, first frame.Frame) (*Writer, error) {
	header := struct {
		EBML    webm.EBMLHeader `ebml:"EBML"`
		Segment struct{}        `ebml:"Segment,size=unknown"`
	}{EBML: *webm.DefaultEBMLHeader}
	track := webm.TrackEntry{TrackNumber: trackNumber, TrackUID: trackNumber, TrackType: videoType, CodecID: "V_VP8",
		Video: &webm.Video{PixelWidth: uint64(first.Width), PixelHeight: uint64(first.Height)}}
	if first.Codec == video.H264 {
		header.EBML.DocType, track.CodecID, track.CodecPrivate = "matroska", "V_MPEG4/ISO/AVC", avcConfiguration(first.SPS, first.PPS)
	}
	var b bytes.Buffer
	if err := ebml.Marshal(&header, &b); err != nil {
		return nil, err
	}
	w := &Writer{file: file, start: first.At, segmentAt: int64(b.Len())}
	if err := ebml.Marshal(&webm.SegmentStream{Info: w.info(), Tracks: webm.Tracks{TrackEntry: []webm.TrackEntry{track}}}, &b); err != nil {
		return nil, err
	}
	if _, err := file.WriteAt(b.Bytes(), 0); err != nil {
		return nil, err
	}
	w.cuesAt, w.size = int64(b.Len()), int64(b.Len())+cueSpace
	w.add(first)
	return w, w.Flush()
}

// avcConfiguration returns an AVCDecoderConfigurationRecord (ISO/IEC 14496-15).
func avcConfiguration(sps, pps []byte) []byte {
	const version, fourByteLengths, oneSPS, onePPS = 1, 0xff, 0xe1, 1
	length := func(b []byte) []byte { return binary.BigEndian.AppendUint16(nil, uint16(len(b))) }
	profileAndLevel := sps[1:4]
	return slices.Concat([]byte{version}, profileAndLevel,
		[]byte{fourByteLengths, oneSPS}, length(sps), sps, []byte{onePPS}, length(pps), pps)
}

// info has the same encoded size for every duration above 0.
func (w *Writer) info() webm.Info {
	return webm.Info{TimecodeScale: uint64(time.Millisecond), MuxingApp: "Conclave", WritingApp: "Conclave",
		Duration: float64(w.last.Milliseconds() + 1)}
}

// Size returns the length of the file.
func (w *Writer) Size() int64 { return w.size }

// Write adds a frame, and keeps its data until the next Flush.
func (w *Writer) Write(f frame.Frame) error {
	at := max(f.At-w.start, w.last+time.Millisecond)
	if f.Key || at-w.clusterStart() >= clusterLength {
		if err := w.Flush(); err != nil {
			return err
		}
	}
	w.last = at
	w.add(f)
	return nil
}

func (w *Writer) clusterStart() time.Duration {
	return time.Duration(w.cluster.Timecode) * time.Millisecond
}

func (w *Writer) add(f frame.Frame) {
	if len(w.cluster.SimpleBlock) == 0 {
		w.cluster.Timecode = uint64(w.last.Milliseconds())
	}
	w.cluster.SimpleBlock = append(w.cluster.SimpleBlock, ebml.Block{
		TrackNumber: trackNumber, Timecode: int16((w.last - w.clusterStart()).Milliseconds()), Keyframe: f.Key, Data: [][]byte{f.Data},
	})
}

// Flush writes the frames that were added. The file is then complete.
func (w *Writer) Flush() error {
	if len(w.cluster.SimpleBlock) == 0 {
		return nil
	}
	n, err := w.writeAt(&struct{ Cluster webm.Cluster }{w.cluster}, w.size)
	if err == nil && w.cluster.SimpleBlock[0].Keyframe && w.clusterStart() >= w.nextCue {
		err = w.addCue()
	}
	w.size, w.cluster.SimpleBlock = w.size+int64(n), nil
	if err != nil {
		return err
	}
	_, err = w.writeAt(&struct{ Info webm.Info }{w.info()}, w.segmentAt)
	return err
}

func (w *Writer) writeAt(elements any, offset int64) (int, error) {
	var b bytes.Buffer
	if err := ebml.Marshal(elements, &b); err != nil {
		return 0, err
	}
	return w.file.WriteAt(b.Bytes(), offset)
}

// addCue points to the cluster that begins at w.size.
func (w *Writer) addCue() error {
	w.nextCue = w.clusterStart() + cueInterval
	before := w.cues.Len()
	point := webm.CuePoint{CueTime: w.cluster.Timecode,
		CueTrackPositions: []webm.CueTrackPosition{{CueTrack: trackNumber, CueClusterPosition: uint64(w.size - w.segmentAt)}}}
	if err := ebml.Marshal(&webm.Cues{CuePoint: []webm.CuePoint{point}}, &w.cues); err != nil || w.cues.Len() > cueSpace-2*maxElementHeader {
		w.cues.Truncate(before)
		return err
	}
	b := append(elementHeader(ebml.ElementCues, w.cues.Len()), w.cues.Bytes()...)
	free := cueSpace - len(b) - len(elementHeader(ebml.ElementVoid, 0))
	_, err := w.file.WriteAt(append(b, elementHeader(ebml.ElementVoid, free)...), w.cuesAt)
	return err
}

// elementHeader encodes the length in eight bytes (RFC 8794 section 4).
func elementHeader(t ebml.ElementType, length int) []byte {
	return binary.BigEndian.AppendUint64(slices.Clone(t.Bytes()), 1<<56|uint64(length))
}
