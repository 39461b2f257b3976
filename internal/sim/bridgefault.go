// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"fmt"
	"maps"
	"slices"
)

// BridgeFault is how a chassis controller treats the messages for one blade. With "", it accepts each message in one packet, and
// passes the blade's answer on in another. A blade that hangs is a dead BMC, and one that answers late has a latency.
type BridgeFault string

// The forms of answers that ipmitool and OpenIPMI know, and the failures of a bus. BridgeFault.Does describes them.
const (
	BridgeEmbedded   BridgeFault = "embedded"
	BridgeWrapped    BridgeFault = "wrapped"
	BridgeAnonymous  BridgeFault = "anonymous"
	BridgeOvertaking BridgeFault = "overtaking"
	BridgeRepeated   BridgeFault = "repeated"
	BridgeLossy      BridgeFault = "lossy"
	BridgeBusy       BridgeFault = "busy"
	BridgeTimeout    BridgeFault = "timeout"
	BridgeAbsent     BridgeFault = "absent"
)

var bridgeFaults = map[BridgeFault]string{
	BridgeEmbedded:   "sends nothing until the blade has answered, and puts that answer into its reply to Send Message",
	BridgeWrapped:    "accepts a message, and puts the answer into a second reply to Send Message",
	BridgeAnonymous:  "passes answers on under its own address, so that they do not name the blade",
	BridgeOvertaking: "passes the answer on before it has accepted the message",
	BridgeRepeated:   "passes answers on under its own address, and again in a new packet 2 s later",
	BridgeLossy:      "loses every other answer of the blade",
	BridgeBusy:       "refuses every other message as busy (C0h) or for lost arbitration (81h)",
	BridgeTimeout:    "delivers messages, and reports a bus error (82h) or a timeout (C3h) in place of the answer",
	BridgeAbsent:     "finds the slot empty (83h, NAK on write)",
}

// BridgeFaults lists them all.
func BridgeFaults() []BridgeFault { return slices.Sorted(maps.Keys(bridgeFaults)) }

// Does says in a few words what the controller does, "" = there is no such fault.
func (f BridgeFault) Does() string { return bridgeFaults[f] }

func (f BridgeFault) valid() error {
	if f == "" || f.Does() != "" {
		return nil
	}
	return fmt.Errorf("bridge fault is %q: wanted one of %v, or \"\"", f, BridgeFaults())
}

// SetBridgeFault changes how the blade's messages are treated. An unknown fault changes nothing.
func (b *BMC) SetBridgeFault(f BridgeFault) error {
	if err := f.valid(); err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.bridgeFault, b.relayed = f, 0
	return nil
}
