// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sol

import (
	"encoding/binary"
	"fmt"
	"net/netip"

	"ferrite/bmc/ipmi/rmcp"
)

// Commands about payloads and sessions (IPMI v2.0, sections 22, 24 and 26).
const (
	cmdSessionInfo  = 0x3d
	cmdActivate     = 0x48
	cmdDeactivate   = 0x49
	cmdInstanceInfo = 0x4b

	netTransport  = 0x0c
	cmdActivating = 0x20

	instance = 1
	byID     = 0xff // Get Session Info: a session id follows

	protectedFlags = 0xc4 // encrypted, authenticated, serial alerts deferred
	plainFlags     = 0x08
)

var instanceData = []byte{rmcp.PayloadSOL, instance}

// request builds one of these commands; session is the id that it asks about or closes.
func request(cmd byte, session uint32) rmcp.Request {
	r := rmcp.Request{NetFn: rmcp.NetApp, Cmd: cmd}
	switch cmd {
	case cmdInstanceInfo:
		r.Data = instanceData
	case cmdSessionInfo:
		r.Data = binary.LittleEndian.AppendUint32([]byte{byID}, session)
	case rmcp.CmdCloseSession:
		r.Data = binary.LittleEndian.AppendUint32(nil, session)
	default:
		r.Data = []byte{rmcp.PayloadSOL, instance, 0, 0, 0, 0}
	}
	return r
}

// parseHolder reads which session has the payload, 0 = none, from Get Payload Instance Info.
func parseHolder(p rmcp.Reply, quirks rmcp.Quirk) (session uint32, known bool) {
	if p.Code != 0 || len(p.Data) < 4 || quirks&rmcp.QuirkSOLStatus != 0 {
		return 0, false
	}
	return binary.LittleEndian.Uint32(p.Data), true
}

// describe names a session for users, from Get Session Info.
func describe(session uint32, p rmcp.Reply) string {
	if p.Code != 0 || len(p.Data) < 6 {
		return fmt.Sprintf("BMC session 0x%08x", session)
	}
	who := fmt.Sprintf("BMC user %d", p.Data[3]&0x3f)
	if len(p.Data) >= 10 {
		if a := netip.AddrFrom4([4]byte(p.Data[6:10])); !a.IsUnspecified() {
			who += " at " + a.String()
		}
	}
	return who
}

// noSuchSession reports whether Get Session Info says that the session has ended.
func noSuchSession(p rmcp.Reply) bool {
	const notPresent, invalidField = 0xcb, 0xcc
	return p.Code == notPresent || p.Code == invalidField || p.Code == 0 && len(p.Data) == 3
}

// IsEndNotice reports whether a message is the request SOL Activating with state "inactive", which some BMCs send to a session
// that loses the payload. The state stands where a reply has its code.
func IsEndNotice(p rmcp.Reply) bool {
	return p.NetFn == netTransport && p.Cmd == cmdActivating && p.Code&0x0f == 0
}
