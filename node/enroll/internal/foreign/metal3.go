// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package foreign

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
)

// metal3Hints are Ironic's hint for each of rootDeviceHints, and the operator with which Metal3 compares it.
var metal3Hints = map[string]struct{ name, operator string }{
	"deviceName": {"name", "s== "}, "hctl": {"hctl", "s== "}, "serialNumber": {"serial", "s== "},
	"wwn": {"wwn", "s== "}, "wwnWithExtension": {"wwn_with_extension", "s== "}, "wwnVendorExtension": {"wwn_vendor_extension", "s== "},
	"model": {"model", "<in> "}, "vendor": {"vendor", "<in> "}, "minSizeGigabytes": {"size", ">= "}, "rotational": {"rotational", ""},
}

var (
	metal3BootModes = map[string]string{"UEFI": "boot_mode:uefi", "UEFISecureBoot": "boot_mode:uefi,secure_boot:true", "legacy": "boot_mode:bios"}
	metal3Free      = []string{"", "registering", "ready", "available"}
)

// metal3 translates BareMetalHosts, with the logins in their Secrets. It skips other resources.
func metal3(entries []Object) []Machine {
	secrets := map[[2]string]Object{}
	for _, entry := range entries {
		if entry["kind"] == "Secret" {
			secrets[[2]string{text(entry, "metadata", "namespace"), text(entry, "metadata", "name")}] = entry
		}
	}
	machines, hosts := make([]Machine, len(entries)), 0
	for i, host := range entries {
		m, bmc := &machines[i], at(host, "spec", "bmc")
		if host["kind"] == nil {
			m.Err = errors.New("wanted a resource of Kubernetes like the others in this file, found an entry without a kind")
		}
		if host["kind"] != "BareMetalHost" {
			continue
		}
		if hosts++; text(bmc, "address") == "" {
			m.leaveOut("the host has no spec.bmc.address")
			continue
		}
		m.Values = Object{}
		metal3Host(m, host)
		secret := secrets[[2]string{text(host, "metadata", "namespace"), text(bmc, "credentialsName")}]
		m.Err = cmp.Or(metal3BMC(m, bmc), metal3Login(m, secret), metal3Disk(m, host))
	}
	if hosts == 0 {
		machines[0].Err = fmt.Errorf("wanted a BareMetalHost, found only other resources of Kubernetes, like %.40q", text(entries[0], "kind"))
	}
	return machines
}

func metal3Host(m *Machine, host Object) {
	spec := host["spec"]
	m.set("name", text(host, "metadata", "name"))
	m.set("description", text(spec, "description"))
	m.set("mac", text(spec, "bootMACAddress"))
	m.set("disable_power_off", at(spec, "disablePowerOff"))
	m.set("extra.labels", at(host, "metadata", "labels"))
	m.set("properties.capabilities", metal3BootModes[cmp.Or(text(spec, "bootMode"), "UEFI")])
	m.set("properties.cpu_arch", architecture(cmp.Or(text(spec, "architecture"), text(host, "status", "hardware", "cpu", "arch"))))
	m.set("properties.cpus", at(host, "status", "hardware", "cpu", "count"))
	m.set("properties.memory_mb", at(host, "status", "hardware", "ramMebibytes"))
	if text(spec, "automatedCleaningMode") == "disabled" {
		m.set("automated_clean", false)
	}
	for _, key := range []string{"raid", "firmware", "networkData", "preprovisioningNetworkDataName", "userData"} {
		if at(spec, key) != nil {
			m.warn("spec.%s is not copied", key)
		}
	}
	if text(host, "status", "provisioning", "state") == "" && metal3Use(host) == "" {
		m.warn("a manifest without a status " + useUnknown)
	}
}

func metal3Use(host Object) string {
	switch spec, state := host["spec"], text(host, "status", "provisioning", "state"); {
	case !slices.Contains(metal3Free, state):
		return fmt.Sprintf("%.40s in Metal3", state)
	case cmp.Or(text(spec, "externallyProvisioned"), "false") != "false":
		return "externally provisioned in Metal3"
	case text(spec, "image", "url") != "" || at(spec, "customDeploy") != nil || at(spec, "consumerRef") != nil:
		return "has an image or a consumer in Metal3"
	}
	return ""
}

// metal3BMC reads an address like idrac-virtualmedia+http://host:8000/redfish/v1/Systems/1. One without a scheme is for IPMI.
func metal3BMC(m *Machine, bmc any) error {
	address := text(bmc, "address")
	if !strings.Contains(address, "://") {
		address = "ipmi://" + address
	}
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.User != nil {
		return errors.New("spec.bmc.address: wanted a URL without a login, like ipmi://192.0.2.7:623")
	}
	kind, transport, _ := strings.Cut(u.Scheme, "+")
	switch kind {
	case "ipmi", "libvirt":
		m.set("driver", "ipmi")
		m.set("bmc", u.Hostname())
		m.set("bmc_port", u.Port())
		m.set("driver_info.ipmi_priv_level", u.Query().Get("privilegelevel"))
		return nil
	case "redfish", "idrac-redfish", "ilo5-redfish":
	case "redfish-virtualmedia", "ilo5-virtualmedia":
		m.set("boot_interface", "redfish-virtual-media")
	case "redfish-uefihttp":
		m.set("boot_interface", "redfish-https")
	case "idrac-virtualmedia": // older iDRACs do not boot from standard virtual media
		m.set("driver", "idrac")
		m.set("boot_interface", "idrac-redfish-virtual-media")
	default:
		return fmt.Errorf("spec.bmc.address has the scheme %.40q: wanted ipmi or one for Redfish, like redfish or redfish-virtualmedia", kind)
	}
	m.set("driver", "redfish")
	m.set("bmc", cmp.Or(transport, "https")+"://"+u.Host)
	if path := strings.Trim(u.Path, "/"); path != "" && path != "redfish/v1" {
		m.set("driver_info.redfish_system_id", "/"+path)
	}
	if at(bmc, "disableCertificateVerification") == true {
		m.set("driver_info.redfish_verify_ca", false)
	}
	return nil
}

func metal3Login(m *Machine, secret Object) error {
	if secret == nil {
		m.warn("the file lacks the host's Secret in its namespace, so the BMC login for all machines applies")
	} else if secret["sops"] != nil {
		return errors.New("the host's Secret is encrypted by SOPS: decrypt it first")
	}
	for _, pair := range [][2]string{{"username", "bmc_user"}, {"password", "bmc_password"}} {
		decoded, err := base64.StdEncoding.DecodeString(text(secret, "data", pair[0]))
		if err != nil || strings.ToValidUTF8(string(decoded), "") != string(decoded) {
			return fmt.Errorf("data.%s of the host's Secret is not text in base64: plain text belongs in stringData", pair[0])
		}
		// Metal3 also drops the line break that "echo | base64" adds.
		m.set(pair[1], strings.TrimSpace(cmp.Or(text(secret, "stringdata", pair[0]), string(decoded))))
	}
	return nil
}

// metal3Disk refuses a hint that it cannot translate, because without it another disk would be overwritten.
func metal3Disk(m *Machine, host Object) error {
	given := at(host, "spec", "rootDeviceHints")
	if given == nil { // Metal3 then takes those of the hardware profile, and records them here
		given = at(host, "status", "provisioning", "rootDeviceHints")
	}
	if given == nil {
		m.warn("without rootDeviceHints, a deployment overwrites the smallest disk of at least 4 GiB, which Metal3 may not have chosen")
	}
	hints, ok := given.(Object)
	if !ok && given != nil {
		return errors.New("spec.rootDeviceHints: wanted hints like serialNumber: S1234")
	}
	for _, key := range slices.Sorted(maps.Keys(hints)) {
		hint, value := metal3Hints[key], text(hints, key)
		switch {
		case hint.name == "":
			return fmt.Errorf("spec.rootDeviceHints has the unknown hint %.40q", key)
		case value == "" || hint.name == "size" && value == "0":
			continue
		case hint.name == "name" && strings.HasPrefix(value, "/dev/disk/by-path/"):
			hint.name = "by_path"
		}
		m.set("properties.root_device."+hint.name, hint.operator+value)
	}
	return nil
}
