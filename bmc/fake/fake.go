// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fake

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"

	"ferrite/bmc"
	"ferrite/node"
)

// Config holds the options of Ironic's group [fake]; "" is no delay.
type Config struct {
	Logger          *slog.Logger
	PowerDelay      string `setting:"fake.power_delay"`
	BootDelay       string `setting:"fake.boot_delay"`
	DeployDelay     string `setting:"fake.deploy_delay"`
	VendorDelay     string `setting:"fake.vendor_delay"`
	ManagementDelay string `setting:"fake.management_delay"`
	InspectDelay    string `setting:"fake.inspect_delay"`
	RaidDelay       string `setting:"fake.raid_delay"`
	BiosDelay       string `setting:"fake.bios_delay"`
	StorageDelay    string `setting:"fake.storage_delay"`
	RescueDelay     string `setting:"fake.rescue_delay"`
	FirmwareDelay   string `setting:"fake.firmware_delay"`
	ConsoleDelay    string `setting:"fake.console_delay"` // Ferrite only
}

// delays are the options by the interface that they belong to.
func (c Config) delays() map[string]string {
	return map[string]string{
		"power": c.PowerDelay, "boot": c.BootDelay, "deploy": c.DeployDelay, "vendor": c.VendorDelay,
		"management": c.ManagementDelay, "inspect": c.InspectDelay, "raid": c.RaidDelay, "bios": c.BiosDelay,
		"storage": c.StorageDelay, "rescue": c.RescueDelay, "firmware": c.FirmwareDelay,
		"console": c.ConsoleDelay,
	}
}

// Validate reports an option that is not a valid delay.
func (c Config) Validate() error {
	for kind, text := range c.delays() {
		if _, err := parse(text); err != nil {
			return fmt.Errorf("fake.%s_delay: %w", kind, err)
		}
	}
	return nil
}

// New makes the driver. Options that Validate refuses count as no delay.
func New(cfg Config) *bmc.Driver {
	cfg.Logger = cmp.Or(cfg.Logger, slog.Default())
	f := &driver{log: cfg.Logger, delays: map[string]span{}, lines: map[string]*line{}}
	for kind, text := range cfg.delays() {
		f.delays[kind], _ = parse(text)
	}
	return &bmc.Driver{
		Skills: &Skills,
		Caps: bmc.Capabilities{
			PowerTargets: []node.PowerState{node.PowerOn, node.PowerOff, node.Rebooting, node.SoftRebooting, node.SoftPowerOff},
			PowerSync:    true, Recorded: true, BootDevices: devices,
			CleanSteps: []node.StepSpec{{Interface: "vendor", Step: "log_passthrough", Priority: 1}},
		},
		Validate: func(*node.Node) error { return nil }, Power: f, Boot: f, Console: f, Serial: f, Poller: f, Steps: f, Follower: f, Sensors: f,
		Media: f, Indicators: f, BootMode: f, SecureBoot: f,
		Properties: map[string]string{"B1": "B1 description. Required.", "B2": "B2 description. Required."},
	}
}

// driver implements what package bmc asks for (spec fake-driver.md).
type driver struct {
	log    *slog.Logger
	delays map[string]span

	mu    sync.Mutex
	lines map[string]*line // open serial lines by node UUID
}

var devices = []string{"pxe"}

// PowerState is the recorded one; unknown stays unknown until somebody sets it.
func (f *driver) PowerState(ctx context.Context, n *node.Node) (node.PowerState, error) {
	return n.PowerState, f.wait(ctx, "power")
}

// SetPower accepts every action except NMI; the rules record the outcome.
func (f *driver) SetPower(ctx context.Context, n *node.Node, a bmc.Action, p bmc.Permit) error {
	if a == bmc.NMI {
		return &node.Error{Op: "SetPower", Node: n.UUID, Kind: node.Unsupported, Text: "Driver fake-hardware does not support inject_nmi (disabled or not implemented)."}
	}
	if err := permitted(ctx, p); err != nil {
		return err
	}
	f.switchMachine(n, a)
	return f.wait(ctx, "power")
}

// BootDevice is always pxe, not persistent.
func (*driver) BootDevice(context.Context, *node.Node) (bmc.BootDevice, error) {
	return bmc.BootDevice{Device: "pxe", Known: true}, nil
}

// SetBootDevice accepts pxe and forgets persistent.
func (f *driver) SetBootDevice(ctx context.Context, n *node.Node, device string, _ bool, p bmc.Permit) (*node.Learned, error) {
	if device != "pxe" {
		return nil, &node.Error{Op: "SetBootDevice", Node: n.UUID, Kind: node.Invalid, Text: fmt.Sprintf("Invalid boot device %s specified.", device)}
	}
	return nil, f.set(ctx, p)
}

// BootDevices is pxe alone.
func (*driver) BootDevices(*node.Node) []string { return devices }

// Sensors has none to read.
func (f *driver) Sensors(ctx context.Context, _ *node.Node) (node.Sensors, error) {
	return node.Sensors{}, f.wait(ctx, "management")
}

// permitted makes both checks of S10, as a driver with hardware would.
func permitted(ctx context.Context, p bmc.Permit) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	return bmc.CheckPermit(ctx, p)
}

// RunStep sleeps for the interface's delay.
func (f *driver) RunStep(ctx context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	s := c.Step
	if !Skills.Runs(s) {
		return bmc.StepResult{}, &node.Error{Op: "RunStep", Node: c.Node.UUID, Kind: node.Unsupported, Text: fmt.Sprintf("node does not support this step: %s.%s", s.Interface, s.Step)}
	}
	if s.Step == "log_passthrough" {
		f.log.Debug("fake vendor step", "node", c.Node.UUID, "args", s.Args)
	}
	if err := f.wait(ctx, s.Interface); err != nil {
		return bmc.StepResult{}, err
	}
	if s.Step == stepWait {
		return bmc.StepResult{Task: stepWait}, nil
	}
	var learned node.Learned
	var err error
	switch s.Interface {
	case "bios":
		learned.BIOS, err = bios(s)
	case "firmware":
		learned.Firmware, err = firmware(s)
	case "inspect":
		learned.Inspection = inspection(c.Node)
	case "raid":
		learned.RaidConfig, err = raid(c.Node, s)
	}
	return bmc.StepResult{Learned: &learned}, err
}

// stepWait never ends: its node stays in a wait state until an abort or the timeout.
const stepWait = "trigger_servicewait"

// FollowStep reports that stepWait still runs.
func (*driver) FollowStep(_ context.Context, _ *node.Node, _ node.StepSpec, task string) (bmc.StepResult, error) {
	return bmc.StepResult{Task: task}, nil
}

// Prepare remembers the recorded state: Poll answers with it.
func (*driver) Prepare(n *node.Node) (bmc.Handle, error) { return handle(n.PowerState), nil }

// handle is a node's power as it was recorded when the handle was made.
type handle node.PowerState

// Poll answers at once.
func (h handle) Poll(s bmc.Sink) { s.PowerPolled(node.PowerState(h), nil) }

// Close does nothing.
func (handle) Close() {}
