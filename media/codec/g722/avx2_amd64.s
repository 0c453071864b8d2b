#include "go_asm.h"
#include "textflag.h"

// This file mirrors band.go and g722.go, and its comments use their names. Except in filterPairs, a register holds one 16-bit
// value for each of 16 streams. A condition is a mask: -1 where it holds, else 0.
//
//	SI  *tables       BX  *laneBand      DI  *step         Y12, Y13  scratch of the macros
//	AX  *workspace    DX  *bandTables    CX  steps left    Y14       zero

// BAND selects the band that the code after it works on.
#define BAND(state, constants) \
	LEAQ state(AX), BX; \
	LEAQ constants(SI), DX

// MUL15 is x = x*factor >> 15. VPMULHRSW would round.
#define MUL15(factor, x) \
	VPMULLW factor, x, Y13; \
	VPMULHW factor, x, x; \
	VPSRLW  $15, Y13, Y13; \
	VPADDW  x, x, x; \
	VPOR    Y13, x, x

// LEAK is x = x*127 >> 7 or x = x*255 >> 8, computed as x + (x*factor >> 16) with a negative factor.
#define LEAK(factor, x) \
	VPMULHW factor(SI), x, Y13; \
	VPADDW  Y13, x, x

// LOOKUP is out = table[index] where the page has that entry, and 0 elsewhere. VPSHUFB gives 0 for a byte whose top bit is
// set. Adding inPage sets it in each high byte, and in the low bytes that are over 15.
#define LOOKUP(page, base, index, out) \
	VPXOR   (page+page_first)(base), index, Y13; \
	VPADDW  tables_inPage(SI), Y13, Y13; \
	VMOVDQU (page+page_low)(base), out; \
	VMOVDQU (page+page_high)(base), Y12; \
	VPSHUFB Y13, out, out; \
	VPSHUFB Y13, Y12, Y12; \
	VPSLLW  $8, Y12, Y12; \
	VPOR    Y12, out, out

// ZERO adapts coefficient i by the step in Y1, moves the difference in newer to place i, and leaves the one from there in
// older. It adds the upper 16 bits of the product to sum, and the next bit to Y6. The VPOR makes 0 count as positive.
#define ZERO(i, newer, older, sum) \
	VMOVDQU (laneBand_doubled+32*i)(BX), older; \
	VMOVDQU newer, (laneBand_doubled+32*i)(BX); \
	VMOVDQU (laneBand_zeros+32*i)(BX), Y7; \
	LEAK(tables_leak256, Y7); \
	VPOR    tables_n1(SI), older, Y12; \
	VPSIGNW Y12, Y1, Y12; \
	VPADDSW Y12, Y7, Y7; \
	VMOVDQU Y7, (laneBand_zeros+32*i)(BX); \
	VPMULHW newer, Y7, Y12; \
	VPADDW  Y12, sum, sum; \
	VPMULLW newer, Y7, Y12; \
	VPSRLW  $15, Y12, Y12; \
	VPADDW  Y12, Y6, Y6

// adapt is band.rescale and band.update for the code in Y0; of the lower band, its upper four bits. It returns the rebuilt
// sample in Y8, and preserves Y10 and Y11.
TEXT adapt<>(SB), NOSPLIT|NOFRAME, $0
	LOOKUP(bandTables_weight, DX, Y0, Y1)
	LOOKUP(bandTables_output, DX, Y0, Y9)
	MUL15(laneBand_scale(BX), Y9)               // difference

	// rescale. AVX2 cannot shift 16-bit lanes by different counts, so it multiplies by a power of two.
	VMOVDQU  laneBand_logScale(BX), Y0
	LEAK(tables_leak128, Y0)
	VPADDW   Y1, Y0, Y0
	VPMINSW  bandTables_maxLogScale(DX), Y0, Y0
	VPMAXSW  Y14, Y0, Y0
	VMOVDQU  Y0, laneBand_logScale(BX)
	VPSLLW   $5, Y0, Y1
	VPSRLW   $11, Y1, Y1                        // logScale>>6 & 31
	LOOKUP(tables_antilog, SI, Y1, Y2)
	LOOKUP(tables_antilog+page__size, SI, Y1, Y3)
	VPOR     Y3, Y2, Y2                         // mantissa
	VPSRLW   $11, Y0, Y0
	LOOKUP(bandTables_power, DX, Y0, Y3)
	VPMULHUW Y3, Y2, Y2
	VPSLLW   $2, Y2, Y2
	VMOVDQU  Y2, laneBand_scale(BX)

	// update
	VPADDSW laneBand_estimate(BX), Y9, Y8       // rebuilt[0]
	VPADDSW laneBand_zeroPart(BX), Y9, Y0       // partial[0]
	VMOVDQU laneBand_partial(BX), Y3
	VPXOR   Y3, Y0, Y1
	VPXOR   (laneBand_partial+32)(BX), Y0, Y2
	VPSRAW  $15, Y1, Y1                         // !same1
	VPSRAW  $15, Y2, Y2                         // !same2
	VMOVDQU Y0, laneBand_partial(BX)
	VMOVDQU Y3, (laneBand_partial+32)(BX)

	// adaptPoles. (x^mask) - mask negates x where the mask is set.
	VMOVDQU   laneBand_poles(BX), Y4
	VMOVDQU   (laneBand_poles+32)(BX), Y5
	VPADDSW   Y4, Y4, Y0
	VPADDSW   Y0, Y0, Y0
	VPSUBSW   Y0, Y14, Y3
	VPBLENDVB Y1, Y0, Y3, Y0                    // gradient
	VPSRAW    $7, Y0, Y0
	VPXOR     tables_n128(SI), Y2, Y3
	VPSUBW    Y2, Y3, Y3                        // signed(128, same2)
	LEAK(tables_leak128, Y5)
	VPADDW    Y3, Y5, Y5
	VPADDW    Y0, Y5, Y5
	VPMINSW   tables_maxPole2(SI), Y5, Y5
	VPMAXSW   tables_minPole2(SI), Y5, Y5       // second
	VPXOR     tables_n192(SI), Y1, Y3
	VPSUBW    Y1, Y3, Y3                        // signed(192, same1)
	LEAK(tables_leak256, Y4)
	VPADDSW   Y3, Y4, Y4                        // first
	VPSUBW    tables_maxPoles(SI), Y5, Y0       // -limit
	VPSUBW    Y0, Y14, Y1
	VPMAXSW   Y0, Y4, Y4
	VPMINSW   Y1, Y4, Y4
	VMOVDQU   Y4, laneBand_poles(BX)
	VMOVDQU   Y5, (laneBand_poles+32)(BX)

	// predict, from the poles
	VMOVDQU laneBand_rebuilt(BX), Y1
	VMOVDQU Y8, laneBand_rebuilt(BX)
	VMOVDQU Y1, (laneBand_rebuilt+32)(BX)
	VPADDSW Y8, Y8, Y0
	VPADDSW Y1, Y1, Y1
	MUL15(Y4, Y0)
	MUL15(Y5, Y1)
	VPADDSW Y1, Y0, Y0                          // fromPoles

	// adaptZeros, and predict from the zeros. The sum of six products may saturate only at its end. The magnitude of a
	// difference is at most 10228, so three halved products always fit into 16 bits: the sum is 2*(Y4+Y5) + Y6.
	VMOVDQU tables_n128(SI), Y1
	VPSIGNW Y9, Y1, Y1                          // step, with the sign of the difference
	VPADDW  Y9, Y9, Y2
	VPXOR   Y4, Y4, Y4
	VPXOR   Y5, Y5, Y5
	VPXOR   Y6, Y6, Y6
	ZERO(0, Y2, Y3, Y4)
	ZERO(1, Y3, Y2, Y4)
	ZERO(2, Y2, Y3, Y4)
	ZERO(3, Y3, Y2, Y5)
	ZERO(4, Y2, Y3, Y5)
	ZERO(5, Y3, Y2, Y5)
	VPADDSW Y5, Y4, Y4
	VPADDSW Y4, Y6, Y6
	VPADDSW Y4, Y6, Y6
	VMOVDQU Y6, laneBand_zeroPart(BX)
	VPADDSW Y6, Y0, Y0
	VMOVDQU Y0, laneBand_estimate(BX)
	RET

// RESIDUAL subtracts the estimate from a sample. It leaves the magnitude in Y1, the mask for negative in Y2, the scale in Y3.
#define RESIDUAL(sample) \
	VMOVDQU sample(DI), Y1; \
	VPSUBSW laneBand_estimate(BX), Y1, Y1; \
	VPSRAW  $15, Y1, Y2; \
	VPXOR   Y2, Y1, Y1; \
	VMOVDQU laneBand_scale(BX), Y3

// BELOW adds 1 to Y0 where the magnitude is below a decision level.
#define BELOW(level) \
	VPMULHUW (level)(SI), Y3, Y13; \
	VPCMPGTW Y1, Y13, Y13; \
	VPSUBW   Y13, Y0, Y0

// BELOW3 is BELOW for three levels of the lower band, from index i on.
#define BELOW3(i) \
	BELOW(tables_lowDecision+32*i); \
	BELOW(tables_lowDecision+32*i+32); \
	BELOW(tables_lowDecision+32*i+64)

TEXT ·encodeLanes(SB), NOSPLIT, $0-24
	MOVQ  t+0(FP), SI
	MOVQ  w+8(FP), AX
	MOVQ  n+16(FP), CX
	LEAQ  workspace_steps(AX), DI
	VPXOR Y14, Y14, Y14

loop:
	// quantizeLow. Lanes cannot branch, so each compares with all 29 levels. The code of a positive difference is 32 plus the
	// number of levels above it. That of a negative one is 2 more if it is below level 1, and else 28 less.
	BAND(workspace_low, tables_low)
	RESIDUAL(step_first)
	VMOVDQU tables_n32(SI), Y0
	BELOW(tables_lowDecision)
	BELOW(tables_lowDecision+32)
	VPANDN  tables_n30(SI), Y13, Y4
	VPSUBW  tables_n2(SI), Y4, Y4
	VPAND   Y2, Y4, Y4
	BELOW3(2); BELOW3(5); BELOW3(8)
	BELOW3(11); BELOW3(14); BELOW3(17)
	BELOW3(20); BELOW3(23); BELOW3(26)
	VPSUBW  Y4, Y0, Y10                         // lowCode
	VPSRLW  $2, Y10, Y0
	CALL    adapt<>(SB)

	// quantizeHigh. Bit 1 of the code means positive, and bit 0 small.
	BAND(workspace_high, tables_high)
	RESIDUAL(step_second)
	VPANDN  tables_n2(SI), Y2, Y0
	BELOW(tables_highDecision)
	VPSLLW  $6, Y0, Y1
	VPOR    Y10, Y1, Y1
	VMOVDQU Y1, step_first(DI)
	CALL    adapt<>(SB)

	ADDQ $step__size, DI
	DECQ CX
	JNZ  loop
	VZEROUPPER
	RET

#define LIMIT(x) \
	VPMINSW tables_maxSample(SI), x, x; \
	VPMAXSW tables_minSample(SI), x, x

TEXT ·decodeLanes(SB), NOSPLIT, $0-24
	MOVQ  t+0(FP), SI
	MOVQ  w+8(FP), AX
	MOVQ  n+16(FP), CX
	LEAQ  workspace_steps(AX), DI
	VPXOR Y14, Y14, Y14

loop:
	BAND(workspace_low, tables_low)
	VMOVDQU step_first(DI), Y11
	VPAND   tables_n63(SI), Y11, Y0             // lowCode
	LOOKUP(tables_low6, SI, Y0, Y1)
	LOOKUP(tables_low6+page__size, SI, Y0, Y2)
	LOOKUP(tables_low6+2*page__size, SI, Y0, Y3)
	LOOKUP(tables_low6+3*page__size, SI, Y0, Y4)
	VPOR    Y2, Y1, Y1
	VPOR    Y4, Y3, Y3
	VPOR    Y3, Y1, Y10
	MUL15(laneBand_scale(BX), Y10)
	VPADDSW laneBand_estimate(BX), Y10, Y10
	LIMIT(Y10)                                  // low
	VPSRLW  $2, Y0, Y0
	CALL    adapt<>(SB)

	BAND(workspace_high, tables_high)
	VPSRLW  $6, Y11, Y0                         // highCode
	CALL    adapt<>(SB)
	LIMIT(Y8)                                   // high
	VPADDW  Y8, Y10, Y0
	VPSUBW  Y8, Y10, Y1
	VMOVDQU Y0, step_first(DI)
	VMOVDQU Y1, step_second(DI)

	ADDQ $step__size, DI
	DECQ CX
	JNZ  loop
	VZEROUPPER
	RET

// TAP adds the share of input pair i to the 32-bit sums in Y0 and Y1.
#define TAP(i) \
	VMOVDQU  (4*i)(SI), Y2; \
	VPMADDWD (filter_first+32*i)(BX), Y2, Y3; \
	VPMADDWD (filter_second+32*i)(BX), Y2, Y2; \
	VPADDD   Y3, Y0, Y0; \
	VPADDD   Y2, Y1, Y1

// The mirror filters have no feedback, so here a register holds 8 consecutive pairs of one stream.
TEXT ·filterPairs(SB), NOSPLIT, $0-32
	MOVQ  f+0(FP), BX
	MOVQ  out+8(FP), DI
	MOVQ  in+16(FP), SI
	MOVQ  n+24(FP), CX
	VMOVQ filter_shift(BX), X4

loop:
	VPXOR      Y0, Y0, Y0
	VPXOR      Y1, Y1, Y1
	TAP(0); TAP(1); TAP(2); TAP(3); TAP(4); TAP(5)
	TAP(6); TAP(7); TAP(8); TAP(9); TAP(10); TAP(11)
	VPSRAD     X4, Y0, Y0
	VPSRAD     X4, Y1, Y1
	VPUNPCKLDQ Y1, Y0, Y2                       // interleave the sums to pairs
	VPUNPCKHDQ Y1, Y0, Y3
	VPACKSSDW  Y3, Y2, Y2                       // saturate
	VMOVDQU    Y2, (DI)
	ADDQ       $32, SI
	ADDQ       $32, DI
	SUBQ       $const_filterBlock, CX
	JG         loop
	VZEROUPPER
	RET
