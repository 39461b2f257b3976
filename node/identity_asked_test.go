// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node/gate"
)

func TestAnUnreadMachineIsIdentifiedBeforeItCanBeHarmed(t *testing.T) { // I2
	n := &Node{ProvisionState: Available}
	for acts, want := range map[gate.Acts]bool{gate.SwitchesOff: true, gate.MayCrash: true, gate.Flashes: true, gate.Starts: false} {
		assert.Equal(t, want, Drivers{}.IdentifiesFirst(n, Effect{Acts: acts}, nil), acts)
	}
}
