// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"crypto/subtle"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
)

const (
	// callGrace is the least that a new owner waits: calls got no answer while the node had none, and are being repeated.
	callGrace = 2 * time.Minute
	// watchSpan is how long one effect reads the power state, and so the time between two commits of a node that waits for a power-off.
	watchSpan = time.Minute
	// watchReadings is how many readings it makes.
	watchReadings = 6
)

// onInstallerSign only records the sign, which may arrive in any phase. The flow reads the record when it waits.
func (s *step) onInstallerSign(m node.InstallerSign) (node.Decision, error) {
	n := s.n
	in, _ := n.Installation()
	over := node.Refuse(m.MsgName(), n, node.NotFound, "Node %s does not wait for this installer.", n.UUID)
	boots := m.Failure == "" && !m.Stage.Reached(node.InstallRunning)
	first := boots && !in.Stage.Reached(node.InstallBooted)
	var obstacles []protection.Protection
	var elsewhere string
	if first { // it is about to be served, and may erase any disk
		_, obstacles = protection.Check(&s.env.Facts, n, gate.Provisions|gate.Resumes|gate.Erases, gate.Installer)
		elsewhere = s.judgeBooting(m)
	}
	switch {
	case in.Secret == "" || subtle.ConstantTimeCompare([]byte(in.Secret), []byte(m.Secret)) != 1:
		return node.Decision{}, over
	case m.Stage == node.InstallFinished && in.Stage == node.InstallFinished, m.Failure != "" && in.Failed(): // a repeated call
		return node.Decision{}, nil
	case !n.StartedForInstaller() || in.Failed(), m.Stage == node.InstallAsked && !first:
		return node.Decision{}, over
	case m.Failure != "":
		in.Fail("the installer reports a failure: " + node.MaskURLs(m.Failure))
	case protection.HeldByDoubt(obstacles), first && n.Check.Caution >= node.AfterDowntime: // L6
		in.Fail("the installer is withheld, because the data folder may be older than the machine, which may have been installed since")
		s.d.Reply = node.InstallerWithheld{}
	case elsewhere != "":
		in.Fail("the installer is withheld. " + elsewhere)
		s.d.Reply = node.InstallerWithheld{}
	case len(obstacles) > 0 && obstacles[0].Via != gate.Own:
		in.Fail("the installer is withheld. " + protection.Describe(n, obstacles))
		s.d.Reply = node.InstallerWithheld{}
	case len(obstacles) > 0:
		return node.Decision{}, node.Refuse(m.MsgName(), n, node.Unavailable, "Node %s is in maintenance.", n.UUID)
	case in.Stage.Reached(m.Stage):
		return node.Decision{}, nil
	default:
		in.Reach(m.Stage, m.From)
		s.history(node.DeploymentFlow.History, "Installation: "+in.LastSign()+".", false)
	}
	in.KeepIn(n)
	if p := n.Paused; p != nil && n.Intent == nil && p.Waits.ForInstaller() {
		p.Count++ // ends the watch under way
		s.look(p)
	}
	return s.commit()
}

// withholdCDInMaintenance fails an installation whose CD has yet to boot in a network of ours. Maintenance lets no installer start, and
// stops the timeout. iPXE asks again, but a machine whose CD fails goes on to its disk (H4), also while no conductor runs.
func (s *step) withholdCDInMaintenance() {
	n := s.n
	in, _ := n.Installation()
	unbooted := n.AwaitsInstallerCD() && !endsWait(in, node.WaitInstallerBoot)
	if !n.Maintenance || !unbooted || !s.env.Facts.Wiring.OwnPorts {
		return
	}
	in.Fail("the installer is withheld, because the node was put into maintenance before its CD had booted")
	in.KeepIn(n)
	if n.Intent == nil { // otherwise lookAgain follows that operation
		s.look(n.Paused)
	}
}

// startedInstaller reports whether the open power-on has taken effect, because the installer that it starts has booted.
func startedInstaller(n *node.Node, i *node.Intent) bool {
	in, _ := n.Installation()
	startsInstaller := i.Switches() == node.PowerOn && i.Pending(node.PartInstallerBoot)
	return startsInstaller && in.Stage.Reached(node.InstallBooted)
}

// overdueText is lastSign with what to check.
func overdueText(in node.Installation) string {
	advice := "check that it calls the completion URL, and can reach boot_url; the machine's console may show a question"
	switch {
	case in.Stage == node.InstallOffered:
		advice = "check the boot order, DHCP or the BMC's way to boot_url, and the machine's console"
	case in.Stage == node.InstallAsked:
		advice = "check the URLs of the kernel and the initrd, and the conductors' logs"
	case in.Stage == node.InstallBooted && in.Fetches:
		advice = "it has not fetched its answer file: check its kernel arguments, its network and the machine's console"
	}
	return in.LastSign() + "; " + advice
}

// endsWait reports whether the record ends a wait.
func endsWait(in node.Installation, w node.Wait) bool {
	booted := w == node.WaitInstallerBoot && in.Stage.Reached(node.InstallBooted)
	finished := w == node.WaitInstallerCall && in.Stage.Reached(node.InstallFinished)
	return in.Failed() || booted || finished
}

// endsByPowerOff reports whether a machine that is found off ends a wait. An installer that has not read its answers has installed nothing.
func endsByPowerOff(in node.Installation, w node.Wait) bool {
	started := in.Stage.Reached(node.InstallRunning) || in.Stage == node.InstallBooted && !in.Fetches
	completes := w == node.WaitInstallerCall && in.UntilOff && started
	return w == node.WaitInstallerEnd || completes
}

// watchInstaller completes the effect that attends to a wait; false = only a sign or the deadline ends the wait.
func watchInstaller(n *node.Node, w node.Wait, e *node.Effect) bool {
	in, _ := n.Installation()
	if endsWait(in, w) {
		return true
	}
	e.Kind, e.Timeout = node.AwaitOff, min(watchSpan, in.Settle)
	e.Pause = e.Timeout / watchReadings
	return endsByPowerOff(in, w)
}

// installerWatched judges the outcome of that effect, and records a power-off. It returns the outcome of the wait, if that is over.
func installerWatched(f *node.Facts, n *node.Node, m node.Done) (_ node.Done, over bool) {
	in, _ := n.Installation()
	p := n.Paused
	foundOff := m.State == node.PowerOff && endsByPowerOff(in, p.Waits)
	switch {
	case endsWait(in, p.Waits):
		return node.Done{Err: in.Failure}, true
	case foundOff && p.Waits == node.WaitInstallerCall && cutByRelative(f, n):
		n.PowerState = node.PowerOff
		return node.Done{Err: "the machine is off, but its parent or a second node was switched meanwhile, so the installer may not have finished"}, true
	case foundOff:
		n.PowerState = node.PowerOff
		in.FinishByPowerOff()
		in.KeepIn(n)
		return node.Done{}, true
	}
	settled := !f.Now.Before(p.Till) && !f.SteppedWithin(in.Settle)
	return node.Done{}, p.Waits == node.WaitInstallerEnd && settled
}

// installerDeadline returns the deadline of a wait that begins, or that a new owner takes over. That of the installation counts from
// the request, by another conductor's clock perhaps, so it is kept within bounds by this one's.
func (s *step) installerDeadline(i *node.Intent) time.Time {
	in, _ := s.n.Installation()
	if i.Waits == node.WaitInstallerEnd {
		return s.env.Now.Add(in.Settle)
	}
	left := in.Timeout - s.env.Since(i.Since)
	return s.env.Now.Add(min(max(left, callGrace), in.Timeout))
}

// interruptInstaller notes a power request that may switch the machine off during an installation.
func interruptInstaller(n *node.Node, target node.PowerState) {
	if in, _ := n.Installation(); n.Installing() && in.UntilOff && target != node.PowerOn {
		in.Interrupt()
		in.KeepIn(n)
	}
}

// strandsInstaller reports whether the end of a flow leaves an unfinished installer in a network of ours. If the clean-up of that network
// fails, whatever the installer has written could start there.
func strandsInstaller(n *node.Node, i *node.Intent, drivers node.Drivers) bool {
	in, _ := n.Installation()
	installs := slices.ContainsFunc(i.Steps, func(st node.StepSpec) bool { return st.Is("", node.StepBootInstalled) })
	return installs && in.Stage != node.InstallFinished && drivers.Of(n, "network").Isolates
}
