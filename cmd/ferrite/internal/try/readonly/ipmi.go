// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package readonly

import (
	"errors"
	"fmt"

	"ferrite/bmc/ipmi/engine"
)

// ErrNotReading says that a request was not sent, because it could change something.
var ErrNotReading = errors.New("the check only reads, and has not sent this request")

// readingCommands are the IPMI commands that may pass, by network function and number. Sensor records cannot be read in parts without
// a reservation, which changes nothing that is stored: at worst, another reader has to reserve again.
var readingCommands = map[[2]byte]string{
	{0x00, 0x01}: "Get Chassis Status",
	{0x00, 0x09}: "Get System Boot Options",
	{0x04, 0x20}: "Get Device SDR Info",
	{0x04, 0x21}: "Get Device SDR",
	{0x04, 0x22}: "Reserve Device SDR Repository",
	{0x04, 0x23}: "Get Sensor Reading Factors",
	{0x04, 0x2d}: "Get Sensor Reading",
	{0x06, 0x01}: "Get Device ID",
	{0x06, 0x37}: "Get System GUID",
	{0x0a, 0x10}: "Get FRU Inventory Area Info",
	{0x0a, 0x11}: "Read FRU Data",
	{0x0a, 0x20}: "Get SDR Repository Info",
	{0x0a, 0x22}: "Reserve SDR Repository",
	{0x0a, 0x23}: "Get SDR",
	{0x0a, 0x40}: "Get SEL Info",
	{0x0a, 0x43}: "Get SEL Entry",
	{0x0c, 0x22}: "Get SOL Configuration Parameters",
}

// IPMI sends a call if its command only reads.
func IPMI(c *engine.Call, send func() ([]byte, error)) ([]byte, error) {
	netfn := c.Request.NetFn & 0x3f // the other two bits are the LUN
	if readingCommands[[2]byte{netfn, c.Request.Cmd}] == "" {
		return nil, fmt.Errorf("%w: network function 0x%02x, command 0x%02x", ErrNotReading, netfn, c.Request.Cmd)
	}
	return send()
}
