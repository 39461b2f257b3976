// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/diskimage"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/simcloud"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

const provisionOf = "nodes/%s/states/provision"

func TestAMachineIsInstalledFromGlance(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		cloud, account := startCloud(t)
		kernel, ramdisk := cloud.AddImage(simcloud.Image{Data: []byte("kernel")}), cloud.AddImage(simcloud.Image{Data: []byte("ramdisk")})
		disk := cloud.AddImage(simcloud.Image{Data: diskimage.Sample([]byte(strings.Repeat("disk ", 1000))), Visibility: "private", Owner: "demo"})
		root := cloud.AddImage(simcloud.Image{Data: []byte(strings.Repeat("root ", 900)), Properties: map[string]any{"kernel_id": kernel.ID, "os_hash_value": nil}})
		r := newFlowRig(t, 1, func(c *Config) {
			c.Glance.Account = account
			c.Direct.Kernel, c.Direct.BIOSBootLoader = kernel.ID, true
		})
		name := r.available(0, "direct")
		r.set(name, "/driver_info/deploy_ramdisk", strconv.Quote("glance://"+ramdisk.ID))
		for want, img := range map[string]simcloud.Image{
			"must be in an active state": {Data: disk.Data, Status: "deactivated"},
			"qemu-img convert":           {Data: disk.Data, DiskFormat: "vmdk"},
			"has no root_gb":             {Data: disk.Data, Properties: map[string]any{"img_type": "partition"}},
		} {
			r.set(name, "/instance_info/image_source", strconv.Quote(cloud.AddImage(img).ID))
			r.want(200, "GET", "nodes/"+name+"/validate", "", want)
			r.want(400, "PUT", fmt.Sprintf(provisionOf, name), `{"target":"active"}`, want)
		}
		r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"root_gb":"10","swap_mb":"0","image_download_source":"swift"}`, disk.ID))
		r.want(200, "GET", "nodes/"+name+"/validate", "", `"deploy":{"result":true,"reason":"Warning: image_download_source swift is treated as local`)
		r.move(name, "active", "", "active", `"image_os_hash_value":"`+disk.SHA512)
		written := r.farm.Look(0).Disk
		assert.Equal(t, []any{true, int64(len(disk.Data)), "whole-disk"}, []any{written.Checked, written.Bytes, written.Type})

		r.set(name, "/instance_info/image_source", strconv.Quote(root.ID))
		r.move(name, "rebuild", "", "active", `"image_checksum":"`+root.MD5)
		assert.NotContains(t, r.want(200, "GET", "nodes/"+name, ""), disk.SHA512)
		written = r.farm.Look(0).Disk
		assert.Equal(t, []any{true, int64(len(root.Data)), "partition"}, []any{written.Checked, written.Bytes, written.Type})
		assert.Equal(t, 4, cloud.Count(simcloud.Glance, "GET images/{id}/file"))
	})
}

func TestAnInstanceIsRemovedWhileGlanceIsDown(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		cloud, account := startCloud(t)
		cfg := settings(t)
		cfg.Glance.Account = account
		cfg.Boot.Listen, cfg.Policy.AutomatedClean, cfg.Direct.Kernel = "127.0.0.1:0", true, cloud.AddImage(simcloud.Image{Data: []byte("kernel")}).ID
		cfg.Direct.Ramdisk = cfg.Direct.Kernel
		r := flowRig{t: t, c: start(t, cfg)}
		id := field(r.want(201, "POST", "nodes", `{"name":"n","driver":"fake-hardware","deploy_interface":"direct","boot_interface":"ipxe"}`), "uuid")
		r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":"02:00:00:00:00:01"}`, id))
		r.move("n", "manage", "", "manageable")
		cloud.Inject(simcloud.Fault{Service: simcloud.Glance, Status: http.StatusBadGateway, Times: simcloud.Always})
		r.want(503, "PUT", fmt.Sprintf(provisionOf, "n"), `{"target":"provide"}`, "Glance answered")
		r.move("n", "adopt", "", "active")
		r.move("n", "deleted", "", "clean wait")
	})
}

func TestAnInstanceIsRemovedWithoutItsOwnRamdisk(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		cloud, account := startCloud(t)
		r := newFlowRig(t, 2, func(c *Config) { c.Glance.Account = account; c.Policy.AutomatedClean = true })
		adopted := func(i int) (name, ramdisk string) {
			name, ramdisk = installable(t, r.c, r.bmcs, i), cloud.AddImage(simcloud.Image{Data: []byte("ramdisk")}).ID
			r.move(name, "adopt", "", "active")
			r.set(name, "/driver_info/deploy_ramdisk", strconv.Quote(ramdisk))
			r.bmcs.BMC(i).SetPower(true)
			return name, ramdisk
		}
		name, ramdisk := adopted(0)
		cloud.DeleteImage(ramdisk)
		r.move(name, "deleted", "", "clean failed", "deploy_ramdisk: Image "+ramdisk+" can not be found")
		r.runs(0, agents.Off)

		name, _ = adopted(1)
		cloud.Inject(simcloud.Fault{Service: simcloud.Glance, Status: http.StatusBadGateway, Times: simcloud.Always})
		r.move(name, "deleted", "", "clean failed", "Glance answered")
		r.runs(1, agents.Off)
	})
}

func TestAProjectGetsNoImageOfAnother(t *testing.T) { // A6
	t.Parallel()
	cloud, account := startCloud(t)
	public := cloud.AddImage(simcloud.Image{Data: []byte("public")}).ID
	private := cloud.AddImage(simcloud.Image{Data: []byte("private"), Visibility: "private", Owner: "other"}).ID
	cfg := settings(t)
	cfg.Glance.Account = account
	cfg.Boot.Listen, cfg.AuthStrategy, cfg.Keystone.ElevateService = "127.0.0.1:0", "keystone", true
	cfg.Keystone.AuthURL, cfg.Keystone.User, cfg.Keystone.Password, cfg.Keystone.Project = cloud.AuthURL(), simcloud.ServiceUser, simcloud.Password, simcloud.ServiceProject
	r := flowRig{t: t, c: start(t, cfg)}
	demo, nova := r, r
	demo.token, nova.token = cloud.Token("demo"), cloud.Token("nova")
	cloud.AddUser(simcloud.User{Name: "operator", Roles: []string{"admin"}})
	r.token = cloud.Token("operator")
	const mac, provision = "02:00:00:00:00:01", "nodes/n/states/provision"
	reaches := func(state string) (text string) {
		testwait.Until(t, state, func() bool {
			text = r.want(200, "GET", "nodes/n", "")
			return field(text, "provision_state") == state && field(text, "reservation") == ""
		})
		return text
	}
	id := field(r.want(201, "POST", "nodes", fmt.Sprintf(`{"name":"n","driver":"fake-hardware","inspect_interface":"agent","boot_interface":"ipxe","owner":"demo",
"driver_info":{"deploy_kernel":%q,"deploy_ramdisk":%q}}`, public, private)), "uuid")
	r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":%q}`, id, mac))
	r.want(202, "PUT", provision, `{"target":"manage"}`)
	reaches("manageable")

	nova.want(202, "PUT", provision, `{"target":"inspect"}`) // an elevated account keeps its role admin for Glance
	reaches("inspect wait")
	_, files := r.netboot(mac)
	assert.Equal(t, []string{"200 public", "200 private"}, files)
	r.want(202, "PUT", provision, `{"target":"abort"}`)
	reaches("inspect failed")

	demo.want(400, "PUT", provision, `{"target":"inspect"}`, "deploy_ramdisk: Image "+private+" can not be found.") // although it is cached
	jobs := newJobUser(t, r.c, client.WithToken(demo.token))
	assert.NotContains(t, jobs.results(jobs.CreateJob(t.Context(), client.JobRequest{Selector: "n", Verb: "provision", Target: "inspect"})), ":succeeded")
	for _, path := range []string{"/instance_info/image_source", "/instance_info/boot_iso", "/driver_info/rescue_kernel", "/driver_info/bootloader"} {
		patch, err := json.Marshal([]map[string]string{{"op": "add", "path": path, "value": "glance://" + strings.ToUpper(private)}})
		require.NoError(t, err)
		demo.want(400, "PATCH", "nodes/n", string(patch), "can not be found.")
	}

	demo.set("n", "/driver_info/deploy_ramdisk", strconv.Quote(public))
	heal := cloud.Inject(simcloud.Fault{Service: simcloud.Glance, Status: http.StatusBadGateway, Times: simcloud.Always})
	demo.want(503, "PUT", provision, `{"target":"inspect"}`, "Glance answered GET /images/"+public+" with 502")
	heal()
	demo.want(202, "PUT", provision, `{"target":"inspect"}`)
	reaches("inspect wait")
	r.set("n", "/driver_info/deploy_ramdisk", strconv.Quote(private)) // a value that no provision request has checked
	_, files = r.netboot(mac)
	require.Len(t, files, 2)
	assert.Contains(t, files[1], "503 the conductor cannot get this file")
	n, _ := r.c.store.Node(id)
	assert.Contains(t, n.Paused.Seen.Failure, "no provision request has checked")
}
