// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"encoding/base64"
	"slices"
	"time"
)

// An installer is a system's own setup program, which a deployment boots once instead of an agent (ADR 58). This file has its record,
// flowplan/installer.go its plan, and rules/boot_installerwait.go the rules of its waits.

// Installer says what a deployment boots: a kernel with its initrd, or an ISO image. It comes with one request, and no later one reuses it.
type Installer struct {
	Kernel, Initrd, ISO string // URLs
	Arguments           string // of the kernel
	Answers             []byte // the answer file; none = the installer has its own
	AnswerName          string // its name on the drive beside an ISO image; "" = there is no such drive

	UntilOff bool          // a power-off completes the installation, as the call does
	Timeout  time.Duration // of the whole installation; 0 = that of the settings
	Secret   string        // from which its URLs are derived

	Reinstall     bool // it may follow an installer that has failed
	RiskProtected bool // it may run although the node has skip_block_devices
}

// InstallStage is how far an installation has come.
type InstallStage string

// The stages.
const (
	InstallOffered  InstallStage = "offered"
	InstallAsked    InstallStage = "asked"    // the machine has asked for the boot script
	InstallBooted   InstallStage = "booted"   // it has been given the initrd, or has read much of the CD: no second boot gets the installer
	InstallRunning  InstallStage = "running"  // the installer has fetched its answer file, or has called to say that it runs
	InstallFinished InstallStage = "finished" // it has made its last call, or has switched the machine off
)

// InstallStages lists the stages in their order.
var InstallStages = []InstallStage{InstallOffered, InstallAsked, InstallBooted, InstallRunning, InstallFinished}

// Reached reports whether a stage is another one, or follows it.
func (a InstallStage) Reached(b InstallStage) bool {
	return slices.Index(InstallStages, a) >= slices.Index(InstallStages, b)
}

// Installation is what a node keeps of its installer, until the next deployment or the tear down. Its state is its
// stage, which only rises (S19), and a failure ends it in any stage.
type Installation struct {
	Kernel, Initrd, ISO, Arguments, AnswerName, Secret string // as in Installer

	UntilOff bool // as requested, until somebody switches the machine through the API
	Fetches  bool // the installer fetches an answer file by its URL
	Timeout  time.Duration
	Settle   time.Duration // how long the machine is left alone after the call

	Stage   InstallStage
	From    string // the IP address of the last sign of life
	Failure string // why the installation cannot succeed; "" = no reason is known
}

// InstallerDrive is the key of driver_internal_info that is true while the BMC may hold a drive with an answer file. The boot driver removes
// it when it has ejected that.
const InstallerDrive = "installer_drive"

// Installation returns a copy of the record of the node's last installer.
func (n *Node) Installation() (_ Installation, found bool) {
	if n.Installer == nil {
		return Installation{}, false
	}
	return *n.Installer, true
}

// KeepIn writes the record into a node.
func (in Installation) KeepIn(n *Node) { n.Installer = &in }

// Failed reports whether the installation cannot succeed any more.
func (in Installation) Failed() bool { return in.Failure != "" }

// Reach records a sign of life from an address, unless the installation is at that stage already, or beyond it.
func (in *Installation) Reach(stage InstallStage, from string) {
	if !in.Stage.Reached(stage) {
		in.Stage, in.From = stage, from
	}
}

// Fail ends the installation. It keeps its stage, which says what may have been written.
func (in *Installation) Fail(why string) { in.Failure = why }

// FinishByPowerOff records that the installer has switched the machine off.
func (in *Installation) FinishByPowerOff() { in.Reach(InstallFinished, in.From) }

// Interrupt records that the machine is switched on request, so that a power-off is no longer taken for the installer's.
func (in *Installation) Interrupt() { in.UntilOff = false }

// The steps of an installation.
const (
	StepBootInstaller = "boot the installer"
	StepRunInstaller  = "run the installer"
	StepSettle        = "let the installer end"
	StepShutDown      = "shut the installed system down"
	StepBootInstalled = "boot the installed system"
)

// AnswersArg is the argument of stepRunInstaller with the answer file in base64. So the file ends with that step, however the step ends,
// and a large one goes through the log only once (L7).
const AnswersArg = "secret"

// stepAt returns the position of one of our own steps among those that remain of the node's flow; -1 = it is not among them.
func (n *Node) stepAt(name string) int {
	i := cmp.Or(n.Paused, n.Intent)
	if i == nil {
		return -1
	}
	return slices.IndexFunc(i.Steps, func(st StepSpec) bool { return st.Is("", name) })
}

// Installing reports whether the node's deployment is one by an installer.
func (n *Node) Installing() bool {
	return FlowOfState[n.ProvisionState] == DeploymentFlow && n.stepAt(StepBootInstalled) >= 0
}

// InstallerMayRun reports whether the installer is about to run, or may still use its CD and the disks. It does for a while after its call.
func (n *Node) InstallerMayRun() bool { return n.Installing() && n.stepAt(StepSettle) >= 0 }

// StartedForInstaller reports whether the machine is being switched on for its installer, or has been. No earlier request can be the installer's.
func (n *Node) StartedForInstaller() bool {
	if !n.Installing() || n.stepAt(StepBootInstaller) < 0 {
		return n.Installing()
	}
	i := cmp.Or(n.Paused, n.Intent)
	return i.Switches() == PowerOn || !i.Pending(PartOn)
}

// AwaitsInstallerCD reports whether the flow waits for its machine to boot the installer from a CD.
func (n *Node) AwaitsInstallerCD() bool {
	return n.Paused != nil && n.Paused.Waits == WaitInstallerBoot && n.Paused.Inserted
}

// OffersInstaller reports whether a boot from the network gets the installer now.
func (n *Node) OffersInstaller() bool {
	if !n.StartedForInstaller() || cmp.Or(n.Paused, n.Intent).Media {
		return false
	}
	in, _ := n.Installation()
	return !in.Stage.Reached(InstallBooted) && !in.Failed()
}

// Answers returns the answer file of an installation that has not finished; nil = there is none.
func (n *Node) Answers() []byte {
	in, _ := n.Installation()
	at := n.stepAt(StepRunInstaller)
	if at < 0 || in.Stage.Reached(InstallFinished) || in.Failed() {
		return nil
	}
	file, err := base64.StdEncoding.DecodeString(Text(cmp.Or(n.Paused, n.Intent).Steps[at].Args[AnswersArg]))
	if err != nil || len(file) == 0 {
		return nil
	}
	return file
}

// The waits of an installation.
const (
	WaitInstallerBoot Wait = "the installer to boot"
	WaitInstallerCall Wait = "the installer to finish"
	WaitInstallerEnd  Wait = "the installer to unmount and stop"
)

// ForInstaller reports whether it is a wait of an installation.
func (w Wait) ForInstaller() bool { return w.installerRuns() || w == WaitInstallerEnd }

// installerRuns reports whether an installer may be erasing disks during the wait.
func (w Wait) installerRuns() bool { return w == WaitInstallerBoot || w == WaitInstallerCall }

// InstallerSign reports what the boot server has seen of an installation. The boot server answers the machine only after the reply, which
// is nil or InstallerWithheld. A refusal of kind NotFound is final.
type InstallerSign struct {
	Secret  string // of the installation
	Stage   InstallStage
	From    string // IP address
	Failure string // the installer has reported this failure instead

	// What the firmware says about a machine that asks for the boot script. A zero value is unknown.
	Machine     Identity `json:",omitzero"`
	BoardSerial string   `json:",omitzero"`
}

// InstallerWithheld is the reply that forbids the boot of an installer.
type InstallerWithheld struct{}

// MsgName names the message.
func (InstallerSign) MsgName() string { return "InstallerSign" }

// Handling says how it is treated.
func (InstallerSign) Handling() Handling { return Handling{Free: true} }

// LastSign says what was last seen of the installation.
func (in Installation) LastSign() string {
	switch in.Stage {
	case InstallAsked:
		return in.From + " has asked for the installer's boot script"
	case InstallBooted:
		return in.From + " has loaded the installer"
	case InstallRunning:
		return "the installer runs at " + in.From
	case InstallFinished:
		return "the installer at " + in.From + " has finished"
	default:
		return "no boot of the installer was seen"
	}
}

// InstallerHasWritten reports whether the running deployment's installer may have made its UEFI boot entry.
func (n *Node) InstallerHasWritten() bool {
	in, _ := n.Installation()
	return n.Installing() && in.Stage == InstallFinished
}
