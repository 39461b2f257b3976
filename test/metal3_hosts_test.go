// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gophercloud/gophercloud/v2/openstack/baremetal/noauth"
	"github.com/gophercloud/gophercloud/v2/openstack/baremetal/v1/nodes"
	nics "github.com/gophercloud/gophercloud/v2/openstack/baremetal/v1/ports"
	"github.com/stretchr/testify/require"

	"ferrite/internal/diskimage"
	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// metal3Machine is a host of the operator with a simulated machine behind it.
type metal3Machine struct {
	*metal3Host
	farm  *agents.Farm
	index int
	mac   string           // the host's bootMACAddress; "" = it names none
	opts  nodes.CreateOpts // what the operator derives from the scheme of the BMC's address
}

var metal3File = string(diskimage.Sample([]byte("the bytes of each file")))

// TestMetal3Hosts takes hosts of each kind through their life, with the operator's calls in the operator's order.
func TestMetal3Hosts(t *testing.T) {
	slow.Test(t, "six machines boot their agents several times")
	t.Parallel()
	files := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "typo") {
			http.NotFound(w, r)
			return
		}
		http.ServeContent(w, r, "", time.Unix(1, 0), strings.NewReader(metal3File))
	}))
	t.Cleanup(files.Close)
	ipmi := nodes.CreateOpts{Driver: "ipmi", BootInterface: "ipxe", RAIDInterface: "no-raid"}
	redfish := nodes.CreateOpts{Driver: "redfish", BootInterface: "ipxe", FirmwareInterface: "redfish", RAIDInterface: "redfish"}
	media, outOfBand := redfish, redfish
	media.BootInterface, outOfBand.InspectInterface = "redfish-virtual-media", "redfish"
	const dell = "idrac-redfish"
	idrac := nodes.CreateOpts{
		Driver: "idrac", BIOSInterface: dell, BootInterface: dell + "-virtual-media", FirmwareInterface: "redfish",
		ManagementInterface: dell, PowerInterface: dell, RAIDInterface: dell, VendorInterface: dell,
	}
	fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs, c.Hurry = 6, 20 })
	bmcs, boot := simtest.Redfish(t, fleet, "dell"), fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))
	cfg := agents.Defaults()
	cfg.BootURL, cfg.Speed = "http://"+boot, 50
	farm, err := agents.New(cfg, fleet)
	require.NoError(t, err)
	go farm.Run(t.Context())
	t.Cleanup(func() { farm.Close() })
	s := newSite(t, "--boot-listen", boot, "--deploy-kernel", files.URL+"/kernel", "--deploy-ramdisk", files.URL+"/ramdisk", "--preflight-failure", "fail",
		"--enabled-hardware-types", "ipmi,redfish,idrac", "--default-deploy-interface", "autodetect", "--inspector-keep-ports", "present",
		"--ipmi-min-command-interval", "10ms")
	api, err := noauth.NewBareMetalNoAuth(noauth.EndpointOpts{IronicEndpoint: s.api + "/v1/"})
	require.NoError(t, err)
	api.Microversion = "1.110"

	var all sync.WaitGroup
	for i, host := range []struct {
		name, mac string
		opts      nodes.CreateOpts
	}{
		{"ipmi", fleet.MAC(0), ipmi},
		{"redfish", fleet.MAC(1), redfish},
		{"redfish-virtualmedia", "", media},
		{"idrac-virtualmedia", fleet.MAC(3), idrac},
		{"ipmi-with-a-card-that-does-not-boot", "52:54:00:ab:00:04", ipmi},
		{"redfish-inspected-out-of-band", "", outOfBand},
	} {
		opts := host.opts
		opts.Name, opts.InspectInterface, opts.DisablePowerOff = "metal3~"+host.name, cmp.Or(opts.InspectInterface, "agent"), new(false)
		opts.Properties, opts.DriverInfo = map[string]any{"capabilities": "boot_mode:uefi", "cpu_arch": "x86_64"}, bmcs.DriverInfo(i)
		opts.DriverInfo["redfish_system_id"] = "/redfish/v1/Systems/System.Embedded.1"
		if opts.Driver == "ipmi" {
			opts.DriverInfo = fleet.Nodes()[i].DriverInfo
			opts.DriverInfo["ipmi_port"], opts.DriverInfo["ipmi_priv_level"] = strconv.Itoa(int(fleet.Addr(i).Port())), "ADMINISTRATOR"
		}
		all.Go(func() {
			t.Run(host.name, func(t *testing.T) {
				h := &metal3Machine{&metal3Host{Assertions: require.New(t), t: t, api: api, images: files.URL}, farm, i, host.mac, opts}
				h.discover()
				h.register()
				h.inspect(fleet.MAC(i))
				h.prepare()
				h.provision()
				h.deprovision()
			})
		})
	}
	all.Wait()
}

// reach sends a verb, and polls until the node has left the states in which the operator waits.
func (h *metal3Machine) reach(opts nodes.ProvisionStateOpts, want nodes.ProvisionState) (n *nodes.Node) {
	h.NoError(nodes.ChangeProvisionState(h.t.Context(), h.api, h.id, opts).ExtractErr())
	testwait.Until(h.t, "the end of "+string(opts.Target), func() bool {
		n = h.settled()
		return n.TargetProvisionState == "" || strings.HasSuffix(n.ProvisionState, " failed")
	})
	h.Equal(string(want), n.ProvisionState, n.LastError)
	return n
}

// failsUntouched sends a verb while the ramdisk's URL is mistyped. The operator shows last_error only in a failed state.
func (h *metal3Machine) failsUntouched(target nodes.TargetProvisionState, want nodes.ProvisionState) {
	before, boots := h.settled(), h.farm.Look(h.index).Boots
	h.set(map[string]any{"/driver_info/deploy_ramdisk": h.images + "/typo"})
	n := h.reach(nodes.ProvisionStateOpts{Target: target}, want)
	h.Contains(n.LastError, "/typo")
	h.Equal([]any{before.PowerState, before.InstanceUUID, "", boots}, []any{n.PowerState, n.InstanceUUID, n.Fault, h.farm.Look(h.index).Boots})
	h.set(map[string]any{"/driver_info/deploy_ramdisk": h.images + "/ramdisk"})
}

func (h *metal3Machine) register() {
	ctx := h.t.Context()
	h.notFound(nodes.Get(ctx, h.api, h.opts.Name).Err)
	h.notFound(nodes.Get(ctx, h.api, strings.TrimPrefix(h.opts.Name, "metal3~")).Err)
	if h.mac != "" {
		h.Empty(h.ports(nics.ListOpts{Address: h.mac}))
	}
	n, err := nodes.Create(ctx, h.api, h.opts).Extract()
	h.NoError(err)
	if h.id = n.UUID; h.mac != "" {
		h.Empty(h.ports(nics.ListOpts{NodeUUID: h.id}))
		h.NoError(nics.Create(ctx, h.api, nics.CreateOpts{NodeUUID: h.id, Address: h.mac, PXEEnabled: new(true)}).Err)
	}
	h.reach(nodes.ProvisionStateOpts{Target: nodes.TargetManage}, nodes.Manageable)
	h.set(map[string]any{"/driver_info/deploy_kernel": h.images + "/kernel", "/driver_info/deploy_ramdisk": h.images + "/ramdisk", "/automated_clean": true})
}

func (h *metal3Machine) inspect(bootingCard string) {
	ctx, byAgent := h.t.Context(), h.opts.InspectInterface == "agent"
	page, err := nodes.List(h.api, nodes.ListOpts{Fields: []string{"uuid,name,provision_state,boot_interface"}}).AllPages(ctx) // it counts busy hosts
	h.NoError(err)
	_, err = nodes.ExtractNodes(page)
	h.NoError(err)
	h.notFound(nodes.GetInventory(ctx, h.api, h.id).Err)
	if byAgent {
		h.failsUntouched(nodes.TargetInspect, nodes.InspectFail)
	}
	h.reach(nodes.ProvisionStateOpts{Target: nodes.TargetInspect}, nodes.Manageable)
	answer := nodes.GetInventory(ctx, h.api, h.id)
	data, err := answer.Extract()
	h.NoError(err)
	_, err = data.PluginData.AsStandardData()
	h.NoError(err)
	var strict struct { // the frequency is the one field that gophercloud 2.13 decodes more strictly than later versions
		Inventory struct{ CPU struct{ Frequency string } }
	}
	h.NoError(answer.ExtractInto(&strict))
	h.Regexp(`^[1-9]\d{3}(\.0+)?$`, strict.Inventory.CPU.Frequency)
	h.Equal(bootingCard, data.Inventory.Interfaces[0].MACAddress)
	h.NotEmpty(data.Inventory.SystemVendor.Firmware.Version)
	h.NotEmpty(data.Inventory.Disks)
	for _, disk := range data.Inventory.Disks {
		h.Positive(disk.Size)
		h.NotEmpty(disk.Model)
		h.Equal(strings.Contains(disk.Model, "HDD"), disk.Rotational, disk.Model)
	}
	ports := h.ports(nics.ListOpts{NodeUUID: h.id})
	h.Len(ports, 1)
	h.Equal(bootingCard, ports[0].Address)
}

// prepare reads the BIOS settings and the firmware, where the BMC has them.
func (h *metal3Machine) prepare() {
	if h.opts.FirmwareInterface == "" {
		return
	}
	ctx := h.t.Context()
	settings, err := nodes.ListBIOSSettings(ctx, h.api, h.id, nodes.ListBIOSSettingsOpts{Detail: true}).Extract()
	h.NoError(err)
	h.NotEmpty(settings)
	firmware, err := nodes.ListFirmware(ctx, h.api, h.id).Extract()
	h.NoError(err)
	h.NotEmpty(firmware)
}

func (h *metal3Machine) provision() {
	ctx := h.t.Context()
	h.reach(nodes.ProvisionStateOpts{Target: nodes.TargetProvide}, nodes.Available)
	h.set(map[string]any{
		"/instance_uuid": fmt.Sprintf("27720611-e5d1-45d3-ba3a-%012d", h.index), "/instance_info/capabilities": map[string]any{},
		"/instance_info/root_device": map[string]any{"name": "s== /dev/sda"}, "/instance_info/image_source": h.images + "/typo.raw",
		"/instance_info/image_os_hash_algo": "sha256", "/instance_info/image_os_hash_value": fmt.Sprintf("%x", sha256.Sum256([]byte(metal3File))),
		"/instance_info/image_disk_format": "raw", "/driver_info/force_persistent_boot_device": "Default",
	})
	valid, err := nodes.Validate(ctx, h.api, h.id).Extract()
	h.NoError(err)
	h.False(valid.Deploy.Result)
	h.Contains(valid.Deploy.Reason, "/typo.raw")

	h.set(map[string]any{"/instance_info/image_source": h.images + "/os.raw"})
	valid, err = nodes.Validate(ctx, h.api, h.id).Extract()
	h.NoError(err)
	h.True(valid.Boot.Result && valid.Deploy.Result, "%+v", valid)
	drive := nodes.ConfigDrive{MetaData: map[string]any{"name": h.opts.Name}, UserData: "#cloud-config"}
	h.Equal("power on", h.reach(nodes.ProvisionStateOpts{Target: nodes.TargetActive, ConfigDrive: drive}, nodes.Active).PowerState)
	testwait.Until(h.t, "the installed system", func() bool { return h.farm.Look(h.index).State == agents.System })
	disk := h.farm.Look(h.index).Disk
	h.True(disk.Checked)
	h.NotEmpty(disk.ConfigDrive)
}

func (h *metal3Machine) deprovision() {
	ctx := h.t.Context()
	h.set(map[string]any{"/driver_info/deploy_ramdisk": h.images + "/typo"})
	boots := h.farm.Look(h.index).Boots
	n := h.reach(nodes.ProvisionStateOpts{Target: nodes.TargetDeleted}, nodes.CleanFail) // the instance ends without the ramdisk
	h.Contains(n.LastError, "/typo")
	h.Equal([]any{"power off", "", "", boots}, []any{n.PowerState, n.InstanceUUID, n.Fault, h.farm.Look(h.index).Boots})
	h.NotEmpty(h.farm.Look(h.index).Disk.Image)

	h.set(map[string]any{"/driver_info/deploy_ramdisk": h.images + "/ramdisk"})
	h.reach(nodes.ProvisionStateOpts{Target: nodes.TargetManage}, nodes.Manageable) // how the operator repeats a cleaning
	h.reach(nodes.ProvisionStateOpts{Target: nodes.TargetProvide}, nodes.Available)
	h.Empty(h.farm.Look(h.index).Disk.Image)
	h.NoError(nodes.Delete(ctx, h.api, h.id).ExtractErr())
	h.notFound(nodes.Get(ctx, h.api, h.id).Err)
}
