// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fake_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/bmc/fake"
	"ferrite/node"
)

func TestLine(t *testing.T) {
	t.Parallel()
	d, n := fake.New(fake.Config{}), &node.Node{UUID: "u", Name: "n1"}
	var first, second bmctest.Screen
	_, err := d.Serial.OpenLine(t.Context(), n, bmctest.Permit{Dead: true}, &first, false)
	require.ErrorIs(t, err, bmc.ErrPermit)
	old, err := d.Serial.OpenLine(t.Context(), n, bmctest.Permit{}, &first, false)
	require.NoError(t, err)
	old.Write([]byte("seq 2\r"))
	first.Await(t, "n1:~# seq 2\r\n1\r\n2\r\n")

	_, err = d.Serial.OpenLine(t.Context(), n, bmctest.Permit{}, &second, false)
	require.ErrorIs(t, err, bmc.ErrLineTaken)
	line, err := d.Serial.OpenLine(t.Context(), n, bmctest.Permit{}, &second, true)
	require.NoError(t, err)
	defer line.Close()
	first.AwaitEvent(t, bmc.LineLost)
	require.Zero(t, old.Write([]byte("x")))
	old.Close()

	require.NoError(t, d.Power.SetPower(t.Context(), n, bmc.On, bmctest.Permit{}))
	second.Await(t, "Booting from pxe")
}
