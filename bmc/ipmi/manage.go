// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/bougou/go-ipmi/pkg/command/app"
	"github.com/bougou/go-ipmi/pkg/command/chassis"
	"github.com/bougou/go-ipmi/pkg/types"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

const longestLight = 255 * time.Second

// ResetBMC is Cold or Warm Reset (IPMI v2.0, sections 20.2 and 20.3), sent once.
func (d driver) ResetBMC(ctx context.Context, n *node.Node, cold bool, p bmc.Permit) error {
	name, req := "bmc reset warm", types.Request(&app.WarmResetRequest{})
	if cold {
		name, req = "bmc reset cold", &app.ColdResetRequest{}
	}
	_, err := d.send(ctx, n, name, &engine.Call{Priv: rmcp.PrivAdmin, Mutating: true, Once: true, Permit: p}, encode(req))
	return err
}

// Identify is Chassis Identify (IPMI v2.0, section 28.5). Keeping the light on indefinitely is new in v2.0.
func (d driver) Identify(ctx context.Context, n *node.Node, span time.Duration, p bmc.Permit) error {
	if span > longestLight {
		return invalid(n, "The identify light can be on for %d seconds at most, or indefinitely: found %s.", int(longestLight.Seconds()), span)
	}
	seconds := byte((span + time.Second - 1) / time.Second) // rounded up: a part of a second is not "off"
	req := encode(shortened{&chassis.ChassisIdentifyRequest{IdentifyInterval: seconds}})
	if span < 0 { // A BMC that does not know the second byte lights it for the maximum time.
		req = encode(&chassis.ChassisIdentifyRequest{IdentifyInterval: 0xff, ForceIdentifyOn: true})
	}
	_, err := d.send(ctx, n, "chassis identify", &engine.Call{Priv: rmcp.PrivOperator, Mutating: true, Permit: p}, req)
	return err
}

// SendRaw sends any request at most once, because its effect is unknown.
func (d driver) SendRaw(ctx context.Context, n *node.Node, request []byte, p bmc.Permit) ([]byte, error) {
	if len(request) < 2 || len(request) > maxRaw || request[0] > 0x3f || request[0]&1 != 0 {
		return nil, invalid(n, "A raw request has an even network function below 0x40, a command and up to %d bytes of data: found %s.", maxRaw-2, hexBytes(request))
	}
	if request[0] == rmcp.NetApp && request[1] == rmcp.CmdSendMessage && bridged(n) {
		return nil, invalid(n, "A raw Send Message cannot go to a blade, because its answer would look like the chassis controller's: use ipmi_bridging=dual for a second hop.")
	}
	return d.send(ctx, n, "raw "+shown(request), &engine.Call{Priv: rmcp.PrivAdmin, Mutating: true, Once: true, Permit: p},
		rmcp.Request{NetFn: request[0], Cmd: request[1], Data: request[2:]})
}

// shown formats a request for errors, redacting the data of Set User Password (IPMI v2.0, section 22.30).
func shown(request []byte) string {
	if request[0] == rmcp.NetApp && request[1] == 0x47 {
		return hexBytes(request[:2]) + " " + node.Masked
	}
	return hexBytes(request)
}

// maxRaw is the largest request that fits into one packet on every BMC.
const maxRaw = 200

// hexBytes formats bytes as Ironic's raw_bytes do.
func hexBytes(b []byte) string {
	words := make([]string, len(b))
	for i, x := range b {
		words[i] = fmt.Sprintf("0x%02x", x)
	}
	return strings.Join(words, " ")
}
