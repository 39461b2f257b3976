// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rmcp

// Privilege levels (IPMI v2.0, table 13-17).
const (
	PrivUser     = 2
	PrivOperator = 3
	PrivAdmin    = 4
)

// Login is what a session is opened with. Nodes with equal logins share one (package unique).
type Login struct {
	User, Password string
	KG             string // key of the BMC: raw bytes, "" = the password
	Priv           byte
	Suite          byte // 0 = find out
	Quirks         Quirk
}

// Quirk is a set of a BMC's deviations from the standard.
type Quirk uint16

// Deviations from the standard, one bit each.
const (
	QuirkOpenPriv      Quirk = 1 << iota // the privilege level goes in the Open Session Request
	QuirkPadUser                         // the user name is padded to 16 bytes
	QuirkShort                           // only 16 bytes of the password count
	QuirkSuite3                          // suite 17 is not to be offered
	QuirkNoProbe                         // sessionless probes get no response
	QuirkMixed                           // discrete sensors have a number too
	QuirkAwake                           // sensors reported as disabled work anyway
	QuirkOwned                           // sensors that are said to be behind another controller are the BMC's own
	QuirkOld                             // a FreeIPMI quirk that is unsupported or unnecessary here
	QuirkSOLPlainFlags                   // Activate Payload must not ask for encryption
	QuirkSOLStatus                       // Get Payload Instance Info names the wrong session
)
