// Package pcapng writes UDP datagrams with comments to a capture file (draft-ietf-opsawg-pcapng), which Wireshark and libpcap read.
package pcapng
