// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/internal/shells"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/biosregistry"
	"ferrite/bmc/redfish/kvm"
	"ferrite/internal/config"
	"ferrite/node"
)

// Config holds the driver's settings.
type Config struct {
	engine.Config
	AuthType      string `setting:"redfish.auth_type"`
	VerifyCA      string `setting:"redfish.verify_ca"`
	TLSMinVersion string `setting:"redfish.tls_minimum_version"`
	TLSCiphers    string `setting:"redfish.tls_ciphers"`

	Retry time.Duration `setting:"redfish.command_retry_timeout"`
	Pause time.Duration // between two looks at a BMC; retries begin at a third of it and grow to twice as much

	SensorTime time.Duration // after which a user's reading of sensors leaves the rest out

	PollInterval  time.Duration `setting:"redfish.firmware_update_status_interval"`
	TaskTimeout   time.Duration `setting:"redfish.task_timeout"`
	Activation    time.Duration `setting:"redfish.firmware_activation_time"`
	FirmwareQuiet time.Duration `setting:"redfish.firmware_update_wait_unresponsive_bmc"`
	VerifyClock   bool          `setting:"redfish.enable_verify_bmc_clock"`
	EventListen   string        `setting:"redfish.event_listen"`

	FirmwareSource string        `setting:"redfish.firmware_source"`
	Firmware       FirmwareStore // nil = the conductor downloads no images

	KVM     kvm.Config
	Shares  Shares
	Witness bmc.Witness // nil = any machine will do

	SSHWitness    bmc.SSHWitness // nil = no console opens over SSH
	SSHShellsFile string         `setting:"redfish.ssh_shells_file"`
}

const defaultPause = 3 * time.Second

// Defaults returns the default settings.
func Defaults() Config {
	return config.Defaults(Config{Config: engine.Defaults(), Pause: defaultPause, SensorTime: defaultSensorTime, KVM: kvm.Config{Linger: 10 * time.Second}})
}

// Validate reports an invalid setting.
func (c Config) Validate() error {
	if _, known := tlsVersions[c.TLSMinVersion]; !known {
		return fmt.Errorf("redfish.tls_minimum_version is %q: wanted 1.1, 1.2 or 1.3", c.TLSMinVersion)
	}
	if c.TLSCiphers != "" && engine.CipherSuites(c.TLSCiphers) == nil {
		return fmt.Errorf("redfish.tls_ciphers is %q: wanted %s", c.TLSCiphers, wantedCiphers)
	}
	if _, err := os.Stat(c.VerifyCA); c.VerifyCA != "" && err != nil {
		return fmt.Errorf("redfish.verify_ca: wanted a file or directory of PEM certificates: %w", err)
	}
	if _, err := shells.Read(c.SSHShellsFile); err != nil {
		return err
	}
	return c.Shares.validate()
}

// Stats are the counters of a Client.
type Stats = engine.Stats

// Client talks to all Redfish BMCs of a conductor.
type Client struct {
	cfg    Config
	engine *engine.Engine
	kvm    *kvm.Pool
	host   *bmc.Host // nil = no conductor has started it
	drives *sync.Map // see withDrives
	sights *sync.Map // see leaveSight
	shells *shells.File
	shelf  *biosregistry.Shelf
}

// New starts a client.
func New(cfg Config) *Client {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	cfg.KVM.Logger = cfg.Logger

	file := new(shells.File)
	file.Rows(cfg.SSHShellsFile, cfg.Logger) // it may break before the first console opens
	return &Client{
		cfg: cfg, engine: engine.New(cfg.Config), kvm: kvm.New(cfg.KVM), shells: file, shelf: biosregistry.NewShelf(),
		drives: new(sync.Map), sights: new(sync.Map),
	}
}

// Close logs out of all BMCs and removes the console containers.
func (c *Client) Close(ctx context.Context) error {
	defer c.kvm.Close()
	return c.engine.Close(ctx)
}

// Stats reads the counters.
func (c *Client) Stats() Stats { return c.engine.Stats() }

// Drivers returns a driver for each interface name in Skills.
func (c *Client) Drivers() map[string]*bmc.Driver {
	all := map[string]*bmc.Driver{}
	for name, skills := range Skills {
		d := driver{c, skills}
		all[name] = &bmc.Driver{
			Skills: skills, Properties: properties,
			Caps: bmc.Capabilities{
				PowerTargets: []node.PowerState{node.PowerOn, node.PowerOff, node.Rebooting, node.SoftRebooting, node.SoftPowerOff},
				PowerSync:    true, BootDevices: bootDevices, Retry: c.cfg.Retry, Finish: maxCallTime, Queues: true, Reliable: true, Looks: true,
			},
			Validate: d.validate, Power: d, Poller: d, Boot: d, Identity: d, Nameplate: d, Identifier: d, Sensors: d, Locate: d.locate, NewLogin: d.newLogin,
			Media: d, Indicators: d, BootMode: d, SecureBoot: d, BIOS: d, BIOSValues: d, Firmware: d, Inventory: d, Steps: d, Follower: d, Watcher: d, Passthru: d,
			Restarter: d, Events: d, Examiner: d, Light: d, Ping: d.ping, Writes: d, Password: d,
		}
		if c.cfg.VerifyClock {
			all[name].Caps.VerifySteps = []node.StepSpec{{Interface: "management", Step: "verify_bmc_clock", Priority: 1}}
		}
	}
	return all
}

// driver implements the contracts of package bmc.
type driver struct {
	*Client
	skills *node.Skills
}
