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
