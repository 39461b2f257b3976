// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package foreign

import (
	"maps"
	"net"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	vendorDriver = regexp.MustCompile(`(^|_)(i?drac|ilo5?|irmc|xclarity)$`)
	notInName    = regexp.MustCompile(`https?://|[^A-Za-z0-9]+`)
)

// tripleO translates a node of instackenv.json.
func tripleO(m *Machine) {
	driver, address, port := hardwareType(text(m.take("pm_type"))), text(m.take("pm_addr")), text(m.take("pm_port"))
	if address != "" && m.Values["name"] == nil { // it is optional there, and must be the same in every run
		words := notInName.ReplaceAllString(address+" "+port+" "+path.Base(text(m.Values, "pm_system_id")), " ")
		m.set("name", "node-"+strings.Join(strings.Fields(words), "-"))
	}
	if vendorDriver.MatchString(driver) {
		m.warn("the driver redfish replaces pm_type %.40q", driver)
		driver = "redfish"
	}
	if driver != "redfish" {
		m.set("bmc_port", port)
	} else if port != "" && !strings.Contains(address, "://") {
		address = net.JoinHostPort(address, port)
	}
	m.set("driver", driver)
	m.set("bmc", address)
	m.set("bmc_user", text(m.take("pm_user")))
	m.set("properties.cpu_arch", architecture(text(m.take("arch"))))
	m.set("properties.capabilities", capabilities(m.take("capabilities"), text(m.take("profile"))))
	m.move(map[string]string{
		"pm_password": "bmc_password", "pm_system_id": "driver_info.redfish_system_id", "cpu": "properties.cpus", "memory": "properties.memory_mb",
		"disk": "properties.local_gb", "root_device": "properties.root_device", "platform": "extra.tripleo_platform", "_comment": "description",
	})
}

// capabilities returns the text for a text or an object of capabilities. A profile replaces the one among them.
func capabilities(given any, profile string) string {
	pairs := strings.FieldsFunc(text(given), func(r rune) bool { return r == ',' })
	object, _ := given.(Object)
	for _, name := range slices.Sorted(maps.Keys(object)) {
		pairs = append(pairs, name+":"+text(object, name))
	}
	if profile != "" {
		pairs = append(slices.DeleteFunc(pairs, func(pair string) bool { return strings.HasPrefix(pair, "profile:") }), "profile:"+profile)
	}
	return strings.Join(pairs, ",")
}
