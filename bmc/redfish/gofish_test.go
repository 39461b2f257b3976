// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"crypto/tls"
	"net/http"
	"slices"
	"testing"

	"github.com/stmcginnis/gofish"
	"github.com/stmcginnis/gofish/schemas"

	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// The engine and gofish over net/http see the same, or fail alike, with every vendor and fault.
func TestGofishAgrees(t *testing.T) {
	slow.Costly(t)
	eachVendor(t, func(t *testing.T, _ string, r *rig) {
		client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
		defer client.CloseIdleConnections()
		c := must(gofish.Connect(gofish.ClientConfig{
			Endpoint: r.server.URL(0), Username: "admin", Password: "password", BasicAuth: true, HTTPClient: client, NoModifyTransport: true, ReuseConnections: true,
		}))
		r.n.DriverInfo["redfish_auth_type"] = "basic"
		h := r.handle()
		equal(t, "healthy", poll(h), off)
		for i, fault := range slow.Sample(simredfish.Faults(), 5) {
			r.bmc.SetFault(fault)
			r.host.SetPower(i%2 == 0)
			want := []node.PowerState{node.PowerOn, node.PowerOff}[i%2]
			var ours, theirs []node.PowerState
			for range 2 { // a busy BMC refuses every third request
				ours = append(ours, poll(h).state)
				if system, err := schemas.GetComputerSystem(c, r.bmc.SystemPath()); err == nil {
					theirs = append(theirs, map[string]node.PowerState{"On": node.PowerOn, "Off": node.PowerOff}[string(system.PowerState)])
				}
			}
			readable := fault != simredfish.Half && fault != simredfish.NullPower
			partial := fault == simredfish.PartialSystem || fault == simredfish.PartialNameless // gofish goes by the status
			equal(t, string(fault), []bool{slices.Contains(ours, want), slices.Contains(theirs, want)}, []bool{readable, readable && !partial})
		}
	})
}
