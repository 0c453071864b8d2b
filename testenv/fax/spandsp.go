package fax

import (
	"sync"

	"github.com/ebitengine/purego"
)

// library has the functions of spandsp 0.0.6.
type library struct {
	faxInit           func(memory uintptr, calling int32) uintptr
	faxT30            func(fax uintptr) uintptr
	faxTransmitOnIdle func(fax uintptr, on int32)
	faxRx, faxTx      func(fax uintptr, samples *int16, n int32) int32
	faxFree           func(fax uintptr)

	terminalInit              func(memory uintptr, calling int32, send, user uintptr) uintptr
	terminalT30, terminalCore func(terminal uintptr) uintptr
	terminalAdvance           func(terminal uintptr, samples int32)
	terminalFree              func(terminal uintptr)
	coreReceive               func(core uintptr, ifp *byte, n int32, sequence uint16)

	setECM     func(t30 uintptr, on int32)
	setTxFile  func(t30 uintptr, path string, first, last int32)
	setRxFile  func(t30 uintptr, path string, last int32)
	active     func(t30 uintptr) int32
	statistics func(t30 uintptr, to *statistics)
	explain    func(status int32) string
}

// statistics is t30_stats_t, with room to spare.
type statistics struct {
	bitRate, _, _, pages, _, _, _, _, rows, _, _, badRows, _, _, status int32

	_ [16]int32
}

var load = sync.OnceValues(func() (*library, error) {
	handle, err := purego.Dlopen("libspandsp.so.2", purego.RTLD_NOW)
	if err != nil {
		return nil, err
	}
	l := new(library)
	for name, function := range map[string]any{
		"fax_init": &l.faxInit, "fax_get_t30_state": &l.faxT30, "fax_set_transmit_on_idle": &l.faxTransmitOnIdle,
		"fax_rx": &l.faxRx, "fax_tx": &l.faxTx, "fax_free": &l.faxFree,
		"t38_terminal_init": &l.terminalInit, "t38_terminal_get_t30_state": &l.terminalT30,
		"t38_terminal_get_t38_core_state": &l.terminalCore, "t38_terminal_send_timeout": &l.terminalAdvance,
		"t38_terminal_free": &l.terminalFree, "t38_core_rx_ifp_packet": &l.coreReceive,
		"t30_set_ecm_capability": &l.setECM, "t30_set_tx_file": &l.setTxFile, "t30_set_rx_file": &l.setRxFile,
		"t30_call_active": &l.active, "t30_get_transfer_statistics": &l.statistics, "t30_completion_code_to_str": &l.explain,
	} {
		purego.RegisterLibFunc(function, handle, name)
	}
	return l, nil
})
