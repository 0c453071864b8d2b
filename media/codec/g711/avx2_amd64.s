#include "go_asm.h"
#include "textflag.h"

// In each loop AX counts the samples up to CX, which is a multiple of 16 and not 0.

// ALL puts a constant into the 16 places of a register.
#define ALL(constant, x, y) \
	MOVL         $constant, AX; \
	VMOVD        AX, x; \
	VPBROADCASTW x, y

// Segment and step are the exponent and the first four bits of a floating-point number. So the
// conversion of a magnitude to float32 finds both.
TEXT ·encodeBlocks(SB), NOSPLIT, $0-32
	MOVQ         s+0(FP), BX
	MOVQ         dst+8(FP), DI
	MOVQ         pcm+16(FP), SI
	MOVQ         n+24(FP), CX
	VPBROADCASTW segments_bias(BX), Y8
	VPBROADCASTW segments_even(BX), Y9
	VPBROADCASTW segments_zero(BX), Y10
	ALL(0x860, X11, Y11)                // the exponent of 128, where segment 0 begins, and four bits
	ALL(0x80, X12, Y12)
	VPXOR        Y13, Y13, Y13
	XORQ         AX, AX

loop:
	VMOVDQU      (SI)(AX*2), Y0
	VPSRAW       $15, Y0, Y1    // the sign
	VPXOR        Y1, Y0, Y0
	VPADDSW      Y8, Y0, Y0     // the magnitude, with the bias, clipped
	VPUNPCKLWD   Y13, Y0, Y2
	VPUNPCKHWD   Y13, Y0, Y3
	VCVTDQ2PS    Y2, Y2
	VCVTDQ2PS    Y3, Y3
	VPSRLD       $19, Y2, Y2
	VPSRLD       $19, Y3, Y3
	VPACKUSDW    Y3, Y2, Y2
	VPSUBW       Y11, Y2, Y2    // segment and step
	VPSRLW       $4, Y0, Y0
	VPMINSW      Y9, Y0, Y0
	VPMAXSW      Y0, Y2, Y2     // or one of the even steps from 0 on
	VPAND        Y12, Y1, Y1
	VPXOR        Y1, Y2, Y2
	VPXOR        Y10, Y2, Y2
	VEXTRACTI128 $1, Y2, X3
	VPACKUSWB    X3, X2, X2
	VMOVDQU      X2, (DI)(AX*1)
	ADDQ         $16, AX
	CMPQ         AX, CX
	JB           loop
	VZEROUPPER
	RET

// A table of the eight segments fits into a register, where VPSHUFB looks it up.
TEXT ·decodeBlocks(SB), NOSPLIT, $0-32
	MOVQ           s+0(FP), BX
	MOVQ           pcm+8(FP), DI
	MOVQ           payload+16(FP), SI
	MOVQ           n+24(FP), CX
	VBROADCASTI128 segments_first(BX), Y8
	VBROADCASTI128 segments_step(BX), Y9
	VPBROADCASTW   segments_zero(BX), Y10
	ALL(7, X11, Y11)
	ALL(15, X12, Y12)
	ALL(0x0202, X13, Y13)
	ALL(0x0100, X14, Y14)
	XORQ           AX, AX

loop:
	VPMOVZXBW (SI)(AX*1), Y0
	VPXOR     Y10, Y0, Y0
	VPSRLW    $4, Y0, Y1
	VPAND     Y11, Y1, Y1    // the segment
	VPMULLW   Y13, Y1, Y1
	VPADDW    Y14, Y1, Y1    // where its two octets are in a table
	VPSHUFB   Y1, Y8, Y2
	VPSHUFB   Y1, Y9, Y3
	VPAND     Y12, Y0, Y1
	VPMULLW   Y3, Y1, Y1
	VPADDW    Y2, Y1, Y1     // the magnitude
	VPSLLW    $8, Y0, Y0
	VPSRAW    $15, Y0, Y0    // the sign
	VPXOR     Y0, Y1, Y1
	VPSUBW    Y0, Y1, Y1
	VMOVDQU   Y1, (DI)(AX*2)
	ADDQ      $16, AX
	CMPQ      AX, CX
	JB        loop
	VZEROUPPER
	RET
