// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"strings"
	"testing"

	"ferrite/node"
)

func TestWhatIsMissingToInstallAMachineIsNamed(t *testing.T) {
	d := newRunner(Config{Kernel: "http://192.0.2.1/kernel"})
	n := &node.Node{UUID: "n1"}
	if err := d.ValidateRamdisk(n); err == nil || !strings.Contains(err.Error(), "deploy_ramdisk is missing") {
		t.Errorf("a node without a ramdisk: %v", err)
	}
	n.DriverInfo = map[string]any{"deploy_ramdisk": "http://192.0.2.1/ramdisk"}
	if err := d.ValidateRamdisk(n); err != nil {
		t.Error(err)
	}
	url, sum := "http://192.0.2.2/disk.raw", strings.Repeat("ab", 32)
	for _, c := range []struct {
		info map[string]any
		want string // "" = good
	}{
		{nil, "no image_source"},
		{map[string]any{"image_source": "glance://x"}, "no http or https URL"},
		{map[string]any{"image_source": url}, "no checksum"},
		{map[string]any{"image_source": url, "image_os_hash_algo": "sha256"}, "no checksum"},
		{map[string]any{"image_source": url, "image_checksum": sum}, ""},
		{map[string]any{"image_source": url, "image_os_hash_algo": "SHA3_256", "image_os_hash_value": sum}, ""},
		{map[string]any{"image_source": url, "image_os_hash_algo": "sha-256", "image_os_hash_value": sum}, `"sha-256": wanted sha256`},
		{map[string]any{"image_source": url, "image_os_hash_algo": "sha256", "image_os_hash_value": sum[2:]}, "62 characters: wanted the 64"},
		{map[string]any{"image_source": url, "image_os_hash_algo": "sha256", "image_os_hash_value": "xx" + sum[2:]}, "hexadecimal"},
		{map[string]any{"image_source": url, "image_os_hash_algo": "sha256", "image_os_hash_value": sum, "configdrive": map[string]any{"meta_data": map[string]any{"hostname": "x"}}}, ""},
		{map[string]any{"image_source": url, "image_checksum": sum, "configdrive": "no image"}, "config"},
	} {
		n.InstanceInfo = c.info
		err := d.ValidateImage(n)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: %v, wanted %q", c.info, err, c.want)
		}
	}
}

// An agent does not write an image whose id it has written, and many images are called disk.raw.
func TestAnImageIsCalledByItsSum(t *testing.T) {
	n := &node.Node{UUID: "n1", InstanceInfo: map[string]any{"image_source": "http://192.0.2.2/disk.raw", "image_os_hash_algo": "sha256", "image_os_hash_value": "abab"}}
	args, err := Config{}.imageArgs(n, map[string]any{"more": 1})
	if err != nil {
		t.Fatal(err)
	}
	info := args["image_info"].(map[string]any)
	if info["id"] != "abab" || info["os_hash_algo"] != "sha256" || args["configdrive"] != nil || args["more"] != 1 {
		t.Errorf("the agent is told %v", args)
	}
	if _, whole := info["image_type"]; whole {
		t.Error("a whole disk is sent as a partition")
	}
}

func TestOnlyAnImageKnownToBeRawIsStreamed(t *testing.T) {
	for name, want := range map[string]any{"disk.raw?v=1": "raw", "disk.qcow2": nil, "cloud.img": nil} {
		args, err := Config{}.imageArgs(&node.Node{InstanceInfo: map[string]any{"image_source": "http://192.0.2.2/" + name}}, nil)
		if err != nil || args["image_info"].(map[string]any)["disk_format"] != want {
			t.Errorf("%s: got %v, %v, want the format %v", name, args, err, want)
		}
	}
}

func TestHowAMachineStarts(t *testing.T) {
	for want, n := range map[string]*node.Node{
		"uefi": {}, "bios": {Properties: map[string]any{"capabilities": "a:b, boot_mode:bios"}},
		"efi2": {InstanceInfo: map[string]any{"deploy_boot_mode": "efi2"}, Properties: map[string]any{"capabilities": "boot_mode:bios"}},
	} {
		if got := n.DeployBootMode(""); got != want {
			t.Errorf("%+v starts by %q, wanted %q", n, got, want)
		}
	}
}
