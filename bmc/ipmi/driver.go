// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"errors"
	"net/netip"
	"reflect"

	"github.com/bougou/go-ipmi/pkg/command/app"
	"github.com/bougou/go-ipmi/pkg/command/chassis"
	"github.com/bougou/go-ipmi/pkg/types"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// Driver is the hardware type "ipmi" through this client.
func (e *Client) Driver() *bmc.Driver {
	d := driver{e}
	return &bmc.Driver{
		Skills: &Skills,
		Caps: bmc.Capabilities{
			PowerTargets: []node.PowerState{node.PowerOn, node.PowerOff, node.Rebooting, node.SoftRebooting, node.SoftPowerOff},
			PowerSync:    true, BootDevices: bootDevices, Retry: e.cfg.CommandRetryTimeout, Finish: eraseTime, SerialOnPlate: true,
		},
		Validate: validate, Power: d, Boot: d, Identity: d, Poller: poller{e}, NewLogin: newLogin, Properties: properties,
		Sensors: d, Events: d, Examiner: d, Light: d, Raw: d, Restarter: d, Nameplate: d, Identifier: d, Locate: d.locate, AwaitTurn: d.awaitTurn,
		Ping: d.ping, Password: d,
	}
}

// newLogin compares user, password, key and privilege level of two versions of a node.
func newLogin(n, changed *node.Node) bool {
	if reflect.DeepEqual(n.DriverInfo, changed.DriverInfo) {
		return false
	}
	a, err := parseInfo(n)
	b, berr := parseInfo(changed)
	if err != nil || berr != nil || b.why != nil || a.String() != b.String() {
		return false
	}
	x, y := a.Login.Value(), b.Login.Value()
	x.Quirks, y.Quirks = 0, 0
	return x != y
}

// driver adapts a Client to the interfaces of package bmc.
type driver struct{ e *Client }

// controls maps an action to the chassis control value (IPMI v2.0, table 28-4) and to Ironic's word for the command.
var controls = map[bmc.Action]struct {
	value chassis.ChassisControl
	name  string
}{
	bmc.Off: {chassis.ChassisControlPowerDown, "power off"}, bmc.On: {chassis.ChassisControlPowerUp, "power on"},
	bmc.Reset: {chassis.ChassisControlHardReset, "power reset"}, bmc.NMI: {chassis.ChassisControlDiagnosticInterrupt, "power diag"},
	bmc.SoftOff: {chassis.ChassisControlSoftShutdown, "power soft"},
}

// validate checks driver_info. An unsupported configuration fails here, not at the first command.
func validate(n *node.Node) error {
	t, err := parseInfo(n)
	if err == nil && t.why != nil {
		err = invalid(n, "%s.", t.why)
	}
	return err
}

// key finds the node's BMC. Errors of driver_info are *node.Error; an unsupported configuration is *bmc.Error.
func (d driver) key(ctx context.Context, n *node.Node, name string) (engine.BMC, error) {
	t, err := d.e.target(n)
	if err != nil {
		return engine.BMC{}, err
	}
	if t.why != nil {
		return engine.BMC{}, &bmc.Error{By: engine.Protocol, Command: name, Address: t.String(), Err: t.why}
	}
	k, err := d.e.Find(ctx, t.Place)
	if err != nil {
		return engine.BMC{}, &bmc.Error{By: engine.Protocol, Command: name, Address: t.String(), Err: err}
	}
	return k, nil
}

// locate resolves a BMC's host name; the resolver caches the address of the last command.
func (d driver) locate(ctx context.Context, n *node.Node) netip.Addr {
	t, err := d.e.target(n)
	if err != nil || t.Addr.IsValid() {
		return netip.Addr{}
	}
	k, _ := d.e.Find(ctx, t.Place)
	return k.Addr.Addr()
}

// ping implements bmc.Driver.Ping.
func (d driver) ping(ctx context.Context, n *node.Node) error {
	k, err := d.key(ctx, n, "ping")
	if err != nil {
		return err
	}
	return d.e.Ping(ctx, k)
}

// send runs a raw command as one call.
func (d driver) send(ctx context.Context, n *node.Node, name string, c *engine.Call, r rmcp.Request) ([]byte, error) {
	k, err := d.key(ctx, n, name)
	if err != nil {
		return nil, err
	}
	c.Request, c.Patient, c.Known, c.By = r, reserves(r), n.Refused, requester(ctx, n)
	return d.do(ctx, n, name, k, c)
}

// requester identifies the user request that a call is for; nil = the conductor acts by itself.
func requester(ctx context.Context, n *node.Node) any {
	by := bmc.Insists(ctx)
	if by == nil && n.Intent.Asked() {
		return n.Intent.ID
	}
	return by
}

// PowerState asks the BMC.
func (d driver) PowerState(ctx context.Context, n *node.Node) (node.PowerState, error) {
	data, err := d.send(ctx, n, engine.PowerStatus, &engine.Call{}, encode(&chassis.GetChassisStatusRequest{}))
	if err != nil {
		return node.PowerUnknown, err
	}
	return parsePower(data), nil
}

// parsePower reads the answer to Get Chassis Status.
func parsePower(data []byte) node.PowerState {
	var status chassis.GetChassisStatusResponse
	switch {
	case unpack(types.CommandGetChassisStatus, data, &status) != nil:
		return node.PowerError
	case status.PowerIsOn:
		return node.PowerOn
	default:
		return node.PowerOff
	}
}

// SetPower sends one chassis control command; before power on and reset the boot device is set once more for BMCs that
// forget it (ipmi_force_boot_device).
func (d driver) SetPower(ctx context.Context, n *node.Node, a bmc.Action, p bmc.Permit) error {
	ctl, ok := controls[a]
	if !ok {
		return invalid(n, "Power action %q is not known: wanted on, off, soft off, reset or nmi.", a)
	}
	if err := bmc.AwaitStart(ctx); err != nil {
		return err
	}

	var before []rmcp.Request
	if a == bmc.On || a == bmc.Reset {
		var err error
		if before, err = reapply(n, d.e.cfg); err != nil {
			return err
		}
	}
	if err := d.boot(ctx, n, "chassis bootdev", before, p); err != nil {
		if b, ok := errors.AsType[*bmc.Error](err); ok {
			b.Unknown = false // no power command was sent
		}
		return err
	}
	// A blade cannot recognize a request that was sent again, and would press the power button twice.
	once := a.Class() == node.Once || a == bmc.SoftOff && bridged(n)
	call := &engine.Call{Priv: rmcp.PrivOperator, Mutating: true, Careful: true, Once: once, Permit: p}
	if bmc.StartIsPaced(ctx) {
		call.Spare = new(0) // the caller asks a busy BMC again, in another turn
	}
	_, err := d.send(ctx, n, ctl.name, call, encode(&chassis.ChassisControlRequest{ChassisControl: ctl.value}))
	return err
}

// BootDevice returns the stored device where the BMC forgets it, else asks the BMC.
func (d driver) BootDevice(ctx context.Context, n *node.Node) (bmc.BootDevice, error) {
	if err := validate(n); err != nil {
		return bmc.BootDevice{}, err
	}
	if b, ok := stored(n); ok {
		return b, nil
	}
	data, err := d.readBootFlags(ctx, n, &engine.Call{Look: true})
	if err != nil {
		return bmc.BootDevice{}, err
	}
	return parseBoot(data), nil
}

// SetBootDevice sends the commands of BootPlan, reads the device back, and returns what PlanBoot would have had stored.
// A flow stores that before it powers the machine on.
func (d driver) SetBootDevice(ctx context.Context, n *node.Node, device string, persistent bool, p bmc.Permit) (*node.Learned, error) {
	if device == node.KeepBootDevice {
		return &node.Learned{Internal: map[string]any{keyPersistent: nil, keyNext: nil}}, nil
	}
	plan, err := BootPlan(n, device, persistent, d.e.cfg)
	if err != nil {
		return nil, err
	}
	if err := d.boot(ctx, n, "chassis bootdev "+device, plan.Commands, p); err != nil {
		return nil, err
	}
	err = d.confirmBoot(ctx, n, device, plan.Commands[len(plan.Commands)-1], p)
	if err != nil || plan.Internal == nil {
		return nil, err
	}
	return &node.Learned{Internal: map[string]any{keyPersistent: plan.Internal[keyPersistent], keyNext: plan.Internal[keyNext]}}, nil
}

// PlanBoot returns the data to store in driver_internal_info before SetBootDevice; nil = nothing. It does no IO.
func (d driver) PlanBoot(n *node.Node, device string, persistent bool) (map[string]any, error) {
	plan, err := BootPlan(n, device, persistent, d.e.cfg)
	return plan.Internal, err
}

// BootDevices are all five of Ironic's.
func (driver) BootDevices(*node.Node) []string { return bootDevices }

// Vendor is the manufacturer that the BMC names.
func (d driver) Vendor(ctx context.Context, n *node.Node) (string, error) {
	data, err := d.send(ctx, n, "mc info", &engine.Call{}, encode(&app.GetDeviceIDRequest{}))
	if err != nil {
		return "", err
	}
	return vendor(data), nil
}

// poller is a client as bmc.Poller.
type poller struct{ e *Client }

var _ bmc.Poller = poller{}

// Prepare makes a handle. driver_info that is invalid or unsupported is an error here, not at each Poll.
func (p poller) Prepare(n *node.Node) (bmc.Handle, error) {
	t, err := p.e.target(n)
	if err != nil {
		return nil, err
	}
	if t.why != nil {
		return nil, &node.Error{Op: "driver_info", Node: n.UUID, Kind: node.Unsupported, Text: t.why.Error()}
	}
	return p.e.Handle(t.Place)
}
