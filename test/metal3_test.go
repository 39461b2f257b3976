// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/gophercloud/gophercloud/v2"
	"github.com/gophercloud/gophercloud/v2/openstack/baremetal/httpbasic"
	"github.com/gophercloud/gophercloud/v2/openstack/baremetal/v1/drivers"
	"github.com/gophercloud/gophercloud/v2/openstack/baremetal/v1/nodes"
	nics "github.com/gophercloud/gophercloud/v2/openstack/baremetal/v1/ports"
	"github.com/gophercloud/gophercloud/v2/openstack/utils"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// metal3Host makes the calls of Metal3's baremetal-operator for one host (spec clients.md section 4). It uses gophercloud as the
// operator does, which is strict about status codes and types.
type metal3Host struct {
	*require.Assertions
	t      *testing.T
	api    *gophercloud.ServiceClient
	id     string
	images string
}

func TestMetal3(t *testing.T) {
	t.Parallel()
	s := newBasicSite(t)
	images := httptest.NewServer(http.NotFoundHandler())
	defer images.Close()
	for _, version := range []string{"1.93", "1.110"} { // the oldest that has all of its calls, and the newest that it chooses
		api, err := httpbasic.NewBareMetalHTTPBasic(httpbasic.EndpointOpts{IronicEndpoint: s.api + "/v1/", IronicUser: "admin", IronicUserPassword: basicPassword})
		require.NoError(t, err)
		api.Microversion = version
		h := &metal3Host{Assertions: require.New(t), t: t, api: api, images: images.URL}
		h.discover()
		h.register()
		h.inspect()
		h.prepare()
		h.provision()
		h.operate(func() {
			s.p.kill()
			http.DefaultClient.CloseIdleConnections()
			s.start()
		})
		h.remove()
	}
}

func (h *metal3Host) notFound(err error) {
	h.True(gophercloud.ResponseCodeIs(err, http.StatusNotFound), "wanted 404, found %v", err)
}

// settled waits until no operation holds the node.
func (h *metal3Host) settled() (n *nodes.Node) {
	testwait.Until(h.t, "the node to be idle", func() bool {
		var err error
		n, err = nodes.Get(h.t.Context(), h.api, h.id).Extract()
		h.NoError(err)
		return n.Reservation == ""
	})
	return n
}

func (h *metal3Host) move(opts nodes.ProvisionStateOpts, want nodes.ProvisionState) *nodes.Node {
	h.NoError(nodes.ChangeProvisionState(h.t.Context(), h.api, h.id, opts).ExtractErr())
	n := h.settled()
	h.Equal(string(want), n.ProvisionState, n.LastError)
	return n
}

func (h *metal3Host) set(values map[string]any) {
	var ops nodes.UpdateOpts
	for path, value := range values {
		ops = append(ops, nodes.UpdateOperation{Op: nodes.AddOp, Path: path, Value: value})
	}
	_, err := nodes.Update(h.t.Context(), h.api, h.id, ops).Extract()
	h.NoError(err)
}

func (h *metal3Host) discover() {
	versions, err := utils.GetSupportedMicroversions(h.t.Context(), h.api)
	h.NoError(err)
	h.GreaterOrEqual(versions.MaxMinor, 110)
	page, err := drivers.ListDrivers(h.api, drivers.ListDriversOpts{}).AllPages(h.t.Context())
	h.NoError(err)
	all, err := drivers.ExtractDrivers(page)
	h.NoError(err)
	h.NotEmpty(all)
}

func (h *metal3Host) ports(opts nics.ListOpts) []nics.Port {
	opts.Fields = []string{"node_uuid", "uuid", "address"}
	page, err := nics.List(h.api, opts).AllPages(h.t.Context())
	h.NoError(err)
	all, err := nics.ExtractPorts(page)
	h.NoError(err)
	return all
}

func (h *metal3Host) register() {
	const name, mac = "metal3~worker-0", "52:54:00:AB:00:01"
	ctx := h.t.Context()
	h.notFound(nodes.Get(ctx, h.api, name).Err)
	h.notFound(nodes.Get(ctx, h.api, "worker-0").Err)
	h.Empty(h.ports(nics.ListOpts{Address: mac}))
	n, err := nodes.Create(ctx, h.api, nodes.CreateOpts{
		Driver: "fake-hardware", Name: name, RAIDInterface: "no-raid", Properties: map[string]any{"capabilities": "boot_mode:uefi", "cpu_arch": "x86_64"},
	}).Extract()
	h.NoError(err)
	h.id = n.UUID
	h.Empty(h.ports(nics.ListOpts{NodeUUID: h.id}))
	h.NoError(nics.Create(ctx, h.api, nics.CreateOpts{NodeUUID: h.id, Address: mac, PXEEnabled: new(true)}).Err)
	h.Equal(h.id, h.ports(nics.ListOpts{Address: mac})[0].NodeUUID)
	h.NoError(nodes.Get(ctx, h.api, name).Err)
	h.set(map[string]any{"/driver_info/deploy_kernel": h.images + "/kernel", "/driver_info/deploy_ramdisk": h.images + "/ramdisk", "/automated_clean": true})
	h.move(nodes.ProvisionStateOpts{Target: nodes.TargetManage}, nodes.Manageable)
}

func (h *metal3Host) inspect() {
	h.notFound(nodes.GetInventory(h.t.Context(), h.api, h.id).Err)
	h.NotNil(h.move(nodes.ProvisionStateOpts{Target: nodes.TargetInspect}, nodes.Manageable).InspectionFinishedAt)
	data, err := nodes.GetInventory(h.t.Context(), h.api, h.id).Extract() // after a 404 the operator would inspect again
	h.NoError(err)
	h.Equal("x86_64", data.Inventory.CPU.Architecture)
}

func (h *metal3Host) prepare() {
	ctx := h.t.Context()
	settings := func(m map[string]any) map[string]any { return map[string]any{"settings": []any{m}} }
	clean := nodes.ProvisionStateOpts{Target: nodes.TargetClean, CleanSteps: []nodes.CleanStep{
		{Interface: nodes.InterfaceRAID, Step: "delete_configuration"},
		{Interface: nodes.InterfaceRAID, Step: "create_configuration"},
		{Interface: nodes.InterfaceBIOS, Step: "apply_configuration", Args: settings(map[string]any{"name": "ProcTurbo", "value": "Enabled"})},
		{Interface: nodes.InterfaceFirmware, Step: "update", Args: settings(map[string]any{"component": "bmc", "url": h.images + "/7.10"})},
	}}
	h.set(map[string]any{"/raid_interface": "fake"})
	h.Contains(h.move(clean, nodes.CleanFail).LastError, "target_raid_config")
	h.NoError(nodes.UnsetMaintenance(ctx, h.api, h.id).ExtractErr())
	h.Empty(h.move(nodes.ProvisionStateOpts{Target: nodes.TargetManage}, nodes.Manageable).Fault)

	h.NoError(nodes.SetRAIDConfig(ctx, h.api, h.id, nodes.RAIDConfigOpts{LogicalDisks: []nodes.LogicalDisk{{RAIDLevel: nodes.RAID1}}}).ExtractErr())
	h.Equal([]any{map[string]any{"raid_level": "1", "size_gb": 1000.0}}, h.move(clean, nodes.Manageable).RAIDConfig["logical_disks"])
	bios, err := nodes.ListBIOSSettings(ctx, h.api, h.id, nodes.ListBIOSSettingsOpts{Detail: true}).Extract()
	h.NoError(err)
	h.Len(bios, 1)
	h.Equal("Enabled", bios[0].Value)
}

func (h *metal3Host) provision() {
	page, err := nodes.List(h.api, nodes.ListOpts{Fields: []string{"uuid", "name", "provision_state", "boot_interface"}}).AllPages(h.t.Context())
	h.NoError(err)
	all, err := nodes.ExtractNodes(page)
	h.NoError(err)
	h.Len(all, 1)
	h.move(nodes.ProvisionStateOpts{Target: nodes.TargetProvide}, nodes.Available)
	h.set(map[string]any{
		"/instance_uuid": "27720611-e5d1-45d3-ba3a-222dcfaa4ca2", "/instance_info/image_source": h.images + "/os.qcow2",
		"/instance_info/root_device": map[string]any{"name": "s== /dev/sda"}, "/driver_info/force_persistent_boot_device": "Default",
	})
	valid, err := nodes.Validate(h.t.Context(), h.api, h.id).Extract()
	h.NoError(err)
	h.True(valid.Boot.Result && valid.Deploy.Result, "%+v", valid)
	h.move(nodes.ProvisionStateOpts{
		Target: nodes.TargetActive, ConfigDrive: nodes.ConfigDrive{MetaData: map[string]any{"name": "worker-0"}, UserData: "#cloud-config"},
		DeploySteps: []nodes.DeployStep{{Interface: nodes.InterfaceDeploy, Step: "install_coreos", Args: map[string]any{}, Priority: 80}},
	}, nodes.Active)
}

func (h *metal3Host) power(opts nodes.PowerStateOpts, want string) {
	h.NoError(nodes.ChangePowerState(h.t.Context(), h.api, h.id, opts).ExtractErr())
	n := h.settled()
	h.Equal([]string{want, "", ""}, []string{n.PowerState, n.TargetPowerState, n.LastError})
}

func (h *metal3Host) dataImage() string {
	var slots []struct{ Image string }
	_, err := h.api.Get(h.t.Context(), h.api.ServiceURL("nodes", h.id, "vmedia"), &slots, nil) //nolint:bodyclose // gophercloud closes it
	h.NoError(err)
	return slots[0].Image
}

// operate covers power, the data image and firmware. Their results must survive a crash of the conductor.
func (h *metal3Host) operate(crash func()) {
	ctx, image := h.t.Context(), h.images+"/data.iso"
	h.power(nodes.PowerStateOpts{Target: nodes.PowerOn}, "power on")
	h.power(nodes.PowerStateOpts{Target: nodes.SoftPowerOff, Timeout: 180}, "power off")
	h.NoError(nodes.AttachVirtualMedia(ctx, h.api, h.id, nodes.AttachVirtualMediaOpts{DeviceType: nodes.VirtualMediaCD, ImageURL: image}).ExtractErr())
	h.Empty(h.settled().LastError)
	crash()
	h.Equal(image, h.dataImage())
	h.NoError(nodes.DetachVirtualMedia(ctx, h.api, h.id, nodes.DetachVirtualMediaOpts{DeviceTypes: []nodes.VirtualMediaDeviceType{nodes.VirtualMediaCD}}).ExtractErr())
	h.settled()
	h.Empty(h.dataImage())
	firmware, err := nodes.ListFirmware(ctx, h.api, h.id).Extract()
	h.NoError(err)
	h.Len(firmware, 1)
	h.Equal("7.10", firmware[0].CurrentVersion)
}

// remove deprovisions the host, adopts it, and detaches it while it is active.
func (h *metal3Host) remove() {
	ctx := h.t.Context()
	h.set(map[string]any{"/automated_clean": false})
	h.Empty(h.move(nodes.ProvisionStateOpts{Target: nodes.TargetDeleted}, nodes.Available).InstanceUUID)
	h.move(nodes.ProvisionStateOpts{Target: nodes.TargetManage}, nodes.Manageable)
	h.move(nodes.ProvisionStateOpts{Target: nodes.TargetAdopt}, nodes.Active)
	h.NoError(nodes.SetMaintenance(ctx, h.api, h.id, nodes.MaintenanceOpts{Reason: "forcing deletion"}).ExtractErr())
	h.NoError(nodes.Delete(ctx, h.api, h.id).ExtractErr())
	h.notFound(nodes.Get(ctx, h.api, h.id).Err)
}
