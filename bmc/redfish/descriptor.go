// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/node"
)

// ImageBoot is the deploy side of the boot interfaces that start an ISO image: this driver only supplies their drives.
type ImageBoot struct {
	CD, HTTP *node.Skills
	New      func(bmc.Drive) *bmc.Driver
}

// Describe declares the driver.
func Describe(cfg *Config, boot ImageBoot) bmc.Descriptor {
	var client atomic.Pointer[Client] // nil until Start
	standard := func() driver { return driver{client.Load(), Skills["redfish"]} }
	through := func(drive bmc.Drive, validate func(*node.Node) error) *bmc.Driver {
		d := boot.New(drive)
		d.Validate = validate
		return d
	}
	cd := func() *bmc.Driver { return through(standard(), standard().validateMediaBoot) }
	return bmc.Descriptor{
		Types: []node.HardwareType{hardwareType("redfish", "redfish"), hardwareType("idrac", idrac, "redfish")},
		Interfaces: []bmc.Interface{
			{Name: "redfish", Skills: Skills["redfish"], New: func() *bmc.Driver { return client.Load().Drivers()["redfish"] }},
			{Name: idrac, Skills: Skills[idrac], New: func() *bmc.Driver { return client.Load().Drivers()[idrac] }},
			{Name: "redfish-virtual-media", Skills: boot.CD, New: cd},
			{Name: idrac + "-virtual-media", Skills: boot.CD, New: cd},
			{Name: "redfish-https", Skills: boot.HTTP, New: func() *bmc.Driver { return through(standard().HTTPBoot(), standard().validate) }, OptIn: true},
			{Name: graphicalName, Skills: &GraphicalSkills, New: func() *bmc.Driver { return client.Load().Graphical() }, Late: true},
			{Name: sshName, Skills: &sshSkills, New: func() *bmc.Driver { return client.Load().sshDriver() }, OptIn: true},
		},
		Validate: func() error { return cfg.Validate() },
		Hints: bmc.Listener{
			Setting: "redfish.event_listen", Network: "tcp", Address: cfg.EventListen,
			Open: func(h bmc.Host) (string, error) { return listenEvents(cfg.EventListen, h) },
		},
		Start: func(h bmc.Host) error {
			own := *cfg
			own.Logger, own.SessionsFile, own.KVM.Conductor = h.Logger, filepath.Join(h.DataDir, "redfish-sessions"), h.Name
			own.Witness, own.SSHWitness = h.Witness, h.SSHWitness
			c := New(own)
			c.host = &h
			client.Store(c)
			h.OnStop("Redfish", client.Load().Close)
			return nil
		},
		Metrics: func() []bmc.Metric { return metrics(client.Load()) },
	}
}

// hardwareType is a hardware type whose BMC is reached through the named interfaces.
func hardwareType(name string, own ...string) node.HardwareType {
	or := func(others ...string) []string { return slices.Concat(own, others) }
	boot := []string{"ipxe", "pxe", "http-ipxe", "http"}
	for _, name := range own {
		boot = append(boot, name+"-virtual-media")
	}
	h := bmc.HardwareType(name, map[string][]string{
		"power": own, "management": or("noop"), "boot": append(boot, "redfish-https", "fake"),
		"bios": or("no-bios"), "firmware": {"redfish", "no-firmware"}, "inspect": or("agent", "no-inspect"), "raid": or("no-raid", "agent"), "vendor": or("no-vendor"),
		"console": {"no-console", "fake", "fake-graphical", graphicalName, "ipmitool-socat", sshName},
	})
	h.ConsoleAdvice = `Run "ferrite node set NODE console_interface=ipmitool-socat", and try again. That console speaks IPMI, so add ` +
		`"driver_info.ipmi_address=HOST driver_info.ipmi_username=USER driver_info.ipmi_password=PASSWORD" unless the node has those. ` +
		`A BMC without IPMI takes console_interface=redfish-ssh.`
	return h
}

// metrics reads a client's counters; a nil client has counted nothing.
func metrics(c *Client) []bmc.Metric {
	var s Stats
	var short engine.Shortfalls
	var slow int
	if c != nil {
		s = c.Stats()
		short = c.engine.Shortfalls()
		slow = c.engine.SlowControllers(sync.OnceValue(func() time.Duration { return c.host.Demand().Interval }))
	}
	return []bmc.Metric{
		{Name: "conductor_redfish_requests_total", Help: "Requests sent to Redfish BMCs.", Value: float64(s.Requests)},
		{Name: "conductor_redfish_connects_total", Help: "Connections to Redfish BMCs attempted.", Value: float64(s.Connections)},
		{Name: "conductor_redfish_logins_total", Help: "Redfish sessions asked for.", Value: float64(s.Logins)},
		{Name: "conductor_redfish_certificate_changes_total", Help: "Unverified BMC certificates that differed from the previous one.", Value: float64(s.CertificateChanges)},
		{Name: "conductor_redfish_kept_connections", Help: "Connections to Redfish BMCs that are kept open.", Value: float64(s.Kept)},
		{
			Name: "conductor_redfish_slow_controllers", Value: float64(slow),
			Help: "Redfish controllers that are too slow to have all their systems read every sync_power_state_interval.",
		},
		bmc.RateShort("redfish.connect_rate", short.Overall),
		bmc.RateShort("redfish.subnet_connect_rate", short.Subnets),
	}
}
