// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
	"ferrite/node"
	"ferrite/node/rootdevice"
)

func TestTheReportNamesTheDiskThatWasWritten(t *testing.T) {
	planned := rootdevice.Label(map[string]any{"name": "/dev/sda", "serial": "OS1"})
	writtenTo := func(serial string) *client.Node {
		disk := node.WrittenDisk{Identity: map[string]any{"serial": serial, "size": float64(1 << 30)}}
		return &client.Node{DriverInternalInfo: map[string]any{node.DeployedKey: disk.AddTo(nil, &node.Node{})}}
	}

	assert.Equal(t, planned, writtenDisk(writtenTo("OS1"), planned))
	assert.Equal(t, planned, writtenDisk(&client.Node{}, planned))
	assert.Equal(t, "a disk (1 GiB, serial S1)", writtenDisk(writtenTo("S1"), planned))
}
