// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rmcp

import (
	"bytes"
	"encoding/hex"
	"testing"
)

// sik is any session integrity key.
var sik = []byte("a session integrity key of 32 b.")

// Packets have the same layout as those between an independent client (ipmitool 1.8.19) and BMC (OpenIPMI).
func TestLayout(t *testing.T) {
	b := make([]byte, MaxPacket)
	n := PutMessage(b, NetApp, CmdDeviceID, 1, nil)
	if got, want := hex.EncodeToString(b[:n]), "2018c88104017a"; got != want {
		t.Errorf("Get Device ID is %s: wanted %s", got, want)
	}
	r, ok := ParseReply([]byte{0x81, 0x1c, 0x63, 0x20, 0x04, 0x01, 0x00, 0xaa, 0x31}, false)
	if !ok || r.NetFn != 7 || r.Cmd != 1 || r.RqSeq != 1 || r.Code != 0 || !bytes.Equal(r.Data, []byte{0xaa}) {
		t.Errorf("reply is %+v, %v", r, ok)
	}
	h := &Handshake{Suite: Suites[3], Login: Login{Priv: 4}, Own: 0x04030201}
	h.Begin(7)
	want := "0600ff070610000000000000000020000700000001020304000000080100000001000008010000000200000801000000"
	if got := hex.EncodeToString(h.Packet[:h.Size]); got != want {
		t.Errorf("Open Session Request is\n%s: wanted\n%s", got, want)
	}
}

func TestSealAndOpen(t *testing.T) {
	for id, su := range Suites {
		a, b := NewSession(su, sik, 1<<20|1, 77), NewSession(su, sik, 77, 1<<20|1)
		for n := range 40 {
			buf := make([]byte, MaxPacket)
			data := bytes.Repeat([]byte{byte(n)}, n)
			size := a.Seal(buf, NetApp, 0x42, data, sik[:16])
			h, why := Parse(buf[:size])
			if why != Accepted || h.ID != 77 || h.Seq != uint32(n+1) {
				t.Fatalf("suite %d: header %+v, %s", id, h, why)
			}
			m, why := b.Open(buf[:size], h)
			if why != Accepted || !bytes.Equal(m[6:len(m)-1], data) {
				t.Fatalf("suite %d, %d bytes: got %x, %s", id, n, m, why)
			}
		}
	}
}

func TestSealAllocatesNothing(t *testing.T) {
	s := NewSession(Suites[17], sik, 1, 2)
	buf := make([]byte, MaxPacket)
	if n := testing.AllocsPerRun(100, func() { s.Seal(buf, NetChassis, CmdChassisStatus, nil, sik[:16]) }); n > 0 {
		t.Errorf("%v allocations: wanted 0", n)
	}
}

func TestReplayWindow(t *testing.T) {
	s := &Session{}
	for i, c := range []struct {
		seq uint32
		ok  bool
	}{
		{0, false},
		{5, true},
		{5, false},
		{3, true},
		{3, false},
		{6, true},
		{70, true},
		{6, false},
		{5, false},
		{7, true},
		{7, false},
		{1 << 20, true},
		{1<<20 - 63, true},
		{1<<20 - 64, false},
		{1 << 20, false},
	} {
		if got := s.fresh(c.seq); got != c.ok {
			t.Errorf("%d. sequence %d: taken %v, wanted %v", i, c.seq, got, c.ok)
		}
	}
}
