// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
)

const biosChange = `bios.apply_configuration,"args":{"settings":[{"name":"AssetTag","value":"t7"}]}`

// redfishNode enrolls machine i behind a Redfish BMC, and makes it manageable. more is further members of the node, after a comma.
func (r flowRig) redfishNode(bmcs *redfish.Server, i int, more string) string {
	r.t.Helper()
	name := fmt.Sprintf("r%d", i)
	info, _ := json.Marshal(bmcs.DriverInfo(i))
	created := r.want(201, "POST", "nodes", fmt.Sprintf(`{"name":%q,"driver":"redfish","rescue_interface":"agent","driver_info":%s%s}`, name, info, more))
	r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":%q}`, field(created, "uuid"), r.bmcs.MAC(i)))
	r.move(name, "manage", "", "manageable")
	return name
}

// inProduction is redfishNode for an adopted machine that runs, with an image in its CD drive.
func (r flowRig) inProduction(bmcs *redfish.Server, i int, cd, more string) string {
	r.t.Helper()
	r.bmcs.BMC(i).SetBootDevice("disk", true)
	r.bmcs.BMC(i).SetPower(true)
	r.bmcs.BMC(i).SetCD(cd)
	name := r.redfishNode(bmcs, i, `,"boot_interface":"redfish-virtual-media"`+more)
	r.move(name, "adopt", "", "active")
	return name
}

// neverOff fails if the BMC of machine i was told to switch it off.
func neverOff(t *testing.T, bmcs *redfish.Server, i int) {
	t.Helper()
	log := strings.Join(bmcs.BMC(i).Stats().Log, "\n")
	require.NotContains(t, log, "ForceOff")
	require.Contains(t, log, "ForceRestart")
}

func TestAFlowDoesNoMoreToAMachineThanItsStepsNeed(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		var gone atomic.Bool
		files := newServer(t, http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
			if q.URL.Path == "/missing" || q.URL.Path == "/brief.iso" && gone.Load() {
				w.WriteHeader(http.StatusNotFound)
			}
			fmt.Fprint(w, "an image")
		}))
		t.Cleanup(files.Close)
		data := files.URL + "/data.iso"
		rig := newFlowRig(t, 8, func(c *Config) { c.Redfish.Pause = 100 * time.Millisecond })
		bmcs := simtest.Redfish(t, rig.bmcs, "hpe")
		boots := func(i int) int { return rig.farm.Look(i).Boots }
		rig.together(map[string]func(flowRig){
			"a BIOS change costs one boot and no ramdisk": func(r flowRig) {
				name := r.inProduction(bmcs, 0, data, "")
				r.set(name, "/driver_info/deploy_ramdisk", strconv.Quote(files.URL+"/missing"))
				for range 2 { // the second time the value is in force
					r.move(name, "service", stepsOf("service", biosChange), "active", `"power_state":"power on"`)
					require.Equal(r.t, 2, boots(0))
				}
				r.move(name, "service", stepsOf("service", "management.clear_secure_boot_keys", `deploy.wait,"args":{"seconds":0.01}`), "active")
				require.Equal(r.t, 2, boots(0))
				r.move(name, "service", stepsOf("service", "power.reboot"), "active")
				require.Equal(r.t, []any{3, "", data}, []any{boots(0), r.farm.Look(0).Node, r.bmcs.BMC(0).CD()})
			},
			"a cleaning of the BIOS boots no ramdisk and leaves the machine off": func(r flowRig) {
				name := r.redfishNode(bmcs, 1, "")
				r.move(name, "clean", stepsOf("clean", biosChange), "manageable", `"power_state":"power off"`)
				require.Equal(r.t, []any{1, ""}, []any{boots(1), r.farm.Look(1).Node})
			},
			"service, its abort and rescue put the CD back": func(r flowRig) {
				name := r.inProduction(bmcs, 2, data, "")
				r.move(name, "service", stepsOf("service", biosChange, "deploy.burnin_cpu"), "active", `"last_error":null`)
				require.Equal(r.t, data, r.bmcs.BMC(2).CD())
				require.NotContains(r.t, r.want(200, "GET", "nodes/"+name, ""), "displaced")
				r.move(name, "service", stepsOf("service", "deploy.hold"), "service hold")
				require.NotEqual(r.t, data, r.bmcs.BMC(2).CD())
				r.move(name, "abort", "", "active")
				require.Equal(r.t, data, r.bmcs.BMC(2).CD())
				r.move(name, "rescue", `,"rescue_password":"x"`, "rescue")
				r.move(name, "rescue", `,"rescue_password":"y"`, "rescue")
				r.move(name, "unrescue", "", "active")
				require.Equal(r.t, data, r.bmcs.BMC(2).CD())
			},
			"a CD that is gone does not keep the instance down": func(r flowRig) {
				name := r.inProduction(bmcs, 3, files.URL+"/brief.iso", "")
				r.move(name, "service", stepsOf("service", "deploy.hold"), "service hold")
				gone.Store(true)
				r.move(name, "unhold", "", "active", `"power_state":"power on"`)
				r.want(200, "GET", "nodes/"+name+"/history", "", "boots without virtual media", "/brief.iso")
			},
			"an adopted live system gets its CD back": func(r flowRig) {
				name := r.inProduction(bmcs, 4, data, `,"deploy_interface":"ramdisk"`)
				r.move(name, "service", stepsOf("service", "deploy.burnin_cpu"), "active")
				device, _ := r.bmcs.BMC(4).BootDevice()
				require.Equal(r.t, []string{data, "cdrom"}, []string{r.bmcs.BMC(4).CD(), device})
			},
			"a live system that could not boot again keeps running": func(r flowRig) {
				name := r.inProduction(bmcs, 5, "", `,"deploy_interface":"ramdisk"`)
				r.move(name, "service", stepsOf("service", "deploy.burnin_cpu"), "service failed", "could not be booted again", `"maintenance":false`)
				r.move(name, "abort", "", "active")
				r.move(name, "rescue", `,"rescue_password":"x"`, "rescue failed", "could not be booted again")
				r.set(name, "/instance_info/boot_iso", strconv.Quote(files.URL+"/missing"))
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"rescue","rescue_password":"x"}`, "could not be booted again", "404")
				require.Equal(r.t, []any{1, true}, []any{boots(5), r.bmcs.BMC(5).Power()})
			},
			"disable_power_off resets for the BIOS in a service": func(r flowRig) {
				name := r.inProduction(bmcs, 6, "", `,"disable_power_off":true`)
				r.move(name, "service", stepsOf("service", biosChange), "active")
				r.want(200, "GET", "nodes/"+name+"/bios/AssetTag", "", "t7")
				r.move(name, "service", stepsOf("service", "bios.factory_reset"), "active")
				neverOff(r.t, bmcs, 6)
			},
			"disable_power_off resets for firmware": func(r flowRig) {
				name := r.inProduction(bmcs, 7, "", `,"disable_power_off":true`)
				r.move(name, "service", stepsOf("service", fmt.Sprintf(`firmware.update,"args":{"settings":[{"component":"bios","url":%q}]}`, r.url)), "active")
				neverOff(r.t, bmcs, 7)
				require.Empty(r.t, r.farm.Look(7).Node)
			},
		})
	})
}

func TestDisablePowerOffResetsForARAIDJob(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, nil)
		bmcs := simtest.Redfish(t, r.bmcs, "dell")
		name := r.redfishNode(bmcs, 0, `,"disable_power_off":true,"raid_interface":"redfish"`)
		r.move(name, "clean", stepsOf("clean", `raid.apply_configuration,"args":{"raid_config":{"logical_disks":[{"raid_level":"1","size_gb":100}]}}`), "manageable", `"raid_level":"1"`)
		neverOff(t, bmcs, 0)
	})
}

func TestALenovoGetsNoBootDeviceAfterItsUEFIEntry(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		rig := newFlowRig(t, 4, nil)
		bmcs := simtest.Redfish(t, rig.bmcs, "lenovo")
		viaRedfish := func(r flowRig, i int, capabilities string) string {
			name := r.redfishNode(bmcs, i, "")
			r.move(name, "provide", "", "available")
			r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q,"capabilities":%q}`, r.url, r.sum, capabilities))
			return name
		}
		rig.together(map[string]func(flowRig){
			"by Redfish, with secure boot whatever persists": func(r flowRig) {
				name := viaRedfish(r, 0, "secure_boot:true")
				r.set(name, "/driver_info/force_persistent_boot_device", `"Never"`)
				r.move(name, "active", "", "active", `"secure_boot":true`)
				r.runs(0, agents.System)
			},
			"by IPMI, with a device that is set at each power on": func(r flowRig) {
				name := r.available(1, "direct")
				r.set(name, "/driver_info/ipmi_force_boot_device", "true")
				r.want(204, "PUT", "nodes/"+name+"/management/boot_device", `{"boot_device":"disk","persistent":true}`)
				r.move(name, "active", "", "active", `"vendor":"lenovo"`)
				r.runs(1, agents.System)
			},
			"an override makes it hang": func(r flowRig) {
				name := r.available(2, "direct")
				r.set(name, "/properties/vendor", `"other"`)
				r.move(name, "active", "", "active")
				r.runs(2, agents.Nothing)
				require.Contains(r.t, r.farm.Look(2).Note, "Boot Option Restoration")
			},
			"legacy mode needs the override": func(r flowRig) {
				r.move(viaRedfish(r, 3, "boot_mode:bios"), "active", "", "active")
				r.runs(3, agents.System)
				require.Contains(r.t, strings.Join(bmcs.BMC(3).Stats().Log, ""), "Hdd")
			},
		})
	})
}
