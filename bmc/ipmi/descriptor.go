// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// Describe declares the driver. Platform event traps are received at trapAddress, unless it is empty.
func Describe(cfg *Config, trapAddress string) bmc.Descriptor {
	x := &instance{}
	return bmc.Descriptor{
		Types: []node.HardwareType{hardwareType()},
		Interfaces: []bmc.Interface{
			{Name: "ipmitool", Skills: &Skills, New: func() *bmc.Driver { return x.client.Driver() }},
			{Name: "ipmitool-socat", Skills: &ConsoleSkills, New: func() *bmc.Driver { return x.client.ConsoleDriver() }, Late: true},
		},
		Validate: func() error { return cfg.Validate() },
		Hints: bmc.Listener{Setting: "ipmi.pet_listen", Network: "udp", Address: trapAddress, Open: func(h bmc.Host) (_ string, err error) {
			if x.traps, err = ListenTraps(trapAddress, h.Hint); err != nil {
				return "", err
			}
			h.OnStop("traps", func(context.Context) error { return x.traps.Close() })
			return x.traps.Addr().String(), nil
		}},
		Start:   func(h bmc.Host) error { return x.start(*cfg, h) },
		Share:   func(conductors int) { x.client.Share(conductors) },
		Metrics: x.metrics,
	}
}

func hardwareType() node.HardwareType {
	h := bmc.HardwareType("ipmi", map[string][]string{
		"power": {"ipmitool"}, "management": {"ipmitool", "noop"}, "vendor": {"ipmitool", "no-vendor"},
		"console": {"no-console", "fake", "ipmitool-socat", "fake-graphical"}, "network": {"noop", "flat", "neutron"},
		"deploy": {"fake", "direct", "autodetect", "ramdisk", "ansible", "anaconda", "bootc", "custom-agent"},
	})
	h.ForRepair["console"] = "ipmitool-socat"
	h.ConsoleAdvice = `Run "ferrite node set NODE console_interface=ipmitool-socat", and try again.`
	return h
}

// instance is the driver in one conductor.
type instance struct {
	traps   *Traps      // nil = none are listened for
	started atomic.Bool // publishes the fields below
	client  *Client
	demand  func() bmc.Demand
}

func (x *instance) start(cfg Config, h bmc.Host) (err error) {
	cfg.Logger, cfg.StartsFile = cmp.Or(cfg.Logger, h.Logger), cmp.Or(cfg.StartsFile, filepath.Join(h.DataDir, "bmc-starts"))
	cfg.Witness = h.Witness
	if x.client, err = New(cfg); err != nil {
		return fmt.Errorf("IPMI engine: %w", err)
	}
	x.demand = h.Demand
	x.started.Store(true)
	h.OnStop("bmc", x.client.Close)
	h.Go("rates", func(ctx context.Context) error { // it logs when the rates keep nodes from being read as often as they should be
		var s Shortfalls
		for ctxtime.Sleep(ctx, 10*time.Second) {
			s.Tell(h.Logger, x.client.Rounds(h.Demand()))
		}
		return nil
	})
	return nil
}

func (x *instance) metrics() []bmc.Metric {
	s, r, traps := Stats{}, Rounds{Share: 1}, x.traps.Stats()
	if x.started.Load() {
		s, r = x.client.Stats(), x.client.Rounds(x.demand())
	}
	all := []bmc.Metric{
		{Name: "conductor_bmc_handshakes_total", Help: "IPMI logins begun.", Value: float64(s.Handshakes)},
		{Name: "conductor_bmc_logins_refused_total", Help: "IPMI logins that a BMC refused.", Value: float64(s.Refused)},
		{Name: "conductor_bmc_retransmits_total", Help: "IPMI packets sent again.", Value: float64(s.Retransmits)},
		{Name: "conductor_bmc_probes_total", Help: "Questions outside of a session to BMCs that had not answered.", Value: float64(s.Probes)},
		{Name: "conductor_bmc_paced_total", Help: "Power readings that waited for their turn because of ipmi.rate or ipmi.subnet_rate.", Value: float64(s.Paced)},
		{Name: "conductor_bmc_rate_share", Help: "This conductor's part of ipmi.rate, ipmi.subnet_rate and ipmi.handshake_rate: one by the number of conductors of its group that have nodes.", Value: 1 / float64(r.Share)},
		{Name: "conductor_bmc_round_seconds", Help: "How long these rates let a reading of each node take, in the subnet where it takes longest; 0 = nothing is limited. More than sync_power_state_interval: that is not kept.", Value: r.Longest().Seconds()},
		{Name: "conductor_bmc_traps_total", Help: "Datagrams received at ipmi.pet_listen.", Value: float64(traps.Received)},
		{Name: "conductor_bmc_traps_followed_total", Help: "Platform event traps that brought a power reading.", Value: float64(traps.Followed)},
		{Name: "conductor_bmc_traps_limited_total", Help: "Platform event traps that another one of their BMC has brought a reading for, which was still to come.", Value: float64(traps.Limited)},
		{Name: "conductor_bmc_traps_unknown_total", Help: "Platform event traps of BMCs whose nodes are not this conductor's; other conductors are told of theirs.", Value: float64(traps.Unknown)},
		{Name: "conductor_bmc_traps_malformed_total", Help: "Datagrams that are no platform event traps.", Value: float64(traps.Malformed)},
		{Name: "conductor_bmc_engine_failures_total", Help: "Failures of the IPMI engine's own code, each with one BMC left alone.", Value: float64(s.Panics)},
		{Name: "conductor_bmc_socket_errors_total", Help: "Errors of receiving from the network.", Value: float64(s.SocketErrors)},
		{Name: "conductor_bmc_sessions", Help: "IPMI sessions open.", Value: float64(s.Sessions)},
	}
	for _, reason := range Reasons() {
		all = append(all, bmc.Metric{
			Name: "conductor_bmc_packets_dropped_total", Help: "Packets from BMCs that were not believed.",
			Value: float64(s.Drops[reason]), Labels: map[string]string{"reason": reason},
		})
	}
	short := r.Short()
	for _, setting := range RateSettings {
		all = append(all, bmc.RateShort(setting, short[setting]))
	}
	return all
}
