// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc"
	"ferrite/bmc/fake"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/persistence"
)

// quotingMedia fails as BMCs do: with the URL in the message.
type quotingMedia struct{ bmc.VirtualMedia }

func (quotingMedia) AttachMedia(_ context.Context, _ *node.Node, _, url string, _ bmc.Permit) error {
	return errors.New("cannot mount " + url)
}

func TestAFailedAttachHidesTheSecretsOfItsURL(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *Config) {
			c.Drivers["fake"] = fake.New(fake.Config{})
			c.Drivers["fake"].Media = quotingMedia{}
		})
		id := w.create(func(n *node.Node) { n.Driver = "fake-hardware" })
		w.must(id, node.AttachMedia{Device: node.MediaCD, URL: "http://images.example/a.iso?sig=hunter2"})
		n := w.wait(id, "the failure", func(n *node.Node) bool { return n.LastError != "" })
		assert.Contains(t, n.LastError, "cannot mount "+node.Masked)
		assert.Empty(t, n.RecordedMedia(node.MediaCD))
	})
}

func TestABootModeThatNeedsARebootIsNoted(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *Config) {
			c.Drivers["fake"] = fake.New(fake.Config{})
			c.Drivers["fake"].Caps.Recorded = false // so it is read back, and answers with the old mode
		})
		id := w.create(func(n *node.Node) { n.Driver, n.BootMode = "fake-hardware", "bios" })
		w.must(id, node.SetBootMode{Mode: "uefi"})
		w.wait(id, "the new mode", func(n *node.Node) bool { return n.BootMode == "uefi" })
		var history strings.Builder
		w.store.Scan(persistence.KindHistory, id+"/", func(r persistence.Record) bool {
			history.WriteString(r.Value.(*node.Entry).Event)
			return true
		})
		assert.Contains(t, history.String(), "reboot the machine to apply the change")
	})
}
