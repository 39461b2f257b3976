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
// plan_installer.go its plan, and installerwait.go the rules of its waits.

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

var installStages = []InstallStage{InstallOffered, InstallAsked, InstallBooted, InstallRunning, InstallFinished}

// Reached reports whether a stage is another one, or follows it.
func (a InstallStage) Reached(b InstallStage) bool {
	return slices.Index(installStages, a) >= slices.Index(installStages, b)
}

// Installation is what a node keeps of its installer, until the next deployment or the tear down. It lies in driver_internal_info.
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

// Keys of driver_internal_info.
const (
	installationKey = "installer"
	// InstallerDrive is true while the BMC may hold a drive with an answer file. The boot driver removes it when it has ejected that.
	InstallerDrive = "installer_drive"
)

// Installation returns the record of the node's last installer.
func (n *Node) Installation() (_ Installation, found bool) {
	m, found := n.DriverInternalInfo[installationKey].(map[string]any)
	duration := func(key string) time.Duration {
		d, _ := time.ParseDuration(str(m[key]))
		return d
	}
	return Installation{
		Kernel: str(m["kernel"]), Initrd: str(m["initrd"]), ISO: str(m["iso"]), Arguments: str(m["secret_arguments"]), AnswerName: str(m["answer_name"]),
		Secret: str(m["secret"]), UntilOff: m["until_power_off"] == true, Fetches: m["fetches_answers"] == true, Timeout: duration("timeout"),
		Settle: duration("settle_time"), Stage: InstallStage(str(m["stage"])), From: str(m["from"]), Failure: str(m["failure"]),
	}, found
}

// keepIn writes the record into a node. Keys with "secret" in their names are sealed and masked.
func (in Installation) keepIn(n *Node) {
	m := map[string]any{"until_power_off": in.UntilOff, "fetches_answers": in.Fetches}
	for key, value := range map[string]string{
		"kernel": in.Kernel, "initrd": in.Initrd, "iso": in.ISO, "secret_arguments": in.Arguments, "answer_name": in.AnswerName, "secret": in.Secret,
		"timeout": in.Timeout.String(), "settle_time": in.Settle.String(), "stage": string(in.Stage), "from": in.From, "failure": in.Failure,
	} {
		if value != "" {
			m[key] = value
		}
	}
	n.DriverInternalInfo = With(n.DriverInternalInfo, installationKey, m)
}

// The steps of an installation.
const (
	stepBootInstaller = "boot the installer"
	stepRunInstaller  = "run the installer"
	stepSettle        = "let the installer end"
	stepShutDown      = "shut the installed system down"
	stepBootInstalled = "boot the installed system"
)

// answersArg is the argument of stepRunInstaller with the answer file in base64. So the file ends with that step, however the step ends,
// and a large one goes through the log only once (L7).
const answersArg = "secret"

// stepAt returns the position of one of our own steps among those that remain of the node's flow; -1 = it is not among them.
func (n *Node) stepAt(name string) int {
	i := cmp.Or(n.Paused, n.Intent)
	if i == nil {
		return -1
	}
	return slices.IndexFunc(i.Steps, func(st StepSpec) bool { return st.is("", name) })
}

// Installing reports whether the node's deployment is one by an installer.
func (n *Node) Installing() bool {
	return flowOf[n.ProvisionState] == deploying && n.stepAt(stepBootInstalled) >= 0
}

// InstallerMayRun reports whether the installer is about to run, or may still use its CD and the disks. It does for a while after its call.
func (n *Node) InstallerMayRun() bool { return n.Installing() && n.stepAt(stepSettle) >= 0 }

// StartedForInstaller reports whether the machine is being switched on for its installer, or has been. No earlier request can be the installer's.
func (n *Node) StartedForInstaller() bool {
	if !n.Installing() || n.stepAt(stepBootInstaller) < 0 {
		return n.Installing()
	}
	i := cmp.Or(n.Paused, n.Intent)
	return i.switches() == PowerOn || !i.pending(partOn)
}

// OffersInstaller reports whether a boot from the network gets the installer now.
func (n *Node) OffersInstaller() bool {
	if !n.StartedForInstaller() || cmp.Or(n.Paused, n.Intent).Media {
		return false
	}
	in, _ := n.Installation()
	return !in.Stage.Reached(InstallBooted) && in.Failure == ""
}

// Answers returns the answer file of an installation that has not finished; nil = there is none.
func (n *Node) Answers() []byte {
	in, _ := n.Installation()
	at := n.stepAt(stepRunInstaller)
	if at < 0 || in.Stage.Reached(InstallFinished) || in.Failure != "" {
		return nil
	}
	file, err := base64.StdEncoding.DecodeString(str(cmp.Or(n.Paused, n.Intent).Steps[at].Args[answersArg]))
	if err != nil || len(file) == 0 {
		return nil
	}
	return file
}
