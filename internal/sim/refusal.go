// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

// Refusals of a login whose status misleads.
const (
	Suite17Only  Fault = "suite17-only"  // FreeIPMI's list of bugs, LAN authentication 28: Intel M50CYP
	OperatorRole Fault = "operator-role" // pyghmi, commit 5c36f63
)

// suite17Refused maps the faults that disable cipher suite 17 to the status in their Open Session Response.
var suite17Refused = map[Fault]byte{Suite17Role: statusRoleTooHigh, Suite17Parameter: statusBadParameter, Suite17Full: statusNoResources}

// deny answers a handshake message with a status other than 0; console is the client's session id, 0 = the BMC does not know it.
// OpenBMC fills its answer in only on success: its refusal is a message of full length that holds the status alone.
func (b *BMC) deny(out []byte, tag, status byte, console uint32) int {
	if b.fault == OpenBMC {
		clear(out[:rakp2Len])
		out[1] = status
		return rakp2Len
	}
	return replyHead(out, tag, status, console)
}

// rakp2Len is the length of RAKP 2 without its code.
const rakp2Len = 40

// unknownName is the status for a user that the BMC does not have.
func (b *BMC) unknownName(name string) byte {
	if b.fault == OpenBMC && name == "" {
		return statusBadParameter
	}
	return statusBadName
}

// highest is the privilege level that a session may be raised to, whatever was agreed when it was opened.
func (b *BMC) highest(s *session) byte {
	switch {
	case b.fault == Suite17User && s.suite == &suites[1]:
		return privUser
	case b.fault == OperatorOnly:
		return privOperator
	default:
		return privAdmin
	}
}
