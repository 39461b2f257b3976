// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"ferrite/internal/diskimage"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/health"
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

// CheckPermit makes both checks of S10. A driver calls it right before each request that changes a machine.
func CheckPermit(ctx context.Context, p Permit) error {
	if p == nil {
		return fmt.Errorf("%w: none was given", ErrPermit)
	}
	err := p.OK(ctx)
	if err == nil && !p.Live() {
		return ErrPermit
	}
	return err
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
	// PowerState asks the BMC. node.PowerError is an answer that is neither on nor off, not a failure. node.PoweringOn and
	// PoweringOff are answers too; a Poller reports both as on.
	PowerState(ctx context.Context, n *node.Node) (node.PowerState, error)
	// SetPower sends one command and returns when the BMC has answered it; it does not wait for the state. An action of
	// class Once is never sent twice. A lost reply, and one that does not tell whether the command was carried out, is *Error with
	// Unknown set.
	SetPower(ctx context.Context, n *node.Node, a Action, p Permit) error
}

// BootDevice is what a machine boots from next.
type BootDevice struct {
	Device     string // pxe, disk, cdrom, bios, safe; "" = unnamed or unknown, shown as null
	Persistent bool
	Known      bool // false: persistent is shown as null too
}

// Boot reads and sets the boot device.
type Boot interface {
	BootDevice(ctx context.Context, n *node.Node) (BootDevice, error)
	// SetBootDevice returns what the node must store about the device; nil = nothing.
	SetBootDevice(ctx context.Context, n *node.Node, device string, persistent bool, p Permit) (*node.Learned, error)
	BootDevices(n *node.Node) []string // supported ones, in Ironic's order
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

// SignsSink is a Sink that takes what the same answer says about trouble. A driver calls SignsPolled just before PowerPolled.
type SignsSink interface {
	SignsPolled(signs health.Signs)
}

// ExpirySink is a Sink that takes the end of a BMC's certificate. A driver calls ExpiryPolled just before PowerPolled.
type ExpirySink interface {
	ExpiryPolled(e health.Expiry)
}

// Poller is the sweep's way to read power: no goroutine and no allocation per poll.
type Poller interface {
	// Prepare makes (or finds, for nodes behind one BMC) the handle for a node. Call it again after driver_info changed. A refused
	// login in the node's record (node.Refused) applies unless this process has its own result.
	Prepare(n *node.Node) (Handle, error)
}

// Handle is one node's registration with a poller.
type Handle interface {
	// Poll asks for the power state; the answer goes to the sink exactly once. It never blocks.
	Poll(s Sink)
	// Close releases the handle; the last user of a BMC closes its session (fire and forget).
	Close()
}

// Named is a Handle of a BMC that is given by its host name.
type Named interface {
	Handle
	// Address is the address that the name resolved to at the last finished Poll; zero = the lookup failed.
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
	// Retry is how long the requests of one operation are retried after a temporary refusal or a lost response; 0 = the driver has no
	// BMC to wait for: no retry and no deadline.
	Retry time.Duration
	// Finish is how much longer than Retry an operation may take that does not wait for a power state.
	Finish time.Duration
	// Queues says that requests may wait behind those of other nodes. An operation's context then carries a
	// queuetime.Clock, by which its deadline and RetryEnd are reckoned (S9).
	Queues bool
	// Looks says that the driver follows WithLook, and keeps the BMC's limit for calls that run together. It needs an Identifier.
	Looks bool
	// Reliable says that the protocol loses no command: one without an answer may be waiting in the BMC (S27).
	Reliable bool

	SerialOnPlate bool // the serial number of an identity is that of the Nameplate, so ReadIdentity may leave it out in a verification
}

// StepCall is one step of a flow that is to run.
type StepCall struct {
	Node   *node.Node
	Step   node.StepSpec
	Permit Permit // must be checked before any change to the machine
	Run    string // identifies this step of this operation, for a driver that remembers its calls
	Again  bool   // a previous owner may have started the step: check first

	AllowUnmatchedSkips bool // that setting of node.Policy, as it is now

	// These are only for steps of network and storage drivers.
	Records inventory.Records
	NodeOf  func(instance string) string // the UUID of the node that has an instance now; "" = none has
}

// StepResult is the result of a step that has not failed.
type StepResult struct {
	Task    string        // name of the remote task that is still running; "" = the step has ended
	Learned *node.Learned // facts that the step discovered, nil = none
	Poll    time.Duration // FollowStep, with Task: when to ask again; 0 = at the next heartbeat

	Reason       string // with Poll: why the step has not ended, as a clause that every user of the node may read; "" = not known
	LoginRefused bool   // with Poll: that reason is a refused login

	Edits *inventory.Edits // RunStep: committed with the outcome, also if the step returns an error; nil = none

	Unsettled time.Duration // RunStep, with an error: for how long a write to a switch port may still be under way
}

// StepRunner runs one deploy, clean, inspect, rescue or service step. An unknown step is *node.Error of kind Unsupported. ErrLost
// says that the step may or may not have been done.
type StepRunner interface {
	RunStep(ctx context.Context, c StepCall) (StepResult, error)
}

// StepFollower polls the steps that run asynchronously. It changes nothing, and may wait a little for the end.
type StepFollower interface {
	FollowStep(ctx context.Context, n *node.Node, step node.StepSpec, task string) (StepResult, error)
}

// RamdiskValidator checks, without IO, what a deploy interface needs to boot its agent.
type RamdiskValidator interface {
	ValidateRamdisk(n *node.Node) error // why the node has no agent to boot
	ValidateBoot(n *node.Node) error    // why the agent that it has would not boot
	ValidateFiles(n *node.Node) error   // the part of ValidateBoot that judges the form of the files' names
}

// ErrImageUnseen says that ResolveImage has not reached a server, and that the node's interface can leave the download to the machine.
var ErrImageUnseen = errors.New("the kind of image is unknown")

// ImageValidator checks what a deploy interface needs to install an instance.
type ImageValidator interface {
	ValidateImage(n *node.Node) error // why the instance's image source is invalid; it does no IO
	CachesImage(n *node.Node) bool    // whether the conductors serve the image from their cache
	// ResolveImage asks the image's server what a deployment must know before it begins; nil = nothing.
	ResolveImage(ctx context.Context, n *node.Node) (*node.ResolvedImage, error)
}

// AgentValidator checks what interface kind "inspect" or "rescue" needs to boot its agent.
type AgentValidator interface {
	// ValidateAgent says why that agent cannot be booted. It does no IO.
	ValidateAgent(n *node.Node, kind string) error
}

// UseChecker knows the files of what flows boot and install.
type UseChecker interface {
	// Files returns the files of a use. It does no IO.
	Files(n *node.Node, u node.Use) []node.File
	// CheckUse reads of these files what shows that they cannot serve the use, such as a kernel's architecture or an image's format.
	// It also reports a missing file that the conductor itself is to fetch.
	CheckUse(ctx context.Context, n *node.Node, u node.Use) error
}

// Driver serves one interface name. A nil field is not supported.
type Driver struct {
	Caps      Capabilities
	Skills    *node.Skills // what the rules and the API may ask of it; nil = nothing
	Power     Power
	Boot      Boot
	Console   Console
	Serial    Serial // nil = the console carries no bytes
	Screen    Screen // set if Skills.Graphical
	Identity  Identity
	Poller    Poller
	Sensors   Sensors
	Events    EventLog
	Examiner  Examiner // of the power interface
	Light     Light
	Raw       Raw
	Restarter Restarter
	Passthru  Passthru

	Steps    StepRunner
	Follower StepFollower
	Prober   AgentProber
	Watcher  TaskWatcher
	Writes   WriteFinder

	// ListsOutlets reports, without IO, whether commas in a node's system separate outlets; nil = they never do.
	ListsOutlets func(*node.Node) bool

	Ramdisk RamdiskValidator
	Image   ImageValidator // set together with Ramdisk
	Agent   AgentValidator
	Uses    UseChecker
	// ExamineImage returns what the image of a node holds, as far as a few short reads show it; nil = the driver writes none.
	ExamineImage func(ctx context.Context, n *node.Node) diskimage.Content
	// VerifyImage compares the image of a node with its checksum, once for all calls with one request ID. If that has not ended after
	// wait, it goes on, and a later call gets the result. An image that only the machines reach passes.
	VerifyImage func(ctx context.Context, n *node.Node, request string, wait time.Duration) (ended bool, err error)

	// CheckFlow says, without IO, why the parts of a network or storage driver would fail a flow, which is then refused. flow is "deploy",
	// or one that boots a ramdisk: "clean", "inspect", "rescue", "service". For GET validate it is "".
	CheckFlow func(n *node.Node, flow string, r inventory.Records) error
	// BootServers returns, without IO, the servers that a network driver names in a node's DHCP options; "" = it writes none.
	BootServers func(n *node.Node) string
	// Volumes describes the volumes of a storage driver's node, without IO.
	Volumes func(n *node.Node, r inventory.Records) node.Volumes
	// CheckVolume asks a storage service whether a project may use a volume. The error is a *node.Error.
	CheckVolume func(ctx context.Context, id, project string) error

	Media      VirtualMedia
	Indicators Indicators
	BootMode   BootMode
	SecureBoot SecureBoot
	BIOS       BIOS
	BIOSValues BIOSValueReader // only together with BIOS
	Firmware   Firmware
	Identifier Identifier        // of the power interface
	Nameplate  Nameplate         // likewise
	Inventory  FirmwareInventory // likewise
	Password   Password          // likewise

	// Validate checks driver_info without talking to the BMC; nil = any will do. The error is *node.Error of kind Invalid.
	Validate func(n *node.Node) error
	// Locate resolves the host name of a node's BMC as its commands do; zero = no name, or address unknown. nil = BMCs have no names.
	Locate func(ctx context.Context, n *node.Node) netip.Addr
	// Ping returns nil if the network leads to a node's BMC. It sends no credentials and takes no session, so any
	// conductor may call it (S21). ctx must have a deadline. nil = the driver has no such request.
	Ping func(ctx context.Context, n *node.Node) error
	// AwaitTurn returns when a BMC that the node shares with other blades is free for its next change, or the error of ctx. That time does
	// not count against an operation's deadline (S9). nil = no node has to wait for another.
	AwaitTurn func(ctx context.Context, n *node.Node) error
	// NewLogin reports whether changed has different credentials for the same BMC; nil = there is no login.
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

// ErrLogin says that a BMC refused user, password or privilege level.
var ErrLogin = errors.New("the BMC refused the login")

// ErrNewPassword says that a reading was not sent, because its password may have been replaced since it began (S26).
var ErrNewPassword = errors.New("the BMC's password was being changed")

// ErrNoSlot says that a BMC's session table is full, so that it cannot be logged in to.
var ErrNoSlot = errors.New("the BMC has no free session slot")

// ErrBusy says that a BMC stayed busy with requests under another login.
var ErrBusy = errors.New("the BMC is busy with what is asked of it under another login")

// ErrNoPowerState says that the node's BMC has answered, and shows the machine neither on nor off.
var ErrNoPowerState = errors.New("the BMC reports no power state")

// ErrOtherWay says that a command of a reboot was not carried out, and that the other way to reboot may work: a shutdown and a
// power-on in place of a soft reset, or a reset in place of a power-off and a power-on.
var ErrOtherWay = errors.New("the machine cannot be rebooted in this way")

type resetOffer struct{}

// OfferReset lets a driver answer a power-off under ctx with ErrOtherWay, as it may in a requested reboot.
func OfferReset(ctx context.Context) context.Context {
	return context.WithValue(ctx, resetOffer{}, true)
}

// ResetIsOffered reports whether ctx comes from OfferReset.
func ResetIsOffered(ctx context.Context) bool { return ctx.Value(resetOffer{}) != nil }

// ErrLost says that a step may or may not have been done.
var ErrLost = errors.New("whether the step was done is not known")

var (
	// ErrGone says that the agent which was to do a step is not there any more.
	ErrGone = errors.New("the agent does not answer any more")
	// ErrDeaf comes with ErrGone if the agent still accepts connections.
	ErrDeaf = errors.New("the agent listens, but does not answer")
	// ErrStepsChanged says that the agent no longer offers the requested steps; nothing ran.
	ErrStepsChanged = errors.New("the agent has other steps than before")
)

// LastingError is the failure of a step that another try would only repeat.
type LastingError struct{ Err error }

func (e LastingError) Error() string { return e.Err.Error() }
func (e LastingError) Unwrap() error { return e.Err }

// ErrPermit says that the right to command the BMC was lost before the packet left (S10).
var ErrPermit = errors.New("the permit to command this BMC has ended or was lost to another owner")

// Error is a BMC that failed to answer or answered with a failure.
type Error struct {
	By      string // the protocol that the driver speaks: "IPMI"
	Command string // as Ironic words it: "power status", "power on"
	Address string // host:port
	Unknown bool   // the command may have been executed
	Auth    bool   // the BMC refused user, password or privilege
	Unasked bool   // nothing was sent: the BMC is in back-off after the earlier failure in Err
	Reached bool   // the BMC has answered, and the failure is that of a blade behind it
	Later   bool   // a retry in a few seconds may succeed: the BMC refused temporarily or did not respond
	Tries   int    // how often the request was sent; 0 = never, or the driver does not count
	Err     error

	Refused *node.Refusal  // how the BMC has refused this login; nil = it has not, as far as is known
	Cause   health.Contact // set where only the driver can tell it; read it with ContactOf

	MaybeLogin bool // the driver cannot tell this failure from a refused login
}

// ContactOf returns how a reading has ended. A failure of which nothing more is known counts as silence.
func ContactOf(err error) health.Contact {
	b, described := errors.AsType[*Error](err)
	_, unresolved := errors.AsType[*net.DNSError](err)
	switch {
	case err == nil:
		return health.Answers
	case Denied(err):
		return health.RefusesLogin
	case unresolved:
		return health.UnknownName
	case errors.Is(err, ErrNoSlot):
		return health.NoSession
	case described && b.Cause.Failed():
		return b.Cause
	default:
		return health.Silent
	}
}

// Denied reports whether a BMC has refused the login.
func Denied(err error) bool {
	b, ok := errors.AsType[*Error](err)
	return ok && b.Auth
}

// RefusalIn returns the count of refused logins that an error carries, or nil.
func RefusalIn(err error) *node.Refusal {
	if b, ok := errors.AsType[*Error](err); ok {
		return b.Refused
	}
	return nil
}

// JustRefused reports whether the BMC has answered the call's own login with a refusal.
func JustRefused(err error) bool {
	b, ok := errors.AsType[*Error](err)
	return ok && !b.Unasked && errors.Is(err, ErrLogin)
}

// Reached reports whether an error proves that the network to the BMC works.
func Reached(err error) bool {
	b, ok := errors.AsType[*Error](err)
	return ok && (b.Auth || b.Reached || b.Cause.BadCertificate())
}

// Error reads like Ironic's text, with the cause behind it.
func (e *Error) Error() string {
	if e.Unasked {
		return fmt.Sprintf("%s call failed: %s. BMC %s was not asked again: %v", e.By, e.Command, e.Address, e.Err)
	}
	return fmt.Sprintf("%s call failed: %s. BMC %s: %v", e.By, e.Command, e.Address, e.Err)
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

type insisting struct{}

// Insist makes a driver try a recently refused login despite the back-off that prevents account lockout. It is for single user
// requests: if the BMC refuses the login again, every call under ctx gets that error.
func Insist(ctx context.Context) context.Context {
	return context.WithValue(ctx, insisting{}, new(byte))
}

// Insists returns the identity of the Insist call behind ctx, or nil.
func Insists(ctx context.Context) any { return ctx.Value(insisting{}) }
