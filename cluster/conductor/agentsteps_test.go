// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"crypto/md5"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

func TestStepsGetWhatTheAgentReads(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		const drive, deploy = `,"configdrive":{"user_data":"#cloud-config"}`, `{"target":"active"}`
		newFlowRig(t, 10, func(c *Config) {
			c.Policy.Enabled["deploy"] = append(c.Policy.Enabled["deploy"], "bootc", "custom-agent", "ramdisk")
			c.Direct.Erasure.SecureATA, c.Direct.Erasure.RandomPasses = false, 3
		}).together(map[string]func(flowRig){
			"erase options": func(r flowRig) {
				r.move(installable(r.t, r.c, r.bmcs, 0), "clean", stepsOf("clean", "deploy.erase_devices"), "manageable")
				require.Equal(r.t, "shred passes=3 zeros=true", r.farm.Look(0).Disk.EraseMethod)
			},
			"a site's installer gets the config drive": func(r flowRig) {
				r.move(r.available(1, "custom-agent"), "active", drive+stepsOf("deploy", `deploy.example_install,"args":{},"priority":80`), "active", `"configdrive":"******"`)
				require.NotEmpty(r.t, r.farm.Look(1).Disk.ConfigDrive)
			},
			"custom-agent adds no arguments to write_image": func(r flowRig) {
				r.move(r.available(5, "custom-agent"), "active", stepsOf("deploy", `deploy.write_image,"args":{},"priority":80`), "deploy failed", "wanted image_info")
			},
			"bootc": func(r flowRig) {
				name := r.available(2, "bootc")
				r.set(name, "/instance_info", `{"image_source":"oci://registry.example/os:9","image_pull_secret":"me:pw","bootc_tpm2_luks":"False"}`)
				r.move(name, "active", drive, "active")
				require.False(r.t, r.farm.Look(2).Disk.Encrypted)
				require.Equal(r.t, "config-2", r.farm.Look(2).Disk.DriveLabel)
				r.move(name, "service", stepsOf("service", `deploy.execute_bootc_install,"args":{"image_source":"oci://registry.example/os:10"}`), "active")
				require.Equal(r.t, "oci://registry.example/os:10", r.farm.Look(2).Disk.Image)
			},
			"a missing argument stops the first step": func(r flowRig) {
				name := installable(r.t, r.c, r.bmcs, 3)
				r.set(name, "/raid_interface", `"agent"`)
				r.move(name, "adopt", "", "active")
				r.move(name, "service", stepsOf("service", "raid.delete_configuration", "raid.apply_configuration"), "service failed", "lacks the argument", `"maintenance":false`)
				r.did(3, "")
			},
			"a raw image of any name, with a file of MD5 sums": func(r flowRig) {
				name, disk := r.available(4, "direct"), strings.Repeat("d", 510)+"\x55\xaa"
				sum := fmt.Sprintf("%x", md5.Sum([]byte(disk)))
				files := http.NewServeMux()
				files.HandleFunc("/a.img", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, disk) })
				files.HandleFunc("/MD5SUMS", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, sum, "./a.img") })
				files.HandleFunc("/OTHERS", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, sum, "b.img") })
				s := newServer(t, files)
				defer s.Close()
				r.set(name, "/instance_info/image_source", strconv.Quote(s.URL+"/a.img"))
				for checksum, reason := range map[string]string{s.URL + "/OTHERS": "has no sum", s.URL + "/none": "says 404", "md5:" + sum: "hexadecimal"} {
					r.set(name, "/instance_info/image_checksum", strconv.Quote(checksum))
					r.want(400, "PUT", "nodes/"+name+"/states/provision", deploy, reason)
				}
				r.set(name, "/instance_info/image_checksum", strconv.Quote(s.URL+"/MD5SUMS"))
				r.move(name, "active", "", "active")
				require.True(r.t, r.farm.Look(4).Disk.Checked)
				r.set(name, "/instance_info/image_disk_format", `"qcow2"`)
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"rebuild"}`, "it is a raw image, but image_disk_format")
			},
			"the cache knows few algorithms": func(r flowRig) {
				name := r.available(6, "direct")
				r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_os_hash_algo":"sha3_256","image_os_hash_value":%q,"image_download_source":"local"}`, r.url, r.sum))
				r.want(400, "PUT", "nodes/"+name+"/states/provision", deploy, "wanted sha256, sha512 or md5")
			},
			"kernel parameters that cannot be booted": func(r flowRig) {
				name := r.available(7, "ramdisk")
				r.set(name, "/instance_info", fmt.Sprintf(`{"kernel":%q,"ramdisk":%[1]q,"ramdisk_kernel_arguments":"home=${HOME}"}`, r.url))
				r.want(400, "PUT", "nodes/"+name+"/states/provision", deploy, "wanted plain words")
				r.move(name, "manage", "", "manageable")
				r.set(name, "/driver_info/kernel_append_params", strconv.Quote(`sshkey="ssh-ed25519 AAAA`))
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"clean"`+stepsOf("clean", "deploy.erase_devices")+"}", "is not closed")
				r.set(name, "/inspect_interface", `"agent"`)
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"inspect"}`, "is not closed")
			},
			"a forced boot device follows the flow": func(r flowRig) {
				name := r.available(9, "direct")
				r.set(name, "/driver_info/ipmi_force_boot_device", "true")
				r.move(name, "active", "", "active", `"persistent_boot_device":"disk"`)
				r.move(name, "rebuild", "", "active") // the stored disk must not replace the boot from the network
				r.runs(9, agents.System)
			},
			"an abort ends the step": func(r flowRig) {
				name := installable(r.t, r.c, r.bmcs, 8)
				r.want(202, "PUT", "nodes/"+name+"/states/provision", `{"target":"clean"`+stepsOf("clean", `deploy.example_sleep,"args":{"seconds":36000}`)+"}")
				testwait.Until(r.t, "the step to begin", func() bool { return len(r.farm.Look(8).Commands) > 1 })
				r.settles(name, "clean wait", "example_sleep")
				r.move(name, "abort", "", "clean failed", "was aborted", `"power_state":"power off"`)
				require.False(r.t, r.bmcs.BMC(8).Power())
			},
		})
	})
}
