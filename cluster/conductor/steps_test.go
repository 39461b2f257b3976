// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/imageserver/registry/registrytest"
	"ferrite/internal/diskimage"
	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// stepsOf is the member of a request with a list of steps, each "interface.step" with further members after a comma.
func stepsOf(kind string, steps ...string) string {
	for i, s := range steps {
		name, _, _ := strings.Cut(s, ",")
		iface, step, _ := strings.Cut(name, ".")
		steps[i] = fmt.Sprintf(`{"interface":%q,"step":%q%s}`, iface, step, s[len(name):])
	}
	return fmt.Sprintf(`,"%s_steps":[%s]`, kind, strings.Join(steps, ","))
}

// did compares the steps that machine i's agents began, each with the number of its boot.
func (r flowRig) did(i int, want string) {
	r.t.Helper()
	var got []string
	for _, c := range r.farm.Look(i).Commands {
		if c.Step != "" {
			got = append(got, fmt.Sprint(c.Step, "@", c.Boot))
		}
	}
	if strings.Join(got, " ") != want {
		r.t.Errorf("the agents did %q, wanted %q", got, want)
	}
}

func TestDeployInterfaces(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		reg := registrytest.New("me:hush")
		server := newServer(t, reg)
		defer server.Close()
		reg.Disk("disk", diskimage.Sample([]byte("a disk in a registry")))
		reg.Container("container")
		inRegistry := func(tag, secret string) string {
			return fmt.Sprintf(`{"image_source":"oci://%s/os:%s","image_pull_secret":%q}`, server.Listener.Addr(), tag, secret)
		}
		untrusted := unstartedServer(t, reg)
		untrusted.StartTLS()
		defer untrusted.Close()
		unseen := fmt.Sprintf(`{"image_source":"oci://%s/os:container"}`, untrusted.Listener.Addr())
		newFlowRig(t, 7, func(c *Config) {
			c.Registries.PlainHTTP = true
			c.Policy.Enabled["deploy"] = append(c.Policy.Enabled["deploy"], "bootc", "custom-agent")
		}).together(map[string]func(flowRig){
			"autodetect": func(r flowRig) {
				name := r.available(5, "autodetect")
				r.set(name, "/instance_info", inRegistry("disk", "me:hush"))
				r.want(200, "GET", "nodes/"+name+"/validate", "", `"deploy":{"result":true`)
				r.move(name, "active", "", "active", `"deploy_interface":"direct"`, `"image_pull_secret":"******"`)
				r.set(name, "/instance_info", inRegistry("disk", "me:guess")) // the image is cached now
				r.want(200, "GET", "nodes/"+name+"/validate", "", "401 Unauthorized")
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"rebuild"}`, "401 Unauthorized")
				r.set(name, "/instance_info", unseen)
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"rebuild"}`, "cannot reach its registry")
				r.set(name, "/instance_info", inRegistry("container", "me:hush"))
				r.move(name, "rebuild", "", "active", `"deploy_interface":"bootc"`)
				r.did(5, "write_image@1 execute_bootc_install@3")
				r.set(name, "/instance_info", fmt.Sprintf(`{"ironic_ramdisk_deploy":"True","image_source":%q,"image_checksum":%q}`, r.url, r.sum))
				r.want(200, "GET", "nodes/"+name+"/validate", "", "no usable kernel")
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"rebuild"}`, "no usable kernel")
				r.set(name, "/instance_info", fmt.Sprintf(`{"ironic_ramdisk_deploy":true,"kernel":%q,"ramdisk":%[1]q}`, r.url))
				r.move(name, "rebuild", "", "active", `"deploy_interface":"ramdisk"`)
				r.runs(5, agents.System)
				r.move(name, "deleted", "", "available", `"deploy_interface":"autodetect"`)
				r.move(name, "manage", "", "manageable")
				r.move(name, "clean", stepsOf("clean", "deploy.erase_devices"), "manageable", `"deploy_interface":"autodetect"`)
				r.did(5, "write_image@1 execute_bootc_install@3 erase_devices@6")
			},
			"autodetect with a registry that only the machine can read": func(r flowRig) {
				name := r.available(6, "autodetect")
				r.set(name, "/instance_info", unseen)
				r.move(name, "active", "", "active", `"deploy_interface":"bootc"`)
				r.did(6, "execute_bootc_install@1")
			},
			"ramdisk": func(r flowRig) {
				name := r.available(0, "ramdisk")
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"active"}`, "no usable kernel")
				r.set(name, "/instance_info", fmt.Sprintf(`{"kernel":%q,"ramdisk":%[1]q}`, r.url))
				r.move(name, "active", "", "active")
				r.runs(0, agents.System) // the disk is empty
				r.bmcs.BMC(0).Restart()
				r.runs(0, agents.System)
				r.move(name, "rescue", `,"rescue_password":"x"`, "rescue")
				r.move(name, "unrescue", "", "active")
				r.runs(0, agents.System)
				r.move(name, "deleted", "", "available")
				r.bmcs.BMC(0).SetPower(true)
				r.runs(0, agents.Nothing)
				r.did(0, "")
			},
			"bootc": func(r flowRig) {
				name := r.available(1, "bootc")
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"active"}`, "oci://")
				r.set(name, "/instance_info", `{"image_source":"oci://registry.example/os:9"}`)
				r.move(name, "active", "", "active")
				r.runs(1, agents.System)
				r.did(1, "execute_bootc_install@1")
			},
			"custom-agent": func(r flowRig) {
				name := r.available(2, "custom-agent")
				r.set(name, "/instance_info", `{}`)
				r.move(name, "active", stepsOf("deploy", `deploy.example_sleep,"args":{},"priority":30`), "deploy failed", "wanted more than 40")
				r.move(name, "active", stepsOf("deploy", `deploy.example_sleep,"args":{},"priority":70`), "active")
				r.did(2, "example_sleep@2")
				const idle = "this deployment has no in-band step"
				if history := r.want(200, "GET", "nodes/"+name+"/history", ""); strings.Contains(history, idle) {
					r.t.Errorf("the history has a warning without a cause: %s", history)
				}
				r.move(name, "rebuild", "", "active")
				r.want(200, "GET", "nodes/"+name+"/history", "", idle)
			},
			"a wrong checksum is explained": func(r flowRig) {
				name, wrong := r.available(3, "direct"), strings.Repeat("ab", 32)
				r.set(name, "/instance_info/image_checksum", strconv.Quote(wrong))
				r.move(name, "active", "", "deploy failed", "the image's checksum is "+r.sum[:8], " s, image "+r.url+", checksum "+wrong, r.sum, " bytes at the source", "log ends with: ERROR")
				require.NotContains(r.t, r.want(200, "GET", "nodes/"+name+"/history", ""), "is run again", "the agent has tried ten times already")
			},
			"fake-hardware with a real agent": func(r flowRig) {
				id := field(r.want(201, "POST", "nodes", `{"name":"f","driver":"fake-hardware","deploy_interface":"direct","automated_clean":true,
"inspect_interface":"agent","rescue_interface":"agent"}`), "uuid")
				r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":%q}`, id, r.bmcs.MAC(4)))
				r.set("f", "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum))
				r.move("f", "manage", "", "manageable")
				for _, flow := range [][4]string{
					{"inspect", "", "inspect wait", "manageable"},
					{"provide", "", "clean wait", "available"},
					{"active", "", "wait call-back", "active"},
					{"service", stepsOf("service", "deploy.burnin_cpu"), "service wait", "active"},
					{"rescue", `,"rescue_password":"x"`, "rescue wait", "rescue"},
				} {
					r.farm.Off(4)
					r.move("f", flow[0], flow[1], flow[2], `"power_state":"power on"`)
					r.farm.Boot(4, "pxe") // as an operator starts it by hand
					r.settles("f", flow[3])
				}
				r.did(4, "erase_devices_metadata@2 erase_devices@2 write_image@3 burnin_cpu@4")
			},
		})
	})
}

func TestStepsOfUsers(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		newFlowRig(t, 6, nil).together(map[string]func(flowRig){
			"power steps between in-band steps": func(r flowRig) {
				name := installable(r.t, r.c, r.bmcs, 0)
				r.move(name, "clean", stepsOf("clean", "deploy.burnin_cpu", "power.reboot", "deploy.burnin_disk", "power.power_off", "deploy.burnin_memory"), "manageable")
				r.did(0, "burnin_cpu@1 burnin_disk@2 burnin_memory@3")
			},
			"RAID by the agent": func(r flowRig) {
				name := installable(r.t, r.c, r.bmcs, 1)
				r.set(name, "/raid_interface", `"agent"`)
				r.move(name, "clean", stepsOf("clean", "deploy.erase_devices", "raid.create_configuration"), "clean failed", "no target RAID", `"maintenance":false`)
				r.did(1, "")
				r.move(name, "manage", "", "manageable")
				r.want(204, "PUT", "nodes/"+name+"/states/raid", `{"logical_disks":[{"size_gb":8,"raid_level":"1","controller":"software","is_root_volume":true}]}`)
				r.move(name, "clean", stepsOf("clean", "raid.create_configuration"), "manageable", `"raid_config":{"last_updated"`, `"local_gb":8`)
				r.move(name, "clean", stepsOf("clean", "raid.delete_configuration"), "manageable", `"raid_config":{}`)
			},
			"an aborted service boots the instance": func(r flowRig) {
				name := r.available(2, "direct")
				r.move(name, "active", "", "active")
				r.move(name, "service", stepsOf("service", "deploy.hold"), "service hold")
				r.move(name, "abort", "", "active")
				r.runs(2, agents.System)
				r.move(name, "service", stepsOf("service", "deploy.example_fail"), "service failed")
				r.want(202, "DELETE", "nodes/"+name+"/maintenance", "")
				r.move(name, "abort", "", "active")
				r.runs(2, agents.System)
			},
			"disable_power_off": func(r flowRig) {
				r.bmcs.BMC(5).SetPower(false)
				name := r.available(5, "direct")
				r.set(name, "/disable_power_off", "true")
				r.set(name, "/automated_clean", "true")
				r.move(name, "active", "", "active")
				r.runs(5, agents.System)
				r.move(name, "deleted", "", "available", `"power_state":"power on"`)
				r.did(5, "write_image@1 erase_devices_metadata@3 erase_devices@3")
				if told := fmt.Sprint(r.farm.Look(5).Commands); !r.bmcs.BMC(5).Power() || strings.Contains(told, "power_off") {
					r.t.Errorf("the machine was switched off: %s", told)
				}
			},
			"children": func(r flowRig) {
				const onChildren, noRamdisk = `,"execute_on_child_nodes":true`, `,"disable_ramdisk":true`
				name := installable(r.t, r.c, r.bmcs, 3)
				r.bmcs.BMC(4).SetPower(false)
				r.want(201, "POST", "nodes", simulatedNode(r.bmcs, 4, "dpu", `,"parent_node":"m3"`))
				card := field(r.want(201, "POST", "nodes", `{"name":"card","driver":"fake-hardware","parent_node":"m3"}`), "uuid")
				bios := `bios.apply_configuration,"args":{"settings":[{"name":"Mode","value":"NIC"}]}` + onChildren
				r.move(name, "clean", noRamdisk+stepsOf("clean", "power.power_on", "power.power_on"+onChildren, "power.reboot"+onChildren,
					bios+`,"limit_child_node_execution":["`+card+`"]`), "manageable")
				r.want(200, "GET", "nodes/card/bios", "", `"NIC"`)
				if boots := r.farm.Look(4).Boots; boots != 2 {
					r.t.Errorf("the child booted %d times, wanted 2", boots)
				}
				r.move(name, "clean", noRamdisk+stepsOf("clean", bios), "clean failed", "child node", "does not support step")
				r.want(202, "DELETE", "nodes/"+name+"/maintenance", "")
				r.move(name, "manage", "", "manageable")
				r.move(name, "clean", noRamdisk+stepsOf("clean", "power.power_off", "deploy.erase_devices"), "clean failed", "none boots with disable_ramdisk")
				r.want(200, "GET", "nodes/dpu/history", "", "ahead of node")
			},
		})
	})
}

func TestBootProgressIsRecorded(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		notTheAPI := newServer(t, http.NotFoundHandler())
		defer notTheAPI.Close()
		r := newFlowRig(t, 1, func(c *Config) { c.Boot.API = notTheAPI.URL })
		name := r.available(0, "direct")
		r.move(name, "active", "", "wait call-back")
		id := field(r.want(200, "GET", "nodes/"+name, ""), "uuid")
		testwait.Until(r.t, "the ramdisk to be the last sign of life", func() bool {
			n, _ := r.c.store.Node(id)
			return n.Paused.Seen.Stage == node.BootRamdisk && n.Paused.Seen.From == "127.0.0.1"
		})
	})
}
