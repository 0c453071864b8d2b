package g722

// EncoderBatch encodes one frame for each of up to Lanes encoders: Load each lane, Run once, then Store each lane. It needs a CPU
// that is [Vectorized]. The zero value is ready.
//
// Run works on copies. So the caller needs an encoder's lock only during Load and Store, and never two such locks at once.
type EncoderBatch struct {
	work     workspace
	versions [Lanes]uint64
}

// Load copies an encoder's state and its next FrameSamples samples into a lane. It does not change the encoder.
func (b *EncoderBatch) Load(lane int, e *Encoder, pcm []int16) {
	b.versions[lane] = e.version
	b.work.loadAudio(lane, &e.state, pcm[:FrameSamples])
}

// Run encodes all lanes.
func (b *EncoderBatch) Run() { encodeLanes(laneTables, &b.work, FrameOctets) }

// Store writes a lane's FrameOctets octets to dst, and advances e, the encoder that was loaded there. If e has been used since
// Load, Store does nothing and returns false.
func (b *EncoderBatch) Store(lane int, e *Encoder, dst []byte) bool {
	if e.version != b.versions[lane] {
		return false
	}
	e.version++
	b.work.storeCodes(lane, &e.state, dst[:FrameOctets])
	return true
}

// DecoderBatch decodes ahead of time the payloads that up to Lanes decoders will probably get next. It is used like an
// [EncoderBatch]. It never changes the result of [Decoder.Decode]: a right guess makes it a copy, and a wrong one is discarded.
type DecoderBatch struct {
	work     workspace
	versions [Lanes]uint64
	payloads [Lanes][FrameOctets]byte
}

// guess is a payload that was decoded ahead of time.
type guess struct {
	valid   bool
	payload [FrameOctets]byte
	pcm     [FrameSamples]int16
	after   state
}

// Load copies a decoder's state and a payload of FrameOctets octets into a lane.
func (b *DecoderBatch) Load(lane int, d *Decoder, payload []byte) {
	b.versions[lane], b.payloads[lane] = d.version, [FrameOctets]byte(payload)
	b.work.loadCodes(lane, &d.state, payload[:FrameOctets])
}

// Run decodes all lanes.
func (b *DecoderBatch) Run() { decodeLanes(laneTables, &b.work, FrameOctets) }

// Store copies a lane's result to d, the decoder that was loaded there, unless d has been used since Load.
func (b *DecoderBatch) Store(lane int, d *Decoder) {
	if d.version == b.versions[lane] {
		d.guess.valid, d.guess.payload = true, b.payloads[lane]
		b.work.storeAudio(lane, &d.guess.after, d.guess.pcm[:])
	}
}

// Prepared reports whether a batch has already decoded this payload as the decoder's next.
func (d *Decoder) Prepared(payload []byte) bool {
	return d.guess.valid && string(payload) == string(d.guess.payload[:])
}
