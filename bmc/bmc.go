// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"ferrite/node"
)

// Permit is the right to send mutating commands to one node's BMC for a while (S9).
type Permit interface {
	// OK is check (1) of S10: after a read index the record still has this owner, epoch and operation. It may take a
	// round trip; the pool calls it right before it hands the command over.
	OK(ctx context.Context) error
	// Live is check (2) of S10: the deadline holds on both clocks. It is cheap; a shard calls it at every seal,
	// retransmissions included.
	Live() bool
}

// Action is a mutating chassis command.
type Action string

// Actions, with the IPMI chassis control value they stand for.
const (
	On      Action = "on"       // 1
	Off     Action = "off"      // 0
	SoftOff Action = "soft off" // 5
	Reset   Action = "reset"    // 3, class once
	NMI     Action = "nmi"      // 4, class once

	SoftReset Action = "soft reset" // class once; only for drivers whose skills have it
)

// Class is what may be done when the outcome of the action is lost (S12).
func (a Action) Class() node.Class {
	if a == Reset || a == SoftReset || a == NMI {
		return node.Once
	}
	return node.Repeat
}

// Power reads and drives a machine's power.
type Power interface {
	// PowerState asks the BMC. node.PowerError is an answer that is neither on nor off, not a failure.
	PowerState(ctx context.Context, n *node.Node) (node.PowerState, error)
	// SetPower sends one command and returns when the BMC has answered it; it does not wait for the state. An action of
	// class Once is never sent twice. A lost reply, and one that does not tell whether the command was carried out, is *Error with
	// Unknown set.
	SetPower(ctx context.Context, n *node.Node, a Action, p Permit) error
}

// Validator checks driver_info without talking to the BMC. The error is *node.Error of kind Invalid.
type Validator interface {
	// ValidatePower checks what power commands need, ValidateManagement what the others need (spec ipmi-driver.md 1).
	ValidatePower(n *node.Node) error
	ValidateManagement(n *node.Node) error
}

// BootDevice is what a machine boots from next.
type BootDevice struct {
	Device     string // pxe, disk, cdrom, bios, safe; "" = none that has a name, or unknown: shown as null
	Persistent bool
	Known      bool // false: persistent is shown as null too
}

// Boot reads and sets the boot device.
type Boot interface {
	BootDevice(ctx context.Context, n *node.Node) (BootDevice, error)
	SetBootDevice(ctx context.Context, n *node.Node, device string, persistent bool, p Permit) error
	BootDevices(n *node.Node) []string // supported ones, in Ironic's order
}

// BootRecorder is a Boot that may have to store the device in the node, depending on the BMC's answer.
type BootRecorder interface {
	RecordBootDevice(ctx context.Context, n *node.Node, device string, persistent bool, p Permit) (*node.Learned, error)
}

// Identity names the machine's vendor, lower case, "" = unknown.
type Identity interface {
	Vendor(ctx context.Context, n *node.Node) (string, error)
}

// Sink receives the outcome of a Poll. PowerPolled is called from a driver goroutine and must not block or allocate.
type Sink interface {
	PowerPolled(state node.PowerState, err error)
}

// HealthSink is a Sink that takes a machine's health too: "OK", "Warning", "Critical" or "". A driver that reads it calls
// HealthPolled just before PowerPolled.
type HealthSink interface {
	HealthPolled(health string)
}

// Poller is the sweep's way to read power: no goroutine and no allocation per poll.
type Poller interface {
	// Prepare makes (or finds, for nodes behind one BMC) the handle for a node. Call it again after driver_info changed. What the
	// node's record says of a refused login (node.Refused) counts where this process has no knowledge of its own.
	Prepare(n *node.Node) (Handle, error)
}

// Handle is one node's place in a poller.
type Handle interface {
	// Poll asks for the power state; the answer goes to the sink exactly once. It never blocks.
	Poll(s Sink)
	// Close gives the place back; the last user of a BMC closes its session (fire and forget).
	Close()
}

// Named is a Handle of a BMC that is given by its host name.
type Named interface {
	Handle
	// Address is what the name was at the last Poll that has ended; zero = it could not be resolved.
	Address() netip.Addr
}

// Capabilities is what a driver can do, as data.
type Capabilities struct {
	PowerTargets []node.PowerState // accepted by states/power, in Ironic's order
	PowerSync    bool              // takes part in the power sync
	Recorded     bool              // power state is what is recorded: nothing to poll, nothing to wait for (fake)
	BootDevices  []string
	CleanSteps   []node.StepSpec // automated cleaning, highest priority first
	VerifySteps  []node.StepSpec // of the management interface, at the end of manage from enroll; none may wait
	// Retry is for how long a power command is tried that the BMC refuses for now, or whose answer was lost; 0 = once.
	Retry time.Duration
}

// StepCall is one step of a flow that is to run.
type StepCall struct {
	Node   *node.Node
	Step   node.StepSpec
	Permit Permit // to be asked before whatever changes the machine
	Run    string // names this step of this operation, for a driver that remembers what it was told
	Again  bool   // it may have been begun before, by a conductor that is gone: look first
}

// StepResult is what has become of a step that has not failed.
type StepResult struct {
	Task    string        // it goes on elsewhere, under this name there; "" = it has ended
	Learned *node.Learned // what it has found out, nil = nothing
	Poll    time.Duration // FollowStep, with Task: when to ask again; 0 = at the next heartbeat
}

// StepRunner runs one deploy, clean, inspect, rescue or service step. An unknown step is *node.Error of kind Unsupported. ErrLost
// says that the step may or may not have been done.
type StepRunner interface {
	RunStep(ctx context.Context, c StepCall) (StepResult, error)
}

// StepFollower is a StepRunner whose steps may go on elsewhere. It changes nothing, and may wait a little for the end.
type StepFollower interface {
	FollowStep(ctx context.Context, n *node.Node, step node.StepSpec, task string) (StepResult, error)
}

// StepValidator is a StepRunner that needs something of a node before it can do anything.
type StepValidator interface {
	ValidateRamdisk(n *node.Node) error // why no agent can be booted
	ValidateImage(n *node.Node) error   // what is wrong with what the instance is to be installed from
	// CheckSources asks the servers of the ramdisk, and with image of the image, too, whether they have them: what is missing, nil = nothing
	// that is known of.
	CheckSources(ctx context.Context, n *node.Node, image bool) error
}

// AgentValidator is a StepRunner that boots an agent for interface kind "inspect" or "rescue".
type AgentValidator interface {
	// ValidateAgent says why that agent cannot be booted. It does no IO.
	ValidateAgent(n *node.Node, kind string) error
	// CheckAgent asks the servers of its kernel and ramdisk whether they have them.
	CheckAgent(ctx context.Context, n *node.Node, kind string) error
}

// Driver is one hardware type. A nil field is not supported.
type Driver struct {
	Name     string // hardware type: "ipmi"
	Caps     Capabilities
	Skills   *node.Skills // what the rules and the API may ask of it; nil = nothing
	Validate Validator
	Power    Power
	Boot     Boot
	Console  Console
	Serial   Serial // nil = the console carries no bytes
	Screen   Screen // set if Skills.Graphical
	Identity Identity
	Poller   Poller
	Steps    StepRunner
	Sensors  Sensors
	Events   EventLog
	Manager  Manager
	Passthru Passthru

	Media      VirtualMedia
	Indicators Indicators
	BootMode   BootMode
	SecureBoot SecureBoot
	BIOS       BIOS
	Firmware   Firmware

	// Locate is what the host name of a node's BMC is now, as its commands find it; zero = it has none, or that is not known. nil = BMCs
	// have no names.
	Locate func(ctx context.Context, n *node.Node) netip.Addr
	// NewLogin reports whether changed says to log in to the same BMC in another way; nil = there is no login.
	NewLogin   func(n, changed *node.Node) bool
	Properties map[string]string // GET /v1/drivers/NAME/properties
}

// Console starts and stops a machine's console. Both may be repeated.
type Console interface {
	StartConsole(ctx context.Context, n *node.Node, p Permit) error
	StopConsole(ctx context.Context, n *node.Node, p Permit) error
	// ConsoleInfo is what GET states/console shows of a started one. It does no IO.
	ConsoleInfo(n *node.Node) map[string]any
}

// ErrLogin says that a BMC refused user, password or what they may do. Its text is in last_error, where nodes are counted by it.
var ErrLogin = errors.New("the BMC refused the login")

// ErrNoSlot says that a BMC's session table is full, so that it cannot be logged in to.
var ErrNoSlot = errors.New("the BMC has no free session slot")

// ErrBusy says that a BMC was busy all the time with what is asked of it under another login.
var ErrBusy = errors.New("the BMC is busy with what is asked of it under another login")

// ErrLost says that a step may or may not have been done.
var ErrLost = errors.New("whether the step was done is not known")

var (
	// ErrGone says that the agent which was to do a step is not there any more.
	ErrGone = errors.New("the agent does not answer any more")
	// ErrStepsChanged says that the agent does not have the steps any more that it was asked for: nothing was done.
	ErrStepsChanged = errors.New("the agent has other steps than before")
)

// ErrNoWord says that the agent that runs a step could not be asked how it gets on.
var ErrNoWord = errors.New("nothing is known of the step now")

// ErrPermit says that the right to command the BMC was lost before the packet left (S10).
var ErrPermit = errors.New("the permit to command this BMC has ended or was lost to another owner")

// Error is a BMC that failed to answer or answered with a failure.
type Error struct {
	By      string // the protocol that the driver speaks: "IPMI"
	Command string // as Ironic words it: "power status", "power on"
	Address string // host:port
	Unknown bool   // the command may have been executed
	Auth    bool   // the BMC refused user, password or privilege
	Unasked bool   // nothing was sent: the BMC is left alone for a while, because of what Err says of an earlier time
	Later   bool   // the same command may go otherwise a few seconds later: the BMC refuses it for now, or was not heard
	Err     error

	Refused *node.Refusal // how the BMC has refused this login; nil = it has not, as far as is known
}

// Error reads like Ironic's text, with the cause behind it.
func (e *Error) Error() string {
	if e.Unasked {
		return fmt.Sprintf("%s call failed: %s. BMC %s was not asked again: %v", e.By, e.Command, e.Address, e.Err)
	}
	return fmt.Sprintf("%s call failed: %s. BMC %s: %v", e.By, e.Command, e.Address, e.Err)
}

// Unwrap gives the cause.
func (e *Error) Unwrap() error { return e.Err }

type insisting struct{}

// Insist makes a driver ask the BMC again, even if it has refused this login a short while ago and is left alone so that
// accounts are not locked. It is for single requests of a person: when the BMC refuses the login again, that is the answer to all
// that is asked under ctx.
func Insist(ctx context.Context) context.Context {
	return context.WithValue(ctx, insisting{}, new(byte))
}

// Insists names who has made ctx by Insist, nil = nobody has.
func Insists(ctx context.Context) any { return ctx.Value(insisting{}) }
