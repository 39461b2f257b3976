// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/testkit/slow"
)

func TestAnInstallerDoesNotFollowAMovedCard(t *testing.T) { // S19, H1
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		r := newInstallerRig(t, 2, nil)
		for i, serial := range []string{"OWN", "NEIGHBOUR"} {
			r.bmcs.BMC(i).SetSerial(serial)
		}
		name := r.free(0)
		r.free(1)
		r.farm.SetSerial(0, "NEIGHBOUR") // the machine that boots by the node's card
		r.install(202, name, client.Deployment{Installer: r.byKernel(callsDone + "poweroff\n")})
		r.settles(name, "deploy failed", "network card seems to be in the machine of node")
		require.Zero(t, r.farm.Look(0).Installs)

		r.want(200, "PATCH", "nodes/"+name, `[{"op":"add","path":"/driver_info/accept_machine","value":"NEIGHBOUR"}]`)
		again := r.byKernel(callsDone + "poweroff\n")
		again.Reinstall = true
		r.install(202, name, client.Deployment{Installer: again})
		r.installedOnce(0, name)
	})
}
