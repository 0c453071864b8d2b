package vector

func mix(sum, out []int32, pcm []int16, gain int) int {
	sum, out = sum[:len(pcm)], out[:len(pcm)]
	var high, low int32
	for i, v := range pcm {
		v := int32(int64(v) * int64(gain) >> 16)
		out[i] = v
		sum[i] += v
		high, low = max(high, v), min(low, v)
	}
	return int(max(high, -low))
}

func peak(pcm []int32) int {
	var high, low int32
	for _, v := range pcm {
		high, low = max(high, v), min(low, v)
	}
	return int(max(high, -low))
}

func narrow(out []int16, pcm []int32) {
	out = out[:len(pcm)]
	for i, v := range pcm {
		out[i] = int16(v)
	}
}

func subtract(out, all []int16, own []int32) {
	all, own = all[:len(out)], own[:len(out)]
	for i := range out {
		out[i] = all[i] - int16(own[i])
	}
}

func widen(out []float32, pcm []int16) {
	out = out[:len(pcm)]
	for i, v := range pcm {
		out[i] = float32(v)
	}
}

func halve(out, in []float32) {
	for i := range out {
		out[i] = (in[2*i] + in[2*i+1]) / 2
	}
}

// In what follows, the order of the additions is that of the assembly. Each product is converted, so that the compiler
// rounds it and does not fuse it with an addition.

func product(x, y []float32) float32 {
	var s0, s1, s2, s3, s4, s5, s6, s7 float32
	for i := 0; i+block <= len(x); i += block {
		a, b := (*[block]float32)(x[i:]), (*[block]float32)(y[i:])
		s0, s1, s2, s3 = s0+float32(a[0]*b[0]), s1+float32(a[1]*b[1]), s2+float32(a[2]*b[2]), s3+float32(a[3]*b[3])
		s4, s5, s6, s7 = s4+float32(a[4]*b[4]), s5+float32(a[5]*b[5]), s6+float32(a[6]*b[6]), s7+float32(a[7]*b[7])
	}
	return (s0 + s4) + (s1 + s5) + ((s2 + s6) + (s3 + s7))
}

// A difference adds nothing before its place, and after it as much as the first one does: so the first row of f.bend will do.
func highPass(f *HighPass, out, in []float32) {
	h := &f.bend[0]
	for ; len(in) >= Memory+block; in, out = in[block:], out[block:] {
		x, y := (*[Memory + block]float32)(in), (*[Memory + block]float32)(out)
		bend := func(i int) float32 { return (x[i+2] - x[i+1]) - (x[i+1] - x[i]) }
		by := func(v float32, i int) float32 { return float32(v * h[i]) }
		put := func(i int, v float32) {
			y[Memory+i] = v + float32(y[0]*f.earlier[0][i]) + float32(y[1]*f.earlier[1][i])
		}
		b0, b1, b2, b3, b4, b5, b6, b7 := bend(0), bend(1), bend(2), bend(3), bend(4), bend(5), bend(6), bend(7)
		put(0, by(b0, 0))
		put(1, by(b0, 1)+by(b1, 0))
		put(2, by(b0, 2)+by(b1, 1)+by(b2, 0))
		put(3, by(b0, 3)+by(b1, 2)+by(b2, 1)+by(b3, 0))
		put(4, by(b0, 4)+by(b1, 3)+by(b2, 2)+by(b3, 1)+by(b4, 0))
		put(5, by(b0, 5)+by(b1, 4)+by(b2, 3)+by(b3, 2)+by(b4, 1)+by(b5, 0))
		put(6, by(b0, 6)+by(b1, 5)+by(b2, 4)+by(b3, 3)+by(b4, 2)+by(b5, 1)+by(b6, 0))
		put(7, by(b0, 7)+by(b1, 6)+by(b2, 5)+by(b3, 4)+by(b4, 3)+by(b5, 2)+by(b6, 1)+by(b7, 0))
	}
}

func convolve(out []int16, outStep int, in []int16, inStep int, taps []int16) {
	for i := 0; i*outStep < len(out); i++ {
		samples := in[i*inStep:][:len(taps)]
		sum := int64(1 << 14)
		for j, tap := range taps {
			sum += int64(tap) * int64(samples[j])
		}
		out[i*outStep] = int16(max(-32768, min(sum>>15, 32767)))
	}
}
