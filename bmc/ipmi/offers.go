// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"fmt"

	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// Properties describes the keys of driver_info. The caller must not change it.
func Properties() map[string]string { return properties }

// ConsoleEnabled asks whether Serial over LAN is switched on for the channel in use (IPMI v2.0, section 26.3). It opens no console.
func (e *Client) ConsoleEnabled(ctx context.Context, n *node.Node) (bool, error) {
	const netTransport, getSOLParameter, thisChannel, solEnable = 0x0c, 0x22, 0x0e, 1
	request := rmcp.Request{NetFn: netTransport, Cmd: getSOLParameter, Data: []byte{thisChannel, solEnable, 0, 0}}
	data, err := driver{e}.send(ctx, n, "sol info", &engine.Call{Look: true}, request)
	if err != nil {
		return false, err
	}
	if len(data) < 2 {
		return false, fmt.Errorf("the BMC's answer about Serial over LAN is too short: wanted 2 bytes, found %d", len(data))
	}
	return data[1]&1 == 1, nil
}
