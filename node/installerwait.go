// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"crypto/subtle"
	"slices"
	"time"

	"ferrite/node/gate"
)

// The waits of an installation.
const (
	WaitInstallerBoot Wait = "the installer to boot"
	WaitInstallerCall Wait = "the installer to finish"
	WaitInstallerEnd  Wait = "the installer to unmount and stop"
)

func (w Wait) forInstaller() bool { return w.installerRuns() || w == WaitInstallerEnd }

// installerRuns reports whether an installer may be erasing disks during the wait.
func (w Wait) installerRuns() bool { return w == WaitInstallerBoot || w == WaitInstallerCall }

const (
	// callGrace is the least that a new owner waits: calls got no answer while the node had none, and are being repeated.
	callGrace = 2 * time.Minute
	// watchSpan is how long one effect reads the power state, and so the time between two commits of a node that waits for a power-off.
	watchSpan = time.Minute
	// watchReadings is how many readings it makes.
	watchReadings = 6
)

// InstallerSign reports what the boot server has seen of an installation. The boot server answers the machine only after the reply, which
// is nil or InstallerWithheld. A refusal of kind NotFound is final.
type InstallerSign struct {
	Secret  string // of the installation
	Stage   InstallStage
	From    string // IP address
	Failure string // the installer has reported this failure instead
}

// InstallerWithheld is the reply that forbids the boot of an installer.
type InstallerWithheld struct{}

// MsgName names the message.
func (InstallerSign) MsgName() string { return "InstallerSign" }

// Manner says how it is treated.
func (InstallerSign) Manner() Manner { return Manner{Free: true} }

// apply only records the sign, which may arrive in any phase. The flow reads the record when it waits.
func (m InstallerSign) apply(s *step) (Decision, error) {
	n := s.n
	in, _ := n.Installation()
	over := refuse(m.MsgName(), n, NotFound, "Node %s does not wait for this installer.", n.UUID)
	boots := m.Failure == "" && !m.Stage.Reached(InstallRunning)
	first := boots && !in.Stage.Reached(InstallBooted)
	var obstacles []Protection
	if first { // it is about to be served, and may erase any disk
		_, obstacles = s.env.Facts.check(n, gate.Provisions|gate.Resumes|gate.Erases, gate.Installer)
	}
	switch {
	case in.Secret == "" || subtle.ConstantTimeCompare([]byte(in.Secret), []byte(m.Secret)) != 1:
		return Decision{}, over
	case m.Stage == InstallFinished && in.Stage == InstallFinished, m.Failure != "" && in.Failure != "": // a repeated call
		return Decision{}, nil
	case !n.StartedForInstaller() || in.Failure != "", m.Stage == InstallAsked && !first:
		return Decision{}, over
	case m.Failure != "":
		in.Failure = "the installer reports a failure: " + MaskURLs(m.Failure)
	case HeldByDoubt(obstacles), first && n.Check.Caution >= AfterDowntime: // L6
		in.Failure = "the installer is withheld, because the data folder may be older than the machine, which may have been installed since"
		s.d.Reply = InstallerWithheld{}
	case len(obstacles) > 0 && obstacles[0].Via != gate.Own:
		in.Failure = "the installer is withheld. " + n.Describe(obstacles)
		s.d.Reply = InstallerWithheld{}
	case len(obstacles) > 0:
		return Decision{}, refuse(m.MsgName(), n, Unavailable, "Node %s is in maintenance.", n.UUID)
	case in.Stage.Reached(m.Stage):
		return Decision{}, nil
	default:
		in.Stage, in.From = m.Stage, m.From
		s.history(deploying.history, "Installation: "+in.lastSign()+".", false)
	}
	in.keepIn(n)
	if p := n.Paused; p != nil && n.Intent == nil && p.Waits.forInstaller() {
		p.Count++ // ends the watch under way
		s.look(p)
	}
	return s.commit()
}

// lastSign says what was last seen of the installation.
func (in Installation) lastSign() string {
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

// overdue is lastSign with what to check.
func (in Installation) overdue() string {
	advice := "check that it calls the completion URL, and can reach boot_url; the machine's console may show a question"
	switch {
	case in.Stage == InstallOffered:
		advice = "check the boot order, DHCP or the BMC's way to boot_url, and the machine's console"
	case in.Stage == InstallAsked:
		advice = "check the URLs of the kernel and the initrd, and the conductors' logs"
	case in.Stage == InstallBooted && in.Fetches:
		advice = "it has not fetched its answer file: check its kernel arguments, its network and the machine's console"
	}
	return in.lastSign() + "; " + advice
}

// ends reports whether the record ends a wait.
func (in Installation) ends(w Wait) bool {
	booted := w == WaitInstallerBoot && in.Stage.Reached(InstallBooted)
	finished := w == WaitInstallerCall && in.Stage.Reached(InstallFinished)
	return in.Failure != "" || booted || finished
}

// endsByPowerOff reports whether a machine that is found off ends a wait. An installer that has not read its answers has installed nothing.
func (in Installation) endsByPowerOff(w Wait) bool {
	started := in.Stage.Reached(InstallRunning) || in.Stage == InstallBooted && !in.Fetches
	completes := w == WaitInstallerCall && in.UntilOff && started
	return w == WaitInstallerEnd || completes
}

// watchInstaller completes the effect that attends to a wait; false = only a sign or the deadline ends the wait.
func (n *Node) watchInstaller(w Wait, e *Effect) bool {
	in, _ := n.Installation()
	if in.ends(w) {
		return true
	}
	e.Kind, e.Timeout = AwaitOff, min(watchSpan, in.Settle)
	e.Pause = e.Timeout / watchReadings
	return in.endsByPowerOff(w)
}

// installerWatched judges the outcome of that effect, and records a power-off. It returns the outcome of the wait, if that is over.
func (n *Node) installerWatched(m Done, now time.Time) (_ Done, over bool) {
	in, _ := n.Installation()
	p := n.Paused
	switch {
	case in.ends(p.Waits):
		return Done{Err: in.Failure}, true
	case m.State == PowerOff && in.endsByPowerOff(p.Waits):
		in.Stage, n.PowerState = InstallFinished, PowerOff
		in.keepIn(n)
		return Done{}, true
	}
	return Done{}, p.Waits == WaitInstallerEnd && !now.Before(p.Till)
}

// installerDeadline returns the deadline of a wait that begins, or that a new owner takes over. That of the installation counts from
// the request, by another conductor's clock perhaps, so it is kept within bounds by this one's.
func (n *Node) installerDeadline(i *Intent, now time.Time) time.Time {
	in, _ := n.Installation()
	if i.Waits == WaitInstallerEnd {
		return now.Add(in.Settle)
	}
	return now.Add(min(max(i.Since.Add(in.Timeout).Sub(now), callGrace), in.Timeout))
}

// interruptInstaller notes that the machine is switched on request, so that a power-off is no longer taken for the installer's.
func (n *Node) interruptInstaller(target PowerState) {
	if in, _ := n.Installation(); n.Installing() && in.UntilOff && target != PowerOn {
		in.UntilOff = false
		in.keepIn(n)
	}
}

// installerHasWritten reports whether the running deployment's installer may have made its UEFI boot entry.
func (n *Node) installerHasWritten() bool {
	in, _ := n.Installation()
	return n.Installing() && in.Stage == InstallFinished
}

// strandsInstaller reports whether the end of a flow leaves an unfinished installer in a network of ours. If the clean-up of that network
// fails, whatever the installer has written could start there.
func (n *Node) strandsInstaller(i *Intent, drivers Drivers) bool {
	in, _ := n.Installation()
	installs := slices.ContainsFunc(i.Steps, func(st StepSpec) bool { return st.is("", stepBootInstalled) })
	return installs && in.Stage != InstallFinished && drivers.Of(n, "network").Isolates
}
