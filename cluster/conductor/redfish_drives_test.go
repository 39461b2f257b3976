// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/node"
)

// onTwoSleds runs a test with the available nodes r0 and r1 of one controller. Each boots an ISO image of its own.
func onTwoSleds(t *testing.T, oneManager bool, test func(*guardRig)) {
	onGateRig(t, 2, nil, func(r *guardRig) {
		r.redfish = simtest.RedfishWith(r.t, r.bmcs, simredfish.Config{Vendor: "hpe", Systems: 2, OneManager: oneManager})
		for i := range 2 {
			name := r.redfishNode(r.redfish, i,
				`,"boot_interface":"redfish-virtual-media","deploy_interface":"ramdisk","automated_clean":false`)
			r.move(name, "provide", "", "available")
			r.set(name, "/instance_info", fmt.Sprintf(`{"boot_iso":"nfs://h/%s.iso"}`, name))
		}
		test(r)
	})
}

func TestASharedDriveStaysWithItsInstance(t *testing.T) { // G4
	onTwoSleds(t, true, func(r *guardRig) {
		r.move("r0", "active", "", "active")
		r.restart()

		r.move("r1", "active", "", "deploy failed")
		assert.Contains(r.t, r.record("r1").LastError, "drives serve node r0")
		assert.NotContains(r.t, r.want(200, "GET", "nodes/r1/vmedia", ""), "r0.iso")
		r.move("r1", "deleted", "", "available")
		require.Equal(r.t, "nfs://h/r0.iso", r.bmcs.BMC(0).CD())

		r.move("r0", "deleted", "", "available")
		r.set("r1", "/instance_info", `{"boot_iso":"nfs://h/r1.iso"}`)
		r.move("r1", "active", "", "active")
		assert.Equal(r.t, "nfs://h/r1.iso", r.bmcs.BMC(1).CD())
	})
}

func TestTwoDeploymentsAtOnceNeedTwoManagers(t *testing.T) { // G4
	for oneManager, want := range map[bool]int{true: 1, false: 2} {
		t.Run(fmt.Sprint(want), func(t *testing.T) {
			onTwoSleds(t, oneManager, func(r *guardRig) {
				r.bmcs.BMC(0).SetLatency(time.Second)
				r.want(202, "PUT", "nodes/r0/states/provision", `{"target":"active"}`)
				r.want(202, "PUT", "nodes/r1/states/provision", `{"target":"active"}`)
				time.Sleep(5 * time.Minute)

				active := 0
				for i, name := range []string{"r0", "r1"} {
					if n := r.record(name); n.ProvisionState != node.Active {
						assert.Contains(r.t, n.LastError, "drives serve node")
						continue
					}
					active++
					assert.Equal(r.t, "nfs://h/"+name+".iso", r.bmcs.BMC(i).CD())
					r.move(name, "deleted", "", "available")
					assert.Empty(r.t, r.bmcs.BMC(i).CD())
				}
				assert.Equal(r.t, want, active)
			})
		})
	}
}

func TestAnAttachedMediumStaysWhileItsMachineRuns(t *testing.T) { // G4
	onTwoSleds(t, true, func(r *guardRig) {
		cdAfter := func(method, name, body string) string {
			r.want(204, method, "nodes/"+name+"/vmedia", body)
			time.Sleep(time.Minute)
			return r.bmcs.BMC(0).CD()
		}
		attach := func(name string) string {
			return cdAfter("POST", name, `{"device_type":"cdrom","image_url":"nfs://h/`+name+`.iso"}`)
		}
		r.askPower("r0", node.PowerOn, time.Minute)
		r.askPower("r1", node.PowerOn, time.Minute)
		attach("r0")
		r.restart()

		assert.Contains(r.t, cdAfter("DELETE", "r1", ""), "r0")
		assert.Contains(r.t, attach("r1"), "r0")
		assert.Empty(r.t, cdAfter("DELETE", "r0", ""))
		assert.Contains(r.t, attach("r1"), "r1")
		r.askPower("r1", node.PowerOff, time.Minute)
		assert.Contains(r.t, attach("r0"), "r0")
	})
}

func TestAnotherToolsMediumStaysInASharedDrive(t *testing.T) { // G4
	const foreign = "nfs://h/vendor.iso"
	onTwoSleds(t, true, func(r *guardRig) {
		r.bmcs.BMC(0).SetCD(foreign)
		r.move("r1", "active", "", "deploy failed")
		assert.Contains(r.t, r.record("r1").LastError, "no node has attached")
		r.move("r1", "deleted", "", "available")

		r.want(204, "POST", "nodes/r0/vmedia", `{"device_type":"cdrom","image_url":"nfs://h/a.iso"}`)
		time.Sleep(time.Minute)
		assert.Contains(r.t, r.record("r0").LastError, "no node has attached")
		require.Equal(r.t, foreign, r.bmcs.BMC(0).CD())

		r.want(204, "DELETE", "nodes/r0/vmedia", "")
		time.Sleep(time.Minute)
		r.move("r0", "active", "", "active")
		r.set("r0", "/instance_info", `{"boot_iso":"nfs://h/next.iso"}`)
		r.move("r0", "rebuild", "", "active")
		assert.Equal(r.t, "nfs://h/next.iso", r.bmcs.BMC(0).CD())
	})
}

func TestAnUnknownMediumGivesWayInADriveOfOneMachine(t *testing.T) { // G4
	onTwoSleds(t, false, func(r *guardRig) {
		r.bmcs.BMC(0).SetCD("nfs://h/vendor.iso")
		r.move("r0", "active", "", "active")
		assert.Equal(r.t, "nfs://h/r0.iso", r.bmcs.BMC(0).CD())
	})
}
