// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/bougou/go-ipmi/pkg/command/app"

	"ferrite/bmc/internal/turns"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// The keys of driver_info that lead to a blade.
const (
	keyBridging       = "ipmi_bridging"
	keyLocalAddress   = "ipmi_local_address"
	keyTransitChannel = "ipmi_transit_channel"
	keyTransitAddress = "ipmi_transit_address"
	keyTargetChannel  = "ipmi_target_channel"
	keyTargetAddress  = "ipmi_target_address"
)

const (
	lastChannel = 15
	// busChunk is how many bytes of a sensor record or the FRU a blade is asked for at once: a message on its bus has 32 bytes in all.
	busChunk = 16
	// sensorQuirks concern the machine. All others concern the session, which for a blade is its chassis controller's.
	sensorQuirks = rmcp.QuirkMixed | rmcp.QuirkAwake | rmcp.QuirkOwned
)

// bridge is rule 7.
func bridge(n *node.Node) (string, error) {
	v, there := n.DriverInfo[keyBridging]
	if !there {
		return "no", nil
	}
	kind, ok := str(v)
	need, known := map[string][]string{
		"no": nil, "single": {keyTargetChannel, keyTargetAddress},
		"dual": {keyTargetChannel, keyTargetAddress, keyTransitChannel, keyTransitAddress},
	}[kind]
	if !ok {
		kind = "None"
	}
	if !known {
		return "", invalid(n, "Invalid value for ipmi_bridging: %s, the valid value can be one of: ['no', 'single', 'dual']", kind)
	}
	var missing []string
	for _, key := range need {
		if n.DriverInfo[key] == nil {
			missing = append(missing, "'"+key+"'")
		}
	}
	if len(missing) > 0 {
		return "", invalid(n, "[%s] not provided", strings.Join(missing, ", "))
	}
	return kind, nil
}

// parseRoute reads the way to a blade. It refuses the addresses for which ipmitool leaves out a hop: the same keys would then name one
// machine in Ironic and another here, or a machine that a node without bridging names too (S15).
func parseRoute(info map[string]any, kind string) (t rmcp.Route, err error) {
	if kind == "no" {
		return t, nil
	}
	read := func(key string, least, most uint64) byte {
		s, _ := str(info[key])
		v, bad := strconv.ParseUint(strings.TrimSpace(s), 0, 8) // as in node.MachineOf
		wrong := bad != nil || v < least || v > most
		if wrong && err == nil {
			err = fmt.Errorf("%s is %.40q: wanted a number from %d to %d (%#x)", key, s, least, most, most)
		}
		return byte(v)
	}
	if t.Local = rmcp.BMCAddress; info[keyLocalAddress] != nil {
		t.Local = read(keyLocalAddress, 1, 0xff)
	}
	t.Target = rmcp.Hop{Channel: read(keyTargetChannel, 0, lastChannel), Address: read(keyTargetAddress, 1, 0xff)}
	if kind == "dual" {
		t.Transit = rmcp.Hop{Channel: read(keyTransitChannel, 0, lastChannel), Address: read(keyTransitAddress, 1, 0xff)}
	}
	own := func(key, instead string) error {
		return fmt.Errorf("%s %#x is the controller's own address, to which ipmitool does not bridge: set %s=%s to do as it does, or %s to the controller's real address",
			key, t.Local, keyBridging, instead, keyLocalAddress)
	}
	switch {
	case err != nil:
		return t, err
	case t.Target.Address == t.Local:
		return t, own(keyTargetAddress, "no")
	case t.Transit.Address == t.Local:
		return t, own(keyTransitAddress, "single")
	default:
		return t, nil
	}
}

// bridged reports whether a node is a blade behind a chassis controller.
func bridged(n *node.Node) bool {
	kind, _ := bridge(n) // an invalid one is reported by every command
	return kind != "no"
}

// chunkFor is the size of the first read of a record, at most the one that is usual for a BMC.
func chunkFor(n *node.Node, usual int) int {
	if bridged(n) {
		return min(usual, busChunk)
	}
	return usual
}

// awaitTurn is bmc.Driver.AwaitTurn. Only blades have neighbours to wait for.
func (d driver) awaitTurn(ctx context.Context, n *node.Node) error {
	if !bridged(n) {
		return nil
	}
	k, err := d.key(ctx, n, "")
	if err != nil {
		return ctx.Err() // the command reports the other one
	}
	return d.e.AwaitTurn(turns.For(ctx, n), k)
}

// stillThere wraps the asker of a blade, so that a blade that has begun to hang ends the walk through its records. The engine can only
// say that the chassis controller lives, which would make each record that follows look like one that the blade ignores.
func stillThere(ask asker) asker {
	return func(q rmcp.Request) ([]byte, error) {
		data, err := ask(q)
		if !engine.Silent(err) {
			return data, err
		}
		if _, other := ask(encode(&app.GetDeviceIDRequest{})); other != nil && !answered(other) {
			return nil, engine.Lasting(other)
		}
		return nil, err
	}
}

// onBlade makes the sensors of a blade's own controller count as the BMC's. Its records name it by its address on the bus, or as a BMC.
func (s *sensor) onBlade(t rmcp.Route) {
	own := s.owner == t.Target.Address || s.owner == rmcp.BMCAddress
	onItsBus := s.channel == 0 || s.channel == t.Target.Channel
	if t.Bridged() && own && onItsBus {
		s.owner, s.channel = rmcp.BMCAddress, 0
	}
}
