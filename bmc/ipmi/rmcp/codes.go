// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rmcp

import (
	"bytes"
	"errors"
	"fmt"
)

var (
	// ErrAnswered marks errors that the BMC answered with.
	ErrAnswered = errors.New("the BMC refused")
	// ErrPrivilege marks refusals for insufficient privilege.
	ErrPrivilege = errors.New("insufficient privilege")
)

// codes are completion codes (IPMI v2.0, table 5-2); busy ones are worth another try.
var codes = map[byte]struct {
	text string
	busy bool
}{
	0xc0: {"node busy", true}, 0xc1: {"invalid command", false}, 0xc2: {"invalid command for this LUN", false},
	0xc3: {"timeout while processing the command", true}, 0xc4: {"out of space", true},
	0xc5: {"reservation canceled", false}, 0xc6: {"request data truncated", false},
	0xc7: {"request data length invalid", false}, 0xc9: {"parameter out of range", false},
	0xcb: {"requested data not present", false}, 0xcc: {"invalid data field in request", false},
	0xce: {"command response could not be provided", false}, 0xd0: {"SDR repository in update mode", false},
	0xd1: {"device in firmware update mode", false}, 0xd2: {"BMC initialization in progress", true},
	0xd3: {"destination unavailable", false}, 0xd4: {"insufficient privilege level", false},
	0xd5: {"command not supported in the present state", false}, 0xd6: {"command disabled or unavailable", false},
	0xff: {"unspecified error", false},
}

// Codes that are checked in several places.
const (
	CodeReservation = 0xc5 // another client has made a newer reservation
	CodePrivilege   = 0xd4 // a higher privilege level is wanted
)

// Completion is a completion code as an error.
type Completion byte

// Busy reports whether the command is worth another try.
func (c Completion) Busy() bool { return codes[byte(c)].busy }

// Words returns the code's description, "" = not a standard code.
func (c Completion) Words() string { return codes[byte(c)].text }

// Vague reports whether the code leaves open whether the command was carried out.
func (c Completion) Vague() bool { return bytes.IndexByte(unsaid, byte(c)) >= 0 }

// Final reports whether the code is permanent, so that a retry would get it again.
func (c Completion) Final() bool { return bytes.IndexByte(final, byte(c)) >= 0 }

// Denies reports whether the code, from Set Session Privilege Level, denies the user that level.
func (c Completion) Denies() bool { return bytes.IndexByte(denials, byte(c)) >= 0 }

// Error names the code.
func (c Completion) Error() string {
	if known, ok := codes[byte(c)]; ok {
		return fmt.Sprintf("completion code 0x%02x, %s", byte(c), known.text)
	}
	return fmt.Sprintf("completion code 0x%02x", byte(c))
}

// Is matches CodePrivilege to ErrPrivilege.
func (c Completion) Is(target error) bool { return c == CodePrivilege && target == ErrPrivilege }

// CodeError is the error of a BMC that answered with this code.
func CodeError(code byte) error { return fmt.Errorf("%w: %w", ErrAnswered, Completion(code)) }

// RefusedWith reports whether the BMC answered with one of these codes.
func RefusedWith(err error, codes ...byte) bool {
	var c Completion
	return errors.As(err, &c) && bytes.IndexByte(codes, byte(c)) >= 0
}

// Classes of completion codes (IPMI v2.0, table 5-2). Only those in final are permanent; any other may clear within seconds, which
// is why Ironic retries after all of them.
var (
	final = []byte{0xc1, 0xc2, 0xc6, 0xc7, 0xc8, 0xc9, 0xca, 0xcb, 0xcc, 0xcd, 0xd4}
	// unsaid codes leave open whether the command was carried out.
	unsaid = []byte{0xc3, 0xce, 0xff}
	// denials are the codes of Set Session Privilege Level for users who may not have the level (section 22.18).
	denials = []byte{0x80, 0x81, 0x82, 0xd4}
)
