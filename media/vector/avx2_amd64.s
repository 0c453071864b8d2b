#include "go_asm.h"
#include "textflag.h"

// In each loop AX counts the samples up to CX, which is a multiple of 8 and not 0.

// HIGHEST puts the highest of the 8 numbers in Y0 into AX.
#define HIGHEST \
	VEXTRACTI128 $1, Y0, X1; \
	VPMAXSD      X1, X0, X0; \
	VPSHUFD      $0x4e, X0, X1; \
	VPMAXSD      X1, X0, X0; \
	VPSHUFD      $0xb1, X0, X1; \
	VPMAXSD      X1, X0, X0; \
	VMOVD        X0, AX

// LOW_HALVES puts the low 16 bits of the 8 numbers at an address into X0. Y7 is zero.
#define LOW_HALVES(address) \
	VPBLENDW     $0x55, address, Y7, Y0; \
	VEXTRACTI128 $1, Y0, X1; \
	VPACKUSDW    X1, X0, X0

// A sample times the gain needs more than 32 bits. So it is multiplied by the gain's whole part
// and by its fraction, one after the other.
TEXT ·mixBlocks(SB), NOSPLIT, $0-48
	MOVQ         sum+0(FP), DX
	MOVQ         out+8(FP), DI
	MOVQ         pcm+16(FP), SI
	MOVQ         n+24(FP), CX
	MOVQ         gain+32(FP), BX
	MOVWLZX      BX, AX
	VMOVD        AX, X6
	VPBROADCASTD X6, Y6          // the fraction
	SHRQ         $16, BX
	VMOVD        BX, X7
	VPBROADCASTD X7, Y7          // the whole part
	VPXOR        Y0, Y0, Y0      // the peak
	XORQ         AX, AX

loop:
	VPMOVSXWD (SI)(AX*2), Y1
	VPMULLD   Y6, Y1, Y2
	VPSRAD    $16, Y2, Y2
	VPMULLD   Y7, Y1, Y1
	VPADDD    Y2, Y1, Y1
	VMOVDQU   Y1, (DI)(AX*4)
	VPADDD    (DX)(AX*4), Y1, Y2
	VMOVDQU   Y2, (DX)(AX*4)
	VPABSD    Y1, Y1
	VPMAXSD   Y1, Y0, Y0
	ADDQ      $8, AX
	CMPQ      AX, CX
	JB        loop
	HIGHEST
	MOVQ      AX, ret+40(FP)
	VZEROUPPER
	RET

TEXT ·peakBlocks(SB), NOSPLIT, $0-24
	MOVQ  pcm+0(FP), SI
	MOVQ  n+8(FP), CX
	VPXOR Y0, Y0, Y0
	XORQ  AX, AX

loop:
	VPABSD  (SI)(AX*4), Y1
	VPMAXSD Y1, Y0, Y0
	ADDQ    $8, AX
	CMPQ    AX, CX
	JB      loop
	HIGHEST
	MOVQ    AX, ret+16(FP)
	VZEROUPPER
	RET

TEXT ·narrowBlocks(SB), NOSPLIT, $0-24
	MOVQ  out+0(FP), DI
	MOVQ  pcm+8(FP), SI
	MOVQ  n+16(FP), CX
	VPXOR Y7, Y7, Y7
	XORQ  AX, AX

loop:
	LOW_HALVES((SI)(AX*4))
	VMOVDQU X0, (DI)(AX*2)
	ADDQ    $8, AX
	CMPQ    AX, CX
	JB      loop
	VZEROUPPER
	RET

TEXT ·subtractBlocks(SB), NOSPLIT, $0-32
	MOVQ  out+0(FP), DI
	MOVQ  all+8(FP), DX
	MOVQ  own+16(FP), SI
	MOVQ  n+24(FP), CX
	VPXOR Y7, Y7, Y7
	XORQ  AX, AX

loop:
	LOW_HALVES((SI)(AX*4))
	VMOVDQU (DX)(AX*2), X1
	VPSUBW  X0, X1, X1
	VMOVDQU X1, (DI)(AX*2)
	ADDQ    $8, AX
	CMPQ    AX, CX
	JB      loop
	VZEROUPPER
	RET

TEXT ·widenBlocks(SB), NOSPLIT, $0-24
	MOVQ out+0(FP), DI
	MOVQ pcm+8(FP), SI
	MOVQ n+16(FP), CX
	XORQ AX, AX

loop:
	VPMOVSXWD (SI)(AX*2), Y0
	VCVTDQ2PS Y0, Y0
	VMOVUPS   Y0, (DI)(AX*4)
	ADDQ      $8, AX
	CMPQ      AX, CX
	JB        loop
	VZEROUPPER
	RET

TEXT ·halveBlocks(SB), NOSPLIT, $0-24
	MOVQ         out+0(FP), DI
	MOVQ         in+8(FP), SI
	MOVQ         n+16(FP), CX
	MOVL         $0x3f000000, AX // 0.5
	VMOVD        AX, X7
	VBROADCASTSS X7, Y7
	XORQ         AX, AX

loop:
	VMOVUPS (SI)(AX*8), Y0
	VHADDPS 32(SI)(AX*8), Y0, Y0
	VPERMPD $0xd8, Y0, Y0        // each half of the register has added by itself
	VMULPS  Y7, Y0, Y0
	VMOVUPS Y0, (DI)(AX*4)
	ADDQ    $8, AX
	CMPQ    AX, CX
	JB      loop
	VZEROUPPER
	RET

TEXT ·productBlocks(SB), NOSPLIT, $0-28
	MOVQ   x+0(FP), SI
	MOVQ   y+8(FP), DI
	MOVQ   n+16(FP), CX
	VXORPS Y0, Y0, Y0
	XORQ   AX, AX

loop:
	VMOVUPS      (SI)(AX*4), Y1
	VMULPS       (DI)(AX*4), Y1, Y1
	VADDPS       Y1, Y0, Y0
	ADDQ         $8, AX
	CMPQ         AX, CX
	JB           loop
	VEXTRACTF128 $1, Y0, X1
	VADDPS       X1, X0, X0
	VHADDPS      X0, X0, X0
	VHADDPS      X0, X0, X0
	VMOVSS       X0, ret+24(FP)
	VZEROUPPER
	RET

// BEND adds to Y0 what a block gets of the second difference at one place. Y2 and Y3 have the first and the
// second four of those, each twice.
#define BEND(place, half, choice) \
	VPERMILPS $choice, half, Y1; \
	VMULPS    (HighPass_bend+32*place)(BX), Y1, Y1; \
	VADDPS    Y1, Y0, Y0

TEXT ·highPassBlocks(SB), NOSPLIT, $0-32
	MOVQ         f+0(FP), BX
	MOVQ         out+8(FP), DI
	MOVQ         in+16(FP), SI
	MOVQ         n+24(FP), CX
	VBROADCASTSS (DI), Y6      // the last sample but one that came out
	VBROADCASTSS 4(DI), Y7     // and the last
	XORQ         AX, AX

loop:
	VMOVUPS    4(SI)(AX*4), Y1
	VMOVUPS    8(SI)(AX*4), Y2
	VSUBPS     Y1, Y2, Y2
	VSUBPS     (SI)(AX*4), Y1, Y1
	VSUBPS     Y1, Y2, Y2
	VPERM2F128 $0x11, Y2, Y2, Y3
	VPERM2F128 $0x00, Y2, Y2, Y2
	VXORPS     Y0, Y0, Y0
	BEND(0, Y2, 0x00)
	BEND(1, Y2, 0x55)
	BEND(2, Y2, 0xaa)
	BEND(3, Y2, 0xff)
	BEND(4, Y3, 0x00)
	BEND(5, Y3, 0x55)
	BEND(6, Y3, 0xaa)
	BEND(7, Y3, 0xff)
	VMULPS     HighPass_earlier(BX), Y6, Y6
	VMULPS     (HighPass_earlier+32)(BX), Y7, Y7
	VADDPS     Y6, Y0, Y0
	VADDPS     Y7, Y0, Y0
	VMOVUPS    Y0, 8(DI)(AX*4)
	VPERM2F128 $0x11, Y0, Y0, Y0
	VPERMILPS  $0xaa, Y0, Y6
	VPERMILPS  $0xff, Y0, Y7
	ADDQ       $8, AX
	CMPQ       AX, CX
	JB         loop
	VZEROUPPER
	RET

TEXT ·convolveBlocks(SB), NOSPLIT, $0-56
	MOVQ  out+0(FP), DI
	MOVQ  outStep+8(FP), R8
	MOVQ  in+16(FP), SI
	MOVQ  inStep+24(FP), R9
	MOVQ  taps+32(FP), BX
	MOVQ  length+40(FP), CX
	MOVQ  n+48(FP), DX
	MOVQ  $(1<<14), AX
	VMOVQ AX, X7                // for rounding

sample:
	VPXOR Y0, Y0, Y0
	XORQ  AX, AX

loop:
	VMOVDQU  (SI)(AX*2), Y1
	VPMADDWD (BX)(AX*2), Y1, Y1
	VPADDD   Y1, Y0, Y0
	ADDQ     $const_TapBlock, AX
	CMPQ     AX, CX
	JB       loop

	// The total of the eight sums may need more than 32 bits.
	VEXTRACTI128 $1, Y0, X1
	VPMOVSXDQ    X0, Y0
	VPMOVSXDQ    X1, Y1
	VPADDQ       Y1, Y0, Y0
	VEXTRACTI128 $1, Y0, X1
	VPADDQ       X1, X0, X0
	VPSRLDQ      $8, X0, X1
	VPADDQ       X1, X0, X0
	VPADDQ       X7, X0, X0
	VPSRLQ       $15, X0, X0    // the low 32 bits keep the sign
	VPACKSSDW    X0, X0, X0     // saturate
	VPEXTRW      $0, X0, (DI)
	LEAQ         (DI)(R8*2), DI
	LEAQ         (SI)(R9*2), SI
	DECQ         DX
	JNZ          sample
	VZEROUPPER
	RET
