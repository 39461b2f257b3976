// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"strings"

	"ferrite/node/gate"
)

// Skills is what a driver can do, as data. Rules and routes ask for a skill and never for an interface's name, so that a new driver
// changes neither.
type Skills struct {
	Kinds         []string  // of interface that the driver serves
	Pretends      bool      // there is no real machine: operations only move through the states
	PretendsAs    string    // the same for only one of its kinds; Drivers.Of sets Pretends by it
	Graphical     bool      // console: it shows the screen over RFB
	SSH           bool      // console: its line runs over SSH
	NMI           bool      // management: inject_nmi
	Identify      bool      // management: the machine's light
	EventLog      bool      // management: the machine's own log
	Indicators    bool      // management: LEDs
	VirtualMedia  bool      // management
	BootMode      bool      // management: it can be set
	SecureBoot    bool      // management: it can be set
	VendorMethods []string  // vendor: VerbResetBMC, VerbRaw
	VendorTests   []string  // vendor: methods that respond without contacting a machine
	Agent         bool      // deploy, inspect, rescue, raid: an agent that the machine boots does the work
	Steps         []StepRow // the flow steps that it runs
	VIFs          bool      // network: it keeps where virtual interfaces are attached
	Isolates      bool      // network: agents run in networks that an instance must never be in
	Addresses     bool      // network: it knows the addresses of agents and instances, and is a bmc.NetworkDescriber
	Volumes       bool      // storage: it attaches volumes in a service, with the conductors' account
	Reach         Reach     // power

	Protocol  string           // power: label of request metrics; "" = ipmi
	Program   bool             // power: a program outside the conductor does the work
	SoftReset bool             // power: a soft reboot is one command
	OutOfBand bool             // its steps run on the BMC or in a service, even if an agent offers steps of the same names
	NoSCSI    bool             // raid: it cannot select disks by interface_type scsi
	Passthru  []PassthruMethod // vendor: methods that the driver defines

	Install []StepSpec // deploy with Agent: the steps between booting the agent and ending it; nil = write an image
	Netboot bool       // deploy with Agent: the instance is a ramdisk, and the agent only cleans

	Detects bool                               // deploy: instance_info decides which other interface installs the instance
	Suits   func(instance map[string]any) bool // deploy: whether such an instance_info calls for this one; nil = only as the last choice

	BootMedia   bool   // boot: the machine boots ramdisks from a virtual CD
	MediaDevice string // with BootMedia: the boot device that reads the image; "" = cdrom

	OperatorKeys []string // of driver_info: only the system scope may change them, because the conductors' account acts on them

	Parts []HookPart // network, storage, boot: what the driver adds to flows, in order
}

// StepRow is a step that a driver runs.
type StepRow struct {
	Interface, Step string
	Acts            gate.Acts   // what it and its follow-ups may do; none = everything
	Class           Class       // "" = Repeat
	Tries           int         // retries after a failure
	Arguments       string      // of an OutOfBand driver: the names that the step takes, separated by spaces
	Downloads       string      // the argument that lists objects whose "url" the BMC or the conductor fetches; "" = none
	Awaits          bool        // a follow-up that only waits for work which the BMC has begun
	FirmwareTask    bool        // with Awaits: that work is the task of a firmware update
	Ramdisk         RamdiskNeed // of an OutOfBand driver

	// Check judges the arguments of a step with Downloads by the node's record. It does no IO. nil = any will do
	Check func(n *Node, args map[string]any) StepVerdict
}

// StepVerdict is what is known of a step before it runs.
type StepVerdict struct {
	Refusal  string   // why it is bound to fail; "" = it is not
	Warnings []string // sentences on what is not known
}

// Runs reports whether it runs a step.
func (k Skills) Runs(st StepSpec) bool { return k.Row(st) != nil }

// Row returns the row of a step; nil = the driver does not run it.
func (k Skills) Row(st StepSpec) *StepRow {
	for i, r := range k.Steps {
		if r.Interface == st.Interface && r.Step == st.Step {
			return &k.Steps[i]
		}
	}
	return nil
}

// Reach says by which keys a driver finds a node's BMC and logs in to it; zero = it has no BMC.
type Reach struct {
	Address, Port string              // of driver_info
	URL           bool                // the address may be a URL
	DefaultPort   string              // of a node that names none
	Bridge        string              // of driver_info: its value says how the machine is reached behind the BMC
	Behind        map[string][]string // by that value: the keys that name the machine there
	Login         []string            // of driver_info: all keys that locate the BMC and log in to it
	Access        []string            // of driver_info: the keys that a BMC's new firmware may make wrong, and that say nothing of where it is
	Properties    []string            // of properties: keys that affect the login
	ShowsSerial   bool                // the serial number is compared before each command, as the GUID is (I2)

	System       string   // of driver_info: a path whose last segment names one of the BMC's machines
	FirstSystems []string // such segments that stand for the machine which a node without the key gets

	Keys  map[string]string // of driver_info: those that the driver documents
	Check func(*Node) error // why no conductor can use such a driver_info; it does no IO. nil = any will do
}

// Key returns the driver's key of driver_info for "address", "port", "username" or "password".
func (r Reach) Key(part string) string { return strings.TrimSuffix(r.Address, "address") + part }

// Drivers are the skills of all drivers, by the names of their interfaces.
type Drivers map[string]*Skills

// Serves reports whether a driver serves the node's interface of a kind. None serves an Ironic interface that Ferrite lacks.
func (d Drivers) Serves(n *Node, kind string) bool { return d.of(n, kind) != nil }

// Of is what the driver of a node's interface can do: nothing, if it has none.
func (d Drivers) Of(n *Node, kind string) Skills {
	if s := d.of(n, kind); s != nil {
		k := *s
		k.Pretends = k.Pretends || k.PretendsAs == kind
		return k
	}
	return Skills{}
}

func (d Drivers) of(n *Node, kind string) *Skills {
	if s := d[n.Interfaces[kind]]; s != nil && slices.Contains(s.Kinds, kind) {
		return s
	}
	return nil
}
